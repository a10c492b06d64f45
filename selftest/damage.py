# Part of Raftlab, under the MIT License (see LICENSE).
"""Damages the valid inputs of a parser. damage.h does the same in C++.

The environment variables SEED and ROUNDS give other damage, and a multiple of it.
"""

import os
import random
import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence

_UNITS = (rb"(?s).", rb"(?s)\w+|.", rb".*\n|.+")  # bytes, words and lines
_ODD = (b"\0", b"\xff", b"\xc3", b"\xed\xa0\x80", b"\xef\xbb\xbf", "\u2028".encode(), "²".encode(), b"\r", b"\n", b"\t",
        *(bytes([mark]) for mark in b"\"'\\#()[]{}<>,;:=-/*"))
_NUMBERS = (b"0", b"-1", b"2147483648", b"9223372036854775807", b"-9223372036854775808", b"1e999", b"9" * 400, b"9" * 5000)
_OPENERS = (b"(", b"[", b"{", b"<")
_DEEP = 1200  # more than Python's limit on recursion
_LONG = 20_000  # bytes


def damaged(samples: Sequence[str], count: int) -> Iterator[bytes]:
    """Yields the samples in turn, each damaged in one to three places. Some get the line ends of Windows."""
    chance = random.Random(os.environ.get("SEED", "1"))
    for trial in range(count * int(os.environ.get("ROUNDS", "1"))):
        data = samples[trial % len(samples)].encode()
        if chance.randrange(8) == 0:
            data = data.replace(b"\n", b"\r\n")
        for _ in range(chance.choice((1, 1, 2, 3))):
            data = _damaged_once(data, chance)
        yield data


def check_damaged(samples: Sequence[str], count: int, outcome_of: Callable[[bytes], str], *outcomes: str) -> None:
    """`outcome_of` asserts the parser's properties, and names the outcome. Each must occur in a twentieth of the trials."""
    seen: Counter[str] = Counter()
    for data in damaged(samples, count):
        try:
            seen[outcome_of(data)] += 1
        except Exception as error:
            shown = re.sub(rb"(?s)(.{1,60}?)\1{20,}", rb"\1<and so on>", data)
            raise AssertionError(f"the damaged input is {shown!r}") from error
    if any(seen[outcome] * 20 < seen.total() for outcome in outcomes):
        raise AssertionError(f"wanted enough of each of {outcomes}, and found {dict(seen)}")


def _damaged_once(data: bytes, chance: random.Random) -> bytes:
    parts = re.findall(chance.choice(_UNITS), data) or [b" "]
    at, other = chance.randrange(len(parts)), chance.randrange(len(parts))
    kind = chance.choice(("truncate", "delete", "duplicate", "swap", "flip", "insert", "number") * 3 + ("nest", "repeat"))
    if kind == "truncate":
        del parts[at:]
    elif kind == "delete":
        del parts[at:at + chance.choice((1, 1, 4))]
    elif kind == "duplicate":
        parts.insert(chance.choice((at, other)), parts[at])
    elif kind == "swap":
        parts[at], parts[other] = parts[other], parts[at]
    elif kind == "flip":
        parts[at] = bytes([parts[at][0] ^ 1 << chance.randrange(8)]) + parts[at][1:]
    elif kind == "insert":
        parts.insert(at, chance.choice(_ODD))
    elif kind == "number":
        number = chance.choice([*re.finditer(rb"\d+", data)] or [*re.finditer(rb"\Z", data)])
        return data[:number.start()] + chance.choice(_NUMBERS) + data[number.end():]
    elif kind == "nest":
        parts.insert(at, chance.choice(_OPENERS) * _DEEP)
    else:  # a long word, a long line, or the format's own way to nest
        parts[at] *= _LONG // len(parts[at]) + 1
    return b"".join(parts)
