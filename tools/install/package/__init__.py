# Part of Raftlab, under the MIT License (see LICENSE).
"""The files that `cmake --install` takes from the source tree."""
