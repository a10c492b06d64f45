# Part of Raftlab, under the MIT License (see LICENSE).
"""The commit that is checked out. All archives are made from it, so the same commit gives the same bytes.

It knows the files by their names (layout.py). A course adds its files as they are on the disk.
"""

import gzip
import io
import os
import subprocess
import tarfile
import zipfile
from collections.abc import Collection
from pathlib import Path

from handout.course.model import Course
from handout.files import Files, bytes_of, text_of
from handout.labs import Lab, lab_of, labs_until, load_labs, stages_until
from handout.layout import name_of, place_of, read_named
from handout.usage_error import UsageError

LONG_AGO = 946684800  # the year 2000


class Commit:
    def __init__(self, root: Path, product: str = "a release", course: Course | None = None) -> None:
        self.root = root
        try:
            self._git("ls-files", "--error-unmatch", "lab")
            self.name, time = self._git("log", "-1", "--no-show-signature", "--abbrev=12", "--format=%h %ct").split()
        except subprocess.CalledProcessError as error:
            raise UsageError(f"{root} is not committed to a git repository that you own; "
                             f"{product} is made from a commit.") from error
        changed = self._git("diff", "--name-only", "--relative", "-z", "HEAD", "--").split("\0")[:-1]
        if changed:
            more = f" and {len(changed) - 1} more" if changed[1:] else ""
            raise UsageError(f"{product} is made from a commit, and tracked files differ from it ({changed[0]}{more}): "
                             "commit them, or put them aside with git stash.")
        rows = [row.split("\t", 1) for row in self._git("ls-files", "--stage", "-z").split("\0")[:-1]]
        self.time = int(time)
        self.paths = sorted(name_of(path) for _, path in rows)
        self.programs = {name_of(path) for about, path in rows if about.startswith("100755") or path == "lab"}
        self.labs = load_labs(root, set(self.paths))
        self.course = course
        self._own = course.files if course else {}
        if course:
            self.paths = sorted({*self.paths, *course.files})
            self.labs = sorted(self.labs + course.own_labs, key=lambda lab: lab.name)

    def stages_until(self, stage: str) -> list[str]:
        """Returns the stages that students see in the handout of the stage."""
        return self.course.stages_until(stage) if self.course else stages_until(stage, self.labs)

    def labs_until(self, stage: str) -> list[tuple[Lab, str]]:
        """Returns the labs in this handout, each with its last stage there. The stage's lab is the last."""
        if not self.course:
            return labs_until(stage, self.labs)
        return [(lab_of(last, self.labs), last) for _, last in self.course.labs_until(stage)]

    def is_plain(self, path: str) -> bool:
        place = place_of(self.root, path)
        return path in self._own or (place.is_file() and not place.is_symlink())

    def read(self, paths: Collection[str]) -> Files:
        for path in paths:
            if not self.is_plain(path):
                raise UsageError(f"{path} is not a plain file; handouts can only contain plain files.")
        return {path: self._own[path] if path in self._own else read_named(self.root, path) for path in paths}

    def write(self, folder: Path, files: Files) -> None:
        for path, text in files.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_bytes(bytes_of(text))
            if path in self.programs:
                os.chmod(folder / path, 0o755)

    def tar_gz(self, files: Files, time: int) -> bytes:
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w", format=tarfile.GNU_FORMAT) as archive:
            for path, text in sorted(files.items()):
                entry = tarfile.TarInfo(path)
                entry.size, entry.mtime = len(bytes_of(text)), time
                entry.mode = 0o755 if path in self.programs else 0o644
                archive.addfile(entry, io.BytesIO(bytes_of(text)))
        return gzip.compress(packed.getvalue(), mtime=0)

    def _git(self, *words: str) -> str:
        return text_of(subprocess.run(["git", "-C", self.root, *words], capture_output=True, check=True).stdout)


def zip_of(files: Files, modes: dict[str, int]) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path, text in sorted(files.items()):
            entry = zipfile.ZipInfo(path, (2000, 1, 1, 0, 0, 0))
            entry.external_attr = (0o100000 | modes.get(path, 0o644)) << 16
            archive.writestr(entry, bytes_of(text), zipfile.ZIP_DEFLATED)
    return packed.getvalue()


def files_in(archive: Path) -> Files:
    """Reads a tar file without unpacking it."""
    with tarfile.open(archive) as entries:
        readers = ((entry.name, entries.extractfile(entry)) for entry in entries if entry.isfile())
        return {name.removeprefix("./"): text_of(reader.read()) for name, reader in readers if reader}
