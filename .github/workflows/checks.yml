# The self-test and the linters for each push, and the long run each night (selftest/checks.md).
name: checks

on:
  push:
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    name: ${{ matrix.long && 'long run' || 'self-test and lint' }}
    strategy:
      matrix:
        long:
          - ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    runs-on: ubuntu-24.04
    # Enough for an empty cache. GitHub's own runners stop any job after 360 minutes.
    timeout-minutes: ${{ matrix.long && 360 || 120 }}
    env:
      CMAKE_CXX_COMPILER_LAUNCHER: ccache
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 2G
      CCACHE_COMPILERCHECK: content
    container:
      image: debian:12
      # The sandbox for student code needs namespaces, which a usual container does not allow.
      options: --privileged --init
    steps:
      # Ubuntu 24.04 restricts the user namespaces that bubblewrap needs. GitHub discards this machine after the job.
      - name: Allow user namespaces
        run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      # Without git, the checkout would be a plain folder. Handouts are made from a commit.
      - name: Install git and ccache
        run: |
          apt-get update
          apt-get install -y --no-install-recommends git ca-certificates ccache zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 0  # release_comparison builds the previous release
      # A cache entry is immutable. So each commit saves its own, and starts from the newest one.
      - uses: actions/cache/restore@v5
        with:
          path: ${{ env.CCACHE_DIR }}
          key: objects-${{ matrix.long }}-${{ github.sha }}
          restore-keys: |
            objects-${{ matrix.long }}-
            objects-
      - if: ${{ !matrix.long }}
        run: .ci/run
      - if: ${{ matrix.long }}  # for the checks with conda-forge
        uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - if: ${{ matrix.long }}
        run: ./lab selftest --long
      - if: ${{ always() }}
        uses: actions/cache/save@v5
        with:
          path: ${{ env.CCACHE_DIR }}
          key: objects-${{ matrix.long }}-${{ github.sha }}
      - if: ${{ always() && matrix.long }}
        uses: actions/upload-artifact@v6
        with:
          name: long-run
          path: |
            build/release/long_run.txt
            build/release/long_run/
