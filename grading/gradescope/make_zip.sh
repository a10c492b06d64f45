#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# `./lab gradescope` checks its arguments and becomes this script. See handout/autograder.py.
PYTHONPATH=$(dirname "${BASH_SOURCE[0]}")/../.. exec python3 -BPm handout autograder "$@"
