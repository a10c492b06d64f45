# Compiler and libraries from conda-forge, for a Linux system without root, without apt, or with old packages.
# ./lab makes this environment itself (cmake/conda.sh). By hand, on x86-64: micromamba create -n raftlab -f environment.yml
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx=15.3.0  # exact, so that students, graders and autograders accept the same code
  - sysroot_linux-64=2.28  # the programs then run on all systems with this glibc or a later one
  - binutils
  - cmake=4
  - ninja
  - pkg-config
  - libboost-devel=1.91
  - libabseil=20260526
  - gtest=1.17
  - gmock=1.17
  - cli11=2
  - nlohmann_json=3
  - pugixml=1
  - zlib
  - libseccomp
  - elfutils
  - bubblewrap
  - cmark-gfm  # [not aarch64] conda-forge has no such build; docs/other-systems.md says what changes without it
  - markdown-it-py
  - pygments
  - gdb
  - git
  - python=3
  # LAB_STAFF begin
  - libarchive
  - icu
  - tzdata
  - openssl
  - yaml-cpp
  - patch
  - patchelf  # this package and the next are for the portable archive
  - micromamba=2
  # LAB_STAFF end
