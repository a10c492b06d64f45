# Part of Raftlab, under the MIT License (see LICENSE).
"""Solutions that leave out work: their points, and the steps that they lack."""
