# Part of Raftlab, under the MIT License (see LICENSE).
"""The students' archive for any Linux (docs/install.md).

    pins.py       the exact packages of conda-forge that students get
    archive.py    packs an installed prefix with these pins and a micromamba
    first_use.sh  on the student's machine: installs the packages, and points the programs at them
"""
