# SPDX-License-Identifier: Apache-2.0
# Tallyworks. `make help` is the front door; the presets are in CMakePresets.json.
cmake_minimum_required(VERSION 4.4)
project(tallyworks VERSION 0.10.0 LANGUAGES C)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")
include(Flags)
include(Externals)
include(Product)
include(Tests)
include(Unpatched)

add_custom_target(programs)
tally_generate()

# Arrows point one way: base <- domain <- codec <- reference <- runtime <- services; adapters stand
# beside.
set(events_c "")
if(TARGET tally_generated)
  set(events_c "${TALLY_GENERATED}/events.c" "${TALLY_GENERATED}/record_codecs.c")
endif()
tally_library(tally_base FOLDERS common/base
              LINKS tally::xxhash tally::crypto Iconv::Iconv Threads::Threads m)
tally_library(tally_domain FOLDERS common/domain LINKS tally_base)
tally_library(tally_codec FOLDERS common/codec SOURCES ${events_c}
              LINKS tally_domain tally_base tally::yyjson tally::jansson)
tally_library(tally_reference FOLDERS common/reference LINKS tally_codec)
tally_library(tally_runtime FOLDERS common/runtime LINKS tally_reference tally_codec)
tally_embed(redis_library common/adapters/redis/tallyworks_v1.lua
            common/adapters/redis/redis_library.h)
# The only one that may include rdkafka.h, hiredis.h or event2/*; tests/tidy checks it.
tally_library(tally_adapters
              FOLDERS common/adapters
                      common/adapters/kafka common/adapters/redis common/adapters/web
              SOURCES "${TALLY_GENERATED}/redis_library.c"
              LINKS tally_runtime tally::rdkafka tally::hiredis tally::event
                    tally::curl tally::xlsxwriter tally::zip tally::expat ZLIB::ZLIB)
tally_library(tally_host FOLDERS common/host LINKS tally_adapters tally_runtime)

# A new worker is one line here.
tally_worker(orders)
tally_worker(commissions)
tally_worker(scoreboard)
tally_worker(alerts)
tally_worker(leads)
tally_worker(campaigns)
tally_worker(balances)
tally_services()
tally_profile(tally_base tally_domain tally_codec tally_reference tally_runtime tally_services)
# These programs need only the libraries above.
tally_worker_programs()
tally_benches()
get_property(worker_libraries GLOBAL PROPERTY TALLY_LIBRARIES)
tally_lto(${worker_libraries} worker bench_budget)

# The library of the tools.
tally_embed(office_words_text services/lib/sheets/office_words.txt
            services/lib/sheets/office_words.h)
tally_library(tally_lib TREES services/lib
              SOURCES "${TALLY_GENERATED}/office_words_text.c"
              LINKS tally_host tally_services tally::jansson tally::zip tally::expat
                    tally::utf8proc tally::xlsxwriter)

# The back office, which tallyctl and the dashboard share.
tally_embed(plan_labels_text services/office/record_tables/plan_labels.txt
            services/office/record_tables/plan_labels.h)
tally_embed(import_words services/office/import/vocabulary/words.txt
            services/office/import/vocabulary/words.h)
tally_embed_all(builtin_mappings deploy/examples/mappings/*.ini
                services/office/import/mapping/mapping.h)
tally_library(tally_office TREES services/office
              SOURCES "${TALLY_GENERATED}/plan_labels_text.c" "${TALLY_GENERATED}/import_words.c"
                      "${TALLY_GENERATED}/builtin_mappings.c"
              LINKS tally_lib)
tally_tallyctl()
tally_dashboard()
tally_embed(phrases_text services/notify/phrases.txt services/notify/phrases.h)
tally_library(tally_notify TREES services/notify SOURCES "${TALLY_GENERATED}/phrases_text.c"
              LINKS tally_office)
tally_program(tally-notify services/notify/main.c)

tally_manual()
if(BUILD_TESTING)
  tally_tests()
  tally_fuzz()
  tally_unpatched()
endif()
