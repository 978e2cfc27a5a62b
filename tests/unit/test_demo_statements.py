#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The demo compares statements correctly, even if their amounts are negative or zero."""
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "deploy/demo"), str(ROOT / "tests/integration")]
from payday import statement_differences  # noqa: E402


class Statements(unittest.TestCase):
    def test_refunds_can_exceed_commission(self):
        self.assertEqual(statement_differences({"p050": -1518}, {"p050": -1518}, {}), [])

    def test_refunds_reduce_a_prize(self):
        self.assertEqual(statement_differences({"p050": 482}, {"p050": -1518}, {},
                                               {"p050": 2000}), [])

    def test_refunds_can_equal_commission(self):
        self.assertEqual(statement_differences({"p050": 0}, {"p050": 0}), [])

    def test_wrong_missing_and_extra_statements(self):
        self.assertEqual(statement_differences({"a": 1, "c": 3}, {"a": -1, "b": -2}),
                         ["statement of a: 1, not -1", "statement of b: None, not -2",
                          "statement of c: 3, not 0"])


if __name__ == "__main__":
    unittest.main()
