# Part of Raftlab, under the MIT License (see LICENSE).
"""What a change of the tree affects: the checks of `./lab selftest --changed`, and the files of `./lab generate`."""
