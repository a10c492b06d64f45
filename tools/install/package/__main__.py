# Part of Raftlab, under the MIT License (see LICENSE).
"""The last step of `cmake --install` for a component. Its arguments are student, staff or clone, the version, and the prefix."""

import email.utils
import gzip
import hashlib
import io
import os
import re
import shutil
import sys
import tarfile
from pathlib import Path

from handout.files import Files, bytes_of, read_text
from handout.labs import ROOT, stages_of
from handout.layout import name_of, place_of
from handout.site.installers import SHIPPED, archives_of_version
from handout.usage_error import FAILED, UsageError, Progress, exit_on_problem
from tools.install.package.secrets import secrets_in_binaries, secrets_in_texts
from tools.install.package.sources import Sources, shared_files, students_tree
from tools.launcher.stale_builds import compiler_of_package
from tools.practice.pages import pages_of
from tools.practice.programs import build_of


def install_student(sources: Sources, version: str, prefix: Path) -> None:
    share, programs = prefix / "share/raftlab", prefix / "lib/raftlab/programs"
    if share.exists() and not (share / "VERSION").exists():
        raise UsageError(f"{share} exists, and is not an installed Raftlab; name another prefix.")
    guided, bare = students_tree(sources, "guided"), students_tree(sources, "bare")
    exercises = _exercises_of(sources)
    problems = [*secrets_in_texts(sources, guided | exercises), *secrets_in_binaries(sources, guided, programs.parent)]
    if problems:
        shutil.rmtree(programs)
        raise UsageError(*problems, "the students' part was not installed: fix the problems above.")
    shutil.rmtree(share, ignore_errors=True)
    files = shared_files(sources, guided, bare)
    write_share(sources, version, share, files | exercises | {"DIGEST": _digest_of(files, programs.parent) + "\n"})
    _link(prefix / "bin/raftlab", share / "lab")
    # Beside a compiler from conda-forge, the launcher also finds CMake, ninja and Python.
    tools = Path(compiler_of_package(programs)).parent
    if tools != Path("/usr/bin"):
        (share / ".tools").symlink_to(tools)
    manual = Path(__file__).with_name("raftlab.1").read_bytes()
    _write(prefix / "share/man/man1/raftlab.1.gz", gzip.compress(manual, mtime=0))
    _write_documents("raftlab", sources, version, prefix)


def install_clone(sources: Sources, version: str, prefix: Path) -> None:
    """The students' files for tools/install/clone/. They stay beside the solutions, so no secret is looked for."""
    share = prefix / "share/raftlab"
    files = shared_files(sources, students_tree(sources, "guided"), students_tree(sources, "bare"))
    write_share(sources, version, share, files)
    _link(share / ".clone", ROOT)
    (prefix / "lib/raftlab/programs/built").unlink(missing_ok=True)  # the clone's build may be outdated now


def _digest_of(files: Files, compiled: Path) -> str:
    """Identifies all that the build of a folder uses, on each machine with this package. Pages are no part of it."""
    digest = hashlib.sha256()
    for path, text in sorted(files.items()):
        if not re.match(r"docs/|handout/(bare_)?pages/", path):
            digest.update(bytes_of(f"{path}\n{text}"))
    for file in sorted(filter(Path.is_file, compiled.rglob("*"))):
        digest.update(file.read_bytes())
    return digest.hexdigest()


def write_share(sources: Sources, version: str, share: Path, files: Files) -> None:
    """A file that has not changed keeps its date, so that nothing is built again without need."""
    files = {"VERSION": version + "\n"} | files
    for place, _, names in os.walk(share):
        for old in (Path(place, name) for name in names):
            if str(old.relative_to(share)) not in files:
                old.unlink()
    for path, text in files.items():
        if not (share / path).is_file() or read_text(share / path) != text:
            _write(share / path, bytes_of(text), is_program=path in sources.programs)


def install_staff(sources: Sources, version: str, prefix: Path) -> None:
    """../folder/staff.py uses these files."""
    staff = prefix / "lib/raftlab-staff"
    archive = _archive_of(sources)
    shutil.rmtree(staff / "programs" / SHIPPED, ignore_errors=True)
    for portable in archives_of_version(sources.root / "build/packages", version):  # for a course's website
        _write(staff / "programs" / SHIPPED / portable.name, portable.read_bytes())
    names = "\n".join(sorted(str(path.relative_to(staff)) for path in staff.glob("programs/*/*") if not path.is_symlink()))
    shutil.rmtree(staff / "practice", ignore_errors=True)
    if _exercises_of(sources):  # with their cache, a release needs no known bug
        for stage in stages_of(sources.labs):
            _write(staff / f"practice/{stage}.json", (build_of(ROOT).parent / f"practice/{stage}.json").read_bytes())
    _write(staff / "source.tar.gz", archive)
    _write(staff / "commit", bytes_of(sources.commit_text))
    _write(staff / "digest", f"{hashlib.sha256(archive + names.encode()).hexdigest()}\n".encode())
    _link(staff / "programs/grading/precompiled.h.gch", prefix / "lib/raftlab/programs/cmake/precompiled.h.gch")
    _write_documents("raftlab-staff", sources, version, prefix)


def _exercises_of(sources: Sources) -> Files:
    return {f"handout/practice/{stage}.html": page for stage, page in pages_of(ROOT, stages_of(sources.labs)).items()}


def _archive_of(sources: Sources) -> bytes:
    def neutral(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid, entry.gid, entry.uname, entry.gname, entry.mtime = 0, 0, "", "", sources.time
        entry.mode = 0o755 if name_of(entry.name) in sources.programs else 0o644
        return entry

    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for path in sources.paths:
            place = place_of(sources.root, path)
            archive.add(place, place.relative_to(sources.root), recursive=False, filter=neutral)
    return gzip.compress(packed.getvalue(), compresslevel=6, mtime=0)


def _write_documents(package: str, sources: Sources, version: str, prefix: Path) -> None:
    """Debian's policy demands both files."""
    date = email.utils.formatdate(sources.time).replace("-0000", "+0000")
    changes = (f"{package} ({version}) unstable; urgency=medium\n\n  * Raftlab {version}; see its CHANGELOG.md.\n\n"
               f" -- Raftlab maintainers <maintainers@raftlab.invalid>  {date}\n")
    _write(prefix / f"share/doc/{package}/changelog.gz", gzip.compress(changes.encode(), mtime=0))
    _write(prefix / f"share/doc/{package}/copyright", (ROOT / "LICENSE").read_bytes())


def _write(path: Path, data: bytes, is_program: bool = False) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(data)
    path.chmod(0o755 if is_program else 0o644)


def _link(path: Path, target: Path) -> None:
    """The link is relative, so that the prefix can be moved."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    path.symlink_to(os.path.relpath(target.parent.resolve() / target.name, path.parent.resolve()))


def main(component: str, version: str, prefix: str) -> None:
    os.umask(0o022)
    work = "preparing the students' files" if component == "clone" else f"installing and checking the files of the part '{component}'"
    with exit_on_problem(FAILED), Progress(work):
        install = {"student": install_student, "staff": install_staff, "clone": install_clone}[component]
        install(Sources(ROOT), version, Path(prefix))


if __name__ == "__main__":
    main(*sys.argv[1:])
