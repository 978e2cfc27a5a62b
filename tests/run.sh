#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs the tests: sets the machine up, builds, starts a broker and a Redis of its own where a level
# needs them, and stops what it started, also when it is interrupted. The last line is always
# "N passed, N failed" over all levels, followed by ", N skipped" if any were. The exit status is 1
# when one failed or nothing ran.
#
# usage: tests/run.sh [level...]
#        default: unit schemas cases bulk sim fuzz tidy conformance integration;
#        further: quick, the list of `make test`, which cannot be combined with other levels;
#        slow and long, which the default leaves out (see cmake/TestLists.cmake); faults;
#        style, the level tidy without a build or the linters, which cannot be combined either;
#        lint, the linters, which are also part of slow;
#        threads, what is real under the thread sanitizer (preset tsan). unit, cases, sim, fuzz and
#        tidy run under the other sanitizers (preset dev), the rest on TALLY_TEST_PRESET.
# environment: TALLY_TEST_PRESET (quick, the demo's build; release for slow, long and faults),
#        TALLY_SEED (the seed of all seeded tests: 1 for quick, otherwise a new one each time),
#        TALLY_FUZZ_SECONDS (of each fuzz target), TALLY_TEST_KEEP=1 (keep the scratch
#        folder), TALLY_TEST_FILTER (only tests whose name matches; a regular expression),
#        TALLY_TEST_JOBS (tests of real parts at a time, which wait most of their time: 6, of slow
#        ones 4), FAULTS (what of the fault matrix is tried: tests/faults/test_faults.py),
#        TALLY_TEST_AFTER_QUICK=1 (do not repeat `make test-style`, or the tests with servers that
#        `make test` has run), TALLY_TEST_LAST_START (a Unix time, after which the remaining
#        integration tests are reported as skipped; their order is then random)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=deploy/local/lib.sh
. deploy/local/lib.sh

# Of level threads: processes that come and go, an emptied Redis, all that HTTP answers.
readonly THREADS='^conformance/[a-z]+_|/(ladder_three|redis_emptied|dashboard|prometheus)$'
passed=0
failed=0
skipped=0
scratch=
running=
background=
restarts=()
shared_jvm=${BROKER_JVM:-}
real_preset=${TALLY_TEST_PRESET:-quick}
reports=()
suite=${1:-all} # Names the reports, which tests/audit.py reads.
export BROKER_FLUSH=0 # The data of test brokers is thrown away.
# At the level info, a broker logs thousands of lines for each test's topics.
export BROKER_LOG_LEVEL=${BROKER_LOG_LEVEL:-warn}
# Shorter stack traces and a smaller quarantine save about a third of the sanitizer's time.
export ASAN_OPTIONS=${ASAN_OPTIONS-malloc_context_size=8:quarantine_size_mb=16}

finish() {
	local status=$? omitted='' group
	trap - EXIT
	# ctest and what it started are one process group.
	for group in $running $background; do
		if kill -TERM -- "-$group" 2>/dev/null; then wait "$group" 2>/dev/null || true; fi
	done
	if [ -d "$scratch/broker" ]; then
		deploy/local/broker.sh stop "$scratch/broker" || true
		deploy/local/redis.sh stop "$scratch/redis" || true
		if [ $status = 0 ] && [ -z "${TALLY_TEST_KEEP:-}" ]; then
			rm -rf "$scratch"
		else
			echo "logs of broker and Redis are kept in $scratch"
		fi
	fi
	if [ $status != 0 ] && [ $failed = 0 ]; then failed=1; fi # a build or a start that failed
	if [ ${#reports[@]} -gt 0 ]; then
		python3 tests/results.py summary "${reports[@]}" || true
	fi
	[ ${#restarts[@]} = 0 ] || printf '== retried: the start of the shared %s\n' "${restarts[@]}"
	if [ $skipped -gt 0 ]; then omitted=", $skipped skipped"; fi
	echo "$passed passed, $failed failed$omitted"
	exit $status
}

configure_preset() {
	local preset=$1 log=build/$1/build.log configure=(cmake)
	# A test builds a copy of the tree (test_add_a_worker.py): only what is new there is compiled.
	export CMAKE_C_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR=$PWD CCACHE_NOHASHDIR=1
	export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
	export CCACHE_DEPEND=1 # Otherwise, each cache miss runs the preprocessor twice.
	mkdir -p "build/$preset"
	# Adding the compiler cache to an existing build, such as the demo's, would rebuild it.
	if [ -e "build/$preset/CMakeCache.txt" ] || ! command -v ccache >/dev/null; then
		configure=(env -u CMAKE_C_COMPILER_LAUNCHER cmake)
	fi
	"${configure[@]}" --preset "$preset" >"$log" 2>&1 || {
		tail -n 30 "$log"
		die "cmake of preset $preset failed"
	}
}

# build PRESET LEVEL...: the programs and the tests of these levels. Quiet unless it fails.
build() {
	local preset=$1 level log=build/$1/build.log targets=(programs)
	shift
	for level in "${@/#lint/tidy}"; do targets+=("tests_${level#*_}"); done
	echo "== building $preset"
	configure_preset "$preset"
	cmake --build --preset "$preset" --target "${targets[@]}" -j "$(nproc)" >"$log" 2>&1 || {
		grep -v '^\[.*\] \(Building\|Linking\|Generating\)' "$log" | tail -n 60
		die "the build of preset $preset failed; all of it is in $log"
	}
}

# run_levels PRESET JOBS LEVEL...: one ctest over these levels; its counts are added up. A filter
# finds slow, long and bulk tests, too.
run_levels() {
	local preset=$1 jobs=$2 report labels status=0 excluded=()
	shift 2
	report=$PWD/build/$preset/junit-$suite-${#reports[@]}.xml
	labels="^${TALLY_TEST_FILTER:+(slow_|long_|bulk_)?}($(IFS='|' && echo "$*"))\$"
	if [ -n "${TALLY_TEST_AFTER_QUICK:-}" ] && [ "$preset" != dev ]; then
		excluded=(-LE '^quick$')
	fi
	echo "== $preset, after $SECONDS s: $*"
	rm -f "$report"
	set -m # a process group of its own, so that an interrupt can end all of it
	ctest --test-dir "build/$preset" -C all -L "$labels" --output-on-failure --no-tests=ignore \
		--test-output-size-passed 1000000 --test-output-size-failed 10000000 "${excluded[@]}" \
		-j "$jobs" --output-junit "$report" ${TALLY_TEST_FILTER:+-R "$TALLY_TEST_FILTER"} \
		${TALLY_TEST_LAST_START:+--schedule-random} &
	running=$!
	set +m
	wait $running || status=$?
	running=
	[ -e "$report" ] || die "ctest ended with status $status and wrote no report"
	reports+=("$report")
	count "$report" $status
}

# run_real LEVEL...: a test that reports a timeout is run once more, alone, and both outcomes are
# printed. No other failure is retried.
run_real() {
	local again before
	run_levels "$real_preset" "${TALLY_TEST_JOBS:-6}" "$@"
	again=$(python3 tests/results.py retry "${reports[-1]}")
	[ -n "$again" ] || return 0
	echo "== retrying after a timeout: $again"
	before=$((passed + failed))
	suite=retry TALLY_TEST_FILTER=$again run_levels "$real_preset" 1 "$@"
	failed=$((failed - (passed + failed - before))) # each of them was counted as failed before
}

# run_threads: what real threads do, seen by the thread sanitizer. Any report is a failure, also
# that of a process whose exit status no test looks at.
run_threads() {
	local said=$scratch/tsan found
	mkdir -p "$said"
	export TSAN_OPTIONS="log_path=$said/report"
	TSAN_OPTIONS+=:halt_on_error=0:exitcode=66:second_deadlock_stack=1:history_size=4
	TSAN_OPTIONS+=:suppressions=$PWD/tests/tsan.supp
	export TALLY_TEST_PATIENCE=${TALLY_TEST_PATIENCE:-5}
	export TALLY_LADDER_EVENTS=${TALLY_LADDER_EVENTS:-6000}
	export TALLY_LADDER_RATE=${TALLY_LADDER_RATE:-600}
	TALLY_TEST_FILTER=${TALLY_TEST_FILTER:-$THREADS} run_levels tsan 1 conformance integration
	found=$(cat "$said"/report.* 2>/dev/null | grep -c '^WARNING: ThreadSanitizer' || true)
	echo "$found reports of the thread sanitizer"
	if [ "$found" = 0 ]; then
		passed=$((passed + 1))
	else
		failed=$((failed + 1))
		cat "$said"/report.*
	fi
}

# count REPORT STATUS: adds a report to the totals. A failing ctest counts as at least one failure.
count() {
	local counts good bad omitted
	counts=$(python3 tests/results.py count "$1")
	read -r good bad omitted <<<"$counts"
	if [ "$2" != 0 ] && [ "$bad" = 0 ]; then bad=1; fi
	passed=$((passed + good))
	failed=$((failed + bad))
	skipped=$((skipped + omitted))
}

# start_real: broker and Redis for the levels that need them. Another run on this machine may take
# a port between finding it free and using it, hence more than one try.
start_real() {
	local port try
	scratch=$(mktemp -d)
	for try in 1 2 3; do
		port=$(free_port)
		if BROKER_JVM=$shared_jvm deploy/local/broker.sh start "$scratch/broker" "$port"; then
			export TALLY_TEST_BROKERS=127.0.0.1:$port
			break
		fi
		[ $try -lt 3 ]
		restarts+=(broker)
	done
	for try in 1 2 3; do
		port=$(free_port)
		if deploy/local/redis.sh start "$scratch/redis" "$port"; then
			export TALLY_TEST_REDIS=redis://127.0.0.1:$port
			break
		fi
		[ $try -lt 3 ]
		restarts+=(Redis)
	done
	export TALLY_TEST_DIR=$scratch
	export BROKER_WAIT=${BROKER_WAIT:-180} # of tests' own brokers: other tests run beside
}

# build_background LEVEL...: builds the sanitizer tests of the levels with the CPU time that other
# tests leave unused. Linux divides CPU time between sessions before it considers nice values, and
# each server has its own session, so this job's session needs a low priority too.
build_background() {
	renice -n 19 -p $$ >/dev/null
	echo 19 2>/dev/null >/proc/self/autogroup || true
	build dev "$@"
}

start_background() { # LEVEL...
	mkdir -p build/dev
	setsid tests/run.sh --background "$@" >build/dev/background.log 2>&1 &
	background=$!
}

finish_background() {
	local status=0
	echo "== waiting for the background job; its output is in build/dev/background.log"
	wait "$background" || status=$?
	background=
	cat build/dev/background.log
	[ $status = 0 ] || die "the background job ended with status $status"
}

# One seed serves all tests, so that a whole run can be repeated.
choose_seed() {
	export TALLY_SEED=${TALLY_SEED:-$((RANDOM << 15 | RANDOM))}
	echo "== TALLY_SEED=$TALLY_SEED"
}

# The tests with servers mostly wait, so the others run beside them.
run_quick() {
	deploy/setup/setup.sh test
	[ "$real_preset" = quick ] || deploy/setup/setup.sh build
	build "$real_preset" quick
	TALLY_SEED=${TALLY_SEED:-1} # These tests must give the same result on every run.
	choose_seed
	start_real
	run_real quick
}

# These checks need no build, and only the tools of `make test`.
run_style() {
	deploy/setup/setup.sh test
	configure_preset quick
	run_levels quick "$(nproc)" tidy
}

run_full() {
	local level style=() first=() dev=() real=() shared='' threads=''
	[ $# -gt 0 ] || set -- unit schemas cases bulk sim fuzz tidy conformance integration
	for level in "$@"; do
		case $level in
		unit | schemas | cases | sim | fuzz) dev+=("$level") ;;
		tidy) [ -n "${TALLY_TEST_AFTER_QUICK:-}" ] || style+=(tidy) ;;
		bulk) real+=(bulk_cases) ;;
		conformance | integration) real+=("$level") shared=1 ;;
		slow | long) # fewer at a time: many of them are about timeouts
			if [ "$level" = slow ]; then
				first+=(lint slow_sim slow_schemas slow_fuzz) style+=(slow_tidy)
			fi
			real+=("${level}_conformance" "${level}_integration")
			shared=1 real_preset=${TALLY_TEST_PRESET:-release}
			TALLY_TEST_JOBS=${TALLY_TEST_JOBS:-4}
			;;
		lint) first+=(lint) style+=(tidy) ;;
		faults) # breaks servers of its own
			real+=("$level") real_preset=${TALLY_TEST_PRESET:-release}
			;;
		threads) threads=1 shared=1 ;;
		*) die "no such level: $level" ;;
		esac
	done
	deploy/setup/setup.sh
	if [ ${#style[@]} -gt 0 ]; then
		configure_preset dev
		run_levels dev "$(nproc)" "${style[@]}"
	fi
	choose_seed
	if [ ${#first[@]} -gt 0 ]; then
		build dev "${first[@]}"
		run_levels dev "$(nproc)" "${first[@]}"
	fi
	if [ ${#dev[@]} -gt 0 ]; then start_background "${dev[@]}"; fi
	if [ -n "$threads" ]; then
		deploy/setup/setup.sh tsan
		build tsan conformance
	fi
	if [ ${#real[@]} -gt 0 ]; then build "$real_preset" "${real[@]}"; fi
	# Many tests keep the broker busy for long enough to profit from the JVM's optimizing compiler.
	[ -n "${TALLY_TEST_FILTER:-}" ] || shared_jvm=${shared_jvm:--XX:TieredStopAtLevel=4}
	[ -z "$shared" ] || start_real
	if [ ${#real[@]} -gt 0 ]; then
		run_real "${real[@]}"
	fi
	[ -z "$threads" ] || run_threads
	if [ ${#dev[@]} -gt 0 ]; then
		[ -z "$shared" ] || deploy/local/broker.sh kill "$scratch/broker"
		unset TALLY_TEST_BROKERS # fuzz/requests then starts a broker of its own.
		finish_background
		run_levels dev "$(nproc)" "${dev[@]}"
	fi
}

main() {
	trap finish EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM
	rm -f build/*/junit-"$suite"-*.xml
	case $* in
	quick) run_quick ;;
	style) run_style ;;
	*) run_full "$@" ;;
	esac
	[ $((passed + failed)) -gt 0 ] || die "no test was found"
	[ $failed = 0 ]
}

if [ "${1:-}" = --background ]; then build_background "${@:2}"; else main "$@"; fi
