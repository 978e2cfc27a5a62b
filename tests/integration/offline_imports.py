# SPDX-License-Identifier: Apache-2.0
"""Reads exports with tallyctl what-if --sales, which needs neither Kafka nor Redis."""
from __future__ import annotations

import json
import subprocess
import tempfile
import traceback
from pathlib import Path

from imports import COMPANY, pay_change
from rig import program
from rig.stage import Failed, must


class OfflineImporter:
    def __init__(self, folder):
        self.folder = folder
        (folder / "company.json").write_text(json.dumps(COMPANY))

    def run(self, mapping, *flags, data, status=0):
        """Returns the output, with the `pay` and `proposed_mapping` that an import would show."""
        path = self.folder / "test.ini"
        path.unlink(missing_ok=True)
        if mapping:
            path.write_text(mapping)
        (self.folder / "data.csv").write_text(data)
        done = subprocess.run(
            [program("tallyctl"), "what-if", "company.json", "--sales", "data.csv", "--json",
             "--mapping" if mapping else "--save-mapping", path.name, *flags],
            cwd=self.folder, capture_output=True, text=True, check=False)
        must(done.returncode in ((0, 65) if status is None else (status,)),
             f"{data}: {done.returncode} {done.stdout}{done.stderr}")
        result = json.loads(done.stdout)
        pay = [{"payee_id": one["payee_id"], "month": one["period"], "before": 0,
                "after": sum(line["amount"] for line in one["lines"])}
               for one in result["statements"] if one.get("lines")]
        return result | {"pay": pay, "proposed_mapping": path.read_text(), "stderr": done.stderr,
                         "status": done.returncode}

    def pays(self, mapping, wanted, *flags, data):
        result = self.run(mapping, *flags, data=data)
        must(pay_change(result) == wanted, f"expected {wanted} from {data}: {result}")
        return result

    def rejects(self, mapping, *fragments, data):
        result = self.run(mapping, data=data, status=65)
        must(all(one in result["stderr"] for one in fragments),
             f"expected {fragments} in {result['stderr']}")
        return result


def run_offline(scenarios):
    """Runs every scenario, even after a failure, and returns the exit status."""
    failed = 0
    with tempfile.TemporaryDirectory() as folder:
        for scenario in scenarios:
            try:
                scenario(OfflineImporter(Path(folder)))
            except Failed:
                traceback.print_exc()
                failed += 1
    print(f"{len(scenarios) - failed} passed, {failed} failed")
    return 1 if failed else 0
