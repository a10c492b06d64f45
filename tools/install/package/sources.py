# Part of Raftlab, under the MIT License (see LICENSE).
"""The source tree as it is on the disk, and the part of it that students receive."""

import os
import re
import subprocess
from pathlib import Path

from handout.commit import LONG_AGO, Commit
from handout.cut import given_of
from handout.files import MANIFEST, RECEIVED_SKELETONS, Files
from handout.labs import Lab, labs_until, load_labs
from handout.layout import name_of
from handout.marks import with_marked, without_marked
from handout.tree import Edition, sources_as_json, tree_of
from handout.update import RECEIPT
from tools.launcher.progress import PROGRESS
from tools.launcher.table import TABLE

_FOLDER = "tools/install/folder"
# That package imports the modules of handout/ that cut and merge skeletons, or read a course.
_MODULES = (r"handout/(cut|cxx|editable|labs|marks|merge|pieces|stages|step_solution|update)\.py"
            r"|handout/(course/excerpts|manual/links)\.py"
            r"|handout/course/(__init__|dropped|published|tests|top_files)\.py|tools/install/__init__\.py")
# The build of a handout, and the sources of programs that the package has compiled.
_NOT_NEEDED = (r"(.*/)?CMakeLists\.txt|README\.md|\.(vscode|devcontainer)/.*|\.git(ignore|attributes)|"
               r"cmake/(?!solution\.|ignore_conda\.|compile_own_test\.|renew_date\.|lab_targets\.|link_test_program\.)"
               r".*\.(cmake|in|sh|yml)"
               r"|tools/(runner|command_line)/.*\.(cc|h|txt)|tools/serve/disk/.*|report/viewer/.*\.(js|css|html)")


class Sources(Commit):
    """Unlike a release, an installation takes the files that were built: also changed ones, and without git."""

    def __init__(self, root: Path) -> None:
        self.root, self.name, self.time = root, "none", LONG_AGO
        self.course, self._own = None, {}
        try:
            self._git("ls-files", "--error-unmatch", "lab")
            paths = self._git("ls-files", "-z").split("\0")[:-1]
            self.commit_text = self._git("cat-file", "commit", "HEAD")
            self.time = int(self._git("log", "-1", "--no-show-signature", "--format=%ct"))
        except (OSError, subprocess.CalledProcessError):
            paths, self.commit_text = _walk(root), ""
        self.paths = sorted(name_of(path) for path in paths if os.path.lexists(root / path))
        self.programs = {name_of(path) for path in paths if (root / path).is_file() and (root / path).stat().st_mode & 0o100}
        self.programs.add("lab")
        self.labs = load_labs(root, set(self.paths))


def students_tree(sources: Sources, kind: str) -> Files:
    """Joins the handouts of the last stages, without their skeletons. The largest comes first: its pages have most links."""
    tree: Files = {}
    covered: list[Lab] = []
    for lab in sorted(reversed(sources.labs), key=lambda lab: lab.is_alone):
        if lab not in covered:
            covered += [each for each, _ in labs_until(lab.stages[-1], sources.labs)]
            tree = tree_of(sources, Edition(lab.stages[-1], kind)) | tree
    return {path: text for path, text in tree.items()
            if path not in (MANIFEST, RECEIPT) and not any(lab.is_solution(path) for lab in sources.labs)}


def shared_files(sources: Sources, guided: Files, bare: Files) -> Files:
    """Returns the files of share/raftlab/."""
    files = {path: text for path, text in guided.items() if not re.fullmatch(_NOT_NEEDED, path)}
    files |= {path.replace("/pages/", "/bare_pages/", 1): text
              for path, text in bare.items() if path.startswith("handout/pages/")}
    skeletons = {path: without_marked("LAB_STAFF", path, text)
                 for lab in sources.labs for path, text in lab.skeleton().items()}
    files |= {f"handout/skeletons/{path}": text for path, text in skeletons.items()}
    files[RECEIVED_SKELETONS] = sources_as_json(skeletons)
    # The program of a stage boots only the servers that the student has by then.
    files |= {f"{_FOLDER}/programs/{stage}.cc": without_marked("LAB_STAFF", path, given_of(lab, stage)[path])
              for lab in sources.labs for stage in lab.stages for path in [f"{lab.folder}/program.cc"]}
    # Unlike a handout, the package knows the commands of the staff, and hands them on.
    files[TABLE] = with_marked("LAB_STAFF", TABLE, sources.read([TABLE])[TABLE])
    return files | sources.read([path for path in sources.paths if re.fullmatch(f"{_FOLDER}/.*|{_MODULES}", path)])


def _is_output(folder: Path, names: list[str]) -> bool:
    has_grades = "course.key" in names and "course.toml" not in names
    return has_grades or bool({"CMakeCache.txt", "grades.json"} & set(names)) or folder.name == "__pycache__"


def _walk(root: Path) -> list[str]:
    """Leaves out builds and grades."""
    paths = []
    for place, folders, names in os.walk(root):
        if Path(place) == root:
            folders[:] = [name for name in folders if name not in (".git", "build", PROGRESS)]
        elif _is_output(Path(place), names):
            folders.clear()
            continue
        names += [name for name in folders if Path(place, name).is_symlink()]
        paths += [str(Path(place, name).relative_to(root)) for name in names if name != "course.key"]
    return paths
