#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that .ci/run counts every failure and every skipped part.

A stand-in for make reads each target's result from the environment, as `TARGET=status output`.
"""
import os
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MAKE = """#!/bin/bash
target=${1//-/_}
read -r status output <<<"${!target:-0 done}"
echo "$output"
if [ "$status" = hangs ]; then sleep 60 & wait; fi
sleep 5 & # A process that keeps the output open must not delay the run.
exit "$status"
"""
PROGRAMS = {"make": MAKE, "go": "#!/bin/sh\n", "npm": "#!/bin/sh\n", "micromamba": "#!/bin/sh\n"}
DEFAULTS = {"test": "0 7 passed, 0 failed", "test_slow": "0 2 passed, 0 failed",
            "CI_SECONDS": "4200", "DATASETS": "."}
UNREACHABLE = "2 E: Failed to fetch http://deb.example/x 503"
# Each case has an environment and the expected numbers of passed, failed and skipped tests.
CASES = [
    ({}, 20, 0, 0),
    ({"test": "2 6 passed, 1 failed"}, 19, 1, 0),
    ({"test": "0 5 passed, 0 failed, 2 skipped"}, 18, 0, 2),
    ({"test": "2 the build failed"}, 13, 1, 0),
    ({"test_slow": "124 3 passed, 5 failed"}, 21, 5, 0),
    ({"budget": "2 4 passed, 1 failed, 0 skipped"}, 23, 1, 0),
    ({"test_sso": "124 still building"}, 19, 1, 0),
    ({"test_kvrocks": "2 Could not connect to Redis"}, 19, 1, 0),
    ({"test_sso": UNREACHABLE}, 19, 1, 0),
    ({"setup_sso": UNREACHABLE}, 19, 0, 1),
    ({"setup_sso": "2 E: Unable to locate package ngnix"}, 19, 1, 0),
    ({"DATASETS": "missing"}, 19, 0, 1),
    ({"CI_SECONDS": "240"}, 20, 0, 0),
    ({"test_sso": "hangs 1 passed, 0 failed", "CI_SECONDS": "15"}, 18, 1, 2),
    ({"setup_sso": "hangs compiling", "CI_SECONDS": "20"}, 17, 0, 3),
    ({"test_long": "2 3 passed, 1 failed"}, 22, 1, 0),
]


def run(environment):
    with tempfile.TemporaryDirectory(prefix="tally-ci-") as folder:
        for program, text in PROGRAMS.items():
            Path(folder, program).write_text(text)
            Path(folder, program).chmod(0o755)
        done = subprocess.run([ROOT / ".ci/run"], text=True, capture_output=True, check=False,
                              env={**os.environ, "PATH": f"{folder}:{os.environ['PATH']}",
                                   **DEFAULTS, **environment}, timeout=50)
    return done.stdout.splitlines(), done.returncode


class Run(unittest.TestCase):
    def test_counts_and_exit_status(self):
        with ThreadPoolExecutor(3) as pool:
            runs = list(pool.map(run, (case[0] for case in CASES)))
        for (settings, passed, failed, skipped), (lines, status) in zip(CASES, runs, strict=True):
            with self.subTest(settings):
                self.assertEqual(lines[-1], f"{passed} passed, {failed} failed, {skipped} skipped")
                self.assertEqual(status, int(failed > 0))

    def test_failures_are_repeated_at_the_end(self):
        lines, _ = run({"test_slow": "2 first cause", "test_helm": "2 second cause"})
        self.assertEqual([lines[-4], lines[-2]], ["first cause", "second cause"])

    def test_style_runs_first_and_the_slowest_tests_are_repeated(self):
        lines, _ = run({"test_all": "0 == slowest: integration/kill 9 s"})
        self.assertEqual(lines[0], "== make test-style")
        self.assertIn("== slowest: integration/kill 9 s", lines[lines.index("== make test-helm"):])

    def test_skipped_tests_are_repeated_at_the_end(self):
        lines, _ = run({"test_slow": "0 == skipped: integration/tls: NOT RUN"})
        self.assertEqual(lines[-2], "== skipped: integration/tls: NOT RUN")

    def test_retries_are_repeated_at_the_end(self):
        lines, status = run({"test_all": "0 == retried: integration/kill"})
        self.assertEqual((lines[-2], status), ("== retried: integration/kill", 0))


if __name__ == "__main__":
    unittest.main()
