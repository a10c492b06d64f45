#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   own_files_test.sh TOOL
#
# A student gives lab 1 a layout of their own. It goes through ./lab submit, Canvas, a replay and an export.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
tool=$1
. selftest/checks.sh
grades=$work/grades tree=$work/tree lab=$work/tree/kvserver

# expect CODE ARGUMENT...: runs the tool.
expect() { exits "$1" "$tool" "${@:2}"; }
submit() { RAFTLAB_ROOT=$tree expect "$1" submit 1A --out "$work/handin.zip"; }
grade() { expect 0 grade "$work/canvas" --stages 1A --seeds 1..1 --out "$grades"; }
row() { grep "^$1," "$grades/grades.csv" | cut -d, -f 2-3; }

mkdir "$tree" && cp -r cmake kvserver labgob labrpc sim "$tree"
(cd "$tree" && sha256sum cmake/* kvserver/program.* {labgob,labrpc,sim}/*.h >MANIFEST.sha256)
mv "$lab/server.cc" "$lab/my store.cpp"
echo 'constexpr int kOwn = 1;' >"$lab/own.hpp" && sed -i '1i #include "kvserver/own.hpp"' "$lab/my store.cpp"
echo 'int main() { not ready }' >"$lab/main.cc"

# ---- ./lab submit. ----

cp "$lab/own.hpp" "$work/own.hpp"
touch "$lab/part"{1..64}.h && printf '#include "part%s.h"\n' {1..64} >>"$lab/own.hpp"
submit 2 && matches 'kvserver/ has 7. C\+\+ files that are not given, and the limit is 64'
cp "$work/own.hpp" "$lab/own.hpp" && rm "$lab"/part*.h && touch "$lab/Program.h"
mkdir "$lab/old" && touch "$lab/old/server.cc"
submit 0 && matches 'no other file needs them: kvserver/main.cc, kvserver/old/server.cc$' && matches 'earn 100.0 points in'
matches 'isolated servers give the same points'
is 'the added files in the zip' "$(cmake -E tar tf "$work/handin.zip" | grep -E 'pp$|main|Program' | paste -sd,)" \
  'kvserver/my store.cpp,kvserver/own.hpp'

# ---- A helper in a subfolder has nearly the name of a listed file, and another one has a rare ending. ----

helpers=$work/helpers
cp -r "$tree" "$helpers" && mkdir "$helpers/kvserver/retry" "$work/zips"
echo 'int Pause();' >"$helpers/kvserver/retry/pause.hh"
printf '%s\n' '#include "pause.hh"' 'int Pause() { return 1; }' >"$helpers/kvserver/retry/clerk.cpp"
printf '%s\n' '#include "retry/pause.hh"' 'int (*volatile g_pause)() = Pause;' >>"$helpers/kvserver/clerk.cc"
touch "$helpers/kvserver/retry/clerk.cc"
RAFTLAB_ROOT=$helpers expect 0 submit 1A --no-tests --out "$work/zips/bea.zip"
says 'kvserver/retry/clerk.cc is not part of your solution: it counts as an old copy of kvserver/clerk.cc'
expect 0 grade "$work/zips" --stages 1A --seeds 1..1 --out "$grades"
is 'the grade with helpers' "$(row bea)" graded,100

# ---- Canvas has the files one by one, and has renamed them. ----

mkdir "$work/canvas"
for name in clerk.h clerk.cc server.h messages.h 'my store.cpp' own.hpp; do
  cp "$lab/$name" "$work/canvas/ada_7_901_${name/./-1.}"
done
grade
is 'the grade' "$(row ada_7)" graded,100
expect 0 replay Kv1A.Versions --seed 1 --submission "$grades/submissions/ada_7" && matches '^compiling the submission'
expect 0 export jplag "$grades" --stage 1A --out "$work/jplag"
[[ -f $work/jplag/submissions/ada_7/kvserver/my_store-1.cpp ]] || fail "the export lacks an added file"
cmp -s "$work/jplag/skeleton/kvserver/server.cc" handout/skeletons/kvserver/server.cc || fail "the base code is no skeleton"

# A file without any effect does not make it another submission.
cp "$lab/main.cc" "$work/canvas/ada_7_902_main.cc"
grade
matches '^ada_7  1A 100.0  \(as before\)'

finish
