#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# Gradescope runs this script once, as root, to make the image of an autograder. The script installs Raftlab's packages
# and builds Raftlab, so that a later run compiles only the student's files. The archive's micromamba takes them from
# conda-forge, whatever the base image is, so that the compiler is that of the students' portable archive.
set -uo pipefail

# Tests use another folder.
source=${RAFTLAB_AUTOGRADER:-/autograder}/source
stages=''
# shellcheck source=/dev/null
. "$source/settings.sh" || exit 1

export DEBIAN_FRONTEND=noninteractive LAB_PRESET=release
# More parallel jobs may need more memory than the image builder has.
export CMAKE_BUILD_PARALLEL_LEVEL=${CMAKE_BUILD_PARALLEL_LEVEL:-2}
# The downloads stay out of the image.
downloads=$(mktemp -d) || exit 1
trap 'rm -rf "$downloads"' EXIT
export CONDA_PKGS_DIRS=$downloads PATH=$source/bin:$PATH

if [[ -f $source/bin/micromamba ]]; then
  chmod +x "$source/bin/micromamba"
  [[ -n ${LAB_NO_INSTALL-} ]] || export LAB_CONDA=1
  if [[ -z ${LAB_NO_INSTALL-} && ! -e /etc/ssl/certs/ca-certificates.crt ]] && command -v apt-get >/dev/null; then
    apt-get -qq update
    apt-get -qq install -y --no-remove ca-certificates
  fi
fi

IFS=, read -ra graded <<<"$stages"
lab=$source/raftlab/lab
if ! bash "$lab" build "${graded[@]}" --isolated --staff; then
  echo "setup.sh: Raftlab could not be built; see the output above." >&2
  [[ -f $source/bin/micromamba ]] || echo "setup.sh: this archive has no micromamba, which Ubuntu 22.04 needs." \
    "Install micromamba on your own machine, and make the autograder again." >&2
  exit 1
fi
chmod o= "$source"
echo "setup.sh: Raftlab is built."
