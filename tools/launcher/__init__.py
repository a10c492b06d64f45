# Part of Raftlab, under the MIT License (see LICENSE).
"""./lab after its packages: finds a command in commands.ini, provides what it needs, and starts it.

Each command waits for the imports of this package. So it has named tuples in place of dataclasses, and imports a slow
module only in the function that needs it.
"""
