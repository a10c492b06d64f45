#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   serve_test.sh PROGRAM
#
# Starts a real cluster. A Redis client writes a value, a leader is killed, and the client reads the value.
set -uo pipefail
program=$1
command -v redis-cli >/dev/null || { echo "redis-cli is not installed"; exit 77; }
work=$(mktemp -d)
trap 'kill -INT "$cluster" 2>/dev/null; wait; rm -rf "$work"' EXIT
port=$(cd "$(dirname "$0")" && python3 -Bc 'from cluster import free_port; print(free_port())')
client() { timeout 60 redis-cli -p "$((port + $1))" "${@:2}"; }

fail() {
  echo "FAILED: $1"
  sed 's/^/    | /' "$work/said"
  exit 1
}
wait_for() { for ((i = 0; i < 600; ++i)); do grep -q -- "$1" "$work/said" && return; sleep 0.1; done; fail "wanted: $1"; }
# page PATH [ACTION]: what the live page says, or one of its buttons. Without the token, it must not answer.
page() {
  python3 - "http://127.0.0.1:$((port + 900))$1" "$(grep -o '?token=.*' "$work/said")" "${2-}" <<'PYTHON'
import sys, urllib.request
url, query, action = sys.argv[1:]
request = urllib.request.Request(url + query, action.encode() or None)
print(urllib.request.urlopen(request, timeout=60).read().decode())
try:
    urllib.request.urlopen(urllib.request.Request(url + "run", action.encode() or None), timeout=60)
    print("answers to everybody")
except urllib.error.HTTPError as error:
    assert error.code == 403
PYTHON
}
start() { # [OPTION...]
  : >"$work/said"  # wait_for must not read the lines of an earlier cluster
  "$program" --port "$port" --data "$work/disks" "$@" >"$work/said" 2>&1 &
  cluster=$!
  wait_for 'Ctrl-C stops'
  read -r process leader < <(sed -nE 's/.*kill -9 ([0-9]+) +n([0-9]), a leader.*/\1 \2/p' "$work/said")
}

# The page shows only the last seconds, so look at each event when it is new.
page_says() {
  for _ in {1..50}; do page /run >"$work/run" && grep -qF "$1" "$work/run" && return; sleep 0.1; done
  fail "the page does not say: $1"
}

start --page
page_says "n$leader leads term"
[[ $(client 0 set x 1) == OK ]] || fail "SET does not say OK"
kill -9 "$process"
other=$(((leader + 1) % 3))
[[ $(client "$other" append x 23) == 3 ]] || fail "the others do not go on"
wait_for "n$leader has ended"
page_says "n$leader has ended"
hint=$(sed -n 's,.*Bring it back with:  ./lab serve ,,p' "$work/said")
eval "\"\$program\" $hint" || fail "the server cannot be brought back"
wait_for "n$leader: comes back from its disk"
[[ $(client "$leader" get x) == 123 ]] || fail "the server that came back does not know x"
page_says "n$leader boots from its disk"

# The page's buttons work.
page / "kill $other" >"$work/run"
wait_for "n$other has ended"
page / "restart $other" >>"$work/run"
wait_for "n$other: comes back from its disk"
! grep 'answers to everybody' "$work/run" || fail "the page takes commands from other pages"

"$program" --data "$work/disks" --restart 7
wait_for 'there is no n7: the last one is n2'

"$program" --port "$port" --data "$work/others" >"$work/second" 2>&1 && fail "two clusters have the same ports"
grep -q 'cannot open port' "$work/second" || fail "a port in use is not reported"

# The same command in another terminal must not touch the disks of the running servers.
"$program" --port "$port" --data "$work/disks" --fresh >"$work/second" 2>&1 && fail "two clusters have the same disks"
grep -q 'a cluster is already running' "$work/second" || fail "the second command says: $(<"$work/second")"
[[ $(client 0 append x 4) == 4 ]] || fail "the second command has disturbed the cluster"

# All of them stop, and come back.
kill -INT "$cluster"
wait "$cluster"
start
[[ $(client 0 get x) == 1234 ]] || fail "the value was lost"
kill -INT "$cluster"
wait "$cluster"

touch "$work/disks/thesis.tex"
start --fresh
[[ -z $(client 0 get x) && -f $work/disks/thesis.tex ]] || fail "--fresh must remove the servers' files, and no others"
kill -INT "$cluster"
wait "$cluster"

# Lab 5: the holder of the lock dies, and the next client gets it.
start --lab 5
next=$(((leader + 1) % 3)) third=$(((leader + 2) % 3))
[[ $(client "$leader" create /a 1) == /a ]] || fail "CREATE does not say the path"
exec {holder}<>"/dev/tcp/127.0.0.1/$((port + leader))"  # the lock belongs to this connection
echo LOCK >&"$holder"
read -rt 60 reply <&"$holder"
[[ $reply == +OK? ]] || fail "nobody has the lock, but n$leader did not get it"
client "$next" lock >"$work/locked" &
waiting=$!
client "$leader" await /a >"$work/watched" &
until [[ -s $work/watched ]]; do client "$third" set /a 2 >/dev/null; done
[[ $(<"$work/watched") == "a new text" ]] || fail "AWAIT says: $(<"$work/watched")"
[[ $(client "$third" holder) == "the client of n$leader" ]] || fail "n$leader does not hold the lock"
kill -9 "$process"
wait "$waiting"
[[ $(<"$work/locked") == OK ]] || fail "n$next did not get the lock: $(<"$work/locked")"
echo "all passed"
