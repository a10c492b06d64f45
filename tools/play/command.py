# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab play`: chooses what the page opens, and serves it until Ctrl-C."""

import errno
import ipaddress
import re
import signal
from pathlib import Path

from handout.manifest import Manifest
from handout.own_tests import SCENARIO_LABS
from handout.usage_error import UsageError, say
from tools.launcher import scenarios
from tools.launcher.assignments import pass_limits_to_tests
from tools.launcher.browser import open_in_browser
from tools.launcher.call import Call
from tools.launcher.command_line import CommandLine, hint_of_nearest
from tools.launcher.local_server import LOOPBACK
from tools.launcher.needed_labs import labs_named, read_last_runs
from tools.launcher.tickets import with_ticket
from tools.launcher.workspace import Kind, Workspace
from tools.play.replay import TestRun
from tools.play.server import Server
from tools.play.session import Opening, Session, read_scenario


def play(call: Call) -> None:
    port = call.line.number("--port", default=0, least=0, most=2**16 - 1)
    address = _address(call.line)
    pass_limits_to_tests(call.workspace)
    session = Session(call, choose_opening(call.workspace, call.line))
    try:
        server = Server(session, port, address)
    except OSError as error:
        if error.errno == errno.EADDRNOTAVAIL:
            raise UsageError(f"this machine has no address {address}; --listen names another one.") from error
        raise UsageError(f"--port {port}: {error.strerror}. Without --port, the page takes a free one.") from error
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    with server:
        session.build()
        print(f"Open this page in your browser. Press Ctrl-C to stop.\n  {server.url}", flush=True)
        open_in_browser(with_ticket(server.url, server.token))
        server.serve_forever()


def choose_opening(workspace: Workspace, line: CommandLine) -> Opening:
    labs = _playable(workspace)
    if not labs:
        raise UsageError(f"`./lab play` is for {SCENARIO_LABS}, and you have none of them yet.")
    seed = line.number("--seed", default=1, least=0, most=2**64 - 1)
    if line.value("WHAT"):
        return _named(workspace, line.value("WHAT"), seed)
    if "--seed" not in line.values and (failure := _last_failure(workspace)):
        return failure
    lab = labs[0] if _has_all_stages(workspace) else labs[-1]
    return Opening(lab, _stage_of(workspace, lab), seed)


def _named(workspace: Workspace, word: str, seed: int) -> Opening:
    labs = {lab.folder: lab for lab in _playable(workspace)}
    for lab in labs.values():
        if word.upper() in (lab.name, *lab.stages):
            return Opening(lab, word.upper() if word.upper() in lab.stages else _stage_of(workspace, lab), seed)
    if file := _find_file(workspace, word):
        read_scenario(file)  # a file that cannot be read needs no build
        lab = labs[scenarios.lab_of(workspace, file)]
        return Opening(lab, _stage_of(workspace, lab), seed, file=file)
    is_test = re.fullmatch(r"(?!Play\.)[A-Z]\w*\.\w+", word)
    folder, *others = labs_named(workspace, [word])
    if is_test and not others:
        if folder not in labs:
            raise UsageError(f"`./lab play` is for {SCENARIO_LABS}; "
                             f"`./lab replay {word} --seed {seed} --html run.html` draws this run.")
        return Opening(labs[folder], _stage_of(workspace, labs[folder]), seed, run=TestRun(word, seed))
    names = [path.stem for path in [*scenarios.own_files(workspace), *scenarios.shipped_files(workspace)]]
    raise UsageError(f"there is no scenario {word}{hint_of_nearest(word, names)}. Name a .play file, a test, a lab "
                     f"({' '.join(lab.name for lab in labs.values())}), or one of these: {' '.join(names)}")


def _find_file(workspace: Workspace, word: str) -> Path | None:
    """Takes a path, or a name in any of its forms: figure8, figure8.play, Play.figure8."""
    path = Path(word)
    if path.is_file():
        return path
    names = [word, scenarios.test_name(path)] if path.name == word else []
    files = [file.resolve() for name in names for file in scenarios.files_named(workspace, name)]
    files += scenarios.files_of_graded(workspace, word)
    return next(iter(files), path if word.endswith(scenarios.SUFFIX) else None)


def _last_failure(workspace: Workspace) -> Opening | None:
    last = read_last_runs(workspace.root)
    failure = last.get("reported", {})
    if failure.get("test") not in last.get("failed", []):
        return None
    run = TestRun(failure["test"], failure.get("seed", 1), failure["strategy"], failure.get("stop_at", ""))
    try:
        opening = _named(workspace, run.test, run.seed)
    except UsageError:
        say(f"your last failure, {run.test}, cannot be played here, so the page opens a new cluster.")
        return None
    say(f"opening your last failure: {run.test}, seed {run.seed}. `./lab play {opening.stage}` opens a new cluster.")
    if failure.get("isolated"):
        say("that run had isolated servers. Here they share one process, so the run may differ.")
    return opening._replace(strategy=run.strategy, run=None if opening.file else run)


def _playable(workspace: Workspace) -> list[Manifest]:
    return [lab for folder in scenarios.playable_labs(workspace) for lab in workspace.labs if lab.folder == folder]


def _has_all_stages(workspace: Workspace) -> bool:
    return workspace.kind in (Kind.CHECKOUT, Kind.SOURCE)


def _stage_of(workspace: Workspace, lab: Manifest) -> str:
    """A student's code must keep only the rules of the stages that the student has received."""
    return lab.name if _has_all_stages(workspace) else lab.stages[-1]


def _address(line: CommandLine) -> str:
    word = line.value("--listen") if "--listen" in line.values else LOOPBACK
    try:
        return str(ipaddress.IPv4Address(word))
    except ValueError as error:
        raise UsageError(f"--listen {word}: give an IPv4 address, such as 0.0.0.0.") from error
