# SPDX-License-Identifier: Apache-2.0
"""With FAULTS_ARCHIVE=1 orders are archived again and again while a cell runs.

The ladder's orders are all old, so most of their events then find them in the log. A run may fail
while something is broken; that is what a nightly one would meet, too.
"""
from __future__ import annotations

import json
import os
import threading

from lane import Ground
from rig.stage import must
from rig.workers import tallyctl

WANTED = bool(os.environ.get("FAULTS_ARCHIVE"))
PAUSE_S = 0.5
RUN_S = 300


class Archiver:
    def __init__(self, ground: Ground, wanted: bool) -> None:
        self.ground, self.wanted, self.archived = ground, wanted, 0
        self.outcomes: list[str] = []
        self.over = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def __enter__(self) -> "Archiver":
        if self.wanted:
            self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.over.set()

    def run(self) -> None:
        while not self.over.wait(PAUSE_S):
            self.archive()

    def archive(self) -> None:
        """Archives once. A cell calls this after a recovery, because the background command may
        still be waiting for a Redis primary that no longer exists."""
        if not self.wanted:
            return
        done = tallyctl(self.ground.place, "archive", "--older-than", "30d", "--json",
                        timeout_s=RUN_S, check=False)
        self.outcomes.append((done.stderr if done.returncode else done.stdout).strip())
        if not done.returncode:
            self.archived += json.loads(done.stdout)["archived"]

    def stop(self) -> None:
        self.over.set()
        if self.wanted:
            self.thread.join()

    def restore(self) -> None:
        """The oracle looks for every order in Redis."""
        if self.wanted:
            must(self.archived, "\n".join(["nothing was archived", *self.outcomes]))
            tallyctl(self.ground.place, "archive", "--restore", timeout_s=RUN_S)
