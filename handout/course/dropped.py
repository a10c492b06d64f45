# Part of Raftlab, under the MIT License (see LICENSE).
"""Takes the tests that a course has dropped out of the tables and steps of a lab page."""

import re


def without_dropped(dropped: list[str], text: str) -> str:
    def table(rows: re.Match[str]) -> str:
        gone = [test for test in dropped if f"| `{test}` |" in rows[0]]
        kept = [row for row in rows[0].splitlines(True) if not any(row.startswith(f"| `{test}` |") for test in gone)]
        names = ", ".join(f"`{test}`" for test in gone)
        return "".join(kept) + (f"\nYour course does not use {names}.\n" if gone else "")

    def checks(line: re.Match[str]) -> str:
        kept = [name for name in line["names"].split(", ") if name.strip("`") not in dropped]
        return line["label"] + (", ".join(kept) or "no test in your course")

    text = re.sub(r"(?P<label>\*\*Checked by:\*\* )(?P<names>`.*`)", checks, text)
    return re.sub(r"(^\| `\w+\.\w+` \|.*\n)+", table, text, flags=re.MULTILINE)
