# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab doctor`: prints what Raftlab has chosen on this machine, and tries each need (docs/other-systems.md).

    command.py    the output, which a student can paste into a forum
    finding.py    the result of a trial
    toolchain.py  builds a small project with trial.cmake: compiler and libraries, libdw; also gdb
    system.py     isolation, address randomisation, memory, disk, clock, browser

It works with Python 3.9, and without any build.
"""
