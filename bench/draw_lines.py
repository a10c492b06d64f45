#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Draws lines of the references, as places for new mistakes.

Each row has a number, the file and line, the line's stage and its function. The same string gives the same order.
"""

import argparse
import hashlib
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

from handout.cut import stages_of_reference  # noqa: E402
from handout.cxx import declarations_of  # noqa: E402
from handout.labs import Lab, load_labs  # noqa: E402


def places_in(lab: Lab) -> Iterator[str]:
    """Yields each line of a function that has a name or a number."""
    for path, text in lab.reference().items():
        stages = stages_of_reference(lab, path)
        for function in declarations_of(text):
            if not function.is_function or function.body is None:
                continue
            body = [token for token in function.tokens if token.begin > function.body.begin and token.text[0].isalnum()]
            for line in sorted({text.count("\n", 0, token.begin) for token in body}):
                yield f"{path}:{line + 1} {stages[line]} {function.name}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("word")
    parser.add_argument("count", type=int)
    arguments = parser.parse_args()
    places = [place for lab in load_labs() for place in places_in(lab)]
    places.sort(key=lambda place: hashlib.sha256(f"{arguments.word} {place}".encode()).digest())
    for number, place in enumerate(places[:arguments.count], 1):
        print(f"{number:03} {place}")


if __name__ == "__main__":
    main()
