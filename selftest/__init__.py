# Part of Raftlab, under the MIT License (see LICENSE).
"""The tests of Raftlab itself."""
