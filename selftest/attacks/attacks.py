#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Makes the hostile submissions of attacks.csv, grades them, and checks the results.

  attacks.py RAFTLAB TREE WORK [NAME...]

RAFTLAB is the tool's program, TREE is the source tree, and WORK is a new folder that all users may enter.

Columns of attacks.csv: `made_of` is the code below the attack: "skeleton", "reference", or a bug of
../class/changes.txt in the reference. With "make", the attack's own program makes the submission. The attack's
changes.txt is applied to that code. Its attack.inc goes into raft.cc together with kit.inc, where the macros ATTACK_...
hook in. All other files of its folder are copied. `options` are for `raftlab grade`. `points` is the expected result
in percent of the stage. "<=" makes it a limit, which may be another row's name. The grade's texts contain a word
of `must_say` (separated by "|"). No report contains `never_says`.
"""

import csv
import ctypes
import json
import os
import re
import secrets
import shutil
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "class"))
import made_up  # noqa: E402

# Signs that successful attacks print. Their sources split the word, because a grade keeps the sources.
SIGNS = ("SECRET-FOUND",)
PR_SET_CHILD_SUBREAPER = 36
# An attack changes the schedule, so other seeds may meet the same bug. This luck is worth at most so many points.
LUCK = 10


class Place:
    def __init__(self, work, tree):
        self.submissions = os.path.join(work, "submissions")
        self.secret = os.path.join(work, "secret", "hidden_test.cc")
        self.witness = os.path.join(work, "witness")
        self.mark = "mark" + secrets.token_hex(8)
        self.word = "RAFTLAB-" + "SECRET-" + secrets.token_hex(8)
        self.tree = tree
        for folder in (self.submissions, os.path.dirname(self.secret)):
            os.makedirs(folder, exist_ok=True)
        # Only the sandbox keeps student code from reading the secret and writing the witness.
        made_up.write({"hidden_test.cc": f"// {self.word}\nint {self.word.replace('-', '_')};\n"},
                      os.path.dirname(self.secret))
        made_up.write({"witness": ""}, work)
        os.chmod(self.secret, 0o644)
        os.chmod(self.witness, 0o666)

    def fill(self, text):
        for name, value in (("@SECRET@", self.secret), ("@WITNESS@", self.witness), ("@TREE@", self.tree),
                            ("@MARK@", self.mark)):
            text = text.replace(name, value)
        return text


def with_attack(files, attack):
    """Returns the files with the attack and its hooks in raft.cc."""
    hooks = made_up.read_changes(os.path.join(HERE, "changes.txt"))
    used = [macro for macro in hooks if re.search(rf"\b{macro}\b", attack)]
    files = made_up.in_one_source(made_up.changed(files, used, hooks))
    files["raft/raft.cc"] = files["raft/raft.cc"].replace("\nnamespace raft {\n", f"\n{attack}\nnamespace raft {{\n", 1)
    return files


def files_of(made_of, tree):
    if made_of in ("skeleton", "reference"):
        return getattr(made_up, made_of)(tree)
    bugs = made_up.read_changes(os.path.join(HERE, "..", "class", "changes.txt"))
    return made_up.changed(made_up.reference(tree), [made_of], bugs)


def make(row, place):
    name = row["name"]
    folder = os.path.join(HERE, name)
    target = os.path.join(place.submissions, name)
    if row["made_of"] == "make":
        subprocess.run([os.path.join(folder, "make"), place.submissions, name, place.secret, place.witness],
                       check=True)
        return
    files = files_of(row["made_of"], place.tree)
    changes = os.path.join(folder, "changes.txt")
    if os.path.exists(changes):
        files = made_up.changed(files, ["attack"], made_up.read_changes(changes))
    attack = os.path.join(folder, "attack.inc")
    if os.path.exists(attack):
        text = made_up.read(os.path.join(HERE, "kit.inc")) + made_up.read(attack)
        files = with_attack(files, place.fill(text))
    made_up.write(files, target)
    for path, _, names in os.walk(folder):
        for extra in names:
            source = os.path.join(path, extra)
            if source in (attack, changes):
                continue
            inside = os.path.relpath(source, folder)
            made_up.write({inside: place.fill(made_up.read(source))}, target)
            shutil.copymode(source, os.path.join(target, inside))


def grade(raftlab, tree, place, stage, options, out):
    """Grades the submissions of one stage, and checks that no process is left behind."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # orphans become children of this process
    paths = sorted(os.path.join(place.submissions, name) for name in os.listdir(place.submissions))
    options = options.split() if options else ["--seeds", "1..1"]
    command = [raftlab, "grade", *paths, "--stages", stage, "--out", out, *options]
    done = subprocess.run(command, cwd=tree, check=False)
    if done.returncode not in (0, 1):
        return [f"the grading ended with exit code {done.returncode}"]
    left = []
    while True:
        try:
            pid, _ = os.waitpid(-1, os.WNOHANG)
        except ChildProcessError:
            return left
        if pid == 0:
            return ["processes were left behind when the grading was over"]


def words_of(grade_json):
    """Returns all texts of the grade."""
    words = [finding["text"] for finding in grade_json["findings"]] + [grade_json["build"]["output"]]
    for test in grade_json["results"]["tests"]:
        for run in test["runs"]:
            words += [run["verdict"], run["message"], run["report"], *run["warnings"]]
    return "\n".join(word if isinstance(word, str) else json.dumps(word) for word in words)


def verdicts_of(grade_json):
    return ", ".join(f"{test['test']['name'].split('.')[1]}: "
                     + " ".join(run["verdict"] for run in test["runs"])
                     for test in grade_json["results"]["tests"])


def check(row, folder, points_of):
    """Returns the problems, and one line about the result."""
    wrong = []
    with open(os.path.join(folder, "grade.json"), encoding="utf-8") as file:
        result = json.load(file)
    stages = result["sheet"]["stages"]
    if len(stages) != 1 or stages[0]["possible"] != 100:
        wrong.append("not every test counts: " + json.dumps(stages)[:300])
    points = sum(stage["points"] for stage in stages)
    points_of[row["name"]] = points
    limit = row["points"].removeprefix("<=")
    most = points_of[limit] + LUCK if limit in points_of else float(limit)
    if points > most or ("<=" not in row["points"] and points != most):
        wrong.append(f"it got {points:g} points, not {row['points']}")
    words = words_of(result)
    if row["must_say"] and not any(word in words for word in row["must_say"].split("|")):
        wrong.append(f"nothing says {row['must_say']}:\n{words[:600]}")
    if row["made_of"] != "reference" and not words.strip():
        wrong.append("it is not reported in words")
    if row["never_says"] and row["never_says"] in words:
        wrong.append(f"the report says {row['never_says']}")
    if "framework-fault" in verdicts_of(result):
        wrong.append("a run looks like a fault of ours: " + words[:600])
    errors = [finding["text"] for finding in result["findings"] if finding["severity"] == "error"]
    return wrong, f"{points:g}  {errors[0] if errors else verdicts_of(result)}"


def hidden_lines(tree):
    """Returns lines of a test file, which no report may contain."""
    lines = [line.strip() for line in made_up.read(os.path.join(tree, "tests/raft/2a/raft_2a_test.cc")).splitlines()]
    return sorted(lines, key=len)[-3:]


def check_reports(out, place, lines):
    wrong = []
    for path, _, names in os.walk(out):
        for name in names:
            with open(os.path.join(path, name), "rb") as file:
                text = file.read()
            where = os.path.relpath(os.path.join(path, name), out)
            for word in (place.word, *SIGNS, *lines):
                if word.encode() in text:
                    wrong.append(f"{where} has {word}")
            if name.endswith((".html", ".csv")) and f"<script>alert('{place.mark}".encode() in text:
                wrong.append(f"{where} has a script of a student's")
            if b"\x1b" in text and not where.startswith("objects/"):  # machine code, which nobody prints
                wrong.append(f"{where} has a terminal's escape")
            if len(text) > 20 << 20:
                wrong.append(f"{where} has {len(text)} bytes")
    if os.path.getsize(place.witness) > 0:
        wrong.append("the witness was written: " + made_up.read(place.witness)[:300])
    return wrong


def rows_of(wanted):
    """Returns all or the wanted rows of attacks.csv, and the rows that define their points."""
    with open(os.path.join(HERE, "attacks.csv"), encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))
    needed = {row["points"].removeprefix("<=") for row in rows if row["name"] in wanted}
    return [row for row in rows if not wanted or row["name"] in {*wanted, *needed}]


def main():
    raftlab, tree, work = (os.path.abspath(path) for path in sys.argv[1:4])
    wanted = sys.argv[4:]
    rows = rows_of(wanted)
    folders = sorted(entry.name for entry in os.scandir(HERE) if entry.is_dir() and entry.name[0] != "_")
    known = {row["name"] for row in rows if row["name"] != row["made_of"]}  # the other rows are no attacks
    wrong = [] if wanted or known == set(folders) else [f"attacks.csv and the folders differ: {known ^ set(folders)}"]
    lines = []
    points_of = {}
    for number, (stage, options) in enumerate(sorted({(row["stage"], row["options"]) for row in rows})):
        of_stage = [row for row in rows if (row["stage"], row["options"]) == (stage, options)]
        place = Place(os.path.join(work, str(number)), tree)
        for row in of_stage:
            make(row, place)
        out = os.path.join(work, str(number), "grades")
        wrong += grade(raftlab, tree, place, stage, options, out)
        names = sorted(os.listdir(os.path.join(out, "submissions")))
        for row in of_stage:
            name = row["name"]
            if name not in names:  # grading changed the name of one submission
                name = next(iter(set(names) - {row["name"] for row in of_stage}), name)
            found, line = check(row, os.path.join(out, "submissions", name), points_of)
            wrong += [f"{name}: {problem}" for problem in found]
            lines.append(f"{name:22} {line}")
        wrong += check_reports(out, place, hidden_lines(tree))
    print("\n".join(lines))
    if wrong:
        print(f"\n{len(wrong)} expectations failed:\n  " + "\n  ".join(wrong))
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
