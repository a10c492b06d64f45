#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# `./lab release` checks its arguments and becomes this script. See handout/release.py.
PYTHONPATH=$(dirname "${BASH_SOURCE[0]}")/.. exec python3 -BPm handout release "$@"
