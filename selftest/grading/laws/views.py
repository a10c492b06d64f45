# Part of Raftlab, under the MIT License (see LICENSE).
"""What people get from a grades folder. Nothing here reads received/, whose layout is Raftlab's own business."""

import html
import re
from pathlib import Path

View = dict[str, list[str]]  # the lines of each file

# No command takes back the history of what a student may have seen, and no two builds take the same time.
_INCIDENTAL = re.compile(r"<h2>Grade history.*?</section>|[\d.]+ s of CPU", re.DOTALL)


def text_of(markup: str) -> str:
    """Puts code between backticks, as the terminal does."""
    markup = re.sub(r"<(script|style)\b.*?</\1>", "", markup, flags=re.DOTALL)
    markup = re.sub(r"</t[dh]>", " | ", re.sub(r"</?code\b[^>]*>", "`", markup))
    return html.unescape(re.sub(r"<[^>]*>", "", markup))


def section_of(grades: Path, name: str) -> str:
    """Returns the markup of one part of the class page, or "" if it has no such part."""
    found = re.search(f'<section id="{name}">(.*?)</section>', (grades / "grades.html").read_text(), re.DOTALL)
    return found[1] if found else ""


def all_files(folder: Path) -> View:
    return {str(path.relative_to(folder)): path.read_text(errors="backslashreplace").splitlines(keepends=True)
            for path in sorted(folder.rglob("*")) if path.is_file()}


def outcome_of(grades: Path) -> View:
    """The gradebooks, the staff's tasks and remarks, and each student's report and graded files."""
    view = {path.name: path.read_text().splitlines() for path in grades.glob("*.csv")}
    for name in ("tasks", "remarks", "reference"):
        view[f"grades.html#{name}"] = text_of(section_of(grades, name)).splitlines()
    for path, lines in all_files(grades / "submissions").items():
        if path.endswith("/report.html"):
            view[path] = text_of(_INCIDENTAL.sub("", "".join(lines))).splitlines()
        elif "/files/" in path:
            view[path] = lines
    return view


def leftovers_in(grades: Path) -> list[str]:
    """Temporary files, and reports that Raftlab has taken for the user's."""
    return sorted(str(path.relative_to(grades)) for path in grades.rglob("*") if re.search(r"\.(tmp|kept)", path.name))
