#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   first_day.sh FOLDER
#
# The part of first_day_test.py that runs in the bare system. FOLDER has the page's commands and a solution.
set -euo pipefail
given=$1

if ((EUID == 0)); then
  # A desktop or WSL's Ubuntu has curl, but a bare Debian has no program that downloads. Its clangd is too old.
  apt-get -qq update && apt-get -qq install -y --no-install-recommends curl clangd >/dev/null
  useradd --create-home --home-dir '/home/Bo Lée' --shell /bin/bash student
  chmod -R a+rX "$given" && chmod 700 /raftlab
  exec su - student -c "bash $given/first_day.sh $given"
fi

# step CODE WORDS COMMAND...: the command must end with that code, and print those words.
step() {
  local code=0
  "${@:3}" >~/said 2>&1 || code=$?
  ((code == $1)) && grep -qF -- "$2" ~/said && return 0
  tail -n 40 ~/said
  echo "${*:3}: expected the exit code $1 and \"$2\", and the code is $code"
  exit 1
}

step 1 'none' bash -c 'command -v g++ cc cmake python3 sudo || { echo none; exit 1; }'
sha256sum .bashrc .profile >profiles
TIMEFORMAT='from the download to the first result: %U s user + %S s system'
time step 1 '2A: 0.0 of 100.0' bash -e "$given/commands.sh"
sha256sum --check --quiet profiles
cd my-labs
tar -xmf "$given/solution.tar"
step 1 'none' bash -c 'ls -d ~/.conda || { echo none; exit 1; }'
step 0 'is too old for the compiler' ./lab doctor
step 0 'tell your editor' ./lab install --clangd
step 0 'ok       clangd' ./lab doctor
step 0 ' 0 errors' ~/raftlab-portable/bin/clangd --check=raft/election.cc --check-lines=1
step 0 '2A.html' ./lab read
step 0 '<table>' find ~ -name 2A.html -path '*/pages/*' -exec cat {} +
step 0 '2A.html' ./lab practice 2A
step 0 '2A: 100.0 of 100.0' ./lab test
step 0 'pass' ./lab test InitialElection --isolated
step 0 'current_term' ./lab replay Raft2A.InitialElection --seed 1 --state

# Windows PowerShell saves text as UTF-16.
mkdir -p tests/raft && printf 'play 1\nservers 3\nelect n0\nexpect leader n0\n' | iconv -t UTF-16 >tests/raft/first.play
step 0 'Play.first' ./lab test Play.first
exec 3< <(exec ./lab play split-vote)
player=$!
step 0 'split-vote' curl -fsS "$(grep -m 1 -o 'http://[^ ]*' <&3)"
kill "$player"

mv ~/raftlab-portable ~/moved
step 3 'Raftlab has moved' ./lab test
step 0 '' eval "$(sed 's/.*Type this here: //' ~/said)"
step 0 '2B' ./lab next
step 0 'Submit handin-2A.zip' ./lab submit 2A
echo "zip: $(base64 -w 0 handin-2A.zip)"
