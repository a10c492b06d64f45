#!/bin/sh
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   link_test_program.sh COMPILER OPTION...
#
# Runs the command with lld if it is installed, because lld takes less than half of gold's time. Each link decides anew, so
# lld may come and go. If lld fails, for example with this compiler, the usual linker does the work or reports the error.

# With -O0, lld does not merge the strings of the debug information. Its threads would cost more CPU time than they save.
if command -v ld.lld >/dev/null && "$@" -fuse-ld=lld -Wl,-O0,--threads=1 2>/dev/null; then
  exit 0
fi
exec "$@"
