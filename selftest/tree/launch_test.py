#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Checks that the editor can debug a test. Starts gdb as .vscode/launch.json says, for one test of every lab.
Expects a stop at a breakpoint in a file that students edit.

  selftest/tree/launch_test.py ROOT BUILD
"""

import glob
import json
import os
import re
import shutil
import subprocess
import sys

root, build = sys.argv[1:]


def fill(text, test):
    """Replaces each ${...} of launch.json as the editor does."""
    text = text.replace("${workspaceFolder}/build/debug", build).replace("${workspaceFolder}", root)
    text = text.replace("${input:test}", test).replace("${input:seed}", "1")
    assert "${" not in text, f"launch.json has a variable that this test does not know: {text}"
    return text


def functions(path):
    """The numbers of the lines on which the file's functions begin."""
    with open(path) as file:
        return [number for number, line in enumerate(file, 1) if re.match(r"[A-Za-z].*\) (const )?\{$", line)]


def session(configuration, test, source, place):
    """Runs gdb and returns its output up to the first stop of the program."""
    commands = [command["text"] for command in configuration["setupCommands"]]
    commands.append(f"-file-exec-and-symbols {fill(configuration['program'], test)}")
    commands.append("-exec-arguments " + " ".join(fill(word, test) for word in configuration["args"]))
    commands += [f"-break-insert -f {source}:{line}" for line in functions(place)]
    # gdb's console waits for the program, its machine interface does not.
    commands += ["-gdb-set mi-async off", "-exec-run"]
    gdb = subprocess.Popen(["gdb", "-q", "-nx", "--interpreter=mi"], cwd=root, text=True,
                           stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    gdb.stdin.write("\n".join(commands) + "\n")
    gdb.stdin.flush()
    said = []
    for line in gdb.stdout:
        said.append(line)
        if line.startswith("*stopped"):
            break
    gdb.stdin.write("kill\n-gdb-exit\n")
    gdb.communicate()
    return said


if shutil.which("gdb") is None:
    print("skipped: no gdb; apt-get install gdb")
    sys.exit(77)
with open(f"{root}/.vscode/launch.json") as file:
    configuration = json.load(file)["configurations"][0]
failures = 0
manifests = sorted(glob.glob(f"{root}/*/lab.json") + glob.glob(f"{root}/electives/*/lab.json"))
assert manifests, f"{root} has no lab"
for manifest in manifests:
    lab = os.path.basename(os.path.dirname(manifest))
    with open(manifest) as file:
        edited = json.load(file)["stages"][0]["edited"]
    source = next(f"{lab}/{name}" for name in edited if name.endswith(".cc"))
    tests = subprocess.run([f"{build}/tests/{lab}_tests", "--list"], capture_output=True, text=True, check=True)
    test = json.loads(tests.stdout.splitlines()[0])["name"]
    said = session(configuration, test, source, os.path.join(os.path.dirname(manifest), os.pardir, source))
    if 'reason="breakpoint-hit"' in said[-1] and source in said[-1]:
        print(f"{test}: stopped in {source}")
    else:
        failures += 1
        print(f"{test}: gdb did not stop in {source}; the end of what it said:\n{''.join(said[-15:])}")
sys.exit(failures > 0)
