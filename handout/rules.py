# Part of Raftlab, under the MIT License (see LICENSE).
"""Lists the rules of each stage at the end of its page, from the tables that sim/rule.h explains.
It also fills in the limits that the prose quotes (quoted_limits.py).

  python3 -m handout.rules            writes the pages
  python3 -m handout.rules --check    writes nothing; exit code 1 if a page differs from the tables
"""

import argparse
import re
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from handout.course.tests import string_of, without_comments
from handout.labs import ROOT, Lab, load_labs
from handout.layout import matching, name_of, place_of, read_named, text_in_place
from handout.quoted_limits import shown, with_limits
from handout.usage_error import UsageError

HEADING = "## Rules of the tests\n"
QUESTIONS = "## Three questions\n"

_INTRODUCTION = "A failure report gives the violated rule's id"
_GENERATED = re.compile(rf"^{_INTRODUCTION}.*|^<details>\n<summary>The rules (?:of|that) (?s:.*?)</details>",
                        re.MULTILINE)
_TEXT = r'(?:"(?:\\.|[^"\\])*"\s*)+'
_ROW = re.compile(rf"""(?P<type>Rule|Conduct|MainTask) \s+ (?P<name>\w+) [\s=]* [{{(] \s* (?P<id>{_TEXT}),
                       \s* (?:\w+::)* k(?P<verdict>\w+), \s* (?P<stage>{_TEXT}),
                       \s* (?P<source>{_TEXT}), \s* (?P<sentence>{_TEXT})
                       (?: , \s* \{{ (?P<limits>[^{{}}]*) \}} (?: , \s* (?P<subject>[\w:]+|\{{\}})
                       (?: , \s* (?P<where>{_TEXT}) )? )? )? [\s,]* [}})];""", re.VERBOSE)
_KINDS = {"Rule": "outcome", "Conduct": "conduct", "MainTask": "main task"}
_UNITS = {"Minutes": "min", "Seconds": "s", "Milliseconds": "ms", "Microseconds": "us"}


@dataclass(frozen=True)
class Rule:
    name: str  # as tests write it: "raft_rules::kElection"
    id: str
    verdict: str
    stage: str
    source: str
    sentence: str  # with {0} and so on
    limits: list[str]  # as the page shows them
    is_about_saves: bool = False
    kind: str = "outcome"
    is_off: bool = False  # in a course

    def row(self) -> str:
        return f"| {as_text(self.id)} | {self._demand()} | {self.verdict} | {self.kind} | {as_text(self.source)} |\n"

    def item(self) -> str:
        return f"{as_text(self.id)}: {self._demand()}"

    def _demand(self) -> str:
        return "Your course has turned this rule off." if self.is_off else as_text(self.sentence.format(*self.limits))


@dataclass(frozen=True)
class Tables:
    rules: dict[str, Rule]  # by name
    shared: list[tuple[str, str]]  # the stage and the name of each SharedRule

    def of_stage(self, stage: str) -> list[Rule]:
        own = [rule for rule in self.rules.values() if rule.stage == stage]
        return own + [self.rules[name] for other, name in self.shared if other == stage]


def load_tables(root: Path = ROOT) -> Tables:
    tables = Tables({}, [])
    for path in [root / "sim" / "rules.h", *matching(root, "tests/*/rules.h")]:
        text = without_comments(path.read_text(encoding="utf-8", errors="replace"))
        tables.rules.update((rule.name, rule) for rule in rules_in(text, name_of(path.relative_to(root)), _refuse))
        tables.shared.extend(shared_in(text))
    ids = [rule.id for rule in tables.rules.values()]
    problems = [f"two rules have the id {id_}." for id_ in sorted(set(ids)) if ids.count(id_) > 1]
    problems += [f"stage {stage} shares {name}, which no table has." for stage, name in tables.shared if name not in tables.rules]
    if problems:
        raise UsageError(*problems)
    return tables


def rules_in(source: str, path: str, complain: Callable[[str], None]) -> list[Rule]:
    """Reads a source without comments. `complain` gets a sentence for each row that cannot be read."""
    namespaces = re.findall(r"namespace (?:\w+::)*(\w+) \{", source)
    rules = []
    for begin in re.finditer(r'\b(?:Rule|Conduct|MainTask)\s+(k[A-Z]\w*|\w+(?=[\s=]*[{(]\s*[."]))', source):
        try:
            row = _ROW.match(source, begin.start())
            if row is None:
                raise UsageError(f"{path}: {begin[1]} is not a row of literals; see sim/rule.h.")
            rules.append(_rule_of(row, namespaces[-1] if namespaces else "", f"{path}: {begin[1]}"))
        except UsageError as problem:
            complain(" ".join(problem.args))
    return rules


def shared_in(source: str) -> list[tuple[str, str]]:
    return re.findall(r'\{"(\w+)",\s*(?:\w+::)*?(\w+::\w+)[,}]', source)


def _refuse(sentence: str) -> None:
    raise UsageError(sentence)


def _rule_of(row: re.Match[str], namespace: str, place: str) -> Rule:
    id_, stage, source, sentence = (string_of(row[key]) for key in ("id", "stage", "source", "sentence"))
    limits = [_shown(" ".join(limit.split()), place) for limit in (row["limits"] or "").split(",") if limit.strip()]
    if set(re.findall(r"\{.?\}?|\}", sentence)) != {f"{{{i}}}" for i in range(len(limits))}:
        raise UsageError(f"{place}: the sentence must name each limit as {{0}}, {{1}} or {{2}}, and has no other braces.")
    return Rule(f"{namespace}::{row['name']}", id_, row["verdict"].lower(), stage, source, sentence, limits,
                (row["subject"] or "").endswith("kAboutSaves"), _KINDS[row["type"]])


def _shown(limit: str, place: str) -> str:
    digits = limit.replace("'", "")
    if re.search(r"\d{20}", digits):  # no int64_t
        raise UsageError(f"{place}: a limit has too many digits.")
    if digits.isdecimal():
        return shown(digits)
    time = re.fullmatch(r"absl::(\w+)\((\d+)\)", digits)
    if time is None or time[1] not in _UNITS:
        raise UsageError(f"{place}: the limit {limit} is neither an integer nor a duration such as absl::Seconds(5).")
    return shown(f"{time[2]} {_UNITS[time[1]]}")


def as_text(words: str) -> str:
    """No character of a title or a sentence may count as Markdown or HTML, or end a table cell."""
    return re.sub(r"[\\`*<\[|~]|&(?=#?\w+;)|(?<![^\W_])_|_(?![^\W_])", r"\\\g<0>", words)


def folded(summary: str, table: str) -> str:
    """Hides a table until the reader clicks on the summary. GitHub needs the empty lines around the table."""
    return f"\n<details>\n<summary>{summary}</summary>\n\n{table.strip()}\n\n</details>\n"


def _table(rules: list[Rule]) -> str:
    return "| id | rule | verdict | kind | source |\n|---|---|---|---|---|\n" + "".join(rule.row() for rule in rules)


def section(tables: Tables, lab: Lab, stage: str) -> str:
    """Returns the generated end of a stage's page. It has no rule of a later stage."""
    is_first = stage == lab.stages[0]
    text = f"{HEADING}\n{_INTRODUCTION} and its *verdict*, the type of failure. The"
    text += " rule's *kind* is *outcome* if it is about your servers' results, and *conduct* if it is about how they"
    text += " follow the protocol."
    if any(rule.kind == "main task" for rule in tables.of_stage(stage)):
        text += " A *main task* is a central feature of the stage."
    text += " What a violation costs depends on [your course's scoring policy](../../docs/points.md)."
    if not is_first:
        text += " Rules from this lab's earlier stages still apply."
    elif lab.builds_on_in(stage):
        text += " When a test runs code from an earlier lab, that lab's rules also apply."
    text += "\n"
    if rules := tables.of_stage(stage):
        text += folded(f"The rules of {stage}", _table(rules))
    if is_first:
        text += folded("The rules that apply to every lab", _table(tables.of_stage("all")))
    return text


def with_section(page: str, new: str) -> str:
    """Replaces the generated part of the section. A new section comes last, but before the closing questions."""
    if old := re.search(rf"^{HEADING}(.*?)(?=^## |\Z)", page, flags=re.MULTILINE | re.DOTALL):
        parts = [page[:old.start()] + new, _GENERATED.sub("", old[1]).lstrip("\n"), page[old.end():]]
        return "\n".join(part.rstrip("\n") + "\n" for part in parts if part)
    body, heading, questions = page.partition("\n" + QUESTIONS)
    return body.rstrip("\n") + "\n\n" + new + heading + questions


def stale_pages(root: Path = ROOT) -> dict[Path, str]:
    """Returns the right text of each page that differs from the tables, as from read_named(). A lab without rules needs no section."""
    tables = load_tables(root)
    limits = {rule.id: rule.limits for rule in tables.rules.values()}
    stale = {}
    for lab in load_labs(root):
        if not any(tables.of_stage(stage) for stage in lab.stages):
            continue
        for stage in lab.stages:
            name = f"handout/pages/{stage}.md"
            path = place_of(root, name)
            if not path.exists():
                raise UsageError(f"there is no handout/pages/{stage}.md for the rules of stage {stage}.")
            page = read_named(root, name)
            if (right := with_section(with_limits(page, limits), section(tables, lab, stage))) != page:
                stale[path] = right
    return stale


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m handout.rules", description="Lists the rules on the lab pages.")
    parser.add_argument("--check", action="store_true", help="write nothing; exit code 1 if a page would change")
    check = parser.parse_args().check
    try:
        stale = stale_pages()
    except UsageError as problem:
        print(problem, file=sys.stderr)
        return 2
    for path, text in stale.items():
        if check:
            print(f"{path.relative_to(ROOT)} differs from the tables of rules; type python3 -m handout.rules")
        else:
            path.write_text(text_in_place(ROOT, name_of(path.relative_to(ROOT)), text), encoding="utf-8", errors="surrogateescape")
            print(f"wrote {path.relative_to(ROOT)}")
    return 1 if check and stale else 0


if __name__ == "__main__":
    sys.exit(main())
