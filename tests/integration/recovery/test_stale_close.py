#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A close starts again if Redis returns with older data after its checks."""
import json
import shutil
import signal

from fixtures import ctl
from fixtures.assertions import expect
from fixtures.outages import Command, sale
from rig import kafka
from rig.stage import Stage, main
from rig.workers import PAYROLL, Fleet, is_stopped

MONTH = ctl.DAY[:7]


def restart_with(redis, source, target):
    redis.stop()
    shutil.rmtree(target, ignore_errors=True)
    shutil.copytree(source, target)
    redis.start()


def test():
    with Stage("stale-close", own_redis=True) as stage:
        place = ctl.prepare(stage, partitions=1)
        current, old = stage.redis.folder / "appendonlydir", stage.folder / "old"
        with Fleet(place, stage.logs, workers=PAYROLL) as fleet:
            ctl.send(place, sale("o-1"))
            restart_with(stage.redis, current, old)
            ctl.send(place, sale("o-2"))
            close = Command(stage, place, "period", "close", MONTH,
                            TALLY_FAILPOINT="close-checked:1:stop")
            ctl.eventually(lambda: is_stopped(close.process), "the close did not finish its checks")
            [scoreboard] = fleet.named("scoreboard")
            scoreboard.signal(signal.SIGSTOP)
            try:
                restart_with(stage.redis, old, current)
                close.process.send_signal(signal.SIGCONT)
                close.prints("starts again")
            finally:
                scoreboard.signal(signal.SIGCONT)
            close.exits()
        closed = next(json.loads(record.value)["data"]
                      for record in kafka.read(place.brokers, place.topic("reference"))
                      if record.key == f"period:{MONTH}")
        expect(closed["ledger"]["collected"], 2000_00)


if __name__ == "__main__":
    main(test)
