# Part of Raftlab, under the MIT License (see LICENSE).
"""Exercises from known bugs, handouts for repair, and sheets for interviews. docs/practice.md explains all three."""
