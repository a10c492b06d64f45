# Part of Raftlab, under the MIT License (see LICENSE).
"""The launcher's request to the runner, and the runner's reply. tools/runner/system/launcher.h explains the fields.

The places of the tree and of its build are no part of the request, because every program and script inherits them.
"""

from __future__ import annotations

import json
import os

from tools.launcher.processes import run_in_foreground

_VARIABLE = "RAFTLAB_REQUEST"


def with_fields(**fields: object) -> dict[str, str]:
    """Returns the environment variable for a program whose request has these fields too."""
    return {_VARIABLE: json.dumps(json.loads(os.environ.get(_VARIABLE) or "{}") | fields)}


def add_fields(**fields: object) -> None:
    """Every later program gets them."""
    os.environ.update(with_fields(**fields))


def run_with_reply(program: list[str]) -> tuple[int, dict[str, list[str]]]:
    """The reply has no name on a disk, so two commands in one folder never read each other's."""
    import tempfile  # only `test` pays for the import

    with tempfile.TemporaryFile() as reply:
        code = run_in_foreground(program, os.environ | with_fields(reply=f"/proc/{os.getpid()}/fd/{reply.fileno()}"))
        return code, json.loads(reply.read() or "{}")
