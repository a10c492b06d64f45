# Part of Raftlab, under the MIT License (see LICENSE).
"""The table of odd machines. odd_machines_test.py types a student's first commands on each of them."""

import errno
import resource
from collections.abc import Mapping
from typing import NamedTuple

from refusals import IGNORED_SECCOMP, NO_SECCOMP, Refusal

_MIB = 1 << 20
_FAILS = 'echo "the wrong $0 was called" >&2; exit 2'
_DAY = 24 * 3600
_NO_ACCOUNT = 54321


class OddMachine(NamedTuple):
    name: str

    # ---- How it differs. ----
    variables: Mapping[str, str | None] = {}  # None removes one; {work} is an empty folder
    programs: Mapping[str, str] = {}  # shell scripts that come first in PATH
    limits: Mapping[int, int] = {}  # soft and hard
    refusals: tuple[Refusal, ...] = ()
    user: int | None = None  # only root can imitate another user
    umask: int = 0o022
    folder: str = ""  # the name of the student's folder
    files_ahead: int = 0  # the student's files and the build are this many seconds ahead of the clock

    # ---- What follows from that. Otherwise all works as on our machine. ----
    no_isolation: str = ""  # a part of the named cause
    no_tests: str = ""  # the same
    warning: str = ""  # the need about which `doctor` warns
    is_everyday: bool = False  # `doctor` and `grade` run here in the everyday check, too

    @property
    def needs_own_folder(self) -> bool:
        """In the everyday check, all other machines share one built folder, and these build nothing."""
        return bool(self.folder or self.files_ahead) or self.user is not None or "XDG_CACHE_HOME" in self.variables


MACHINES = [
    OddMachine("ours", folder="labs"),

    # ---- Language. ----
    OddMachine("German", {"LANG": "de_DE.UTF-8", "LANGUAGE": "de", "LC_MESSAGES": "de_DE.UTF-8"}),
    OddMachine("ASCII", {"LC_ALL": "C"}, folder="Übung"),

    # ---- PATH. ----
    OddMachine("an old python3", programs={"python3": _FAILS, "python": _FAILS}),
    OddMachine("another compiler", programs={"c++": _FAILS, "g++": _FAILS}),
    OddMachine("a compiler in CXX", {"CXX": "/bin/false"}),

    # ---- User and home. ----
    OddMachine("a user without a home", {"HOME": None, "XDG_CACHE_HOME": None}, user=_NO_ACCOUNT),
    OddMachine("a read-only home", {"HOME": "/usr", "XDG_CACHE_HOME": None}, user=_NO_ACCOUNT),
    OddMachine("a relative cache", {"HOME": "{work}", "XDG_CACHE_HOME": "cache"}),
    OddMachine("a TMPDIR that is gone", {"TMPDIR": "{work}/gone"}),
    OddMachine("a private umask", umask=0o077),

    # ---- Characters in paths. ----
    OddMachine("a folder with signs", folder="José's labs (2) & $HOME; #1"),
    OddMachine("a home with a space", {"HOME": "{work}/Ada Lovelace", "XDG_CACHE_HOME": None}),

    # ---- Clock. ----
    OddMachine("a clock that was set back", files_ahead=_DAY),
    OddMachine("a far time zone", {"TZ": "Pacific/Kiritimati"}),

    # ---- Limits. ----
    OddMachine("ulimit -v of 2 GiB", limits={resource.RLIMIT_AS: 2048 * _MIB}, no_isolation="`ulimit -v` is 2097152",
               warning="isolation", is_everyday=True),
    OddMachine("ulimit -v of 300 MiB", limits={resource.RLIMIT_AS: 300 * _MIB}, no_tests="`ulimit -v` is 307200"),
    OddMachine("ulimit -n of 256", limits={resource.RLIMIT_NOFILE: 256}, no_isolation="NOFILE", warning="isolation"),
    OddMachine("a small stack", limits={resource.RLIMIT_STACK: 2 * _MIB}),

    # ---- Refused system calls. ----
    OddMachine("an emulator", refusals=NO_SECCOMP, no_isolation="refuses seccomp filters", warning="isolation",
               is_everyday=True),
    OddMachine("an emulator that pretends", refusals=IGNORED_SECCOMP, no_isolation="ignores seccomp filters",
               warning="isolation"),
    OddMachine("Docker's default profile", refusals=(Refusal("personality"), Refusal("ptrace")),
               warning="address randomisation"),
    OddMachine("an old kernel", refusals=tuple(Refusal(call, errno.ENOSYS) for call in ("close_range", "pidfd_open"))),
    OddMachine("no memfd_create", refusals=(Refusal("memfd_create", errno.ENOSYS),), no_tests="memfd_create"),
]
