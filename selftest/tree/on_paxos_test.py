#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""usage: on_paxos_test.py LAB... --seeds N

The reference's services pass their tests on Multi-Paxos. Only tests that wait for messages of Raft may be skipped.
"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
NEED_RAFT = {"Kv3A.ReadAfterLeaderChange", "Kv3A.ReadBehindAnOldEntry", "Shard4A.RepeatedCalls"}

with tempfile.TemporaryDirectory() as folder:
    results = Path(folder, "results.json")
    # A skipped run gives exit code 1, as a failed one does.
    code = subprocess.run([ROOT / "lab", "--preset", "paxos", "test", *sys.argv[1:], "--json", results], check=False).returncode
    if code not in (0, 1):
        sys.exit(code)
    report = json.loads(results.read_text())

if report["fault"] or report["interrupted_by"]:
    sys.exit("The runs have not come to their end.")
tests = report["tests"]
wrong = [test["test"] for test in tests
         if test["failed"] or test["framework_faults"] or test["passed" if test["test"] in NEED_RAFT else "skipped"]]
if wrong or not tests:
    sys.exit(f"Of {len(tests)} tests, these have another result on Paxos than expected: {', '.join(wrong)}")
