# Part of Raftlab, under the MIT License (see LICENSE).
"""Imitates a kernel, an emulator or a container that refuses system calls."""

import ctypes
import errno
from typing import NamedTuple

_ALLOW, _ERRNO, _EQUAL = 0x7FFF0000, 0x00050000, 4  # of seccomp.h
_PR_SET_SECCOMP = 22


class Refusal(NamedTuple):
    call: str
    error: int = errno.EPERM  # with 0, the call seems to succeed
    first_argument: int | None = None  # only such calls are refused


NO_SECCOMP = (Refusal("seccomp", errno.ENOSYS), Refusal("prctl", errno.EINVAL, _PR_SET_SECCOMP))
IGNORED_SECCOMP = (Refusal("prctl", 0, _PR_SET_SECCOMP),)


class _Comparison(ctypes.Structure):
    _fields_ = [("argument", ctypes.c_uint), ("operator", ctypes.c_int), ("value", ctypes.c_uint64),
                ("unused", ctypes.c_uint64)]


def refuse(refusals: tuple[Refusal, ...]) -> None:
    """Applies to this process and to all that it starts."""
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    context = ctypes.c_void_p(library.seccomp_init(_ALLOW))
    for refusal in refusals:
        call = library.seccomp_syscall_resolve_name(refusal.call.encode())
        comparison = _Comparison(0, _EQUAL, refusal.first_argument or 0, 0)
        count = int(refusal.first_argument is not None)
        action = _ERRNO | refusal.error
        assert library.seccomp_rule_add_array(context, action, call, count, ctypes.byref(comparison)) == 0
    assert library.seccomp_load(context) == 0
