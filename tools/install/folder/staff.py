# Part of Raftlab, under the MIT License (see LICENSE).
"""With the package raftlab-staff, a command of the staff runs in a copy of the whole source.

The copy is in the user's cache, because some commands build there. It is a git repository, because a release needs one.
../package/__main__.py writes the files that this module reads.
"""

import fcntl
import hashlib
import os
import shutil
import subprocess
from pathlib import Path
from typing import NoReturn

from handout.machine import user_cache
from handout.private import make_cache_folder
from handout.usage_error import Fault
from tools.install.folder.record import installed_version
from tools.launcher.command_line import CommandLine
from tools.launcher.processes import become
from tools.launcher.workspace import Workspace, typed_words

_LONG_AGO = "946684800 +0000"


def run_in_source(staff: Path, workspace: Workspace, line: CommandLine) -> NoReturn:
    source = source_of(staff)
    # A package without exercises was made with LAB_NO_PRACTICE, so its releases have none either.
    if not (staff / "practice").is_dir():
        os.environ["LAB_NO_PRACTICE"] = "1"
    os.environ["RAFTLAB_SECRETS"] = str(staff)  # the sandbox hides this folder
    become(["bash", source / "lab", *typed_words(workspace, line)])


def source_of(staff: Path) -> Path:
    """Each installation has its own copy."""
    name = hashlib.sha256(bytes(staff) + b"\n" + (staff / "digest").read_bytes()).hexdigest()[:8]
    source = user_cache() / f"source-{installed_version()}-{name}"
    if source.is_dir():
        return source
    try:
        make_cache_folder(source.parent)
        lock = open(f"{source}.lock", "ab")
    except OSError as error:
        raise Fault(f"cannot write to {source.parent}. Set XDG_CACHE_HOME to a writable folder.") from error
    with lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not source.is_dir():
            part = Path(f"{source}.part")
            try:
                _unpack(staff, part)
            except subprocess.CalledProcessError as error:
                raise Fault(f"cannot unpack the source into {source}; see the message above.") from error
            part.rename(source)
    return source


def _unpack(staff: Path, source: Path) -> None:
    shutil.rmtree(source, ignore_errors=True)
    source.mkdir(mode=0o700)
    subprocess.run(["tar", "-xzf", staff / "source.tar.gz", "--no-same-owner"], cwd=source, check=True)
    _commit(source, staff / "commit")
    # The links are the ready programs of the workspace. Only a command that needs other targets starts a build.
    for programs in (staff.with_name("raftlab") / "programs", staff / "programs"):
        for path in (path for path in programs.rglob("*") if not path.is_dir()):
            link = source / "build/installed" / path.relative_to(programs)
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(path)
    for exercises in staff.glob("practice/*"):
        (source / "build/practice").mkdir(exist_ok=True)
        shutil.copyfile(exercises, source / "build/practice" / exercises.name)


def _commit(source: Path, original: Path) -> None:
    """If the files are those of the original commit, grades and handouts name that commit."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    environment |= {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1", "GIT_AUTHOR_DATE": _LONG_AGO,
                    "GIT_COMMITTER_DATE": _LONG_AGO}

    def git(*words: str | Path) -> str:
        return subprocess.run(["git", *words], cwd=source, env=environment, stdout=subprocess.PIPE, text=True,
                              check=True).stdout.strip()

    git("init", "-q", "-b", "main")
    git("add", "--all", "--force")
    if original.read_bytes().startswith(f"tree {git('write-tree')}\n".encode()):
        commit = git("hash-object", "-w", "-t", "commit", original)
        (source / ".git/shallow").write_text(f"{commit}\n")
        git("update-ref", "HEAD", commit)
    else:
        git("-c", "user.name=Raftlab", "-c", "user.email=raftlab@localhost", "commit", "-qm",
            f"Raftlab {installed_version()}")
