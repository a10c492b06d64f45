#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# handout/release.sh [OPTION...] STAGE ARCHIVE is `./lab release` for the scripts of earlier releases.
PYTHONPATH=$(dirname "${BASH_SOURCE[0]}")/.. exec "${RAFTLAB_PYTHON:-python3}" -BPm tools.publish.release "${@:1:$#-1}" --out "${!#}"
