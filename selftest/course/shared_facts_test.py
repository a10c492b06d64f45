# Part of Raftlab, under the MIT License (see LICENSE).
"""Python reads courses before any C++ is built, so both languages define some facts. They must agree."""

import dataclasses
import re
import unittest

from handout.assignments import late_policy_in
from handout.course import marking, published, runs, scenarios, schedule
from handout.labs import ROOT
from tools.launcher import environment


def found_in(path: str, pattern: str) -> str:
    (found,) = re.findall(pattern, (ROOT / path).read_text())
    return str(found)


def fields_of(header: str, struct: str) -> list[str]:
    fields = found_in(f"tools/runner/results/{header}", rf"BOOST_DESCRIBE_STRUCT\({struct}, \(\),\s*\(([^)]*)")
    return re.findall(r"\w+", fields)


class SharedFactsTest(unittest.TestCase):
    def test_constants(self) -> None:
        for value, path, pattern in (
                (runs.USUAL_SEEDS, "tools/runner/seed_plan.h", r"kSeedsOfPlan = (\d+);"),
                (environment._MOST_JOBS, "tests/harness/seeds.h", r"kMostJobs = (\d+);"),
                (scenarios._MOST_TITLE_BYTES + len("\0"), "tests/harness/registry.h", r"char title\[(\d+)\]")):
            self.assertEqual(value, int(found_in(path, pattern)), path)

    def test_fields_of_an_assignment(self) -> None:
        written = schedule.Assignment("2A", ["2A"], 100, None, None, marking.Marking("2A", ["2A"], [], [])).as_json()
        self.assertCountEqual(written, fields_of("assignment.h", "Assignment"))
        self.assertCountEqual(written, published._ASSIGNMENT)

    def test_fields_of_a_marking(self) -> None:
        for kind, shape in ((marking.Marking, published._MARKING), (marking.MarkedPart, published._PART),
                            (marking.RubricItem, published._RUBRIC_ITEM)):
            written = [field.name for field in dataclasses.fields(kind)]
            self.assertCountEqual(written, fields_of("marking.h", kind.__name__))
            self.assertCountEqual(written, shape)

    def test_orders_of_free_days(self) -> None:
        names = found_in("grading/gradebook/policy/free_days_order.cc", r"kFreeDaysOrders\[\] = (.*)")
        self.assertCountEqual(re.findall(r"[\w-]+", names), schedule.FREE_DAYS_ORDERS)
        manual = (ROOT / "docs/deadlines.md").read_text().replace("\n> ", " ")
        on_website = schedule.Schedule([], {"free_days": 3}, "", "deadline").explained("3 free days")
        self.assertIn(f"syllabus:\n {on_website.removeprefix('3 free days. ')}.", manual)

    def test_the_graders_late_rules_are_singular_only_for_one(self) -> None:
        for value, text in ((1.0, "1 percent a day, 1 free day, 1 grace minute"),
                            (11, "11 percent a day, 11 free days, 11 grace minutes")):
            late = [{"what": key.replace("_", " "), "value": value} for key in schedule._LATE_KEYS]
            self.assertEqual(late_policy_in({"grading": {"late": late}}), text)


if __name__ == "__main__":
    unittest.main()
