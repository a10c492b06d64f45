# Part of Raftlab, under the MIT License (see LICENSE).
"""The small mistakes that a program can make in the body of a function. Some of them will not compile."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from handout.cxx import CLOSERS, OPENERS, Declaration, Token, closer_of

# A change of these statements alters no behaviour that a test may demand.
_NO_BEHAVIOUR = re.compile(r"sim::Log\(|SIM_[A-Z]+\(|static_assert\(|.*(AssertHeld|\.reserve)\(")
_LOCK = re.compile(r"(const )?(sim::MutexLock|std::(lock_guard|scoped_lock))\b")
_EFFECT = re.compile(r"(return|continue|break);|(\+\+|--|\*|\(void\))?[\w:]+(\(|\[|\.|->|\+\+|--|;| [-+|&*]?= )")
_NEIGHBOURS = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}


@dataclass(frozen=True)
class Mistake:
    kind: str  # "a deleted statement"
    begin: int  # offsets in the file's text
    end: int
    new: str


def mistakes_in(function: Declaration, text: str) -> list[Mistake]:
    if not function.is_function or function.body is None:
        return []
    tokens = function.tokens[function.tokens.index(function.body):]
    statements = [(begin, end, text[begin:end]) for begin, end in _statements(tokens)]
    quiet = [range(begin, end) for begin, end, code in statements if _NO_BEHAVIOUR.match(code)]
    found = [Mistake("a missing lock", begin, end, "") for begin, end, code in statements if _LOCK.match(code)]
    branches = {token.begin for before, token in zip(tokens, tokens[1:]) if before.text in (")", "else")}
    found += [Mistake("a deleted statement", begin, end, "{}" if begin in branches else "")
              for begin, end, code in statements if _EFFECT.match(code)]
    found += [*_conditions(tokens, text), *_bounds(tokens, text)]
    return [mistake for mistake in found if not any(mistake.begin in span for span in quiet)]


def _statements(tokens: list[Token]) -> Iterator[tuple[int, int]]:
    """Yields the offsets of each statement that ends with a semicolon. A statement in a lambda counts, too."""
    heads = [range(at + 1, closer_of(tokens, at + 1) + 1) for at, token in enumerate(tokens[:-1])
             if token.text in ("if", "while", "for", "switch") and tokens[at + 1].text == "("]
    for at, token in enumerate(tokens[1:], 1):
        follows = tokens[at - 1].text in (";", "{", "}", "else") or any(at == head.stop for head in heads)
        if not follows or token.text in ("if", "while", "for", "switch", "else", "do") or any(at in head for head in heads):
            continue
        if (end := next(_outside_brackets(tokens, at, ";"), None)) is not None:
            yield token.begin, tokens[end].end


def _conditions(tokens: list[Token], text: str) -> Iterator[Mistake]:
    for at, token in enumerate(tokens[:-1]):
        if token.text in ("if", "while") and tokens[at + 1].text == "(":
            first = next(_outside_brackets(tokens, at + 2, ";"), at + 1) + 1
            condition = tokens[first:closer_of(tokens, at + 1)]
            if "=" not in (word.text for word in condition) and len(condition) > 0:
                begin, end = condition[0].begin, condition[-1].end
                yield Mistake("a negated condition", begin, end, f"!({text[begin:end]})")
                yield from _without_a_part(condition)
        elif token.text == "return":
            yield from _without_a_part(tokens[at + 1:next(_outside_brackets(tokens, at, ";"), at)])


def _without_a_part(condition: list[Token]) -> Iterator[Mistake]:
    """Drops each operand of the outermost || or &&."""
    joints = list(_outside_brackets(condition, 0, "||")) or list(_outside_brackets(condition, 0, "&&"))
    if joints:
        yield Mistake("a condition without a part", condition[0].begin, condition[joints[0] + 1].begin, "")
    for joint, after in zip(joints, [*joints[1:], len(condition)]):
        yield Mistake("a condition without a part", condition[joint - 1].end, condition[after - 1].end, "")


def _bounds(tokens: list[Token], text: str) -> Iterator[Mistake]:
    for before, token, after in zip(tokens, tokens[1:], tokens[2:]):
        is_operator = text[token.begin - 1].isspace() and text[token.end].isspace()  # and no bracket of a template
        if is_operator and token.text in _NEIGHBOURS:
            yield Mistake("an off-by-one", token.begin, token.end, _NEIGHBOURS[token.text])
        elif is_operator and token.text in ("+", "-") and after.text == "1":
            yield Mistake("an off-by-one", before.end, after.end, "")
        elif before.text == "::" and token.text in ("min", "max") and after.text in ("(", "<"):
            yield Mistake("the wrong extreme", token.begin, token.end, "min" if token.text == "max" else "max")


def _outside_brackets(tokens: list[Token], begin: int, word: str) -> Iterator[int]:
    """Yields the positions of the word from `begin` on, until the brackets around `begin` close."""
    at = begin
    while at < len(tokens) and tokens[at].text not in CLOSERS:
        if tokens[at].text == word:
            yield at
        at = closer_of(tokens, at) + 1 if tokens[at].text in OPENERS else at + 1
