#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
""".ci/run counts, leaves out and ends as it says, with stand-ins for make and for the machine.

A stand-in for make does for each target what its environment says: `TARGET=status words`.
"""
from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MAKE = """#!/bin/bash
target=${1//-/_}
read -r status words <<<"${!target:-0 done}"
echo "$words"
if [ "$status" = hangs ]; then sleep 60 & wait; fi
sleep 5 & # something that keeps its output open must not matter
exit "$status"
"""
MACHINE = {"make": MAKE, "id": "#!/bin/sh\necho ${USER_ID:-0}\n", "unshare": "#!/bin/sh\n",
           "go": "#!/bin/sh\n", "npm": "#!/bin/sh\n"}
GOOD = {"test": "0 7 passed, 0 failed", "test_slow": "0 2 passed, 0 failed"}
# What happens: (environment, the last line, how often something is left out)
CASES = {
    "all is well": (GOOD, "13 passed, 0 failed", 0),
    "a test fails": ({**GOOD, "test": "2 6 passed, 1 failed"}, "12 passed, 1 failed", 0),
    "no test is counted": ({**GOOD, "test": "2 the build failed"}, "6 passed, 1 failed", 0),
    "a part fails": ({**GOOD, "image": "2 the demo: wrong"}, "12 passed, 1 failed", 0),
    "an archive does not answer": (
        {**GOOD, "test_package": "2 E: Failed to fetch http://deb.example/x 403 Forbidden"},
        "12 passed, 0 failed", 1),
    "the user is not root": ({**GOOD, "USER_ID": "1000"}, "10 passed, 0 failed", 1),
    "there is no time left": ({**GOOD, "CI_MINUTES": "4"}, "7 passed, 0 failed", 5),
}


def run(folder: Path, more: dict[str, str]) -> tuple[list[str], int]:
    path = f"{folder}:{os.environ['PATH']}"
    done = subprocess.run([ROOT / ".ci/run"], text=True, capture_output=True, check=False,
                          env={**os.environ, "CI_MINUTES": "55", "PATH": path, **more})
    return done.stdout.splitlines(), done.returncode


def findings(folder: Path) -> list[str]:
    found = []
    for words, (more, last, left_out) in CASES.items():
        lines, status = run(folder, more)
        said = sum("NOT RUN" in line for line in lines)
        if (lines[-1], said, status) != (last, left_out, int(" 0 failed" not in last)):
            found.append(f"{words}: status {status}, {said} left out, the end is {lines[-4:]}")
    lines, _ = run(folder, {**GOOD, "test_slow": "2 the cause", "test_helm": "2 another"})
    if lines[-5:-1] != ["== the end of make test-slow:", "the cause", "== the end of chart:",
                        "another"]:
        found.append(f"what failed is not said again: the end is {lines[-5:]}")
    started = time.monotonic()
    lines, status = run(folder, {**GOOD, "test": "hangs 7 passed, 0 failed", "CI_MINUTES": "0"})
    if lines[-1] != "7 passed, 1 failed" or not status or time.monotonic() - started > 20:
        found.append(f"a test that hangs: status {status}, the end is {lines[-4:]}")
    return found


def main() -> int:
    with tempfile.TemporaryDirectory(prefix="tally-ci-") as name:
        for program, text in MACHINE.items():
            path = Path(name, program)
            path.write_text(text)
            path.chmod(0o755)
        found = findings(Path(name))
    print("\n".join(found) or f"{len(CASES) + 2} runs of .ci/run end as they should")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
