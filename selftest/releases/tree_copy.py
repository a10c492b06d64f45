# Part of Raftlab, under the MIT License (see LICENSE).
"""A copy of today's tree, in which a test can type ./lab without a build."""

import shutil
from pathlib import Path

from sample_case import BUILD, ROOT, SampleCase


def forbid_builds(case: SampleCase) -> None:
    """Replaces cmake and ninja for the commands of the test, so ./lab does everything except the build."""
    folder = case.work / "stubs"
    folder.mkdir()
    # ./lab needs the tool to parse a command line. ninja gets the build folder after -C.
    ninja = f'[ -e "$2/runner" ] || ln -s "{BUILD}/runner" "$2/runner"\n'
    for name, text in {"ninja": ninja, "cmake": '[ "$1" != --list-presets ] || cat CMakePresets.json\n'}.items():
        (folder / name).write_text("#!/bin/sh\n" + text)
        (folder / name).chmod(0o755)
    case.environment.update(PATH=f"{folder}:{case.environment['PATH']}", LAB_NO_INSTALL="1", LAB_PRESET="release")


def copy_tree(case: SampleCase) -> Path:
    """Copies the sources into a new repository, as a release needs one. Its build has links to the real programs."""
    tree = case.work / "raftlab"
    shutil.copytree(ROOT, tree, symlinks=True, ignore=lambda folder, names: [
        name for name in names if Path(folder) == ROOT and (name == ".git" or name.startswith("build"))])
    git = ("git", "-C", str(tree), "-c", "user.name=ada", "-c", "user.email=ada@example.edu")
    case.expect(0, *git, "init", "--quiet")
    case.expect(0, *git, "add", ".")
    case.expect(0, *git, "commit", "--quiet", "--no-gpg-sign", "--message=today")
    (tree / "build/release").mkdir(parents=True)
    for path in BUILD.iterdir():
        # With CMake's folder but without its cache, ./lab would take the build for a partly deleted one.
        if (path.is_dir() and path.name != "CMakeFiles") or path.name in ("build.ninja", "compile_commands.json"):
            (tree / "build/release" / path.name).symlink_to(path)
    forbid_builds(case)
    return tree
