# Part of Raftlab, under the MIT License (see LICENSE).
"""A damaged record, a full disk and too little memory each get one sentence, and cost the student nothing."""

import json
import os
import random
import resource
import unittest
from functools import partial
from pathlib import Path

from forked import ForkedCase, finish_update, raftlab

_SEED = int(os.environ.get("SEED", "1"))
_TRIALS = int(os.environ.get("TRIALS", "8"))  # for each file
_ODD_VALUES = [None, True, -1, 10**400, 1.5, "", "1a", "9Z", "server", "../x", "a\0", "\ud800", [], [[]], {}, {"a": 1}]
_LAST_RUNS = {"failed": [], "reported": {"test": "", "strategy": ""},
              "stages": [{"name": "1A", "points": 1, "possible": 2, "seeds": 3, "code": "4"}],
              "rungs": [{"rung": {"stage": "1A", "number": 1, "steps": 2, "title": "first"}, "code": "4"}]}


def damaged(data, chance):
    if chance.random() < 0.3 or not data.startswith(b"{"):
        return chance.choice([data[:chance.randrange(len(data) - 2)], chance.randbytes(99), b"[" * 99999, b"null", b""])
    top = parent = json.loads(data)
    while True:
        key = chance.choice(list(parent) if isinstance(parent, dict) else range(len(parent)))
        if not (parent[key] and isinstance(parent[key], (dict, list))) or chance.random() < 0.25:
            break
        parent = parent[key]
    if isinstance(parent, dict) and chance.random() < 0.25:
        parent[str(chance.choice(_ODD_VALUES))] = parent.pop(key)
    else:
        parent[key] = chance.choice(_ODD_VALUES)
    return json.dumps(top).encode()


class DamageTest(ForkedCase):
    def check(self, names, commands):
        """Some damage leaves a valid file, so a command may also succeed."""
        self.save()
        for name in names:
            for trial in range(_TRIALS):
                chance = random.Random(f"{_SEED} {name} {trial}")
                (self.folder / name).write_bytes(damaged((self.folder / name).read_bytes(), chance))
                before = self.state()
                code, said = self.attempt(chance.choice(commands))
                with self.subTest(name=name, trial=trial):
                    self.assertNotIn("Traceback", said)
                    if code != 0:
                        self.assertEqual(len(said.splitlines()), 1, said)
                        self.assertIn(Path(name).name, said)
                        self.assertEqual([path for path, it in self.state().items() if before.get(path, it) != it], [])
                if code == 0:
                    self.restore()
                else:
                    (self.folder / name).write_bytes((self.top / "saved/folder" / name).read_bytes())

    def test_the_records_of_a_folder(self):
        self.must("start", "1A", ".", "--course", self.publish("1A", "1B"))
        (self.folder / ".raftlab/last.json").write_text(json.dumps(_LAST_RUNS))
        self.check(["raftlab.json", "course.json", ".course-source.json", ".raftlab/last.json"],
                   [partial(raftlab, command) for command in ("next", "upgrade", "status", "hint")])

    def test_the_records_of_an_update(self):
        self.unpack_update()
        for folder in ("sim", "tests", "tools", "docs"):  # only saves time
            (self.folder / folder).rename(self.top / folder)
        self.check(["handout/received.json", ".update/1B.json", "MANIFEST.sha256"], [finish_update])

    def test_unknown_stages_and_labs(self):
        self.must("start", "1A", ".")
        record = json.loads((self.folder / "raftlab.json").read_text())
        for change in ({"labs": {"kvserver": "1a"}}, {"labs": {"server": "1A"}}, {"stage": "9Z"}, {"stage": "2A"}):
            (self.folder / "raftlab.json").write_text(json.dumps(record | change))
            code, said = self.attempt(partial(raftlab, "next"))
            self.assertEqual(code, 2)
            self.assertIn("raftlab.json is damaged", said)

    def test_a_full_disk(self):
        self.must("start", "1A", ".")
        (self.folder / "..raftlab-draft.json.part").symlink_to("/dev/full")
        code, said = self.attempt(partial(raftlab, "next"))
        self.assertEqual((code, said.count("\n")), (3, 1), said)
        self.assertIn("raftlab-draft.json, because the disk is full", said)
        self.must("next")
        code, said = self.attempt(partial(raftlab, "status"), lambda: os.dup2(os.open("/dev/full", os.O_WRONLY), 1))
        self.assertEqual((code, said.count("\n")), (3, 1), said)
        self.assertIn("the disk is full", said)

    def test_too_little_memory(self):
        self.must("start", "1A", ".")
        os.truncate(self.folder / "kvserver/clerk.cc", 1 << 31)
        code, said = self.attempt(partial(raftlab, "next"), lambda: resource.setrlimit(resource.RLIMIT_AS, (1 << 30,) * 2))
        self.assertEqual((code, said.count("\n")), (3, 1), said)
        self.assertIn("not enough memory", said)


if __name__ == "__main__":
    unittest.main()
