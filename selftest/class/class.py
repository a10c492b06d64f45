#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The made-up class of class.csv.

    class.py make TREE FOLDER [NAME...]      makes the submissions from the tree's reference and skeleton
    class.py check GRADES SEEDS [NAME...]    compares the verdicts with the expected ones
    class.py compare GRADES GRADES           compares two folders of grades, except for times

class.csv: `packing` is the form of the submission, and `changes` names its differences from the reference
(changes.txt). For each stage, "full" means all points, and "open" that one skipped test waits for a person.
"none" means no points, "less" fewer than all, and "any" no expectation,
for a bug that only some seeds show.
"""

import csv
import json
import os
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
import made_up  # noqa: E402

STAGES = ("2A", "2B", "2C", "2D")
# Fields that differ between two gradings of the same submission.
TIMES = {"cpu_seconds", "real_seconds", "cpu_ms", "real_ms", "waited_ms", "peak_kb", "source", "graded", "history"}


def rows_of(wanted):
    with open(os.path.join(HERE, "class.csv"), encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))
    names = {row["name"] for row in rows}
    if not names.issuperset(wanted):
        raise made_up.Misfit(f"class.csv has no {', '.join(set(wanted) - names)}")
    return [row for row in rows if not wanted or row["name"] in wanted]


def make_without_files(how, out, name):
    """Makes a submission without a Raft."""
    target = os.path.join(out, name)
    if how == "empty-archive":
        os.makedirs(target + ".work")
        made_up.run(["tar", "czf", f"{target}.tar.gz", "-T", "/dev/null"], target + ".work")
        os.rmdir(target + ".work")
    elif how == "no-bytes":
        made_up.write({f"{name}.zip": ""}, out)
    elif how == "empty-folder":
        os.makedirs(target)
    elif how == "letter":
        made_up.write({f"{name}.tar.gz": "Please find my solution attached.\n"}, out)
    else:
        return False
    return True


def make(tree, out, wanted):
    changes = made_up.read_changes(os.path.join(HERE, "changes.txt"))
    used = {name for row in rows_of([]) for name in row["changes"].split()}
    if used != set(changes):
        raise made_up.Misfit(f"class.csv and changes.txt differ: {used ^ set(changes)}")
    os.makedirs(out, exist_ok=True)
    for row in rows_of(wanted):
        how, name = row["packing"], row["name"]
        if make_without_files(how, out, name):
            continue
        base = made_up.skeleton if row["kind"] == "skeleton" else made_up.reference
        files = made_up.changed(base(tree), row["changes"].split(), changes)
        if how == "wrong-names":
            files = {path.replace("raft.", "my_raft."): text for path, text in files.items()}
            how = "folder"
        made_up.pack(files, how, out, name)


def grade_of(grades, name):
    with open(os.path.join(grades, "submissions", name, "grade.json"), encoding="utf-8") as file:
        return json.load(file)


def names_in(grades):
    return sorted(os.listdir(os.path.join(grades, "submissions")))


def share(stage):
    return stage["points"] / stage["possible"]


def is_only_open(stage):
    """No run has failed, and the points of one test wait for a person's decision."""
    tests = stage["tests"]
    return sum(not test["graded"] for test in tests) == 1 and not any(test["tally"]["failed"] for test in tests)


FITS = {
    "full": lambda stage: share(stage) == 1,
    "open": is_only_open,
    "less": lambda stage: share(stage) < 1,
    "none": lambda stage: share(stage) == 0,
    "any": lambda stage: True,
}


def check(grades, seeds, wanted):
    wrong = []
    for row in rows_of(wanted):
        grade = grade_of(grades, row["name"])
        line = f"{row['name']:24} {row['kind']:10}"
        for score in grade["sheet"]["stages"]:
            stage = score["stage"]["name"]
            line += f"{100 * share(score):7.1f}"
            if not FITS[row[stage]](score):
                line += "!"
                failed = [f"{test['test']['name']} seed {run['seed']} {run['verdict']}: {run['message'][:200]}"
                          for test in grade["results"]["tests"] for run in test["runs"]
                          if run["verdict"] != "pass"]
                wrong.append(f"{row['name']}: {stage} is to be {row[stage]}, but got {share(score):.0%}: "
                             + "; ".join(failed[:3]))
        print(line)
        if grade["build"]["ok"] != (row["kind"] not in ("build", "files")):
            wrong.append(f"{row['name']}: the build is not as expected: " + grade["build"]["output"][:500])
        tallies = [test["tally"] for stage in grade["sheet"]["stages"] for test in stage["tests"]]
        if any(tally["passed"] > 0 and sum(tally[end] for end in ("passed", "failed", "left_out")) < int(seeds)
               for tally in tallies):  # a test that never passes may end early
            wrong.append(f"{row['name']}: a test has too few runs")
        for test in grade["results"]["tests"]:
            for run in test["runs"]:
                if run["verdict"] in ("framework-fault", "nondeterministic"):
                    wrong.append(f"{row['name']}: {test['test']['name']} seed {run['seed']}: {run['verdict']}: "
                                 + run["message"][:300])
    print(f"{len(wrong)} expectations failed" + "".join("\n  " + line for line in wrong))
    return 1 if wrong else 0


def without_times(value):
    if isinstance(value, dict):
        return {key: without_times(part) for key, part in value.items() if key not in TIMES}
    if isinstance(value, list):
        return [without_times(part) for part in value]
    return value


def compare_grades(one, other):
    """Returns the differences between the grades of two folders."""
    wrong = []
    if names_in(one) != names_in(other):
        wrong.append(f"the submissions differ: {set(names_in(one)) ^ set(names_in(other))}")
    for name in sorted(set(names_in(one)) & set(names_in(other))):
        first, second = without_times(grade_of(one, name)), without_times(grade_of(other, name))
        wrong += [f"{name}: {key} differs" for key in first.keys() | second.keys()
                  if first.get(key) != second.get(key)]
    return wrong


def compare(one, other):
    wrong = compare_grades(one, other)
    for name in ("grades.csv", "canvas.csv", "moodle.csv"):
        if made_up.read(os.path.join(one, name)) != made_up.read(os.path.join(other, name)):
            wrong.append(f"{name} differs")
    print(f"{len(wrong)} differences" + "".join("\n  " + line for line in wrong))
    return 1 if wrong else 0


def main(words):
    if words[0] == "make":
        return make(words[1], words[2], words[3:])
    if words[0] == "check":
        return check(words[1], words[2], words[3:])
    if words[0] == "compare":
        return compare(words[1], words[2])
    raise SystemExit(__doc__)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or ["help"]))
