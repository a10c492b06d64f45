# shellcheck shell=bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# The work that the checks of one run share (selftest/checks.md). selftest.sh reads this file.

# share_work FOLDER PYTHON: prepares an empty folder, and exports the variables that lead the checks to it.
share_work() {
  local folder=$1 python=$2 here=${BASH_SOURCE[0]%/*} bwrap
  local sandbox_user=65533  # as in tools/runner/system/files.h; only root's sandboxes change the user
  chmod 755 "$folder" && install -d "$folder/bin" "$folder/compiler" "$folder/compiler/entries" || return
  export SELFTEST_SHARED=$folder  # for selftest/package/installation.py

  # The checks use the launcher's Python. A version manager's python3 takes longer to start than many scripts run.
  ln -s "$(command -v "$python")" "$folder/bin/python3"
  # Raftlab starts Python with -B, so each command would translate its modules again.
  # Python compares a hash of the source before it uses this bytecode, so an edit is never missed.
  git ls-files -z '*.py' ':!*_test.py' 2>/dev/null |  # a tree outside git goes without bytecode
    xargs -0r "$python" -m compileall -qq --invalidation-mode checked-hash

  if [[ -x /usr/bin/python3 ]]; then  # the only Python that a sandbox can see
    install "$here/cc1plus" "$folder/compiler/"
    ((EUID != 0)) || chown "$sandbox_user" "$folder/compiler/entries"
    export COMPILER_PATH=$folder/compiler
  fi
  if bwrap=$(command -v bwrap); then
    sed "s|@BWRAP@|$bwrap|" "$here/bwrap" | install /dev/stdin "$folder/bin/bwrap"
  fi
  export PATH=$folder/bin:$PATH
}
