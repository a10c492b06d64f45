# Part of Raftlab, under the MIT License (see LICENSE).
"""The commands that give material to students. They join handout/ with the exercises of tools/practice/."""
