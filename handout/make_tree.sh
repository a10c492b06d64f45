#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# handout/make_tree.sh ROOT STAGE FOLDER writes the tree for students. See handout/tree.py.
PYTHONPATH=$(dirname "${BASH_SOURCE[0]}")/.. exec "${RAFTLAB_PYTHON:-python3}" -BPm handout tree "$@"
