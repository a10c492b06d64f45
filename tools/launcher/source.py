# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab source`. With the package, the launcher has unpacked the staff's source before this command runs there."""

from tools.launcher.call import Call


def print_place(call: Call) -> None:
    print(call.workspace.root)
