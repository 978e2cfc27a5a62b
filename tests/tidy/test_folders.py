#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Every include follows the order of folders on the architecture page, so there are no cycles.

The libraries and tools may include only the listed headers of each worker.
"""
import re
import sys
from pathlib import Path, PurePosixPath

ROOT = Path(__file__).resolve().parents[2]
PAGE = "docs/internals/architecture.md"
BLOCK = re.compile(r"<!-- step: folder-order -->\n```text\n(.*?)```", re.S)
INCLUDE = re.compile(r'^\s*#\s*include "([^"]*)"', re.M)
# Each worker's interface. Add a header only if a tool must repeat one of the worker's calculations.
WORKER_HEADERS = {
    "alerts": ["lifecycle"],
    "campaigns": ["campaign_index", "campaigns"],
    "commissions": ["account", "advance", "arrears", "component", "division_page", "factor",
                    "formula_posting", "formula_result", "formula_row", "formula_window",
                    "guarantee", "line_lists", "paying", "payment", "quota", "reprice", "slice",
                    "unit_pay", "window_parts"],
    "leads": ["core/customer_item", "customers/item_units", "customers/opportunity_index",
              "customers/prospect", "customers/survey", "deals/deal_change", "deals/opportunity",
              "leads/enquiry", "leads/visit_pay"],
    "orders": ["cash/cash", "cash/transfer", "cash/transfer_source", "credits/fact_entries",
               "credits/ledger", "credits/rating", "events/creation", "events/milestone_version",
               "events/payment", "model/corrections", "model/crediting", "model/entries",
               "model/party", "model/record", "model/rules", "model/ties", "model/waiting",
               "outputs/customers", "outputs/debt", "outputs/figures", "outputs/order_index",
               "outputs/order_lists", "totals"],
    "scoreboard": ["board", "board_repair", "closing", "entrant", "evaluation", "forecast",
                   "quantity", "row", "scope_index", "share"],
}
PUBLIC_HEADERS = {f"services/{worker}/{name}.h"
                  for worker, names in WORKER_HEADERS.items() for name in names}


def read_workers():
    return re.findall(r"^tally_worker\((\w+)\)", (ROOT / "CMakeLists.txt").read_text(), re.M)


def read_order():
    """Maps each folder to the ranks of its parts. An indented line continues the one above it."""
    block = BLOCK.search((ROOT / PAGE).read_text())[1].replace("\n ", " ")
    order = {".": {"common": 0, "services": 1}}
    for line in block.splitlines():
        folder, parts = line.split(maxsplit=1)
        order[folder] = {part: rank for rank, layer in enumerate(parts.split("<"))
                         for part in layer.split()}
    order["services"].update(dict.fromkeys(read_workers(), order["services"].pop("WORKERS")))
    return order


def position(order, path):
    """Returns the rank and name of the part that contains the file, at each level of its path."""
    module = PurePosixPath(path).with_suffix(".c")
    levels = []
    for folder, name in zip(reversed(module.parents), module.parts):
        ranks = order.get(str(folder), {".": 0})
        part = "." if name == module.name and name not in ranks else name
        if part not in ranks:
            raise LookupError(f"{folder}/{part} is missing from the order in {PAGE}")
        levels.append((ranks[part], part))
    return levels


def may_include(order, path, header):
    for own, other in zip(position(order, path), position(order, header)):
        if own != other:
            return other[0] < own[0]
    return True


def violations(order, files):
    found = set()
    for path, text in files.items():
        try:
            position(order, path)
            # Generated headers have no folder.
            found |= {f"{path} may not include {header}" for header in INCLUDE.findall(text)
                      if "/" in header and not may_include(order, path, header)}
        except LookupError as error:
            found.add(str(error))
    return sorted(found)


def interface_violations(files):
    workers = tuple(f"services/{worker}/" for worker in read_workers())
    used = {(path, header) for path, text in files.items() if not path.startswith(workers)
            for header in INCLUDE.findall(text) if header.startswith(workers)}
    private = [f"{path} may not include {header}, which is missing from WORKER_HEADERS"
               for path, header in sorted(used) if header not in PUBLIC_HEADERS]
    unused = [f"WORKER_HEADERS lists {header}, which no library or tool includes"
              for header in sorted(PUBLIC_HEADERS - {header for _, header in used})]
    return private + unused


def check_planted_faults(order, files):
    """Reversing any include between two folders creates a cycle, which must be detected."""
    edges = {(path, header) for path, text in files.items() for header in INCLUDE.findall(text)
             if "/" in header and Path(path).parent != Path(header).parent}
    assert edges
    for path, header in edges:
        assert violations(order, {header: f'#include "{path}"'}), (path, header)
    assert violations(order, {"services/tallyctl/a.c": '#include "services/dashboard/page.h"'})
    assert violations(order, {"services/lib/unlisted/a.c": ""})
    assert violations(order, {"services/lib/text/a.c": '#include "services/office/pay/a.h"'})
    planted = {"services/office/pay/a.c": '#include "services/orders/events/change.h"'}
    assert interface_violations(files | planted)


def main():
    order = read_order()
    files = {str(path.relative_to(ROOT)): path.read_text()
             for top in order["."] for path in (ROOT / top).rglob("*.[ch]")}
    problems = violations(order, files) + interface_violations(files)
    problems += [f"{PAGE} lists {folder}/{part}, which does not exist"
                 for folder, parts in order.items() for part in parts
                 if not (ROOT / folder / part).exists()]
    if problems:
        sys.exit("\n".join(problems))
    check_planted_faults(order, files)
    print(f"The includes of {len(files)} files follow the order.")


if __name__ == "__main__":
    main()
