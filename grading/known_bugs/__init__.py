# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes the source files of known bugs and variants, for `./lab mutants`."""
