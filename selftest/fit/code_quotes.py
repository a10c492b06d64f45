# Part of Raftlab, under the MIT License (see LICENSE).
"""Checks the text of a reference that a test depends on: to replace it, or to expect it in some output.

The test declares that text in a comment of one line, which names a lab's folder or one of its files:

  # Quotes kvserver/clerk.cc: `return RetryPut(args);`, `Clerk::Get`

The text must be in that place, and also in the rest of the test, so that the comment cannot drift from the code.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from grading.known_bugs.check import Finding
from texts import texts_in

_DECLARATION = re.compile(r"^ *(?:#|//) Quotes (\S+): (`.*`)$", re.MULTILINE)
_ESCAPE = re.compile(r"\\[bn]|\\")  # of a string or a regular expression


def findings_of_code_quotes(root: Path) -> Iterator[Finding]:
    for path, text in texts_in(root, "selftest", "bench").items():
        if path == "selftest/fit/code_quotes.py":  # it has only an example
            continue
        for place, quotes in _DECLARATION.findall(text):
            source = "\n".join(texts_in(root, place, suffixes=(".h", ".cc")).values())
            rest = _ESCAPE.sub(lambda escape: "" if escape[0] == "\\" else " ", _DECLARATION.sub("", text))
            for quote in re.findall(r"`(.+?)`", quotes):
                if not _has(source, quote):
                    yield Finding(path, f"it quotes `{quote}`, which {place} does not have.")
                elif not _has(rest, quote):
                    yield Finding(path, f"a comment says that it quotes `{quote}`, but its code does not.")


def _has(text: str, quote: str) -> bool:
    """A part of a longer name does not count."""
    begin = r"\b" if re.match(r"\w", quote) else ""
    end = r"\b" if re.match(r"\w", quote[-1]) else ""
    return bool(re.search(begin + re.escape(quote) + end, text))
