# Part of Raftlab, under the MIT License (see LICENSE).
"""A student's small folder, which the installed command `raftlab` makes and serves (docs/your-folder.md)."""
