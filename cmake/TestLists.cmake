# SPDX-License-Identifier: Apache-2.0
# Assigns tests to the make targets, and sets their scheduling. `make test-all` runs every test that
# is not listed as slow or long.

# `make test` and plain `ctest` run the unit tests that are written in C, and the tests that match
# these expressions. They need only the dependencies of the build.
set(TALLY_TESTS_QUICK cases/.*/case sim/sim)

# `make test` also runs these tests on real Kafka and Redis. Together, they cover every worker and
# a killed process. They may use only the tools that `setup.sh test` installs.
set(TALLY_TESTS_QUICK_SERVERS
    conformance/real_broker
    conformance/real_store
    integration/balances
    integration/contacts
    integration/ctl_alerts
    integration/ctl_dlq
    integration/ctl_period
    integration/dashboard_roles
    integration/docs_quickstart
    integration/import_files
    integration/kill
    integration/leads)

# Tests of the real parts have names of their own on the one broker and Redis, or servers of their
# own; most of their time is waiting, so tests/run.sh runs some side by side. Alone run those that
# have lanes of their own, that measure, or whose point is a moment that a busy machine may miss.
set(TALLY_TESTS_ALONE conformance/store_trouble integration/hand_over integration/service_manager
    integration/worker_cli faults/faults faults/proxy faults/strain)
# These take the place of two.
set(TALLY_TESTS_WIDE integration/add_a_worker integration/cluster integration/fault_matrix
    integration/ctl_explain integration/dashboard_balances integration/dashboard_browser
    integration/managed_kafka integration/released_state tidy/lint)
# These begin first, in this order.
set(TALLY_TESTS_FIRST integration/released_state
    conformance/broker_trouble integration/add_a_worker integration/upgrade
    integration/fault_matrix integration/cluster integration/strained integration/redis_emptied
    integration/out_of_memory integration/tls integration/ctl_explain integration/ctl_repair
    integration/dashboard_browser integration/dashboard_balances integration/poison integration/demo
    integration/ladder_50k integration/marketing integration/same_facts
    integration/broadband integration/import_answers integration/import_review tidy/lint
    sim/places sim/longer fuzz/requests fuzz/differential unit/import_proposals sim/sim
    unit/publishing cases/leads)

# These compare the results of many generated or replayed stories, and take several times as
# long under the sanitizers. `make test-all` therefore runs them in the build of the integration
# tests. They have the label bulk_LEVEL.
set(TALLY_TESTS_BULK
    cases/arrival
    cases/divided_commission
    cases/formula_equivalence
    cases/histories
    cases/late_payments
    cases/lines
    cases/monthly_commission
    cases/orders
    cases/plans
    cases/record_versions
    cases/statement_order
    cases/versions)

# Only `make test-long` runs these: faults under load, whole sample companies and another build of
# the product. They have the label long_LEVEL.
set(TALLY_TESTS_LONG
    conformance/broker_trouble
    integration/add_a_worker
    integration/broadband
    integration/cluster
    integration/demo
    integration/fault_matrix
    integration/growth
    integration/ladder_50k
    integration/ladder_digests
    integration/ladder_three
    integration/office
    integration/out_of_memory
    integration/reseller
    integration/strained
    integration/upgrade
    unit/workbook_libreoffice)

# Only `make test-slow` runs these: upgrades, broken environments, browsers, the guides other than
# the quickstart, and more seeds. They have the label slow_LEVEL.
set(TALLY_TESTS_SLOW
    fuzz/requests
    integration/accidents
    integration/accounts_browser
    integration/alerts_browser
    integration/approval_browser
    integration/archive_orders
    integration/arrival_order
    integration/avro_bridge
    integration/backfill
    integration/backup
    integration/backup_released
    integration/backup_series
    integration/breakdowns
    integration/browser_clicks
    integration/campaign_results
    integration/closing_pay_contests
    integration/command_outages
    integration/command_restarts
    integration/compose
    integration/corrected_prizes
    integration/ctl_explain
    integration/ctl_repair
    integration/damage_guards
    integration/damaged_state
    integration/dashboard_balances
    integration/dashboard_browser
    integration/dashboard_earnings
    integration/dashboard_edits
    integration/dashboard_forms
    integration/dashboard_revocation
    integration/docs_alerts
    integration/docs_balances
    integration/docs_campaigns
    integration/developer_quarter
    integration/docs_company_data
    integration/docs_deploy
    integration/docs_outputs
    integration/docs_payroll
    integration/docs_pipeline
    integration/docs_publish
    integration/docs_reading_redis
    integration/doctor_causes
    integration/environment_brokers
    integration/environment_clock
    integration/environment_commits
    integration/environment_redis
    integration/environment_topics
    integration/erase_released
    integration/explanations
    integration/first_payroll
    integration/formula_closes
    integration/formula_contests
    integration/formula_leavers
    integration/formula_upgrade
    integration/sales_formula_payouts
    integration/hand_over
    integration/histories
    integration/items_browser
    integration/indexes
    integration/intake_replicas
    integration/kafka_restored
    integration/kpis
    integration/large_downloads
    integration/lead_routes
    integration/long_poll
    integration/managed_kafka
    integration/manual
    integration/marketing
    integration/marketing_files
    integration/membership
    integration/order_lines_tools
    integration/order_versions
    integration/pay_runs_browser
    integration/payroll_completed
    integration/plan_corpus
    integration/plan_editor
    integration/poison
    integration/power_cut
    integration/producers
    integration/prometheus
    integration/recovered_units
    integration/redis_cluster
    integration/redis_emptied
    integration/redis_readers
    integration/redis_resharding
    integration/redis_sentinel
    integration/reports
    integration/reports_browser
    integration/scorecard_pay
    integration/statement_browser
    integration/stored_pay_browser
    integration/stuck_client
    integration/tls
    integration/try
    integration/upgrade_fields
    integration/version_conflicts
    integration/window_changes
    schemas/bundle
    sim/longer
    sim/model
    sim/mutants
    sim/places
    tidy/ci
    tidy/javascript)
