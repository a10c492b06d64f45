# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab test` and `./lab submit`: the tool does the work, but may need further builds before or after it."""

import os
import re
from pathlib import Path

from handout.problem import FAILED, say
from tools.launcher.build import BuildFailed
from tools.launcher.call import Call
from tools.launcher.last_runs import digest_of_code
from tools.launcher.processes import run_in_foreground
from tools.launcher.scenarios import twin_of
from tools.launcher.workspace import RELEASE, Workspace

_FIRST_SIGNAL = 128  # as an exit code


def run_tests(call: Call) -> int:
    workspace = call.workspace
    for lab in workspace.labs:
        if lab.folder in call.labs:
            os.environ[f"RAFTLAB_CODE_{lab.folder}"] = digest_of_code(workspace, lab)  # for `status`
    if workspace.preset != RELEASE:
        call.become_program()
    # A run may show signs of a memory error, such as an impossible value. The tool then writes the test program
    # and its options for that run into this file.
    suspect = Path(os.environ["RAFTLAB_BUILD"], "suspect")
    if suspect.exists():
        suspect.unlink()
    code = run_in_foreground(call.program)
    if code == FAILED and suspect.exists():
        _look_for_memory_error(workspace, suspect.read_text().split())
    return code


def submit(call: Call) -> None:
    """A grader leaves out a stray source that does not compile. So the files may be fine although no test builds."""
    from tools.launcher.assignments import with_stages_of_assignment  # `test` needs no dates

    line = with_stages_of_assignment(call.workspace, call.line)
    stages = line.value("STAGE").upper().split("+")
    labs = [lab.folder for lab in call.workspace.labs if set(stages) & set(lab.stages)]
    os.environ["RAFTLAB_LABS"] = "\n".join(labs)
    call = call._replace(line=line, labs=labs, program=[*call.program[:2], *line.words])
    if "--no-tests" in line.values or all(_provide_both_ways(call.workspace, lab) for lab in labs):
        call.become_program()
    say("submit goes on without tests.")
    program, command, *words = call.program
    call._replace(program=[program, command, "--no-tests", *words]).become_program()


def _provide_both_ways(workspace: Workspace, lab: str) -> bool:
    """Builds the tests for the run's own process and for isolated servers. Returns whether that was possible."""
    if workspace.has_sanitizer:  # isolated servers have no sanitizer
        return False
    servers = [] if workspace.preset == RELEASE else [f"{lab}_server"]  # otherwise the tool builds them from its copy
    try:
        build = workspace.provide(["node_host", f"{lab}_judge", f"{lab}_tests", *servers]).build
    except BuildFailed:
        return False
    os.environ["RAFTLAB_BUILD"] = str(build)
    return True


def _look_for_memory_error(workspace: Workspace, run: list[str]) -> None:
    say("AddressSanitizer now looks for a memory error in a run that failed. "
        "Its first build takes some minutes; Ctrl-C ends it.")
    run = [twin_of(run[0]), *run[1:]]
    try:
        build = workspace._replace(chosen_preset="asan").provide(run[:1]).build
    except BuildFailed:
        return
    with open(build / "report.txt", "wb") as report, open(build / "details.txt", "wb") as details:
        code = run_in_foreground([build / "tests" / run[0], *run[1:]], os.environ | {"RAFTLAB_REPLAY_PRESET": "asan"},
                                 output=report, errors=details)
    if code >= _FIRST_SIGNAL:
        return
    if b"AddressSanitizer" not in (build / "details.txt").read_bytes():
        say("AddressSanitizer has found no error. It cannot find a variable that was never set.")
        return
    # The report begins with its verdict, after the log.
    found = re.search(r"^[a-z-]*: .*", (build / "report.txt").read_text("utf-8", "replace"), re.MULTILINE | re.DOTALL)
    print(found[0] if found else "", end="", flush=True)
    say("AddressSanitizer's full report is in build/asan/details.txt.")
