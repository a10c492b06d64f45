# Part of Raftlab, under the MIT License (see LICENSE).
"""The linters: for each, the commands that check a tree. Their settings are beside this file."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from handout.layout import ELECTIVES
from tools.lint import compilation
from tools.lint.sources import Language, Tree, is_test
from tools.upkeep.inputs import Inputs

SKELETONS = "handout/skeletons"
VARIANTS = "tests/*/variants"
SETTINGS = Path(__file__).resolve().parent
CLANG_TIDY = "clang-tidy"
# Older versions run each check on the system's headers too, which takes most of their time.
FAST_CLANG_TIDY = "clang-tidy-22"
# clang-tidy follows pointers through a large heap, which is faster if glibc's malloc asks for huge pages.
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864"}


@dataclass(frozen=True)
class Job:
    """One call of a linter, in the root of the tree. Exit code 0 means that it found nothing."""
    command: list[str]
    files: list[Path]  # the files that it checks
    inputs: list[Path]  # all other files that can change its result
    environment: dict[str, str] = field(default_factory=dict)
    batch: tuple[str, ...] = ()  # jobs with the same batch run together (batches.py)
    takes_more_files: bool = False  # the command ends with its file, and the batch's other files may follow

    @property
    def program(self) -> str:
        return self.command[0]

    @property
    def linter(self) -> str:
        """The program's name without a version."""
        return re.sub(r"-\d+$", "", self.program)

    def run(self, root: Path, more_files: Sequence[Path] = ()) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self.command, *more_files], cwd=root, env=os.environ | self.environment, text=True,
                              errors="replace", stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def _course_around(file: Path) -> Path | None:
    """Returns the nearest folder with a lab, which is where the includes of that lab begin."""
    return next((folder for folder in file.parents[1:3] if any(folder.glob("*/lab.json"))), None)


def _as_lab(variant: Path, build: Path) -> Path:
    """Returns a folder in which the variant has the name of its lab, as its includes expect."""
    link = build / "lint/variants" / variant.name / variant.parents[1].name
    link.parent.mkdir(parents=True, exist_ok=True)
    link.unlink(missing_ok=True)
    link.symlink_to(variant)
    return link.parent


def _as_included(path: Path) -> Path:
    return Path(path.parents[2].name, path.name) if path.match(f"{VARIANTS}/*/*") else path


def clang_tidy(tree: Tree, build: Path) -> Iterator[Job]:
    """A header is checked with the sources that include it. Only an unused header runs alone."""
    files = [tree.root / path for path in tree.linted_in(Language.CXX)]
    known = compilation.read_options(build) if files else {}
    settings = SETTINGS / "clang-tidy.yaml"
    program = FAST_CLANG_TIDY if shutil.which(FAST_CLANG_TIDY) else CLANG_TIDY
    covered: set[Path] = set()
    for file in sorted(files, key=lambda file: file.suffix == ".h"):
        if file in covered:
            continue
        checks, own_folders = [], []
        if file.parents[1].match(SKELETONS):
            # A skeleton has headers of its own, beside the given ones. Its stubs use nothing yet.
            own_folders = [file.parents[1], file.parents[3]]
            checks = ["--checks=-clang-diagnostic-unused-*"]
        elif file.parents[1].match(VARIANTS):
            own_folders = [_as_lab(file.parent, build), tree.root]
        elif (course := _course_around(file)) and course not in (tree.root, tree.root / ELECTIVES):
            own_folders = [course]
        options = [*(f"-I{folder}" for folder in own_folders), *compilation.options_for(file, known)]
        headers = compilation.headers_of(file, options)
        options = compilation.without_unused_macros(options, [file, *headers])
        linted = sorted(headers.intersection(files))
        covered.update(linted)
        paths = [path.relative_to(tree.root) for path in [file, *linted]]
        header_filter = "|".join(f"/{_as_included(path)}$" for path in paths)
        # A macro with a string, such as a path, switches no code on or off. So the others in a batch may see it too.
        switches = sorted({option for option in options if option.startswith("-D") and '"' not in option})
        batch = (program, *checks, *map(str, own_folders), *switches) if file.suffix == ".cc" else ()
        yield Job([program, "--quiet", f"--config-file={settings}", *checks,
                   f"--header-filter={header_filter}", str(file), "--", "-xc++", *options],
                  paths, [settings, *sorted(headers)], HUGE_PAGES, batch=batch)


def shellcheck(tree: Tree) -> Iterator[Job]:
    for path in tree.linted_in(Language.SHELL):
        text = (tree.root / path).read_text(errors="replace")
        # A script may read another one with `source`.
        named = [other for other in tree.all_in(Language.SHELL) if other.name in text]
        yield Job(["shellcheck", "--norc", "--external-sources", "--format=gcc", str(path)],
                  [path], named)


def flake8(tree: Tree) -> Iterator[Job]:
    settings = SETTINGS / "flake8.ini"
    for path in tree.linted_in(Language.PYTHON):
        yield Job(["flake8", f"--config={settings}", str(path)], [path], [settings],
                  batch=("flake8",), takes_more_files=True)


def mypy(tree: Tree, build: Path) -> Iterator[Job]:
    """All packages are one program. Each other folder is its own, so two of them may have scripts of the same name.

    The programs share a cache, so that mypy analyses the standard library and our packages once. They are one
    batch, so that only one of them writes to the cache at a time.
    """
    programs: dict[Path, list[Path]] = {}
    for path in tree.linted_in(Language.PYTHON):
        if not is_test(path):
            is_in_package = (tree.root / path.parent / "__init__.py").exists()
            programs.setdefault(Path() if is_in_package else path.parent, []).append(path)
    inputs = Inputs(tree.root, build, list(map(str, tree.all_in(Language.PYTHON))))
    for _, paths in sorted(programs.items()):
        imported = sorted({Path(file) for path in paths for file in inputs.of_script(str(path))})
        yield Job(["mypy", "--strict", "--config-file=", "--scripts-are-modules",
                   "--follow-imports=silent", "--no-error-summary",
                   f"--cache-dir={build / 'lint/mypy'}", *map(str, paths)],
                  paths, imported, batch=("mypy",))


def eslint(tree: Tree) -> Iterator[Job]:
    settings = SETTINGS / "eslint.json"
    # Only Debian's own Node.js looks for Debian's modules without this hint.
    modules = os.pathsep.join(["/usr/share/nodejs", "/usr/lib/nodejs"])
    for path in tree.linted_in(Language.JAVASCRIPT):
        yield Job(["eslint", "--no-eslintrc", "--no-ignore", f"--config={settings}",
                   "--format=unix", str(path)], [path], [settings], {"NODE_PATH": modules},
                  batch=("eslint",), takes_more_files=True)


def all_jobs(tree: Tree, build: Path) -> list[Job]:
    return [*shellcheck(tree), *flake8(tree), *eslint(tree), *mypy(tree, build),
            *clang_tidy(tree, build)]
