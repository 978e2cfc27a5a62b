#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The store's conformance suite (test_real_store.c) over a Redis Cluster of three masters."""
from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration"))
from rig.redis_cluster import RedisCluster  # noqa: E402


def main() -> int:
    suite = Path(os.environ["TALLY_TEST_BUILD"]) / "tests/conformance/conformance_real_store"
    with tempfile.TemporaryDirectory(prefix="tally-cluster-store-") as folder, \
            RedisCluster(Path(folder)) as cluster:
        return subprocess.run([suite, "cluster"], check=False,
                              env={**os.environ, "TALLY_TEST_REDIS": cluster.url}).returncode


if __name__ == "__main__":
    sys.exit(main())
