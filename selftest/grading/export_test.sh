#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# Tests `raftlab export` from outside, with a made-up class. Arguments: the tool, made_up_class.
set -uo pipefail
tool=$1 made_up_class=$2
# shellcheck source=selftest/checks.sh
. "$(dirname "$0")/../checks.sh"
class=$work/class

# expect EXIT_CODE TEXT ARGUMENT...: the tool exits with this code, and its output contains the text.
expect() {
  exits "$1" timeout 60 "$tool" export "${@:3}" </dev/null
  [[ -z $2 ]] || says "$2"
}

"$made_up_class" "$class" && "$tool" export all "$class" || exit 1
# The launcher builds only the labs of the stored stages, if it knows today's format.
PYTHONPATH=$(dirname "$0")/../.. python3 -B - "$class" <<'PYTHON' || fail "the launcher does not know the format"
import pathlib, sys
from tools.launcher.grades_folder import stored_stages
assert stored_stages(pathlib.Path(sys.argv[1])) == ["2A", "2B"]
PYTHON
for format in csv canvas moodle html junit; do expect 0 'partial' "$format" "$class"; done
for pair in csv:grades.csv canvas:canvas.csv moodle:moodle.csv html:grades.html junit:junit.xml json:grades.json; do
  "$tool" export "${pair%:*}" "$class" >"$work/said" 2>/dev/null
  cmp -s "$work/said" "$class/${pair#*:}" || fail "$pair differs from what grading wrote"
done
expect 0 '"score": 111.625' gradescope "$class" --submission partial
expect 0 '"visibility": "after_published"' gradescope "$class" --submission with-hidden-tests \
  --visibility after_published
expect 0 '--seed (secret until the deadline)' gradescope "$class" --submission with-hidden-tests --secret-seeds
expect 0 '"order": "asc"' gradescope "$class" --submission perfect --leaderboard
expect 0 '"gradable": true' prairielearn "$class" --submission partial
expect 0 'Grade of partial' html "$class" --submission partial
"$tool" export autolab "$class" --submission partial | tail -n 1 | grep -q '^{"scores":{"2A":66.5' ||
  fail "the last line of autolab"
expect 0 '' junit "$class" --submission partial --out "$work/one.xml"
[[ $(wc -c <"$work/said") == 0 && $(grep -c '<testsuite ' "$work/one.xml") == 1 ]] || fail "--out"
xmllint --noout "$class/junit.xml" "$work/one.xml" || fail "no XML"

# A roster.
header=submission,student,id,sis_user_id,sis_login_id,section,email
printf '%s\npartial,"Lamport, Leslie",11,s11,leslie,A,l@example.edu\nabsent,X,1,2,3,4,5\n' $header >"$work/roster.csv"
expect 0 '"Lamport, Leslie",11,s11,leslie,A,45.12' canvas "$class" --roster "$work/roster.csv"
says "export canvas $class/ --roster $work/roster.csv --stage 2A --out canvas-2A.csv"
expect 0 '"Lamport, Leslie",11,s11,leslie,A,66.5' canvas "$class" --roster "$work/roster.csv" --stage 2A
expect 0 'match nobody in the roster: build-error, empty' moodle "$class" --roster "$work/roster.csv"
expect 2 'Add --maximum 2A=POINTS for "Lab 2A (77)"' canvas "$class" --title '2A=Lab 2A (77)'
expect 0 'Section,Lab 2A (77)' canvas --title '2A=Lab 2A (77)' --maximum 2A=20 --stage 2A "$class"
expect 0 'partial,,,partial,,13.3' canvas "$class" --stage 2A
expect 0 'build-error is held back for review' canvas "$class"
cp -r "$class" "$work/before"
expect 0 'partial' canvas "$class"
diff -r "$work/before" "$class" || fail "a second export changes the folder"
sed -i 's/raftlab-exports-1/raftlab-exports-99/' "$work/before/received/exports.json"
for format in canvas all; do expect 2 'exports.json cannot be read' "$format" "$work/before"; done
expect 0 '"visibility": "hidden"' gradescope --submission with-hidden-tests "$class"

# Messages, as another program reads them.
expect 2 'no student has an address' mail "$class"
expect 2 '--from "me": write it as in' mail "$class" --from me --domain example.edu
expect 0 'To: partial@example.edu' mail "$class" --domain example.edu
expect 0 '10 students have no address' mail "$class" --roster "$work/roster.csv" --from 'Zoë, TA <z@example.edu>' --out "$work/mails"
python3 - "$work/mails" >"$work/said" <<'PYTHON' || fail "the mailbox"
import email.header, email.utils, mailbox, sys
messages = list(mailbox.mbox(sys.argv[1]))
assert len(messages) == 1, len(messages)
assert str(email.header.make_header(email.header.decode_header(messages[0]["From"]))) == "Zoë, TA <z@example.edu>"
assert email.utils.parsedate_to_datetime(messages[0]["Date"]).tzinfo and messages[0]["Message-ID"]
text, page = messages[0].get_payload()
assert messages[0]["To"].endswith("<l@example.edu>"), messages[0]["To"]
assert "2A: 66.5 of 100 points\n  Raft2A.Y (liveness): -30\n  outcome: liveness takes 5%" in text.get_payload(decode=True).decode()
assert b"<title>Grade of Lamport, Leslie" in page.get_payload(decode=True)
PYTHON

# `all` writes every file again.
rm "$class/grades.html" "$class/submissions/partial/report.html"
expect 0 '' all "$class" --roster "$work/roster.csv"
[[ -s $class/grades.html && -s $class/submissions/partial/report.html ]] || fail "all wrote nothing"
grep -q Lamport "$class/canvas.csv" || fail "all does not know the roster"
says 'grades need review: build-error (2A, 2B), '
expect 0 'partial,,,,,2A,graded,0,0,66.5,0,0,66.5,' breakdown "$class" --stage 2A

# Each of Excel's encodings gives the same gradebook.
saved=$work/saved
"$made_up_class" "$saved" || exit 1
save() { printf '%s\r\n' "${@:3}" | iconv -f UTF-8 -t "$2" >"$saved/$1"; }
for encoding in UTF-8 UTF-16 WINDOWS-1252; do
  save roster.csv $encoding 'submission;student' 'partial;Niccolò Peña'
  save adjustments.csv $encoding 'student;stage;points' 'Niccolò Peña;2A;+3'
  expect 0 '' csv "$saved" --out "$work/$encoding.csv"
  grep -q '^partial,graded,69.5,.*,Niccolò Peña,' "$work/$encoding.csv" || fail "$encoding loses the name or its adjustment"
  cmp -s "$work/UTF-8.csv" "$work/$encoding.csv" || fail "$encoding gives other grades than UTF-8"
done
says 'roster.csv is not UTF-8, and was read as windows-1252'

# Earlier releases guessed other encodings too, and stored the guess in their remark.
rm "$saved/adjustments.csv"
expect 0 '' all "$saved"
sed -i 's/was read as windows-1252/was read as ISO-8859-1/' "$saved/grades.json"
expect 0 'Niccolò Peña' csv "$saved"
sed -i 's/was read as ISO-8859-1/was read as macintosh/' "$saved/grades.json"
save roster.csv MACINTOSH 'submission;student' 'partial;Niccolò Peña'
mv "$saved" "$work/moved" && saved=$work/moved
expect 2 'moved/roster.csv was read as macintosh for the stored grades' all "$saved"
expect 2 'save it as UTF-8.' csv "$saved"
save roster.csv UTF-8 'submission;student' 'partial;Niccolò Peña'
expect 0 'Niccolò Peña' csv "$saved"

# This class needs about 100 MB of addresses. Too little memory gets a sentence.
within() { (ulimit -v "$1" && exec "$tool" "${@:2}"); }
if within 500000 export csv "$class" >/dev/null 2>&1; then # a sanitizer cannot start with this limit
  "$made_up_class" "$work/large" 60 20
  exits 0 within 135000 export all "$work/large"
  exits 3 within 80000 export all "$work/large"
  says 'the command ran out of memory'
fi

# Wrong arguments and wrong files.
expect 2 'no format is called cnavas; the nearest is canvas.' cnavas "$class"
expect 2 'there are all, autolab, breakdown, canvas' whatever-else "$class"
expect 2 'FORMAT' # which is missing
expect 2 'OUT_DIR' canvas
expect 2 'name the folder that `./lab grade --out` wrote.' canvas "$work/none"
expect 2 'gradescope exports one submission: select it with --submission' gradescope "$class"
expect 2 'is called partail; the nearest is partial.' gradescope "$class" --submission partail
expect 2 'canvas exports the whole class: leave out --submission.' canvas "$class" --submission partial
expect 2 'leave out --out and --submission' all "$class" --out "$work/x"
expect 2 '--visibility later: expected hidden' gradescope "$class" --submission partial --visibility later
expect 2 "--title 2A: use the form --title '2A=" canvas "$class" --title 2A
expect 2 'none.csv: No such file' canvas "$class" --roster "$work/none.csv"
expect 2 'expected the gradebook that' canvas "$class" --roster "$class/junit.xml"
expect 2 'No such file or directory' canvas "$class" --out "$work/none/x.csv"
expect 2 'export has no option --rooster; the nearest is --roster;' canvas "$class" --rooster x
echo '{"schema": "raftlab-grade-1"' >"$class/submissions/partial/grade.json"
expect 2 'is not a grade: it is not JSON, or only part of it; restore it, or remove it' html "$class" \
  --submission partial --out "$work/kept.html"
[[ ! -e $work/kept.html ]] || fail "a file was written in spite of an error"
rm "$class/submissions/partial/grade.json"
expect 0 'Grade of partial' html "$class" --submission partial

finish
