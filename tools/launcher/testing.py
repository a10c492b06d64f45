# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab test` and `./lab submit`: the tool does the work, but may need further builds before or after it."""

import os

from handout.usage_error import FAILED, say
from tools.launcher.build import BuildFailed
from tools.launcher.call import Call
from tools.launcher.own_code import digest_of_code
from tools.launcher.pinned_build import PinnedBuild
from tools.launcher.processes import run_in_foreground
from tools.launcher.request import add_fields, run_with_reply
from tools.launcher.scenarios import twin_of
from tools.launcher.workspace import RELEASE

_FIRST_SIGNAL = 128  # as an exit code
_WITHOUT_LOG = ("--from", "1e9")  # no run lasts so long, so a replay prints only its report


def run_tests(call: Call) -> int:
    add_fields(code={lab: call.pinned.digests.get(lab) or digest_of_code(call.workspace, lab) for lab in call.labs})
    if call.workspace.preset != RELEASE:
        return call.finish_with_program()
    code, reply = run_with_reply(call.program)
    if code == FAILED and "suspect" in reply:
        _look_for_memory_error(call, reply["suspect"])
    return code


def submit(call: Call) -> int:
    """A grader leaves out a stray source that does not compile. So the files may be fine although no test builds."""
    from tools.launcher.assignments import tell_of_graders_raft, with_stages_of_assignment  # `test` needs no dates

    line = with_stages_of_assignment(call.workspace, call.line)
    stages = line.value("STAGE").upper().split("+")
    tell_of_graders_raft(call.workspace, stages)
    labs = [lab.folder for lab in call.workspace.labs if set(stages) & set(lab.stages)]
    add_fields(labs=labs)
    call = call._replace(line=line, labs=labs, program=[*call.program[:2], *line.words])
    if "--no-tests" in line.values or _provide_both_ways(call):
        return call.finish_with_program()
    say("submit continues without tests.")
    program, command, *words = call.program
    return call._replace(program=[program, command, "--no-tests", *words]).finish_with_program()


def _provide_both_ways(call: Call) -> bool:
    """Builds the tests for the run's own process and for isolated servers. Returns whether that was possible."""
    if not call.labs:  # the tool reports the unknown stage
        return True
    if call.workspace.has_sanitizer:  # isolated servers have no sanitizer
        return False
    servers = [] if call.workspace.preset == RELEASE else ["server"]  # otherwise the tool builds them from its copy
    targets = [f"{lab}_{part}" for lab in call.labs for part in ("judge", "tests", *servers)]
    try:
        build = call.pinned.provide(["node_host", *targets]).build
    except BuildFailed:
        return False
    os.environ["RAFTLAB_BUILD"] = str(build)
    return True


def _look_for_memory_error(call: Call, run: list[str]) -> None:
    if call.pinned.changed_files():  # the sanitizer would examine other code than the code that failed
        return
    # One row each for this and for the result, because the report is still on the screen.
    say("AddressSanitizer now looks for a memory error. Its first build takes minutes; Ctrl-C skips it.")
    run = [twin_of(run[0]), *run[1:]]
    workspace = call.workspace._replace(chosen_preset="asan")
    pinned = call.pinned.enter_context(PinnedBuild(workspace, call.line, call.labs))
    try:
        program = pinned.provide(run[:1]).build / "tests" / run[0]
    except BuildFailed:
        return
    if call.pinned.changed_files():
        return
    build = workspace.root / "build/asan"
    with open(build / "report.txt", "wb") as report, open(build / "details.txt", "wb") as details:
        code = run_in_foreground([program, *run[1:], *_WITHOUT_LOG], os.environ | {"RAFTLAB_REPLAY_PRESET": "asan"},
                                 output=report, errors=details)
    if code >= _FIRST_SIGNAL:
        return
    if b"AddressSanitizer" not in (build / "details.txt").read_bytes():
        say("AddressSanitizer found no error, but it cannot detect uninitialised variables.")
        return
    print((build / "report.txt").read_text("utf-8", "replace"), end="", flush=True)
    say("AddressSanitizer's full report is in build/asan/details.txt.")
