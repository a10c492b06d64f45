# Part of Raftlab, under the MIT License (see LICENSE).
"""Finds the exercises of a stage.

The judge names a broken rule, but an earlier event may have broken another one. So a run of a known bug is used only
if the reference gives the same events with this test and seed, up to the action that the judge objects to. A lab with
`only_calls` needs no such comparison, because its judge checks each event of the list.
"""

import csv
import itertools
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from handout.labs import Lab
from handout.usage_error import Progress
from tools.practice.answers import first_difference, offence_in, other_signs, same_action
from tools.practice.events import Censor, Event, without_repeats
from tools.practice.material import (Bug, bugs_of, clear_rules, draw, notes_of, sentence_of, shuffled, stages_through,
                                     without_case, wrong_choices)
from tools.practice.programs import Json, Programs, Tester
from tools.practice.recording import Recording

_USUAL_COUNT, _MOST_BUGS = 3, 10  # wrong runs of a stage whose lab lists no bugs, and the bugs that it tries
_CHOICES = 5
_TESTS, _SEEDS, _RECORDINGS = 14, 3, 5  # that one bug may need
_LONGEST_RUN = 12_000  # in events of the trace
_MOST_BEFORE, _LONGEST_EVIDENCE, _LEAST_AFTER, _MOST_ANSWERS = 300, 70, 4, 20  # in events of an exercise
_NO_SAVES = "This list shows no saves: judge by what the servers say and do, also after a restart."
_LOSSES = "The network may lose or delay each message: a server knows only what it has received."


@dataclass
class Finding:
    """An exercise before it is cut to size. Numbers are lines of the run."""

    run: Recording
    events: list[Event]
    moment: int  # the offence, or the event that looks alarming
    rule: str  # the broken rule, or the rule that seems broken
    answer: dict[str, Any]
    hard: int
    with_saves: bool
    accepted: list[int] = field(default_factory=list)  # empty for a correct run
    evidence: list[int] = field(default_factory=list)
    story: list[tuple[int, str]] = field(default_factory=list)


class Search:
    def __init__(self, lab: Lab, stage: str) -> None:
        self._lab, self._stage, self._notes = lab, stage, notes_of(lab)
        rules = clear_rules(lab, stage)
        self._is_about_saves = any(rule.is_about_saves and rule.stage == stage for rule in rules)
        self._rules = {rule.id: rule for rule in rules if self._is_about_saves or not rule.is_about_saves}
        self._censor = Censor(lab)
        self._programs = Programs(lab)
        self._reference = self._programs.reference()
        self._tests: list[str] = []  # the public ones of the stage, with the shortest first
        self._used: set[tuple[str, int]] = set()  # tests and seeds; two exercises must not differ only in their answer
        self.page = ""  # of any run, for the scripts of the viewer

    def exercises(self, numbers: list[str] | None = None) -> list[Json]:
        """Returns them in the order of their difficulty. `numbers` name the bugs, in place of the lab's notes."""
        if numbers is None and self._notes.bugs is not None:
            numbers = self._notes.bugs.get(self._stage, [])
        known = {bug.header.get("Number"): bug for bug in bugs_of(self._lab, self._stage)}
        bugs = self._likely_bugs() if numbers is None else [known[number] for number in numbers if number in known]
        wanted = _USUAL_COUNT if numbers is None else len(numbers)
        if not bugs:
            return []
        self._programs.make("tests_loaded")
        self._find_tests()
        searches = [self._wrong_runs(bug) for bug in bugs]
        found = []
        with Progress(f"finding runs for the exercises of {self._stage}", wanted) as progress:
            for run in itertools.islice((one for search in searches * 2 if (one := next(search, None))), wanted):
                found.append(run)
                progress.done += 1
            correct = (len(found) + 2 + draw(3, self._stage)) // 4 or min(len(found), 1)
            twins = (twin for search in searches for one in search if (twin := self._twin_of(one)))
            found += itertools.islice(itertools.chain(self._alarming_runs(), twins), correct)
        return sorted(map(self._cut, found), key=lambda exercise: int(exercise.pop("difficulty")))

    def _likely_bugs(self) -> list[Bug]:
        """The rules take turns. Bugs with a public report come first."""
        by_rule: dict[str, list[Bug]] = {}
        for bug in sorted(bugs_of(self._lab, self._stage), key=lambda bug: ("Seen in" not in bug.header, bug.hard)):
            if rules := [rule for rule in bug.rules if rule in self._rules]:
                by_rule.setdefault(rules[0], []).append(bug)
        return [bug for turn in itertools.zip_longest(*by_rule.values()) for bug in turn if bug][:_MOST_BUGS]

    def _find_tests(self) -> None:
        costs = self._lab.home / "tests" / self._lab.folder / "costs.csv"
        calls = {row["test"]: int(row["rpcs"]) for row in csv.DictReader(costs.read_text().splitlines())} if costs.exists() else {}
        tests = [test["name"] for test in self._reference.ask("--list") if test["stage"] == self._stage and not test["hidden"]]
        self._tests = sorted(tests, key=lambda test: calls.get(test, 0))

    # ---- Wrong runs. ----

    def _wrong_runs(self, bug: Bug) -> Iterator[Finding]:
        tester = self._programs.known_bug(bug.name)
        tests = dict.fromkeys([test for test in bug.witness if test in self._tests] + self._tests[:_TESTS])
        failed = [run for run in tester.run((test, 1) for test in tests) if run["rule"]["id"] in self._rules]
        failed = sorted(failed, key=lambda run: int(run["events"]))[:_RECORDINGS]
        jobs = [(run["test"], 2 + draw(9999, bug.name, k)) for run in failed for k in range(_SEEDS)]
        failed += [run for run in tester.run(jobs) if run["rule"]["id"] in self._rules]
        turns: dict[str, list[Json]] = {}
        for run in sorted(failed, key=lambda run: (run["seed"] == 1, run["events"])):  # the lab pages show runs with seed 1
            turns.setdefault(run["test"], []).append(run)
        runs = [run for turn in itertools.zip_longest(*turns.values()) for run in turn if run and run["events"] < _LONGEST_RUN]
        used = [test for test, _ in self._used]
        for run in sorted(runs[:_RECORDINGS + 2], key=lambda run: used.count(run["test"])):
            job = (run["test"], run["seed"])
            if job not in self._used and (finding := self._examine(bug, tester, *job)):
                self._used.add(job)
                yield finding

    def _examine(self, bug: Bug, tester: Tester, test: str, seed: int) -> Finding | None:
        failed, right = tester.record(test, seed), self._reference.record(test, seed)
        if not failed or not right or right.about["verdict"] != "pass":
            return None
        offence, evidence = offence_in(failed)
        for with_saves in self._views(test, seed):
            events = self._censor.events(failed, with_saves)
            differs = offence if self._notes.only_calls else first_difference(events, self._censor.events(right, with_saves))
            if max([differs, *evidence]) <= offence and differs in same_action(events, differs, offence):
                break
        else:
            return None
        run = tester.record(test, seed, "--overtime")
        if not run or [line.text for line in run.lines[:offence + 1]] != [line.text for line in failed.lines[:offence + 1]]:
            return None
        headline, (project, _, address) = failed.about["headline"], bug.header.get("Seen in", "").rpartition(" ")
        title = bug.header["Title"] if self._censor.allows(bug.header["Title"]) else ""
        rule = headline["rule_id"]
        remark = self._notes.remarks.get(rule) or self._notes.remarks.get(without_case(rule), "")
        answer = {"what": headline["event"], "more": headline["more"], "remark": remark, "mistake": title,
                  "project": project, "address": address}
        story = [(line, sentence) for _, (_, told) in failed.find("story") for line, sentence in told if line <= offence]
        events = without_repeats(self._censor.events(run, with_saves))
        accepted = [offence] if self._notes.only_calls else same_action(events, differs, offence)
        accepted += other_signs(events, accepted) if without_case(rule) in self._notes.commits else []
        return self._checked(Finding(run, events, offence, rule, answer, bug.hard, with_saves, sorted(set(accepted)), evidence, story))

    # ---- Correct runs. ----

    def _alarming_runs(self) -> Iterator[Finding]:
        situations = {situation["id"]: situation for situation in self._reference.ask("--list-situations")}
        for id_, alarm in self._notes.alarms.items():
            if id_ in situations and situations[id_]["stage"] == self._stage:
                tests = [test for test in situations[id_]["tests"] if test in self._tests] or self._tests[:_TESTS]
                runs = (self._reference.record(test, 10_001 + k) for k in range(_SEEDS) for test in tests)
                found = (self._correct(run, line, alarm["rule"], alarm["why"]) for run in runs if run
                         for line, (reached,) in run.find("situation") if reached == id_)
                yield from itertools.islice(filter(None, found), 1)

    def _twin_of(self, wrong: Finding) -> Finding | None:
        """The reference in a run that a known bug fails, and that is no exercise."""
        run = self._reference.record(wrong.run.about["test"], wrong.run.about["seed"])
        if not run:
            return None
        position = sum(event.line.number < wrong.moment for event in self._censor.events(wrong.run, False))
        moments = [event.line.number for event in self._censor.events(run, False)[position:position + 1]]
        why = f"A wrong solution would violate {wrong.rule} near the marked event. This solution obeys the rule."
        return self._correct(run, moments[0], wrong.rule, why) if moments else None

    def _correct(self, run: Recording, line: int, rule: str, why: str) -> Finding | None:
        with_saves = self._views(run.about["test"], line)[0]
        events = without_repeats(self._censor.events(run, with_saves))
        moment = max((event.line.number for event in events if event.line.number <= line), default=-1)
        finding = Finding(run, events, moment, rule, {"more": why}, 1 + draw(3, run.about["test"], line), with_saves)
        return self._checked(finding) if run.about["verdict"] == "pass" else None

    # ---- Both. ----

    def _views(self, *chance: object) -> list[bool]:
        """With or without saves. A save does not show its content, so some bugs are clear only after a restart."""
        return shuffled([True, False], *chance) if self._is_about_saves and not self._notes.only_calls else [False]

    def _checked(self, finding: Finding) -> Finding | None:
        """Returns the finding if a student can see all that it needs, and nothing of the solution."""
        lines = [event.line.number for event in finding.events]
        if finding.moment not in lines or finding.rule not in self._rules:
            return None
        at = lines.index(finding.moment)
        finding.evidence = [line for line in finding.evidence if line in lines and line != finding.moment]
        reach = at - lines.index(min(finding.evidence, default=finding.moment))
        after = [line for line in lines[at:] if line not in finding.accepted]
        texts = [event.text for event in finding.events[:at + 40]] + list(finding.answer.values())
        is_fair = 2 <= at <= _MOST_BEFORE and reach <= _LONGEST_EVIDENCE and len(after) >= _LEAST_AFTER and len(finding.accepted) <= _MOST_ANSWERS
        return finding if is_fair and all(map(self._censor.allows, texts)) else None

    def _cut(self, finding: Finding) -> Json:
        """Returns the exercise as exercise.js reads it. Its numbers count the events, from 0 on."""
        run, chance = finding.run, (finding.run.about["test"], finding.run.about["seed"], finding.moment)
        lines = [event.line.number for event in finding.events]
        at, last = lines.index(finding.moment), lines.index(max(finding.accepted, default=finding.moment))
        begin = min(at - 6 - draw(28, "before", *chance), lines.index(min(finding.evidence, default=finding.moment)) - draw(6, *chance))
        events = finding.events[:min(at + 40, last + 1 + _LEAST_AFTER + draw(24, "after", *chance))]
        numbers = {line: number for number, line in enumerate(lines[:len(events)])}
        picture, places = self._censor.picture(run, events)
        self.page = run.page
        begin = begin if begin > 8 else 0
        machines = {event.line.machine for event in events}
        return {"difficulty": len(events) - begin + 6 * len(machines) + 10 * finding.hard + min(begin, 200) // 10,
                "picture": picture, "begin": begin, "choices": self._choices(finding.rule, events, chance),
                "note": self._note(run, events, finding.with_saves),
                "only_clients": self._censor.shows_only_clients(run),
                "servers": 0 if self._notes.only_calls else max((count for _, (_, _, count) in run.find("group")), default=0),
                "events": [[places[event.line.number], f"{event.line.nanos / 1e9:.3f}", run.name_of(event.line.machine), event.text]
                           for event in events],
                "answer": finding.answer | {
                    "rule": finding.rule if finding.accepted else "", "moment": at, "test": run.about["test"],
                    "accepted": [numbers[line] for line in finding.accepted if line in numbers],
                    "evidence": [numbers[line] for line in finding.evidence],
                    "story": [[numbers[line], sentence] for line, sentence in finding.story
                              if line in numbers and "{" not in sentence and self._censor.allows(sentence)]}}

    def _note(self, run: Recording, events: list[Event], with_saves: bool) -> str:
        """It must not depend on the answer."""
        notes = [self._notes.legend.get(stage, "") for stage in stages_through(self._lab, self._stage)]
        if self._notes.only_calls:  # the test's last words before the run tell of its job
            notes += [f"In this run, {line.text}." for line in run.lines[:events[0].line.number] if line.topic == "TEST"][-1:]
        if any(event.line.message for event in events):
            has_disk = self._is_about_saves or any(event.line.topic == "BOOT" for event in events)
            notes += [_LOSSES, _NO_SAVES if has_disk and not with_saves else ""]
        return " ".join(filter(None, notes))

    def _choices(self, rule: str, events: list[Event], chance: tuple[object, ...]) -> list[list[str]]:
        """The event may break a rule that overlaps with the right one, so such a rule is no choice."""
        fewest = min(len(wrong_choices(one, self._rules.values(), self._notes)) for one in self._rules)
        others = wrong_choices(rule, shuffled(self._rules.values(), *chance), self._notes)
        if any(event.line.values("state") for event in events) and not any(event.line.values("log") for event in events):
            others.sort(key=lambda it: it.stage != self._lab.stages[0])  # only elections
        own = [it for it in others if it.stage == self._stage][:_CHOICES // 2]
        chosen = [rule, *list(dict.fromkeys(it.id for it in own + others))[:min(_CHOICES - 1, fewest)]]
        return [[it.id, sentence_of(it)] for it in self._rules.values() if it.id in chosen]
