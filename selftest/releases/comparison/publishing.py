# Part of Raftlab, under the MIT License (see LICENSE).
"""Which of a course's files and settings reach students, through course.json, the website and the handout."""

import base64
import json
import re
import tarfile
import tomllib
from collections.abc import Iterator
from pathlib import Path, PurePosixPath

from outcome import Case, Outcome, Output, Values
from release import Release

from handout.files import Files, bytes_of, plain_text, read_text, sha256_of, text_of, write_files

TOP = "folder/"  # a course's files for the top of each student's folder and handout
CONTENTS, SETTING = "contents", "setting"
INTACT, NORMALISED = "intact", "with other line ends"
OUR_PAGE = "our page, with the public tests and no private text"
_STAGE_PAGE = re.compile(r"handout/pages/(\d[A-Z])\.md")


def read_archive(path: Path) -> Files:
    with tarfile.open(path) as archive:
        return {member.name.removeprefix("./"): text_of(file.read()) for member in archive
                if member.isfile() and (file := archive.extractfile(member))}


def _leaves(path: str, value: object) -> Iterator[tuple[str, str]]:
    if isinstance(value, list):
        value = dict(enumerate(value))
    if isinstance(value, dict):
        for key, part in value.items():
            yield from _leaves(f"{path}/{key}", part)
    else:
        yield path, json.dumps(value)


def _is_public_page(path: str, text: str, tests: list[str]) -> bool:
    page = _STAGE_PAGE.fullmatch(path)
    if not page or re.search("(?i)zzSecret|zzLater", text):
        return False
    return all(f"`{test}`" in text for test in tests if f"{page[1]}." in test)


class Publishing(Case):
    """Raftlab's own pages and tests change in every release, so only the course's are compared."""

    def __init__(self, name: str, files: Files, stage: str, with_build: bool) -> None:
        """`stage` is the last one that the course has released."""
        self.name = name
        self.files = files
        self._stage = stage
        self._with_build = with_build

    def run(self, release: Release, folder: Path) -> Outcome:
        write_files(folder / "course", self.files)
        commands = [
            ("unbuilt.json", ["course", "course", "--no-build", "--publish"], self._read_publication),
            ("site", ["site", "--course", "course", "--no-runs", "--out"], self._read_site),
            ("handout.tar.gz", ["release", self._stage, "--course", "course", "--no-verify", "--out"],
             self._read_handout)]
        if self._with_build:
            commands.append(("course.json", ["course", "course", "--publish"], self._read_publication))
        outcome = {}
        for name, words, read in commands:
            code = release.run(folder, *words, name)
            outcome[name] = Output(code, read(folder / name) if code == 0 else {})
        return outcome

    def _state_of(self, path: str, text: str) -> str:
        original = self.files.get(path, "")
        if text == original:
            return INTACT
        return NORMALISED if text == plain_text(bytes_of(original)) else f"edited ({sha256_of(text)[:8]})"

    def _read_publication(self, file: Path) -> Values:
        fields = json.loads(file.read_bytes())
        values = {}
        for entry in fields.pop("files"):
            text = entry["text"] if "text" in entry else text_of(base64.b64decode(entry["base64"]))
            path, tests = entry["path"], [test["test"] for test in fields["public_tests"]]
            is_ours = path not in self.files and _is_public_page(path, text, tests)
            values[path, CONTENTS] = OUR_PAGE if is_ours else self._state_of(path, text)
        for test in fields.pop("public_tests"):
            name = test["test"].partition(".")[2]
            if any(name in text for text in self.files.values()):
                values[test["test"], "points"] = str(test["points"])
        for stamp in ("schema", "raftlab", "published"):
            fields.pop(stamp, None)
        return values | {(path, SETTING): value for path, value in _leaves("", fields)}

    def _read_handout(self, archive: Path) -> Values:
        handout, values = read_archive(archive), {}
        for path, original in self.files.items():
            text = handout.get(path.removeprefix(TOP))
            # The handout has a README.md of its own.
            if text is not None and (path != "README.md" or text == original):
                values[path, CONTENTS] = self._state_of(path, text)
        return values

    def _read_site(self, site: Path) -> Values:
        values = {}
        for path in self.files:
            place = PurePosixPath(path.removeprefix("handout/pages/"))
            for copy in site.rglob(str(place)):
                values[path, CONTENTS] = self._state_of(path, read_text(copy))
            if place.suffix == ".md" and any(site.rglob(str(place.with_suffix(".html")))):
                values[path, CONTENTS] = "rendered"
        home = read_text(site / "index.html")
        for address in tomllib.loads(self.files["course.toml"]).get("archives", []):
            values[address, "on the home page"] = str(address.rpartition("/")[0] in home)
        return values
