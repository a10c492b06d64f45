# Part of Raftlab, under the MIT License (see LICENSE).
"""The facts that the answer to an interview's question may rely on. Each is decided from the replay."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field

from tools.practice.recording import Message


@dataclass
class State:
    """Of a server, as its messages and saves show it. report/viewer/run.js reads the same rows."""

    role: str = "follower"
    term: int = 0
    vote: int = -1
    commit: int = 0
    snapshot: int = 0
    log: list[int] = field(default_factory=list)  # the terms; 0 if no message has shown the entry
    disk: str = ""
    restarts: int = -1

    def term_at(self, index: int) -> int:
        """Returns 0 for an absent or unknown entry."""
        return self.log[index - 1] if 0 < index <= len(self.log) else 0


@dataclass(frozen=True)
class Exchange:
    """A request and its answer, with the state of the server that answers."""

    message: Message
    entries: int  # in the request
    before: State
    after: State
    is_yes: bool

    def asked(self, name: str) -> int:
        """Returns a number in the request, or -1. raft/messages.h has the names."""
        found = re.search(rf"\b{name}: (\d+)", self.message.args)
        return int(found[1]) if found else -1

    def agrees_at(self, entry: str) -> bool:
        """`entry` begins the names of an index and a term, as in prev_log."""
        return self.before.term_at(self.asked(f"{entry}_index")) == self.asked(f"{entry}_term")

    def differs_at(self, entry: str) -> bool:
        return self.before.term_at(self.asked(f"{entry}_index")) != 0 and not self.agrees_at(entry)

    def first_change(self) -> int:
        """Returns the index of the first entry that the server has replaced or added, or 0."""
        return next((index for index, term in enumerate(self.after.log, 1) if term and term != self.before.term_at(index)), 0)


FACTS: dict[str, Callable[[Exchange], bool]] = {
    # The request, and the state before it.
    "older-term": lambda it: it.asked("term") < it.before.term,
    "same-term": lambda it: it.asked("term") == it.before.term,
    "newer-term": lambda it: it.asked("term") > it.before.term,
    "no-older-term": lambda it: it.asked("term") >= it.before.term,
    "candidate": lambda it: it.before.role == "candidate",
    "restarted": lambda it: it.before.restarts > 0,
    "voted-for-another": lambda it: it.before.vote not in (-1, it.message.caller),
    "previous-entry-missing": lambda it: it.asked("prev_log_index") > len(it.before.log),
    "previous-entry-differs": lambda it: it.differs_at("prev_log"),
    "previous-entry-in-snapshot": lambda it: 0 <= it.asked("prev_log_index") < it.before.snapshot,
    "request-ends-early": lambda it: it.asked("prev_log_index") + it.entries < len(it.before.log),
    "commit-beyond-request": lambda it: it.asked("leader_commit") > it.before.commit and (
        it.differs_at("prev_log") or it.asked("leader_commit") > it.asked("prev_log_index") + it.entries),
    "longer-log": lambda it: it.asked("last_log_index") > len(it.before.log),
    "shorter-log": lambda it: it.asked("last_log_index") < len(it.before.log),
    "older-last-term": lambda it: it.asked("last_log_term") < it.before.term_at(len(it.before.log)),
    "no-newer-last-term": lambda it: it.asked("last_log_term") <= it.before.term_at(len(it.before.log)),
    "snapshot-agrees": lambda it: it.agrees_at("last_included"),
    "snapshot-differs": lambda it: it.differs_at("last_included"),
    "has-snapshot": lambda it: it.asked("last_included_index") <= it.before.snapshot,
    # The answer, and the state after it.
    "yes": lambda it: it.is_yes,
    "no": lambda it: not it.is_yes,
    "follower": lambda it: it.after.role == "follower",
    "adopts-term": lambda it: it.after.term == it.asked("term"),
    "keeps-term": lambda it: it.after.term == it.before.term,
    "keeps-vote": lambda it: it.after.vote == it.before.vote,
    "keeps-log": lambda it: it.after.log == it.before.log,
    "keeps-snapshot": lambda it: it.after.snapshot == it.before.snapshot,
    "keeps-later-entries": lambda it: len(it.after.log) == len(it.before.log),
    "replaces-entries": lambda it: 0 < it.first_change() <= len(it.before.log),
    "has-only-snapshot": lambda it: len(it.after.log) == it.after.snapshot == it.asked("last_included_index"),
    "commits-only-checked": lambda it: it.after.commit <= max(it.before.commit, it.is_yes * (it.asked("prev_log_index") + it.entries)),
}


def false_facts(exchange: Exchange, names: str) -> list[str]:
    """`names` has keys of FACTS, with spaces between them."""
    return [name for name in names.split() if not FACTS[name](exchange)]
