#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that every registered test has run, and that none has run twice in the same build.

It reads the reports of the targets test-style, test, test-all and test-slow, which CI runs first.
"""
from __future__ import annotations

import json
import subprocess
import sys
from collections import Counter
from pathlib import Path

import results

BUILDS = Path(__file__).resolve().parents[1] / "build"
SUITES = ("style", "quick", "all", "slow")
# Each of these labels has its own make target, which runs all tests with that label.
SEPARATE_LABELS = "^(faults|kvrocks|long_.*|postgresql|server_versions|sso)$"


def registered_tests() -> set[str]:
    listing = subprocess.check_output(["ctest", "--test-dir", str(BUILDS / "dev"), "-C", "all",
                                       "-LE", SEPARATE_LABELS, "--show-only=json-v1"])
    return {test["name"] for test in json.loads(listing)["tests"]}


def recorded_runs() -> list[tuple[str, str]]:
    """Returns the build and the test of each run."""
    return [(report.parent.name, test.get("name", ""))
            for suite in SUITES for report in BUILDS.glob(f"*/junit-{suite}*.xml")
            for test in results.read(str(report))]


def problems(registered: set[str], runs: list[tuple[str, str]]) -> list[str]:
    omitted = sorted(registered - {name for _, name in runs})
    return [f"{name} did not run" for name in omitted] + [
        f"{name} ran {count} times in build/{build}"
        for (build, name), count in Counter(runs).items() if count > 1]


def main() -> None:
    registered = registered_tests()
    if not registered:
        sys.exit("build/dev has no tests: run make test-all first")
    if found := problems(registered, recorded_runs()):
        sys.exit("\n".join(found))
    print(f"All {len(registered)} registered tests ran, at most once per build.")


if __name__ == "__main__":
    main()
