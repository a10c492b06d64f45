# Part of Raftlab, under the MIT License (see LICENSE).
"""A command that is killed at any of its writes, and then rerun, gives the same folder as an uninterrupted one."""

import itertools
import json
import os
import signal
import sys
import unittest
from functools import partial

from forked import ForkedCase, append, finish_update, raftlab

_CHANGES = {"os.mkdir": 0, "os.rename": 1, "os.remove": 0, "os.rmdir": 0, "os.symlink": 1, "os.chmod": 0}  # the path's index


def kill_at(number, skipped):
    """Kills this process before its write with this number. Opening a file counts twice: before, and while it is empty."""
    writes = itertools.count()

    def watch(event, arguments):
        is_open = event == "open" and isinstance(arguments[0], str) and arguments[2] & os.O_TRUNC
        if not is_open and event not in _CHANGES:
            return
        path = os.path.abspath(arguments[_CHANGES.get(event, 0)])
        if path.startswith(skipped) or (event == "os.mkdir" and os.path.isdir(path)):
            return
        if next(writes) == number:
            os.kill(os.getpid(), signal.SIGKILL)
        if is_open and next(writes) == number:
            os.ftruncate(os.open(path, os.O_WRONLY | os.O_CREAT, 0o666), 0)
            os.kill(os.getpid(), signal.SIGKILL)

    sys.addaudithook(watch)


class Interruptions(ForkedCase):
    def check(self, command, in_cache_too=False):
        self.save()
        code, said = self.attempt(command)
        self.assertEqual(code, 0, said)
        wanted = self.state()
        skipped = () if in_cache_too else (str(self.cache),)
        for number in itertools.count():
            self.restore()
            if self.attempt(command, partial(kill_at, number, skipped))[0] != -signal.SIGKILL:
                break
            code, said = self.attempt(command)
            differences = sorted({path for path, _ in self.state().items() ^ wanted.items()})
            self.assertEqual((code, differences), (0, []), f"after a kill at write {number}:\n{said}")
        self.assertGreater(number, 5)

    def start_with_work(self, *words):
        self.must("start", "1A", ".", *words)
        for path in ("kvserver/clerk.cc", "kvserver/server.h"):
            append(self.folder / path, "// Mine.\n")

    def move_folder_aside(self):
        earlier = self.folder.rename(self.work / "earlier")
        self.folder.mkdir()
        return str(earlier)


class Everyday(Interruptions):
    def test_next(self):
        self.start_with_work()
        self.check(partial(raftlab, "next"))


class Long(Interruptions):
    def test_start(self):
        self.check(partial(raftlab, "start", "1A", ".", "--course", self.publish("1A")), in_cache_too=True)

    def test_start_from_an_earlier_stage(self):
        self.start_with_work()
        self.check(partial(raftlab, "start", "1B", ".", "--from", self.move_folder_aside()))

    def test_next_from_another_folder(self):
        self.start_with_work()
        earlier = self.move_folder_aside()
        self.must("start", "MA", ".")
        self.check(partial(raftlab, "next", "1B", "--from", earlier))

    def test_next_in_a_course_that_has_changed(self):
        self.start_with_work("--course", self.publish("1A"))
        self.publish("1A", "1B", "1C")
        self.check(partial(raftlab, "next"), in_cache_too=True)

    def test_upgrade(self):
        self.start_with_work()
        record = json.loads((self.folder / "raftlab.json").read_text())
        (self.folder / "raftlab.json").write_text(json.dumps(record | {"version": "0.1.0"}))
        (self.folder / ".devcontainer.json").write_text('{"image": "raftlab:0.1.0"}')
        for path in (".gitattributes", ".vscode/tasks.json"):
            (self.folder / path).unlink()
        self.check(partial(raftlab, "upgrade"), in_cache_too=True)

    def test_update(self):
        from handout.files import sha256_of, write_files

        self.unpack_update()
        receipt = json.loads((self.folder / "handout/received.json").read_text())
        receipt["sums"]["old/deep/gone.h"] = sha256_of("old")
        write_files(self.folder, {"old/deep/gone.h": "old", "handout/received.json": json.dumps(receipt)})
        self.check(finish_update)


if __name__ == "__main__":
    unittest.main()
