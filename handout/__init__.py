# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes what students receive: handouts, updates and solutions."""
