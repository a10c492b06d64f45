# Part of Raftlab, under the MIT License (see LICENSE).
"""The book that `./lab read` opens: the pages as HTML files, which need neither a server nor a network."""
