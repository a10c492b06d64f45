#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   read_only_proc_test.sh RUNNER_TEST
#
# Runs the tests of the sandbox where /proc/sys is read-only, as it is in Docker. They must pass, and not be skipped.
set -uo pipefail
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
unshare=(unshare --mount)
((EUID == 0)) || unshare+=(--map-current-user --keep-caps)
if ! "${unshare[@]}" true; then
  echo "skipped: without a mount namespace, /proc/sys cannot be made read-only"
  exit 77
fi

# The two tests that look into /proc are left out: the kernel mounts no new /proc while a part of the old one is covered.
# shellcheck disable=SC2016  # for the inner shell
exits 0 "${unshare[@]}" bash -c 'mount --bind /proc/sys /proc/sys && mount -o remount,bind,ro /proc/sys && exec "$@"' bash \
  setpriv --ambient-caps=-all "$1" --gtest_filter='*Bubblewrap*-*HasNoPowers*:*HasNoNetwork*'
matches 'OK.*MakesNoUserNamespace'
! grep -q SKIPPED "$work/said" || fail "the sandbox does not start"

finish
