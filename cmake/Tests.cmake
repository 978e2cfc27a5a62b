# SPDX-License-Identifier: Apache-2.0
# Tests: each level of the ladder is a folder tests/LEVEL, a ctest label LEVEL, which can have
# a prefix (TestLists.cmake), and a target tests_LEVEL. A test is a file test_*.c (linked with
# the whole product and cmocka), test_*.py or test_*.sh below it; other .c files of a level are
# helpers of its tests, those of tests/support are helpers of all.
#
# Tests run in the repository root. They find: TALLY_TEST_BUILD (the build folder), TALLY_TEST_BIN
# (its programs), and, at the levels that need the real ones, from tests/run.sh:
# TALLY_TEST_BROKERS (host:port), TALLY_TEST_REDIS (redis:// URL), TALLY_TEST_DIR (scratch folder).
# Exit status 77 means skipped.

enable_testing()
include(CheckLinkerFlag)
include(TestLists)
check_linker_flag(C -fuse-ld=gold TALLY_HAS_GOLD)

# tally_add_test(NAME LEVEL COMMAND...): plain `ctest` runs only the quick tests that need no
# servers. `ctest -C all` can select any test.
function(tally_add_test test level)
  list(JOIN TALLY_TESTS_QUICK "|" quick)
  list(GET ARGN 0 program)
  if(test MATCHES "^(${quick})$" OR (level STREQUAL unit AND TARGET ${program}))
    add_test(NAME ${test} COMMAND ${ARGN})
    set(is_quick ON)
  else()
    add_test(NAME ${test} CONFIGURATIONS all COMMAND ${ARGN})
    if(test IN_LIST TALLY_TESTS_QUICK_SERVERS)
      set(is_quick ON)
    endif()
  endif()
  tally_test_properties(${test} ${level})
  if(is_quick)
    set_property(TEST ${test} APPEND PROPERTY LABELS quick)
    if(TARGET ${program})
      add_dependencies(tests_quick ${program})
    endif()
  endif()
endfunction()

function(tally_test_properties test level)
  set(label ${level})
  if(test IN_LIST TALLY_TESTS_SLOW OR test MATCHES "^fuzz/.*/mutated$")
    set(label slow_${level})
  elseif(test IN_LIST TALLY_TESTS_LONG)
    set(label long_${level})
  elseif(test IN_LIST TALLY_TESTS_BULK)
    set(label bulk_${level})
  elseif(test STREQUAL tidy/lint)
    set(label lint)
  elseif(test MATCHES "^integration/sso_") # These need the tools of `make test-sso`.
    set(label sso)
  elseif(test MATCHES "/(kvrocks|postgresql|server_versions)$")
    set(label ${CMAKE_MATCH_1})
  endif()
  cmake_path(GET TALLY_PYTHON PARENT_PATH python_folder) # for the scripts that a test starts
  set_tests_properties(${test} PROPERTIES
    LABELS ${label} SKIP_RETURN_CODE 77 TIMEOUT 600
    ENVIRONMENT_MODIFICATION "PATH=path_list_prepend:${python_folder}"
    WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}"
    ENVIRONMENT "TALLY_TEST_BUILD=${CMAKE_BINARY_DIR};TALLY_TEST_BIN=${CMAKE_BINARY_DIR}/bin")
  if(label MATCHES "^(lint|slow_sim)$")
    set_tests_properties(${test} PROPERTIES TIMEOUT 5400)
  endif()
  if(level MATCHES "^(conformance|integration)$")
    set_tests_properties(${test} PROPERTIES TIMEOUT 1800)
  endif()
  if(test STREQUAL integration/released_state) # It upgrades every release, one after another.
    set_tests_properties(${test} PROPERTIES TIMEOUT 3000)
  endif()
  if(level STREQUAL integration)
    set_property(TEST ${test} APPEND PROPERTY
                 ENVIRONMENT "PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/integration")
  endif()
  list(FIND TALLY_TESTS_FIRST ${test} place)
  if(NOT place EQUAL -1)
    math(EXPR cost "1000 - ${place}")
    set_tests_properties(${test} PROPERTIES COST ${cost})
  elseif(test IN_LIST TALLY_TESTS_QUICK_SERVERS)
    set_tests_properties(${test} PROPERTIES COST 500)
  endif()
  if(test IN_LIST TALLY_TESTS_ALONE)
    set_tests_properties(${test} PROPERTIES RUN_SERIAL ON)
  endif()
  if(test IN_LIST TALLY_TESTS_WIDE)
    set_tests_properties(${test} PROPERTIES PROCESSORS 2)
  endif()
  if(level STREQUAL "faults") # FAULTS=full
    set_tests_properties(${test} PROPERTIES TIMEOUT 10800)
  endif()
endfunction()

# tally_test_program(TARGET LEVEL SOURCE...): part of tests_LEVEL, so that one level can be built.
function(tally_test_program target level)
  add_executable(${target} ${ARGN})
  if(TALLY_HAS_GOLD AND NOT TALLY_LTO) # a third of the usual time, for a hundred programs
    target_link_options(${target} PRIVATE -fuse-ld=gold)
  endif()
  tally_link_product(${target})
  target_link_libraries(${target} PRIVATE tally::cmocka)
  foreach(helpers tally_test_${level} tally_test_support)
    if(TARGET ${helpers})
      target_link_libraries(${target} PRIVATE ${helpers})
    endif()
  endforeach()
  set_target_properties(${target} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests/${level}")
  add_dependencies(tests_${level} ${target})
endfunction()

function(tally_test_helpers level folder)
  file(GLOB_RECURSE helpers CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/${folder}/*.c")
  list(FILTER helpers EXCLUDE REGEX "/(test_[^/]*|preload_[^/]*|run_cases|run_stories)\\.c$")
  if(helpers)
    tally_library(tally_test_${level} SOURCES ${helpers} LINKS tally_services tally_memory
                  tally_runtime)
    target_link_libraries(tally_test_${level} PUBLIC tally::cmocka)
  endif()
endfunction()

function(tally_test_level level)
  set(folder "${CMAKE_SOURCE_DIR}/tests/${level}")
  add_custom_target(tests_${level})
  if(NOT EXISTS "${folder}")
    return()
  endif()
  tally_test_helpers(${level} tests/${level})
  file(GLOB_RECURSE tests CONFIGURE_DEPENDS
       "${folder}/test_*.c" "${folder}/test_*.py" "${folder}/test_*.sh")
  foreach(file IN LISTS tests)
    file(RELATIVE_PATH name "${folder}" "${file}")
    string(REGEX REPLACE "test_([^/]*)\\.[a-z]+$" "\\1" name "${name}")
    if(level STREQUAL integration) # A test keeps its name when it moves to another area.
      get_filename_component(name "${name}" NAME)
    endif()
    string(REPLACE "/" "_" target "${level}_${name}")
    if("${level}/${name}" IN_LIST TALLY_TESTS_OF_PATCHES AND NOT TALLY_RDKAFKA_PATCHED)
      tally_add_test(${level}/${name} ${level} sh -c "echo librdkafka is unpatched && exit 77")
    elseif(file MATCHES "\\.c$")
      tally_test_program(${target} ${level} "${file}")
      tally_add_test(${level}/${name} ${level} ${target})
    elseif(file MATCHES "\\.py$")
      tally_add_test(${level}/${name} ${level} "${TALLY_PYTHON}" "${file}")
    else()
      tally_add_test(${level}/${name} ${level} bash "${file}")
    endif()
  endforeach()
endfunction()

function(tally_tests)
  add_custom_target(tests_quick)
  # The runtime's ports without servers: simulation, cases and conformance run on them.
  tally_library(tally_memory FOLDERS tests/memory LINKS tally_runtime)
  tally_test_helpers(support tests/support)
  foreach(level unit schemas sim conformance cases integration faults tidy)
    tally_test_level(${level})
  endforeach()
  # As sim/sim, with more seeds and places. They are separate tests, so that they use two cores.
  if(TARGET sim_sim)
    tally_add_test(sim/longer sim sim_sim --seconds 20 --places 1)
    tally_add_test(sim/places sim sim_sim --runs 1 --places 4)
  endif()
  # The only program whose runtime can be mutated: it compiles a runtime of its own, so that nothing
  # of the product's library is linked.
  if(TARGET sim_mutants)
    file(GLOB runtime CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/common/runtime/*.c")
    target_sources(sim_mutants PRIVATE ${runtime})
    target_compile_definitions(sim_mutants PRIVATE TALLY_MUTANTS=1)
    add_dependencies(sim_mutants tally_generated)
  endif()
  # Its questions to the cluster can be given up at will.
  if(TARGET unit_kafka_cluster)
    target_link_options(unit_kafka_cluster PRIVATE "LINKER:--wrap=rd_kafka_queue_poll")
  endif()
  tally_test_program(run_stories cases "${CMAKE_SOURCE_DIR}/tests/cases/run_stories.c")
  add_dependencies(tests_integration run_stories)
  # Given / when / then files, one test a worker that has some.
  if(EXISTS "${CMAKE_SOURCE_DIR}/tests/cases/run_cases.c")
    tally_test_program(run_cases cases "${CMAKE_SOURCE_DIR}/tests/cases/run_cases.c")
    file(GLOB cases CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/tests/cases/*/*.case")
    list(TRANSFORM cases REPLACE "/[^/]*$" "")
    list(REMOVE_DUPLICATES cases)
    foreach(folder IN LISTS cases)
      get_filename_component(name "${folder}" NAME)
      tally_add_test(cases/${name}/case cases run_cases "${folder}")
    endforeach()
  endif()
  foreach(test IN LISTS TALLY_TESTS_QUICK_SERVERS)
    if(NOT TEST ${test})
      message(FATAL_ERROR "cmake/TestLists.cmake names ${test}, which does not exist")
    endif()
  endforeach()
  # The code's law, as far as a program can check it.
  if(EXISTS "${CMAKE_SOURCE_DIR}/tests/tidy/tidy.py")
    tally_add_test(tidy/tidy tidy "${TALLY_PYTHON}" tests/tidy/tidy.py)
  endif()
endfunction()

# tests/fuzz/fuzz_*.c have LLVMFuzzerTestOneInput(). In the fuzz preset they are libFuzzer programs;
# elsewhere they are tests that feed the corpus tests/fuzz/corpus/NAME and seeded changes of it.
function(tally_fuzz)
  file(GLOB files CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/tests/fuzz/fuzz_*.c")
  add_custom_target(tests_fuzz)
  foreach(file IN LISTS files)
    get_filename_component(target "${file}" NAME_WE)
    string(REPLACE "fuzz_" "" name "${target}")
    set(corpus "${CMAKE_SOURCE_DIR}/tests/fuzz/corpus/${name}")
    if(TALLY_FUZZ)
      add_executable(${target} "${file}")
      target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    else()
      add_executable(${target} "${file}" "${CMAKE_SOURCE_DIR}/cmake/fuzz_driver.c")
      tally_add_test(fuzz/${name} fuzz ${target} "${corpus}")
      set_property(TEST fuzz/${name} APPEND PROPERTY ENVIRONMENT TALLY_FUZZ_RUNS=0)
      tally_add_test(fuzz/${name}/mutated fuzz ${target} "${corpus}")
    endif()
    tally_fuzz_program(${target})
  endforeach()
  # What others say of the same bytes.
  add_executable(verdicts "${CMAKE_SOURCE_DIR}/tests/fuzz/verdicts.c")
  tally_fuzz_program(verdicts)
  tally_add_test(fuzz/differential fuzz
                 "${TALLY_PYTHON}" "${CMAKE_SOURCE_DIR}/tests/fuzz/test_differential.py")
  add_executable(formula_results "${CMAKE_SOURCE_DIR}/tests/fuzz/formula_results.c")
  tally_fuzz_program(formula_results)
  tally_add_test(fuzz/formula_differential fuzz
                 "${TALLY_PYTHON}" tests/fuzz/test_formula_differential.py)
  tally_add_test(fuzz/requests fuzz "${TALLY_PYTHON}" tests/fuzz/test_requests.py)
endfunction()

function(tally_fuzz_program target)
  if(TALLY_HAS_GOLD AND NOT TALLY_LTO AND NOT TALLY_FUZZ)
    target_link_options(${target} PRIVATE -fuse-ld=gold)
  endif()
  tally_link_product(${target})
  if(TARGET tally_test_sim)
    target_link_libraries(${target} PRIVATE tally_test_sim)
  endif()
  set_target_properties(${target} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests/fuzz")
  add_dependencies(tests_fuzz ${target})
endfunction()
