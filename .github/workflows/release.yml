# The portable archive, the Debian packages and the students' image, for both processors (docs/install.md). Nothing is
# published: the package raftlab-staff has the solutions.
name: release

on:
  push:
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

jobs:
  portable:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: ./lab package --portable
      - name: Use the archive without the environment that built it
        run: |
          rm -rf ~/.cache/raftlab
          tar -C ~ -xzf build/packages/raftlab-linux-*.tar.gz
          ~/raftlab-portable/bin/raftlab start 2A ~/my-labs
          python3 -B -m handout solution 2A ~/my-labs
          ~/my-labs/lab test
      - uses: actions/upload-artifact@v6
        with:
          name: portable-${{ runner.arch }}
          path: build/packages/raftlab-linux-*.tar.gz
          if-no-files-found: error

  packages:
    needs: portable  # the staff's package carries both archives, for a course's website
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    container:
      image: debian:${{ matrix.debian }}
      options: --privileged --init  # for the sandbox, and for runs without address randomisation
    steps:
      # Ubuntu 24.04 restricts the user namespaces that bubblewrap needs. GitHub discards this machine after the job.
      - name: Allow user namespaces
        run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - name: Install git
        run: |
          apt-get update
          apt-get install -y --no-install-recommends git ca-certificates
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          pattern: portable-*
          merge-multiple: true
          path: build/packages
      - run: ./lab package
      - name: Use the packages
        run: |
          apt-get install -y --no-install-recommends ./build/packages/*.deb
          selftest/package/main_job.sh
          cd "$(mktemp -d)"
          raftlab course --new course && raftlab site --course course
          ls site/downloads/raftlab-linux-x86_64.tar.gz site/downloads/raftlab-linux-aarch64.tar.gz
      - uses: actions/upload-artifact@v6
        with:
          name: packages-debian-${{ matrix.debian }}-${{ runner.arch }}
          path: build/packages/*.deb
          if-no-files-found: error

  image:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build and try the image
        run: |
          image="raftlab:$(./lab --version | cut -d' ' -f2)"
          docker build -t "$image" -f .devcontainer/student/Dockerfile .
          docker run --rm --security-opt seccomp=unconfined "$image" sh -c 'raftlab start 2A my-raft && cd my-raft && raftlab list'
          docker save "$image" | gzip >"raftlab-image-$RUNNER_ARCH.tar.gz"
      - uses: actions/upload-artifact@v6
        with:
          name: image-${{ runner.arch }}
          path: raftlab-image-*.tar.gz
          if-no-files-found: error
