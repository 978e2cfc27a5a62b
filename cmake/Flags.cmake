# SPDX-License-Identifier: Apache-2.0
# Language, warnings and what the options of the presets mean.

option(TALLY_WERROR "warnings are errors" OFF)
option(TALLY_LTO "link-time optimisation of the workers" OFF)
option(TALLY_COVERAGE "count executed lines" OFF)
option(TALLY_FUZZ "libFuzzer programs (clang)" OFF)
option(TALLY_FAILPOINTS "fail-points, inactive without TALLY_FAILPOINT in the environment" ON)
set(TALLY_PROFILE "" CACHE STRING "profile-guided optimization: generate, use or empty (dist.sh)")
set(TALLY_SANITIZE "" CACHE STRING "the compiler's -fsanitize= list, empty for none")

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set_property(CACHE CMAKE_BUILD_TYPE PROPERTY VALUE RelWithDebInfo)
endif()

if(CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "Tallyworks needs GCC 16 or later, but ${CMAKE_C_COMPILER} is version "
                      "${CMAKE_C_COMPILER_VERSION}. Set CC to a newer compiler.")
endif()
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# No NDEBUG: must() is always on, and assert() of others may stay.
set(CMAKE_C_FLAGS_DEBUG "-Og -g1 -fno-omit-frame-pointer")
set(CMAKE_C_FLAGS_RELEASE "-O2 -D_FORTIFY_SOURCE=2")
set(CMAKE_C_FLAGS_RELWITHDEBINFO "-O2 -g -fno-omit-frame-pointer -D_FORTIFY_SOURCE=2")

add_library(tally_flags INTERFACE)
target_compile_definitions(tally_flags INTERFACE _GNU_SOURCE)
target_include_directories(tally_flags INTERFACE "${CMAKE_SOURCE_DIR}")
target_compile_options(tally_flags INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes -Wvla
  -Wformat=2 -Wswitch-enum -Wcast-qual -Wwrite-strings -Wundef -fno-common
  # Generated list types share the layout of struct list and are accessed through it.
  -fno-strict-aliasing
  # Otherwise, GCC's `{ 0 }` clears only the first member of a union.
  $<$<C_COMPILER_ID:GNU>:-fzero-init-padding-bits=unions>)
target_link_options(tally_flags INTERFACE -Wl,--as-needed -Wl,-z,relro,-z,now)
if(TALLY_WERROR)
  target_compile_options(tally_flags INTERFACE -Werror)
endif()
if(TALLY_FAILPOINTS)
  target_compile_definitions(tally_flags INTERFACE TALLY_FAILPOINTS=1)
endif()
if(TALLY_SANITIZE)
  target_compile_options(tally_flags INTERFACE
    -fsanitize=${TALLY_SANITIZE} -fno-sanitize-recover=all)
  target_link_options(tally_flags INTERFACE -fsanitize=${TALLY_SANITIZE})
  if(CMAKE_C_COMPILER_ID STREQUAL GNU) # Clang's runtimes are static too. Tests run a sixth faster.
    target_link_options(tally_flags INTERFACE -static-libasan -static-libubsan)
  endif()
  if(TALLY_SANITIZE MATCHES undefined) # Relocating its tables would take a third of each start.
    target_link_options(tally_flags INTERFACE -no-pie)
  endif()
  # The arena gives each allocation its own block, so that the sanitizer sees its ends.
  target_compile_definitions(tally_flags INTERFACE TALLY_SANITIZED=1)
endif()
if(TALLY_COVERAGE)
  target_compile_options(tally_flags INTERFACE --coverage)
  target_link_options(tally_flags INTERFACE --coverage)
endif()
if(TALLY_FUZZ)
  if(NOT CMAKE_C_COMPILER_ID MATCHES Clang)
    message(FATAL_ERROR "the fuzz preset needs clang. Run: deploy/setup/setup.sh fuzz")
  endif()
  target_compile_options(tally_flags INTERFACE -fsanitize=fuzzer-no-link)
  target_link_options(tally_flags INTERFACE -fsanitize=fuzzer-no-link)
endif()

# tally_lto(TARGET...): applies TALLY_LTO to these libraries and programs. The libraries contain
# machine code too, so that the other programs and the tests link in seconds instead of minutes.
function(tally_lto)
  if(NOT TALLY_LTO)
    return()
  endif()
  include(CheckIPOSupported)
  check_ipo_supported(RESULT lto_works OUTPUT lto_why LANGUAGES C)
  if(NOT lto_works OR NOT CMAKE_C_COMPILER_ID STREQUAL GNU)
    message(STATUS "no link-time optimisation: ${lto_why}")
    return()
  endif()
  foreach(target IN LISTS ARGN)
    target_compile_options(${target} PRIVATE -flto=auto -ffat-lto-objects)
    set_target_properties(${target} PROPERTIES TALLY_USES_LTO ON)
  endforeach()
  set(lto_wanted "$<BOOL:$<TARGET_PROPERTY:TALLY_USES_LTO>>")
  target_link_options(tally_flags INTERFACE "$<IF:${lto_wanted},-flto=auto,-fno-lto>")
endfunction()

# tally_profile(LIBRARY...): applies TALLY_PROFILE to the libraries that the training run executes.
function(tally_profile)
  if(NOT TALLY_PROFILE)
    return()
  elseif(NOT CMAKE_C_COMPILER_ID STREQUAL GNU)
    message(FATAL_ERROR "profile-guided optimization needs GCC: set CC=gcc")
  endif()
  foreach(library IN LISTS ARGN)
    # A compiler cache rewrites the paths by which GCC finds a function's profile.
    set_target_properties(${library} PROPERTIES C_COMPILER_LAUNCHER "")
    if(TALLY_PROFILE STREQUAL generate)
      target_compile_options(${library} PRIVATE -fprofile-generate -g0)
      target_link_options(${library} INTERFACE -fprofile-generate)
    else()
      # Code that the training does not reach is still optimized for speed.
      target_compile_options(${library} PRIVATE
        -fprofile-use -fprofile-partial-training -Wno-missing-profile)
    endif()
  endforeach()
endfunction()
