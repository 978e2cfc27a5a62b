# SPDX-License-Identifier: Apache-2.0
# The front door: thin names for what CMake and the scripts do. `make help` lists them.
SHELL := /bin/bash
PRESET ?= release
JOBS ?= $(shell nproc)
SIM = build/dev/tests/sim/sim_sim
# The last release, from which make test-package upgrades and whose tests make test-previous runs.
RELEASED = bff34dfe
CACHE = $(or $(TALLY_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/tallyworks)
# Scripts find their Python modules in the virtual environment that setup creates.
export PATH := $(CACHE)/python/bin:$(PATH)
# No target uses the credentials that local/env exports, because each has its own servers.
unexport KCAT_CONFIG REDISCLI_AUTH TALLY_REDIS_PASSWORD TALLY_KAFKA_SECURITY_PROTOCOL
unexport TALLY_KAFKA_SASL_MECHANISM TALLY_KAFKA_SASL_USERNAME TALLY_KAFKA_SASL_PASSWORD

.DEFAULT_GOAL := help
.PHONY: help setup setup-build setup-demo build up demo down test package image exact faults fuzz
.PHONY: test-slow test-package test-helm bench fmt tidy docs clean bench-against try test-datasets
.PHONY: sim sim-long sim-build strain soak valgrind tsan setup-chart setup-roots test-unpatched
.PHONY: setup-sso test-sso setup-kvrocks test-kvrocks budget test-failover dist test-long
.PHONY: setup-postgresql test-postgresql upgrade-packages test-systemd test-kubernetes
.PHONY: quick test-style test-all test-audit test-previous start setup-versions test-versions
.PHONY: test-mixed-fleet test-bulk

help: ## list the commands
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(MAKEFILE_LIST) | \
		while IFS=$$'\t' read -r name words; do \
		printf '  make %-15s %s\n' "$$name" "$$words"; done

setup: ## install what build, demo and tests need
	@deploy/setup/setup.sh

setup-build setup-demo setup-chart setup-sso setup-kvrocks setup-versions:
	@deploy/setup/setup.sh $(@:setup-%=%)

setup-postgresql:
	@deploy/setup/setup.sh servers kafka postgresql

setup-roots:
	@deploy/setup/setup.sh package roots

quick: ## install Kafka and Redis, and build the programs for the guides into build/quick
	@deploy/setup/setup.sh compile servers kafka
	@JOBS=$(JOBS) cmake/quick.sh

build: setup-build ## build everything into build/PRESET (PRESET=release, dev, tsan or coverage)
	@[ $(PRESET) != quick ] || deploy/setup/setup.sh quick
	@cmake --preset $(PRESET) --log-level=WARNING
	@cmake --build --preset $(PRESET) -j $(JOBS)

dist: setup-build ## build the profile-optimized programs for packages into build/dist
	@JOBS=$(JOBS) cmake/dist.sh

start: ## start a local installation for your own company, with its data in local/
	@deploy/demo/start.sh

up: ## start the demo and keep it running: broker, Redis, workers, dashboard
	@deploy/demo/up.sh

demo: ## run a sample company and check all its results (DEMO_SIZE=large: 40,000 orders)
	@deploy/demo/demo.sh

try: ## calculate commissions from a sales export (FILE=orders.csv, RATE=5%)
	@deploy/demo/try.sh

down: ## stop the local installation, the demo and the trial, and keep their data
	@deploy/demo/down.sh
	@TALLY_DEMO_DIR=$${TRY_DIR:-build/try} deploy/demo/down.sh
	@dir=$${START_DIR:-local}; [ ! -d "$$dir" ] || TALLY_DEMO_DIR=$$dir deploy/demo/down.sh

test: ## the quick tests, with real Kafka and Redis; ends with "N passed, N failed"
	@tests/run.sh quick

test-style: ## the checks of style, layering and documentation that need no build
	@tests/run.sh style

test-all: ## all tests except slow and long ones; most without servers run under sanitizers
	@tests/run.sh

test-bulk: ## only the longest case tests of test-all (TALLY_TEST_PRESET=dev: under sanitizers)
	@tests/run.sh bulk

test-slow: ## linters, browsers, guides, upgrades, broken environments and more seeds
	@tests/run.sh slow

test-long: ## faults under load, whole sample companies and adding a worker
	@tests/run.sh long

test-audit: ## check that the last test-style, test, test-all and test-slow ran every test
	@python3 -B tests/audit.py

test-previous: ## the last release's guides and examples against the current programs
test-mixed-fleet: ## a rolling update from the last release's programs, and its rollback
test-previous test-mixed-fleet:
ifndef TALLY_TEST_BIN
	@deploy/setup/setup.sh
	@cmake --preset release --log-level=WARNING
	@deploy/setup/progress.sh Building build/release/build.log \
		cmake --build --preset release --target programs -j $(JOBS)
endif
	@python3 tests/released/$(subst -,_,$(@:test-%=%)).py $(RELEASED)

test-unpatched: ## kill and broker-restart tests against unmodified librdkafka
	@deploy/setup/setup.sh demo unpatched
	@cmake --preset release --log-level=WARNING
	@deploy/setup/progress.sh Building build/release/build.log \
		cmake --build --preset release --target programs unpatched -j $(JOBS)
	@tests/unpatched.sh build/release

test-sso: setup setup-sso ## sign in through real nginx and oauth2-proxy (Go, micromamba)
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release --target programs -j $(JOBS) >/dev/null
	@ctest --test-dir build/release -C all -L '^sso$$' --output-on-failure --no-tests=error

test-kvrocks: setup-demo setup-kvrocks ## run the store tests on Apache Kvrocks (micromamba)
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release -j $(JOBS) \
		--target programs conformance_real_store conformance_store_trouble >/dev/null
	@ctest --test-dir build/release -C all -L '^kvrocks$$' --output-on-failure --no-tests=error

test-versions: quick setup-versions ## pay on current Redis and Valkey, and Kafka 2.8 (micromamba)
	@deploy/setup/setup.sh modules
	@TALLY_TEST_BIN=$(CURDIR)/build/quick/bin PYTHONPATH=tests/integration \
		python3 tests/integration/servers/test_server_versions.py

test-postgresql: quick setup-postgresql ## run the database example with PostgreSQL and Debezium
	@deploy/setup/setup.sh modules
	@TALLY_TEST_BIN=$(CURDIR)/build/quick/bin PYTHONPATH=tests/integration \
		python3 tests/integration/examples/test_postgresql.py

test-failover: setup ## scaling, a restart of three brokers and Redis failovers, with pauses
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release --target programs -j $(JOBS) >/dev/null
	@PYTHONPATH=tests/integration python3 tests/integration/servers/failover_drill.py

test-datasets: setup-demo ## import public data sets and check the results (DATASETS=folder)
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release --target programs -j $(JOBS) >/dev/null
	@tests/datasets/check.py "$${DATASETS:?name the data folder; see tests/datasets/check.py}"
	@if [ -d "$${EXPORTS:-}" ]; then tests/datasets/exports.py "$$EXPORTS"; \
	else echo "NOT RUN: tests/datasets/exports.py, because EXPORTS names no folder"; fi

faults: ## fault injection under load: processes, Redis, brokers, connections
	@tests/run.sh faults

strain: ## overload and slow dependencies, with recovery times (STRAIN=name,...)
	@TALLY_TEST_FILTER=faults/strain tests/run.sh faults

soak: setup-demo ## check for memory leaks at 1,000 events/s (TIME=1800 seconds)
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release -j $(JOBS) >/dev/null
	@SOAK_SECONDS=$(or $(TIME),1800) tests/faults/soak.py

valgrind: setup-demo ## memcheck of workers and dashboard (needs valgrind)
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release -j $(JOBS) >/dev/null
	@tests/faults/memcheck.py

tsan: ## check for data races with a real broker and Redis (ThreadSanitizer)
	@tests/run.sh threads

sim: ## deterministic simulation; SEED=n replays a run with its trace (APP, FAULT, CALL)
ifdef SEED
	@$(MAKE) --no-print-directory sim-build
	@$(SIM) $(if $(APP),--app $(APP)) --seed $(SEED) $(if $(FAULT),--fault $(FAULT)) \
		$(if $(CALL),--call $(CALL)) $(if $(STEP),--step $(STEP))
else
	@tests/run.sh sim
endif

sim-long: sim-build ## every fault at every adapter call, then random seeds (TIME=3600 seconds)
	@$(SIM) --everywhere
	@$(SIM) --seconds $$(( $(or $(TIME),3600) / 2 )) --first $(or $(FIRST),1)

sim-build: setup-build
	@cmake --preset dev --log-level=WARNING
	@cmake --build --preset dev --target sim_sim -j $(JOBS)

exact: ## 1,000,000 events with killed processes and an emptied Redis, compared with the oracle
	@TALLY_LADDER_EVENTS=$${TALLY_LADDER_EVENTS:-1000000} \
		TALLY_LADDER_RATE=$${TALLY_LADDER_RATE:-12000} TALLY_TEST_JOBS=1 TALLY_TEST_PRESET=release \
		TALLY_TEST_FILTER='integration/(kill|ladder_three|redis_emptied)' tests/run.sh integration

package: setup-build ## build packages for Debian 12 and 13 (TALLY_SUITES=here: this system only)
	@deploy/debian/package.sh build/packages

test-package: package ## install, upgrade and remove the packages in clean Debian roots (root)
	@deploy/setup/setup.sh demo modules roots
	@REVISION=$(RELEASED) deploy/debian/package.sh build/packages/$(RELEASED)
	@TALLY_TEST_RELEASED=$(RELEASED) tests/package/test_package.py

upgrade-packages: setup-build
	@deploy/setup/setup.sh demo modules roots
	@deploy/debian/package.sh build/packages here
	@REVISION=$(RELEASED) deploy/debian/package.sh build/packages/$(RELEASED) here

test-systemd: upgrade-packages ## install, scale and upgrade the packages under systemd (root)
	@deploy/setup/setup.sh systemd
	@TALLY_TEST_RELEASED=$(RELEASED) python3 tests/package/test_systemd.py

test-kubernetes: upgrade-packages ## install, scale and upgrade the chart (root, micromamba)
	@deploy/setup/setup.sh kubernetes
	@TALLY_TEST_RELEASED=$(RELEASED) python3 tests/package/test_kubernetes.py

test-helm: setup-chart ## check the Helm chart, the workflows and the release steps (Go, npm)
	@deploy/setup/setup.sh modules prometheus
	@tests/package/test_helm.py
	@python3 tests/package/test_release.py

image: ## test the images and Compose in a private Docker engine (root, micromamba)
	@deploy/setup/setup.sh modules engine
ifneq ($(TALLY_TEST_IMAGES),real)
	@deploy/setup/setup.sh servers kafka prometheus standins
	@[ -n "$(TALLY_TEST_BIN)" ] || $(MAKE) --no-print-directory quick
endif
	@TALLY_TEST_BIN=$(or $(TALLY_TEST_BIN),$(CURDIR)/build/quick/bin) \
		python3 tests/image/test_image.py

fuzz: ## run the fuzz targets with libFuzzer (TIME=60 seconds each, FUZZ=name)
	@FUZZ_SECONDS=$(or $(TIME),60) cmake/fuzz.sh

budget: ## check the cost of an event and of idle programs against bench/budget.toml
	@deploy/setup/setup.sh demo budget
	@cmake --preset release --log-level=WARNING
	@deploy/setup/progress.sh Building build/release/build.log \
		cmake --build --preset release --target programs -j $(JOBS)
	@bench/budget.py

bench: setup-demo ## measure throughput, latency and CPU on this machine
	@bench/bench.sh

bench-against: dist ## compare CPU and log size with an earlier build (REV=7a9abdb)
	@bench/against.py $(REV)

fmt: ## format the C files (clang-format) and the JavaScript files (Prettier)
	@git ls-files -co --exclude-standard '*.c' '*.h' | xargs -r clang-format-22 -i
	@deploy/setup/setup.sh javascript
	@python3 tests/tidy/test_javascript.py --fix

docs: setup-build ## generate the pages of docs/ that come from the code's tables
	@cmake --preset $(PRESET) --log-level=WARNING
	@cmake --build --preset $(PRESET) --target tallyctl -j $(JOBS)
	@bin=build/$(PRESET)/bin; $$bin/tallyctl --print-docs names | while read -r name file; do \
		$$bin/tallyctl --print-docs "$$name" >"$$file"; done
	@python3 schemas/reference_page.py >docs/reference/events.md
	@python3 services/dashboard/openapi/document.py docs/reference/http-routes.md
	@python3 services/shared/tables/generate.py docs/reference/measures.md \
		docs/reference/alerts.md docs/reference/close-warnings.md

tidy: ## style checks
	@python3 tests/tidy/tidy.py

clean: ## remove build/ (not local/ or the cache of make setup)
	@rm -rf build
