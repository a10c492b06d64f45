# Part of Raftlab, under the MIT License (see LICENSE).
"""Made-up submissions: the reference, the skeleton, and both with named changes.

A change has the edits of a known bug. A change that no longer fits is an error, so that no made-up submission silently
becomes the reference.
"""

import os
import pathlib
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from grading.known_bugs.changes import changed, read_changes  # noqa: E402, F401
from grading.known_bugs.edits import Misfit  # noqa: E402
from handout.labs import lab_in  # noqa: E402


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def reference(tree):
    """Returns the reference's files as {path: text}."""
    return lab_in("raft", pathlib.Path(tree)).reference()


def skeleton(tree):
    """Returns the files that students begin with."""
    return lab_in("raft", pathlib.Path(tree)).skeleton()


def in_one_source(files):
    """Returns the same solution with all its sources in raft.cc."""
    sources = sorted((path for path in files if path.endswith(".cc")), key=lambda path: path != "raft/raft.cc")
    joined = {"raft/raft.cc": "".join(files[path] for path in sources)}
    return {path: text for path, text in files.items() if path not in sources} | joined


def write(files, folder):
    for path, text in files.items():
        target = os.path.join(folder, path)
        os.makedirs(os.path.dirname(target), exist_ok=True)
        with open(target, "w", encoding="utf-8") as file:
            file.write(text)


def run(command, cwd):
    subprocess.run(command, cwd=cwd, check=True, stdout=subprocess.DEVNULL)


def pack(files, how, out, name):
    """Writes the files to out/NAME, in the form `how`: a folder, an archive, ..."""
    target = os.path.join(out, name)
    if how == "folder":
        write(files, target)
        return
    if how == "flat":
        write({os.path.basename(path): text for path, text in files.items()}, target)
        return
    work = target + ".work"
    write(files, os.path.join(work, name))
    inner = os.path.join(work, name)
    if how == "tar.gz":
        run(["tar", "czf", f"{target}.tar.gz", name], work)
    elif how == "tar":
        run(["tar", "cf", f"{target}.tar", "-C", name, "."], work)
    elif how == "zip":
        run([sys.executable, "-c", "import shutil,sys; shutil.make_archive(*sys.argv[1:])", target, "zip",
             work, name], work)
    elif how in ("git", "bundle"):
        git = ["git", "-c", "user.name=a student", "-c", "user.email=student@example.org"]
        run(git + ["init", "-q", "-b", "main"], inner)
        run(git + ["add", "."], inner)
        run(git + ["commit", "-q", "-m", "my Raft"], inner)
        if how == "bundle":
            run(git + ["bundle", "create", "-q", f"{target}.bundle", "main"], inner)
        else:
            shutil.move(inner, target)
    else:
        raise Misfit(f"{name}: there is no packaging {how}")
    shutil.rmtree(work)
