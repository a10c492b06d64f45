#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# Starts handout/autograder.py, for the scripts of earlier releases.
PYTHONPATH=$(dirname "${BASH_SOURCE[0]}")/../.. exec "${RAFTLAB_PYTHON:-python3}" -BPm handout autograder "$@"
