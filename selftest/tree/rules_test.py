#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The tables of rules agree with the tests, the pages and the known bugs."""

import re
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from handout.labs import ROOT, load_labs  # noqa: E402
from handout.layout import matching, place_of  # noqa: E402
from handout.manual.runs import MARKED  # noqa: E402
from handout.quoted_limits import QUOTED  # noqa: E402
from handout.rules import HEADING, QUESTIONS, load_tables, stale_pages  # noqa: E402
from handout.usage_error import UsageError  # noqa: E402
from selftest.counted import at_least  # noqa: E402

TABLES = load_tables()


def code_of(path):
    """The text without comments and strings."""
    return re.sub(r'"(?:[^"\\\n]|\\.)*"|//.*', "", path.read_text(errors="replace"))


# All code that can fail a graded test. Hidden tests belong to an instructor, and need no rules. clients.h has
# the rules of the library.
SOURCES = {path: code_of(path) for pattern in ("tests/*/*", "tests/*/??/*", "tests/*/support/**/*", "sim/**/*", "report/**/*", "labrpc/*")
           for path in matching(ROOT, pattern)
           if path.suffix in (".h", ".cc") and path.name not in ("rule.h", "rules.h", "guesses.h", "verdict.h", "excuses.h", "clients.h")
           and not path.name.endswith("_hidden_test.cc")}


def failures_without_rule(code):
    """A failure needs a verdict. So code that only compares the verdicts of failures gets each from a rule."""
    code = re.sub(r"(==|!=|\bcase)\s*[\w:]+", "", code)
    verdict = r"\bVerdict::k(?:Safety|Linearizability|Liveness|Budget|Contract|Deadlock|Crash|Hang|Nondeterministic)\b"
    return re.findall(verdict + r"|\bFail(?:Safety|ForMessage)\(\s*\{|\busing enum (?:sim::)?Verdict", code)


def rules_in(path):
    """The names of the rules in a source, and in the sources that it includes as text."""
    included = re.findall(r'#include "(.*\.cc)"', path.read_text(errors="replace"))
    # These two demand nothing, unless another check names the rule.
    code = re.sub(r"(?:Enforce|CountOccasion)\([^;]*;", "", SOURCES[path])
    return set(re.findall(r"\w+_rules::k(?!Shared\b)\w+", code)).union(*(rules_in(ROOT / other) for other in included))


QUANTITY = re.compile(r"(?<![\w.,])(\d[\d,.]*)\s+(m?s\b|(?=RPCs|bytes|calls|commands|entries|heartbeats|percent|"
                      r"rejections|syncs|times|[KM]iB))")
# These numbers equal a limit of their lab by chance. Each comes with the words before it.
COINCIDENCES = {"2D": ["up to 1 s"], "3A": ["ms to 1 s", "ms to 1 s"], "3B": ["up to 500"], "4A": ["ms to 1 s"],
                "4D": ["0.5 to 2 s"], "5D": ["queue every 100 ms", "up to 1 s", "20 to 200 ms"],
                "MB": ["an extra 5 s"], "PA": ["up to 1 s"]}


def untied_limits(page, rules):
    """Returns each quantity in the prose that equals a limit, and has no marker."""
    prose = re.sub(rf"(?ms)^{HEADING}.*?(?=^## |\Z)|```.*?```", "", QUOTED.sub("_", MARKED.sub("", page)))
    limits = {limit.replace(",", "") for rule in rules for limit in rule.limits}
    return [" ".join([*prose[:it.start()].split()[-2:], *it[0].split()]) for it in QUANTITY.finditer(prose)
            if f"{it[1].replace(',', '')} {it[2]}".strip() in limits]


class ProseTest(unittest.TestCase):
    maxDiff = None

    def test_a_limit_in_the_prose_has_a_marker(self):
        untied = {}
        for lab in load_labs():
            for at, stage in enumerate(lab.stages):
                rules = [rule for earlier in lab.stages[:at + 1] for rule in TABLES.of_stage(earlier)]
                if found := untied_limits(place_of(ROOT, f"handout/pages/{stage}.md").read_text(), rules):
                    untied[stage] = found
        self.assertEqual(untied, COINCIDENCES, "handout/quoted_limits.py explains the markers")

    def test_a_limit_without_a_marker_is_found(self):
        page = "Elect within 5 s, not 7 s or <!-- limit: raft.election -->5 s<!-- end -->. Send only 1000\nRPCs."
        self.assertEqual(untied_limits(page, TABLES.of_stage("2A")), ["Elect within 5 s", "Send only 1000"])

    def test_skeletons_and_steps_quote_no_limit(self):
        """A course cannot change the files that a student has received."""
        for lab in load_labs():
            texts = [*(lab.skeleton() | lab.given_files()).values()]
            comments = " ".join(re.findall("//(.*)", "".join(texts)))
            steps = " ".join(path.read_text() for path in matching(ROOT, f"handout/pages/steps/{lab.name}?.json"))
            rules = [rule for stage in lab.stages for rule in TABLES.of_stage(stage)]
            self.assertEqual(untied_limits(comments + steps, rules), [], lab.folder)


class TreeTest(unittest.TestCase):
    def test_every_failure_names_a_rule(self):
        self.assertGreater(len(SOURCES), 100)
        self.assertEqual({str(path): found for path, code in SOURCES.items() if (found := failures_without_rule(code))}, {})

    def test_a_failure_without_a_rule_is_found(self):
        for code in ("cluster.Fail(\n    Verdict::kSafety, why);", "failure.verdict = sim::Verdict::kBudget;", "FailSafety({}, why);"):
            self.assertTrue(failures_without_rule(code), code)
        self.assertFalse(failures_without_rule("if (verdict == Verdict::kHang) Fail(sim::Verdict::kSkip, why);"))

    def test_every_rule_and_limit_is_used(self):
        statements = [statement for code in SOURCES.values() for statement in code.split(";") if "_rules::" in statement]
        for name, rule in TABLES.rules.items():
            code = ";".join(statement for statement in statements if name in statement)
            self.assertTrue(re.search(name + r"\b", code), f"no test uses {rule.id}")
            # A function that gets the whole rule reads its limits.
            takers = r"Rule& rule = (sim::)?|PauseBudget [^;]*|(AwaitDone|AwaitClient|AwaitDecision|End|Stop)\([^;]*"
            is_handed_on = re.search(rf"({takers}){name}\b(?!\.)", code)
            for limit in range(len(rule.limits)):
                is_read = re.search(rf"{name}\s*\.(count|time)\({limit or '0?'}\)", code)
                self.assertTrue(is_read or is_handed_on, f"no test takes the limit {{{limit}}} from {rule.id}")

    def test_every_rule_is_on_a_page(self):
        stages = ["all", *(stage for lab in load_labs() for stage in lab.stages)]
        listed = {rule.id for stage in stages for rule in TABLES.of_stage(stage)}
        self.assertEqual({rule.id for rule in TABLES.rules.values()} - listed, set())

    def test_every_stage_has_a_main_task(self):
        stages = {stage for lab in load_labs() for stage in lab.stages}
        self.assertIn("SC", stages)
        self.assertEqual(stages - {rule.stage for rule in TABLES.rules.values() if rule.kind == "main task"}, set())

    def test_a_test_names_only_rules_that_its_pages_have_listed(self):
        for lab in load_labs():
            for path in (path for path in SOURCES if path.is_relative_to(lab.home / "tests" / lab.folder)):
                # A file without a stage in its name serves all stages.
                own = [stage for stage in lab.stages if f"_{stage.lower()}_" in path.name] or lab.stages[-1:]
                stages = ["all", "", *lab.stages[:lab.stages.index(own[0]) + 1]]
                listed = {rule.name for stage in stages for rule in TABLES.of_stage(stage)}
                self.assertEqual(rules_in(path) - listed, set(), path)

    def test_the_pages_have_the_tables(self):
        self.assertEqual(list(stale_pages()), [], "type python3 -m handout.rules")

    def test_known_bugs_list_known_ids(self):
        ids = {rule.id for rule in TABLES.rules.values()}
        for path in at_least(500, matching(ROOT, "tests/*/known_bugs/*.bug")):
            for line in re.findall(r"^Reported as:(.*)", path.read_text(errors="replace"), re.MULTILINE):
                self.assertEqual(set(line.replace(",", " ").split()) - ids, set(), path)

    def test_no_known_bug_dies_by_a_rule_of_a_later_stage(self):
        stages = {rule.id: rule.stage for rule in TABLES.rules.values()}
        for path in at_least(500, matching(ROOT, "tests/*/known_bugs/*.bug")):
            header = dict(re.findall(r"^(Stage|Reported as): *(.*)", path.read_text(errors="replace"), re.MULTILINE))
            for id_ in header.get("Reported as", "").replace(",", " ").split():
                self.assertFalse(stages[id_][:1] == header["Stage"][0] and stages[id_] > header["Stage"], path)


class GeneratorTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for path in [ROOT / "sim/rules.h", ROOT / "raft/lab.json", ROOT / "tests/oracles/rules.h", *matching(ROOT, "handout/pages/2?.md")]:
            copy = self.root / path.relative_to(ROOT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, copy)
        self.table = self.root / "tests/oracles/rules.h"

    def add(self, row):
        self.table.write_text((ROOT / "tests/oracles/rules.h").read_text() + f"inline constexpr Rule kNew{{{row}}};\n")

    def test_a_rule_is_on_the_page_of_its_stage_alone(self):
        self.add('"a.b", kBudget, "2C", "a book", "{2}, {1} " "and {0}.", {absl::Seconds(5), absl::Microseconds(33\'333), 1\'234\'567}')
        (page, text), = stale_pages(self.root).items()
        self.assertEqual(page.name, "2C.md")
        self.assertIn("| a.b | 1,234,567, 33.333 ms and 5 s. | budget | outcome | a book |\n\n</details>\n\n" + QUESTIONS, text)

    def test_an_edited_list_is_mended_and_other_text_stays(self):
        page = self.root / "handout/pages/2B.md"
        right = page.read_text()
        edited = right.replace("| raft.agreement |", "| raft.other |")
        page.write_text(edited.replace(QUESTIONS, "## Our course\n\nWords.\n\n" + QUESTIONS))
        self.assertEqual(stale_pages(self.root),
                         {page: right.replace(QUESTIONS, "## Our course\n\nWords.\n\n" + QUESTIONS)})

    def test_a_changed_limit_reaches_the_prose(self):
        self.table.write_text(self.table.read_text().replace('all of them.", {20}', 'all of them.", {7}'))
        self.assertIn("at most <!-- limit: 3 x raft.idle-rpcs -->21<!-- end --> RPCs",
                      stale_pages(self.root)[self.root / "handout/pages/2B.md"])

    def test_a_wrong_row_gets_a_sentence(self):
        for row, words in (('"raft.election", kSafety, "2A", "a", "b"', "two rules have the id raft.election"),
                           ('"a.b", kSafety, "2A", "a", "no number", {5}', "kNew: the sentence must name each limit"),
                           ('"a.b", kSafety, "2A", "a", "{0}", {kFive}', "the limit kFive is neither an integer"),
                           ('"a.b", kSafety, "2A"', "kNew is not a row of literals")):
            self.add(row)
            with self.assertRaisesRegex(UsageError, words):
                load_tables(self.root)


if __name__ == "__main__":
    unittest.main()
