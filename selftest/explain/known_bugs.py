#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Explains every known bug, and checks that the stories are short and lead to the bug.

  known_bugs.py RAFTLAB_STAFF BUILD [PATTERN...]

Each bug fails with its first seed from 1 on. Its story (tests/explain/) should have at most 30 events, and one of them
should happen in a function that the bug changes, or within a millisecond. To see this, the script adds a log line to
these functions.
It prints a table. The exit code is 1 if too few stories are like this.
"""

import collections
import concurrent.futures
import difflib
import fnmatch
import itertools
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from grading.known_bugs.solutions import mutants_of, solution_of, write_files  # noqa: E402
from handout.labs import load_labs  # noqa: E402

SEEDS = 10
AT_ONCE = 6  # tests
MOST_EVENTS = 30
SHORT, IN_FUNCTION = 0.9, 0.8  # of all explained bugs
BLOCK = re.compile(r"^(?!.*(\b(switch|namespace|struct|class|enum)\b|\[)).*(^|\)|\) const|else|do|:) ?\{$", re.S)  # has statements
PROBE = '  sim::Log(sim::Topic::kInfo, "in a changed function");\n'
Story = collections.namedtuple("Story", "bug test seed before after told in_function likely seconds")


def block_of(lines, changed):
    """Returns the line with the opening brace of the innermost block around a line, or None outside of functions."""
    def indent(line):
        return len(line) - len(line.lstrip())
    depth = indent(lines[changed]) if lines[changed].strip() else 2
    for i in range(changed - 1, -1, -1):
        if not lines[i].strip() or indent(lines[i]) >= depth or lines[i].startswith("#"):
            continue
        depth = indent(lines[i])
        end = next((k for k in range(i, changed) if lines[k].rstrip().endswith(("{", ";", ":"))), i)  # of the statement
        if BLOCK.match("".join(lines[i:end + 1]).strip()):
            return end
    return None


def with_probes(solution):
    """Returns the bug's files with a log line in each block of a function that it changes."""
    files = {}
    for name, text in solution.files.items():
        old, new = solution.base.get(name, "").splitlines(keepends=True), text.splitlines(keepends=True)
        places = set()
        for tag, _, _, first, _ in difflib.SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
            if tag != "equal":
                places.add(block_of(new, first))
        for place in sorted(places - {None}, reverse=True):
            new.insert(place + 1, PROBE)
        files[os.path.basename(name)] = "".join(new)
    return files


def first_failure(program, tests):
    """Returns the first test and seed that fail: all tests with seed 1, then all with seed 2, and so on."""
    for seed, first in itertools.product(range(1, SEEDS + 1), range(0, len(tests), AT_ONCE)):
        some = tests[first:first + AT_ONCE]
        jobs = "".join(json.dumps({"id": i, "test": test, "seed": seed, "strategy": "mix", "log": False}) + "\n"
                       for i, test in enumerate(some))
        answers = subprocess.run([*program, "--worker", "--jobs", str(os.cpu_count())], input=jobs, stdout=subprocess.PIPE,
                                 text=True, check=True).stdout
        failed = [run["id"] for run in map(json.loads, answers.splitlines()) if run["run"]["verdict"] not in ("pass", "skip")]
        if failed:
            return some[min(failed)], seed
    return None


def explain(program, bug, test, seed, has_probes):
    """Explains the run, and looks up its events among those of the changed functions. Some bugs change no function."""
    before = os.times()
    said = subprocess.run([*program, "--explain", test, "--seed", str(seed)], stdout=subprocess.PIPE, text=True,
                          check=False).stdout
    after = os.times()
    told = re.findall(r"^ ([ >!x]) +(\d+\.\d{3})  (n\d+|client \d+)?", said, re.M)
    line = re.search(r"\./lab replay (.*) --html", said)
    if line is None:  # the run depends on more than its seed, and passes now
        return Story(bug=bug, test=test, seed=seed, told=0, before=0, after=0, in_function=False, likely=False, seconds=0)
    replay = line.group(1).split()
    log = subprocess.run([*program, "--replay", *replay, "--log", "INFO,CMND"], stdout=subprocess.PIPE,
                         stderr=subprocess.DEVNULL, text=True, check=False).stdout
    changed = {(round(1000 * float(at)), node) for at, node in
               re.findall(r"^ *(\d+\.\d{3})s (n\d+) +INFO +in a changed function", log, re.M)}
    clients = {client: node for node, client in re.findall(r" (n\d+) +CMND +(client \d+):", log)}
    in_function = any((round(1000 * float(at)) + step, clients.get(who, who)) in changed
                      for _, at, who in told for step in (-1, 0, 1)) if has_probes else None
    events = re.search(r"(\d+) events instead of (\d+)", said)
    return Story(bug=bug, test=test, seed=seed, told=len(told), before=int(events.group(2)) if events else 0,
                 after=int(events.group(1)) if events else 0, in_function=in_function,
                 likely=" > made" in said, seconds=after.children_user + after.children_system - before.children_user - before.children_system)


def main():
    staff, build, *patterns = sys.argv[1:]
    probed, stories, alive, not_built = {}, [], [], []
    with tempfile.TemporaryDirectory() as folder:
        zoo = pathlib.Path(folder)
        for lab in load_labs():
            for bug in mutants_of(lab):
                if bug.parent.name != "known_bugs" or not any(fnmatch.fnmatch(bug.stem, one) for one in patterns or "*"):
                    continue
                files = with_probes(solution_of(bug, lab, lab.reference()))
                probed[bug.stem] = any(PROBE in text for text in files.values())
                write_files(files | {"about.txt": "With probes."}, zoo / lab.folder / "variants" / bug.stem)
        print(f"{'bug':45} {'first failing run':38} {'events':>12} {'told':>5} {'in function':>11} {'likely':>6} {'CPU s':>6}")

        def program_of(bug):
            """Builds the bug, and returns the path of its program, or an empty text."""
            return subprocess.run([staff, "mutants", "--build-only", "--zoo", zoo, bug], stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL, text=True, check=False).stdout.strip()
        for bug, path in zip(probed, concurrent.futures.ThreadPoolExecutor(1).map(program_of, probed)):
            if not path:
                not_built.append(bug)
                continue
            lab = re.search("lib([^/]*)_server.so$", path).group(1)
            program = [f"{build}/grading/{lab}_tests_loaded", "--server", path]
            listed = subprocess.run([*program, "--list"], stdout=subprocess.PIPE, text=True, check=True).stdout
            failure = first_failure(program, [json.loads(line)["name"] for line in listed.splitlines()])
            if failure is None:
                alive.append(bug)
                continue
            story = explain(program, bug, *failure, probed[bug])
            stories.append(story)
            print(f"{bug:45} {story.test + ' ' + str(story.seed):38} {story.before:5} >{story.after:5} {story.told:5} "
                  f"{ {True: 'yes', False: 'no', None: ''}[story.in_function]:>11} {'yes' if story.likely else '':>6} {story.seconds:6.1f}", flush=True)
    print(f"\nnot built: {' '.join(not_built) or 'none'}")
    short = sum(0 < story.told <= MOST_EVENTS for story in stories) / len(stories)
    counted = [story.in_function for story in stories if story.in_function is not None]
    in_function = sum(counted) / max(1, len(counted))
    print(f"{len(stories)} bugs; a story of at most {MOST_EVENTS} events: {short:.0%}; with an event in a changed function: "
          f"{in_function:.0%}; no failure with {SEEDS} seeds: {' '.join(alive) or 'none'}")
    sys.exit(short < SHORT or in_function < IN_FUNCTION)


if __name__ == "__main__":
    main()
