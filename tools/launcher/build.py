# Part of Raftlab, under the MIT License (see LICENSE).
"""Configures and builds targets with CMake and ninja, in build/PRESET of a tree."""

import configparser
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path

from handout.machine import compiler_jobs, plain_locale
from handout.usage_error import SEE_DOCTOR, Fault, UsageError, say
from tools.launcher.first_error import WithoutOverloads, first_error
from tools.launcher.locks import Lock, hold, show_step
from tools.launcher.stale_builds import (correct_future_dates, discard_future_outputs, discard_if_stale,
                                         discard_outdated_own_tests, record_origin)
from tools.launcher.updates import touch_changed_files

_STEP = re.compile(r"\[\d+/\d+\] ")
# Ninja checks the globs and the includes even if nothing has changed. CMake's status messages begin with "-- ".
_NOISE = re.compile(r"\[\d+/\d+\] Re-(checking|running CMake)|-- |ninja: (?!error: )")
_DIAGNOSTIC = re.compile(r"(\S.*?: )??(fatal error|error|warning|note):(?= )")
_COLOURS = {"fatal error": 31, "error": 31, "warning": 35, "note": 36}  # red, magenta and cyan, as in g++
# By the sections of cmake/machine_faults.ini.
_TROUBLES = {"killed": "has too little memory", "memory": "has too little memory", "disk": "has too little disk space"}
_SECONDS_PER_COMPILATION = 8  # the framework's average on a slow machine

# Gets the finished build folder while it is still locked, and returns the folder that the command uses (pinned_build.py).
Pin = Callable[[Path], Path]


class BuildFailed(Fault):
    """The compiler has shown its errors."""


def build_targets(root: Path, preset: str, targets: Sequence[str], is_handout: bool, installation: str = "",
                  pin: Pin = Path, own_files: Iterable[Path] = ()) -> Path:
    """Returns the build folder. Waits for any other build there, and prints nothing if nothing has changed.

    In a student's folder, `installation` identifies the Raftlab whose files the build uses.
    """
    folder = root / "build" / preset
    own_files = list(own_files)
    with hold(root, preset, f"builds in build/{preset}") as lock:
        # The lock was just written. So it has the time of the disk, which may be a server with a clock of its own.
        now = os.fstat(lock.descriptor).st_mtime
        discard_if_stale(root, folder, installation)
        discard_future_outputs(folder, now)
        discard_outdated_own_tests(folder, own_files)
        correct_future_dates(root, now)
        if is_handout:
            touch_changed_files(root, folder)
        if not (folder / "build.ninja").exists():
            _configure(root, preset, folder)
            if not installation:
                _announce_first_build(folder, targets)
        record_origin(folder, installation)
        _run_ninja(folder, targets, lock, own_files)
        return pin(folder)


def _configure(root: Path, preset: str, folder: Path) -> None:
    presets = subprocess.run(["cmake", "--list-presets"], cwd=root, env=plain_locale(), stdout=subprocess.PIPE,
                             text=True, check=False)
    if presets.returncode != 0:
        raise Fault("cmake cannot read the presets, which require version 3.25; see its message above.")
    if f'"{preset}"' not in presets.stdout:
        raise UsageError(f"there is no preset {preset}; CMakePresets.json has them.")
    say(f"configuring {folder}")
    folder.mkdir(parents=True, exist_ok=True)
    # A failed attempt must not leave its compiler, or its missing libraries, in the cache.
    done = subprocess.run(["cmake", "--preset", preset, "--fresh"], cwd=root, env=plain_locale(),
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    (folder / "configure.log").write_bytes(done.stdout)
    if done.returncode != 0:
        sys.stderr.write(done.stdout.decode(errors="replace"))
        raise BuildFailed(f"cmake could not configure the build (preset {preset}); see its message above. {SEE_DOCTOR}")


def _announce_first_build(folder: Path, targets: Sequence[str]) -> None:
    commands = subprocess.run(["ninja", "-C", str(folder), "-t", "commands", *targets], capture_output=True, check=False)
    minutes = round(commands.stdout.count(b" -c ") * _SECONDS_PER_COMPILATION / compiler_jobs() / 60)
    if minutes > 0:
        say(f"the first build takes roughly {minutes} min. It happens once: later builds compile only what is new or changed.")


def _run_ninja(folder: Path, targets: Sequence[str], lock: Lock, own_files: Sequence[Path]) -> None:
    command = ["ninja", "-C", str(folder), "-j", str(compiler_jobs()), *targets]
    shown = WithoutOverloads(own_files)
    # Ninja holds the lock too, so that no second build begins if somebody kills only the launcher.
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, pass_fds=[lock.descriptor],
                          env=plain_locale(), encoding="utf-8", errors="replace") as ninja:
        try:
            messages = _show(_without_noise(ninja.stdout or ()), targets, lock, shown)
        except KeyboardInterrupt:
            ninja.terminate()
            raise
    if ninja.returncode == 0:
        return
    if trouble := _trouble_of_machine(messages):
        raise Fault(f"the build stopped because this machine {trouble}. Rerun the command to resume.")
    if shown.has_omitted:
        (folder / "compiler.log").write_text("".join(f"{line}\n" for line in messages), "utf-8")
        say(f"the compiler's whole output is in build/{folder.name}/compiler.log.")
    # Further errors may have pushed the first one off the screen.
    if error := first_error(messages, own_files):
        raise BuildFailed("\n".join(["the build failed; fix the first error:", *map(_coloured, error)]))
    raise BuildFailed("the build failed: fix the first error above.")


def _trouble_of_machine(messages: Sequence[str]) -> str:
    """Returns words such as "has too little memory", or none."""
    table = configparser.ConfigParser(allow_no_value=True, delimiters=["="])
    table.read_string((Path(__file__).parents[2] / "cmake/machine_faults.ini").read_text("utf-8"))
    said = "\n".join(line for line in messages if not line.startswith(" ")).lower()  # as are configparser's keys
    for cause in table.sections():
        for complaint in table[cause]:
            if complaint in said:
                return _TROUBLES.get(cause, f'reports "{complaint}"')
    return ""


def _without_noise(lines: Iterable[str]) -> Iterator[str]:
    """Of an error, only the compiler's own output stays."""
    remaining = iter(lines)
    for line in remaining:
        if line.startswith("FAILED: "):
            next(remaining, "")  # the compiler's whole command
        elif not _NOISE.match(line):
            yield line.rstrip("\n")


def _show(lines: Iterable[str], targets: Sequence[str], lock: Lock, shown: WithoutOverloads) -> list[str]:
    """Returns all lines that are no steps, including the omitted ones."""
    messages = []
    has_begun = False
    for line in lines:
        is_step = bool(_STEP.match(line))
        if is_step and not has_begun and not sys.stderr.isatty():
            say(f"building {' '.join(targets)}")
        has_begun |= is_step
        if is_step:
            lock.tell(line)
        else:
            messages.append(line)
        if is_step and sys.stderr.isatty():
            show_step(line)
        else:
            _print_lines([line] if is_step else shown.take(line))
    _print_lines(shown.take_rest())
    return messages


def _print_lines(lines: Sequence[str]) -> None:
    show_step("")
    for line in lines:
        print(_coloured(line), file=sys.stderr, flush=True)


def _coloured(line: str) -> str:
    """Compilers write to a pipe, and their messages may come from a cache. So only the launcher knows the terminal."""
    found = _DIAGNOSTIC.match(line)
    if not found or not sys.stderr.isatty() or os.environ.get("NO_COLOR"):
        return line
    place, kind = found.groups("")
    return f"\x1b[1m{place}\x1b[{_COLOURS[kind]}m{kind}:\x1b[0m{line[found.end():]}"
