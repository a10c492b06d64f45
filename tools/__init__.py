# Part of Raftlab, under the MIT License (see LICENSE).
"""The commands of ./lab that are no part of a course's material."""
