# Part of Raftlab, under the MIT License (see LICENSE).
"""The installed Raftlab: its packages, and the folders of students."""
