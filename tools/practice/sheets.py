# Part of Raftlab, under the MIT License (see LICENSE).
"""The two sheets of an interview, as HTML. All texts of a student pass through `_text`."""

import html
import re
import shlex
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from handout.cxx import declarations_of
from handout.labs import Lab
from handout.rules import load_tables
from tools.practice.events import plain_fields
from tools.practice.facts import State
from tools.practice.material import clear_rules, notes_of, sentence_of
from tools.practice.moments import Moment
from tools.practice.students import Student

_SHOWN_ENTRIES, _LONGEST_VALUE, _MOST_PLACES, _MOST_LINES = 12, 330, 3, 40
_WITHOUT_SAVE = {"its new term": "return to the old term, and obey a deposed leader",
                 "its vote": "forget the vote, and vote for a second candidate in the same term",
                 "the new entries": "lose entries that the leader has counted for a commit"}


@dataclass(frozen=True)
class Interview:
    student: Student
    home: Path  # in the folder of grades
    moments: list[Moment]
    remark: str  # why moments are missing


class Sheets:
    def __init__(self, lab: Lab, stage: str) -> None:
        self._lab, self._stage, self._notes = lab, stage, notes_of(lab).moments
        self._rules = {rule.id: rule for rule in load_tables(lab.root).rules.values()}
        self._has_disk = any(rule.is_about_saves for rule in clear_rules(lab, stage))

    def page(self, interviews: list[Interview], with_answers: bool) -> str:
        title = f"Interview about {self._stage}" + (": answers" if with_answers else "")
        style = Path(__file__).with_name("sheet.css").read_text(encoding="utf-8")
        return (f'<!doctype html>\n<html lang="en">\n<meta charset="utf-8">\n<title>{title}</title>\n'
                """<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">\n"""
                f"<style>\n{style}</style>\n" + "".join(self._sheet(it, title, with_answers) for it in interviews))

    def _sheet(self, interview: Interview, title: str, with_answers: bool) -> str:
        intro = ("The answers are what the student's code did in the replay. This sheet is not graded." if with_answers else
                 "Each moment is from a run of your own code. The state is what the server's messages have shown.")
        code = _sources_in(interview.home / "files" / self._stage, self._lab)
        parts = [f"<h1>{title}</h1><p class=name><bdi>{_text(interview.student.name)}</bdi></p>"]
        parts += [f"<p>{text}</p>" for text in (intro if interview.moments else "", _text(interview.remark)) if text]
        for number, moment in enumerate(interview.moments, 1):
            asked = "".join(f"<li><b>{_text(question)}</b> {answer if with_answers else '<div class=room></div>'}"
                            for question, answer in self._questions(moment))
            if number % 2 == 0 and (listing := _handler_of(moment, code)):  # the other moments are answered from memory
                asked += f"<li><b>This is your code. Mark the lines that run for this request.</b>{listing}"
                asked += f"The marked lines must give the answer {_value(moment.message.reply)}." if with_answers else ""
            evidence = self._evidence(moment, code, interview.home) if with_answers else ""
            parts.append(f"<section><h2>Moment {number}</h2>{self._situation(moment)}<ol type=a>{asked}</ol>{evidence}</section>")
        return "<article>" + "\n".join(parts) + "</article>\n"

    def _situation(self, moment: Moment) -> str:
        state, message = moment.before, moment.message
        vote = "has not voted" if state.vote < 0 else "has voted for " + ("itself" if state.vote == message.callee else f"n{state.vote}")
        rows = [(f"Server n{message.callee}", f"{state.role} in term {state.term}; {vote}" + ("; has restarted" if state.restarts > 0 else ""))]
        if self._stage != self._lab.stages[0]:
            rows.append(("Its log", _log_of(state)))
        if self._has_disk:
            rows.append(("Its disk", _value(state.disk) if state.disk else "empty"))
        rows.append((f"From n{message.caller} arrives", f"<b>{_text(message.method.rpartition('.')[2])}</b> {_value(message.args)}"))
        return _table(rows)

    def _questions(self, moment: Moment) -> list[tuple[str, str]]:
        note = self._notes[moment.situation]
        why = f"{changes_in(moment)} {'This answer is wrong. For a correct server: ' if moment.fails_here else ''}{note['why']}"
        questions = [("What does your server answer?", _value(moment.message.reply)), (note["ask"], _text(why))]
        if not self._has_disk:
            return questions
        needed = must_save(moment)
        seen = (f"In the replay, it saves {'once' if moment.saves == 1 else f'{moment.saves} times'} before it answers. Then its disk "
                f"has {_value(moment.after.disk)}" if moment.saves else "In the replay, it saves nothing before it answers.")
        risk = ("Without the save, it could " + ". It could ".join(_WITHOUT_SAVE[it] for it in needed) + "." if needed else
                "Nothing: the answer promises nothing new that the server must remember.")
        return [*questions, ("What must it save first?", f"{' and '.join(needed).capitalize() or 'Nothing'}. {seen}"),
                ("What could go wrong if it crashed right after the answer, without a save?", risk)]

    def _evidence(self, moment: Moment, code: dict[str, str], home: Path) -> str:
        rule = self._rules[self._notes[moment.situation]["rule"]]
        places = "<br>".join(f"{words} <code>{_text(f'{path}:{number}')}</code> <code class=line>{_text(text.strip()[:110])}</code>"
                             for words, path, number, text in _places(moment, code))
        rows = [("Rule", f"{_text(sentence_of(rule))} <small>{rule.id}; {_text(rule.source)}</small>"), ("Code", places)]
        if moment.logged:
            rows.append(("It logs", "; ".join(f"<code>{_text(line[:100])}</code>" for line in moment.logged[:4])))
        if moment.failure:
            when = "This answer violates" if moment.fails_here else "Later, this run violates"
            rows.append(("Failure", f"{when} {_text(moment.broken_rule or 'a rule')}: {_text(moment.failure[:400])}"))
        replay = f"./lab replay {moment.test} --seed {moment.seed} --from {moment.seconds:.6f} --submission {shlex.quote(str(home))}"
        return _table([*rows, ("Replay", f"<code>{_text(replay)}</code>")], "evidence")


def changes_in(moment: Moment) -> str:
    """Returns a sentence about the server's term and log in the replay."""
    before, after = moment.before, moment.after
    changes = [f"its term stays {after.term}" if after.term == before.term else f"its term goes from {before.term} to {after.term}"]
    if after.snapshot != before.snapshot:
        changes.append(f"it takes the snapshot through index {after.snapshot}")
    elif index := moment.first_change():
        changes.append(f"it writes its log from index {index} on")
    return f"In the replay, {', and '.join(changes)}."


def must_save(moment: Moment) -> list[str]:
    """Figure 2: the changes of the persistent state that the answer tells of. A snapshot may be saved later."""
    before, after = moment.before, moment.after
    has_new_vote = after.vote >= 0 and (after.term, after.vote) != (before.term, before.vote)
    has_new_entries = after.log != before.log and after.snapshot == before.snapshot and moment.message.method.endswith("AppendEntries")
    return [words for words, is_new in zip(_WITHOUT_SAVE, (after.term > before.term, has_new_vote, has_new_entries)) if is_new]


def _sources_in(folder: Path, lab: Lab) -> dict[str, str]:
    return {path: (folder / path).read_text(encoding="utf-8", errors="replace") for path in lab.own_files(folder)}


def _handlers(moment: Moment, code: dict[str, str]) -> list[tuple[str, int, int]]:
    """Returns the path, the first line and the last line of each function with the name of the RPC."""
    found = []
    for path, text in code.items():
        with suppress(IndexError, ValueError, StopIteration, RecursionError):  # the outline does not understand all of C++
            found += [(path, text.count("\n", 0, it.begin) + 1, text.count("\n", 0, it.end - 1) + 1) for it in declarations_of(text)
                      if it.name == moment.message.method.replace(".", "::") and it.body]
    return found


def _handler_of(moment: Moment, code: dict[str, str]) -> str:
    """Returns the student's lines as HTML, or nothing."""
    for path, first, last in _handlers(moment, code)[:1]:
        lines = [f"{number:4}  {_text(line.expandtabs(2).rstrip()[:110])}"
                 for number, line in enumerate(code[path].split("\n"), 1) if first <= number <= last]
        rest = [f"      ... and {len(lines) - _MOST_LINES} more lines"] if len(lines) > _MOST_LINES else []
        return "<pre>" + "\n".join([_text(path), *lines[:_MOST_LINES], *rest]) + "</pre>"
    return ""


def _places(moment: Moment, code: dict[str, str]) -> list[tuple[str, str, int, str]]:
    """The replay knows the line of the call. The handler and the lines that set its answer are found by their names."""
    decisive = re.findall(r"(\w+): (?:true|false)", moment.message.reply)[:1]
    handlers = [("handles it:", path, first) for path, first, _ in _handlers(moment, code)]
    setters = [("may set the answer:", path, number)
               for path, text in code.items() for number, line in enumerate(text.split("\n"), 1) for name in decisive
               if re.search(rf"(?:\.|->){name} *= *(?!=| |{str(not moment.is_yes).lower()}\b)", line.split("//")[0])]
    path, _, number = moment.message.place.rpartition(":")
    call = [("sent the request:", path, int(number))] if path in code and number.isdecimal() else []
    return [(words, path, number, "".join(code[path].split("\n")[number - 1:number]))
            for words, path, number in handlers[:1] + setters[:_MOST_PLACES] + call]


def _log_of(state: State) -> str:
    hidden = max(state.snapshot, len(state.log) - _SHOWN_ENTRIES)
    boxes = "".join(f"<span class=entry>{term or '?'}/{index}</span>" for index, term in enumerate(state.log, 1) if index > hidden)
    last_term = state.log[state.snapshot - 1:state.snapshot] if state.snapshot else []
    before = f"a snapshot through {last_term[0] if last_term else '?'}/{state.snapshot} " if state.snapshot else ""
    return f"{before}{'... ' if hidden > state.snapshot else ''}{boxes} <small>term/index</small>" if state.log else "empty"


def _table(rows: list[tuple[str, str]], kind: str = "scene") -> str:
    return f"<table class={kind}>" + "".join(f"<tr><th>{name}<td>{cell}" for name, cell in rows if cell) + "</table>"


def _value(text: str) -> str:
    """The end of a message or a log matters as much as its beginning."""
    text, half = plain_fields(text), _LONGEST_VALUE // 2
    return f"<code>{_text(text if len(text) <= _LONGEST_VALUE else f'{text[:half]} ... {text[-half:]}')}</code>"


def _text(text: str) -> str:
    return html.escape("".join(char if char.isprintable() else " " for char in text))
