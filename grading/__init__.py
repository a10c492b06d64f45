# Part of Raftlab, under the MIT License (see LICENSE).
"""The staff's commands. Only known_bugs/ has Python; the rest is C++."""
