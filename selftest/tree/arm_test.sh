#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   selftest/tree/arm_test.sh BUILD
#
# Builds labs 1 and 2 of the checked-out commit for 64-bit Arm, on a bare Debian 13, and runs it in an emulated machine. The
# machine has its own kernel, so seccomp and signals are real. Every run must have the same hash as with the programs of
# BUILD on this machine. Only lab 1 and 2A also run isolated: in the emulator, longer runs would exceed their real time.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)

build_for_arm() {
  local libraries
  mapfile -t libraries < <(sed -n '/^packages=/,/^packages+=/p' lab | grep -oE '(lib|zlib)[a-z0-9-]+-dev' |
    sed '/cli11/!s/$/:arm64/')
  dpkg --add-architecture arm64
  apt-get -qq update
  apt-get -qq install --no-install-recommends g++-aarch64-linux-gnu cmake ninja-build pkgconf:arm64 \
    nlohmann-json3-dev "${libraries[@]}" busybox-static:arm64 libbinutils:arm64 qemu-system-arm qemu-user cpio
  PKG_CONFIG=aarch64-linux-gnu-pkgconf cmake --preset release -DCMAKE_SYSTEM_NAME=Linux \
    -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_CXX_COMPILER=aarch64-linux-gnu-g++ \
    -DCMAKE_CROSSCOMPILING_EMULATOR=qemu-aarch64  # the build runs raftlab_solution
  cmake --build build/release --target {kvserver,raft}_{tests,judge,server} node_host remote_host_test
}

# Writes the kernel and the files of the machine to /tmp.
make_machine() {
  cd /tmp
  apt-get -qq download "$(apt-cache depends linux-image-cloud-arm64:arm64 | awk '/Depends: linux-image/ { print $2 }')"
  dpkg -x linux-image-*.deb kernel
  apt-get -qq download binutils-aarch64-linux-gnu:arm64
  dpkg -x binutils-*.deb binutils
  cp binutils/usr/bin/*-addr2line /usr/bin/addr2line
  cat >/init <<'END'
#!/usr/bin/busybox sh
/usr/bin/busybox --install -s /usr/bin
mount -t proc proc /proc && mount -t devtmpfs dev /dev && cd /raftlab/build/release
for lab in kvserver raft; do
  sed -n "s/^$lab //p" /jobs >/tmp/jobs
  tests/${lab}_tests --worker </tmp/jobs
  grep -E '(1.|2A)\.' /tmp/jobs |
    tests/${lab}_judge --worker --node-host "$PWD/tests/node_host" "$PWD/$lab/lib${lab}_server.so"
done
# One test sends 2 GiB, and the emulator is too slow for that.
selftest/sim/remote_host_test --gtest_color=no --gtest_filter=-*.TheJudgeOutlivesWhatItIsSent
poweroff -f
END
  chmod +x /init
  {
    ls -d /init /jobs /bin /lib /dev /proc /tmp /usr /usr/bin /usr/bin/{busybox,addr2line} /usr/lib \
      /usr/lib/ld-linux-aarch64* /usr/lib/aarch64-linux-gnu /usr/lib/aarch64-linux-gnu/*.so* /raftlab
    find /raftlab/build -name CMakeFiles -prune -o -perm -100 -print
  } | cpio --quiet -o -H newc >files
}

if [[ ${1:?the build} == --inside ]]; then
  cat >/jobs
  { build_for_arm; make_machine; } >&2
  exec qemu-system-aarch64 -machine virt -cpu cortex-a72 -m 4G -nographic -nic none -no-reboot \
    -kernel kernel/boot/vmlinuz-* -initrd files -append 'loglevel=0 panic=-1'
fi

work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
for lab in kvserver raft; do
  "$1/tests/${lab}_tests" --list |
    jq -c '{id: 0, test: .name, seed: 1, strategy: "mix", log: false, finds_races: (.stage == "2A")}' >"$work/its"
  "$1/tests/${lab}_tests" --worker <"$work/its" >>"$work/here"
  sed "s/^/$lab /" "$work/its" >>"$work/jobs"
done
"$root/.ci/on-debian" 13 selftest/tree/arm_test.sh --inside <"$work/jobs" >"$work/arm"
grep -av '^{' "$work/arm"

hashes() { grep -ah '^{' "$@" | jq -r '.run | "\(.test) \(.verdict) \(.hash)"' | sort; }
diff <(hashes "$work/here" | sed -E '/(1.|2A)\./p') <(hashes "$work/arm")
echo "$(wc -l <"$work/jobs") runs have the same hash on Arm"
grep -aq ' PASSED ' "$work/arm" && ! grep -aq ' FAILED ' "$work/arm"
