# Part of Raftlab, under the MIT License (see LICENSE).
"""The folder of --out. Its list also names the site's audience, which never changes."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

from handout.output_folder import Entries, OutputFolder, sum_of
from handout.usage_error import Misuse

STAFF, COURSE, STAGE = "--staff", "--course", "--stage"
_FORMAT = "raftlab-site-2"
_HEADER = re.compile(rf"{_FORMAT} (?:({STAFF}|{COURSE})|{STAGE} (\w+) --skeleton (guided|bare))")


@dataclass(frozen=True)
class Audience:
    option: str  # STAFF, COURSE or STAGE
    stage: str = ""  # only with STAGE, like the skeleton
    skeleton: str = ""

    def __str__(self) -> str:
        return f"{STAGE} {self.stage} --skeleton {self.skeleton}" if self.stage else self.option


class SiteFolder(OutputFolder):
    list_name = ".raftlab-site"

    def __init__(self, folder: Path) -> None:
        """A folder with only hidden files, such as .git, counts as empty."""
        nearest = next(place for place in (folder, *folder.absolute().parents) if os.path.lexists(place))
        if not nearest.is_dir() or not os.access(nearest, os.W_OK):
            raise Misuse(f"--out {folder}: {nearest} is not a folder that you can write to.")
        if not (folder / self.list_name).is_file() and any(folder.glob("[!.]*")):
            raise Misuse(f"--out {folder}: the folder has files but was not created by ./lab site; name a new one.")
        self.audience: Audience | None = None
        self._options = [STAFF, COURSE, STAGE]  # those that may write here
        super().__init__(folder)
        self.check(self.paths)

    def check_audience(self, option: str) -> None:
        if option not in self._options:
            raise Misuse(f"{self.folder} has a site that was made with {' or '.join(self._options)}, and a folder "
                         "keeps its audience; give that option, or name a new folder with --out.")

    def replace(self, made: Path, audience: Audience) -> None:
        """Copies the site from `made`."""
        self.check_audience(audience.option)
        files = {str(path.relative_to(made)): path.read_bytes() for path in made.rglob("*") if path.is_file()}
        self.header = f"{_FORMAT} {audience}"
        self.write(files, private=audience.option == STAFF, removed=self.paths - files.keys())

    def _parse(self, lines: list[str]) -> Entries:
        if lines[:1] == ["raftlab-site-1"]:
            return self._parse_first_format(lines[1:])
        if found := lines and _HEADER.fullmatch(lines[0]):
            self.header = lines[0]
            self.audience = Audience(found[1]) if found[1] else Audience(STAGE, found[2], found[3])
            self._options = [self.audience.option]
        return super()._parse(lines)

    def _parse_first_format(self, paths: list[str]) -> Entries:
        """It has only paths. So its files count as unchanged, and its pages show whether it is for the staff."""
        is_for_staff = "docs/grading.html" in paths
        self.audience = Audience(STAFF if is_for_staff else COURSE)
        self._options = [STAFF] if is_for_staff else [COURSE, STAGE]
        files = {path: self.folder / path for path in paths if self._is_inside(path)}
        return {(path, sum_of(file.read_bytes())) for path, file in files.items() if file.is_file()}
