#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   link_alone_test.sh COMPILER
#
# tools/runner/link_alone.sh names a library that a server may not link, and leaves other errors to the linker.
set -uo pipefail
compiler=$1 script=$(cd "$(dirname "$0")/../.." && pwd)/tools/runner/link_alone.sh
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"

# link_caller_of FUNCTION
# shellcheck disable=SC2317  # `exits` calls it
link_caller_of() {
  echo "extern \"C\" int $1(); int main() { return $1(); }" >"$work/main.cc"
  bash "$script" "$compiler" "$work/main.cc" -o "$work/main"
}

exits 0 link_caller_of getpid
exits 1 link_caller_of seccomp_api_get
says 'needs the library libseccomp (for seccomp_api_get), but a server may only link the standard library, zlib'
[[ $(wc -l <"$work/said") == 1 ]] || fail "more than one line"
exits 1 link_caller_of forgotten_function
says 'undefined reference to'

finish
