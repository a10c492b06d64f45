# Part of Raftlab, under the MIT License (see LICENSE).
"""All that the page can ask for. It concerns one lab of one workspace."""

import contextlib
import io
import os
import re
import secrets
import sys
import threading
from pathlib import Path
from typing import NamedTuple

from handout.files import plain_text
from handout.manifest import Manifest
from handout.own_tests import MOST_SCENARIO_BYTES, SCENARIO_LIMIT
from handout.usage_error import Fault, UsageError
from tools.launcher import scenarios
from tools.launcher.build import BuildFailed
from tools.launcher.call import Call
from tools.launcher.own_code import digest_of_code
from tools.launcher.pinned_build import PinnedBuild
from tools.play.document import live_page, waiting_page
from tools.play.replay import Engine, Replay, TestRun

_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]{0,59}")
# The steps of ninja in a terminal and in a pipe, the launcher's own progress, and colours.
_BUILD_NOISE = re.compile(r"\[\d+/\d+\] [^\r\n]*\n?|lab: (building|configuring) .*\n|\r|\x1b\[[\d;]*[Km]")
_SOURCE_SUFFIXES = (".cc", ".cpp", ".cxx", ".h", ".hh", ".hpp", ".inc")  # as in page/source.js
_LINES_AROUND = 12
_HAS_SEED = re.compile(r"^[^\S\n]*(seed|from)\s", re.IGNORECASE | re.MULTILINE)
_FIRST_LINES = re.compile(r"^[^\S\n]*(play|lab)\s.*\n", re.IGNORECASE | re.MULTILINE)
_TRIED_SEEDS = range(1, 101)  # docs/play.md suggests `--seeds 100`
_LONGEST_ERROR = 20_000  # characters; the first error is the one that counts


class Opening(NamedTuple):
    """What the page shows first: a file, the run of a test, or else a new cluster."""

    lab: Manifest
    stage: str  # for the line `lab` of a new scenario: a stage, or the lab's name
    seed: int
    strategy: str = "mix"
    file: Path | None = None
    run: TestRun | None = None


class NameTaken(UsageError):
    """The page asks before it replaces a file."""


class Session:
    """Any thread may call its methods."""

    def __init__(self, call: Call, opening: Opening) -> None:
        self._workspace, self._line, self._opening = call.workspace, call.line, opening
        self._id = secrets.token_hex(8)
        self._lock = threading.Lock()  # no run may start while the pinned build is replaced
        self._pinned = call.pinned.enter_context(PinnedBuild(call.workspace, call.line, [opening.lab.folder]))
        self._built_code = ""
        self._built: Engine | UsageError = Fault("your code cannot be read.")

    def build(self) -> None:
        """Shows its progress in the terminal. An error of the compiler waits for the page."""
        with self._lock:
            self._build_if_changed()

    def page(self) -> str:
        opening = self._opening
        try:
            picture = self.replay(f"lab {opening.stage}\n").picture
        except UsageError as problem:
            return waiting_page(problem)
        run = opening.run and opening.run._asdict() | {"seed": str(opening.run.seed)}  # JavaScript rounds large numbers
        return live_page(picture, {"session": self._id, "stage": opening.stage, "run": run,
                                   "name": opening.file.stem if opening.file else ""})

    def sources(self) -> dict[str, object]:
        """The page runs its scenario again when the code or the file changes."""
        text = None
        with contextlib.suppress(UsageError):  # an editor may replace the file right now
            text = read_scenario(self._opening.file) if self._opening.file else None
        library = [{"name": path.stem, "path": str(path)} for path in self._library()]
        return {"code": self._code(), "file": text, "library": library}

    def scenario(self, path: str) -> dict[str, str]:
        """Returns the present text of a file in the library."""
        if Path(path) not in self._library():
            raise UsageError(f"{Path(path).name} is no longer one of your scenarios.")
        return {"text": read_scenario(Path(path))}

    def replay(self, text: str | None, with_variables: bool = False) -> Replay:
        """Without a text, repeats the run of the opening."""
        with self._lock:
            engine, run = self._engine()._replace(records_variables=with_variables), self._opening.run
            if text is None and run:
                return engine.repeat(run)
            return engine.play(text or "", self._opening.seed, self._opening.strategy)

    def source(self, file: str, line: int) -> dict[str, object]:
        """Returns the lines around this one. Only a source in the folder of a lab can be read."""
        workspace = self._workspace
        labs = [(workspace.work or workspace.root).resolve() / lab.folder for lab in workspace.labs]
        path = Path(os.path.normpath(labs[0].parent / file))
        is_of_lab = any(path.is_relative_to(folder) for folder in labs)
        if not (is_of_lab and path.suffix in _SOURCE_SUFFIXES and os.path.isfile(path)):
            raise UsageError(f"{file} is not one of your sources.")
        lines = plain_text(path.read_bytes()).split("\n")
        first = max(1, line - _LINES_AROUND)
        return {"first": first, "lines": lines[first - 1:max(0, line + _LINES_AROUND)]}

    def save(self, name: str, text: str, may_replace: bool) -> dict[str, object]:
        name = name.strip().removesuffix(".play")
        if not _NAME.fullmatch(name):
            raise UsageError("a name has up to 60 letters, digits, - and _, as in lost-vote.")
        if scenarios.given_file(self._workspace, scenarios.test_name(Path(name))):
            raise UsageError(f"{name} is the name of a given scenario; choose another, such as my-{name}.")
        work = (self._workspace.work or self._workspace.root).resolve()
        # Two files with one name would be one test.
        namesakes = (path for path in scenarios.own_files(self._workspace) if path.stem.lower() == name.lower())
        path = next(namesakes, work / "tests" / self._opening.lab.folder / f"{name}.play").resolve()
        if not path.is_relative_to(work / "tests"):
            raise UsageError(f"{name}.play would be outside your folder tests/, because of a symbolic link.")
        if path.exists() and not may_replace:
            raise NameTaken(f"{path.relative_to(work)} exists.")
        saved = self._with_needed_seed(text)
        path.parent.mkdir(parents=True, exist_ok=True)
        draft = path.with_name(f".{name}.{secrets.token_hex(8)}")  # a full disk must not cost the old file
        draft.write_text(saved, "utf-8", "replace")
        draft.replace(path)
        return {"path": str(path.relative_to(work)), "command": f"./lab test {scenarios.test_name(path)}",
                "text": saved, "addsSeed": saved != text}

    def _with_needed_seed(self, text: str) -> str:
        """A test must end as it has on the page, though another seed may elect another leader, or hide a bug."""
        if _HAS_SEED.search(text):
            return text
        seed, strategy = self._opening.seed, self._opening.strategy
        with self._lock, contextlib.suppress(UsageError):  # the steps are saved even if the code does not compile
            if self._engine().always_passes(text, [(seed, strategy), *((it, "mix") for it in _TRIED_SEEDS)]):
                return text
        line = f"seed {seed}" if strategy == "mix" else f"seed {seed} strategy {strategy}"
        place = max((found.end() for found in _FIRST_LINES.finditer(text)), default=0)
        return f"{text[:place]}{line}   # as played; without this line, each run has another seed\n{text[place:]}"

    def _library(self) -> list[Path]:
        paths = [*scenarios.shipped_files(self._workspace), *scenarios.own_files(self._workspace)]
        return [path for path in paths if scenarios.lab_of(self._workspace, path) == self._opening.lab.folder]

    def _engine(self) -> Engine:
        """Builds the present code. The caller holds the lock for as long as it uses the engine."""
        self._build_if_changed()
        if isinstance(self._built, UsageError):
            raise Fault(*self._built.args)
        return self._built

    def _code(self) -> str:
        return digest_of_code(self._workspace, self._opening.lab.folder)

    def _build_if_changed(self) -> None:
        if self._code() == self._built_code:
            return
        lab, is_rebuild = self._opening.lab.folder, bool(self._pinned.digests)
        self._built_code = ""
        self._pinned.close()
        try:
            with contextlib.redirect_stderr(_Tee()) as output:
                if is_rebuild and self._workspace.enter:  # a folder's view must learn of new files
                    self._workspace.enter(self._workspace, self._line)
                build = self._pinned.provide([scenarios.target(lab), "raftlab_variables"]).build
            self._built = Engine(build, lab)
        except BuildFailed:
            self._built = Fault("your code does not compile. Fix the first error, and save the file.",
                                _BUILD_NOISE.sub("", output.getvalue())[:_LONGEST_ERROR])
        self._built_code = self._pinned.digests[lab]


def read_scenario(path: Path) -> str:
    try:
        with open(path, "rb") as file:
            data = file.read(MOST_SCENARIO_BYTES + 1)
    except OSError as error:
        raise UsageError(f"{path}: {error.strerror}.") from error
    if len(data) > MOST_SCENARIO_BYTES:
        raise UsageError(f"{path} is too large: {SCENARIO_LIMIT}.")
    return plain_text(data)


class _Tee(io.StringIO):
    """Keeps a copy of all that goes to stderr."""

    def __init__(self) -> None:
        super().__init__()
        self._stderr = sys.stderr

    def write(self, text: str) -> int:
        print(text, end="", file=self._stderr, flush=True)
        return super().write(text)

    def isatty(self) -> bool:
        return self._stderr.isatty()
