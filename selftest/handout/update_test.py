#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""The steps of an update in a small tree, with a real compiler."""

import contextlib
import io
import itertools
import json
import os
import shutil
import tempfile
import unittest
from dataclasses import asdict
from pathlib import Path
from unittest import mock

from handout.files import MANIFEST, read_text, sha256_of, write_files
from handout.pieces import digests_of
from handout.update import RECEIPT, Plan, Receipt, complete_updates
from handout.usage_error import UsageError
from merge_test import NEW, OLD, edited

GIVEN = {"cmake/precompiled.h": "#define BOOST_DESCRIBE_STRUCT(...)\n#define ABSL_LOCKS_EXCLUDED(...)\n"
                                "template <class F> void Handle(const char*, F);\nvoid Serve();\n",
         "toy/program.cc": "int Guide();\n", MANIFEST: f"{64 * '0'}  toy/program.cc\n"}
INTERFACE = {"toy/toy.h": NEW["toy/toy.h"].replace("  int Guide();\n", ""), "toy/toy.cc": NEW["toy/toy.cc"]}


class UpdateTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="a tree ")))
        self.said = self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def begin(self, mine, kind="guided", sums=()):
        shutil.rmtree(self.root)
        receipt = Receipt("9A", {"toy": kind}, digests_of(OLD), dict(sums))
        write_files(self.root, GIVEN | mine | ({RECEIPT: receipt.text()} if kind else {}))

    def unpack(self, stages=("9A", "9B"), skeleton=NEW, editable=()):
        plan = Plan(list(stages), "guided", {"toy": ["program.cc"]}, skeleton, INTERFACE, list(NEW),
                    digests_of(OLD), {}, dict(editable))
        write_files(self.root, {f".update/{stages[-1]}.json": json.dumps(asdict(plan))})

    def files(self):
        paths = [str(path.relative_to(self.root)) for path in self.root.rglob("*") if path.is_file()]
        return {path: read_text(self.root / path) for path in paths if path not in (*GIVEN, RECEIPT)}

    def update(self, *words):
        self.unpack(*words)
        complete_updates(self.root)
        return self.files()

    def test_a_repeated_update_adds_nothing(self):
        self.begin(edited(OLD))
        self.assertEqual(self.update(), edited(NEW))
        write_files(self.root, edited(OLD))
        (self.root / "toy/guide.cc").unlink()
        self.assertEqual(self.update(), edited(OLD))

    def test_an_update_resumes_after_each_step(self):
        for steps in itertools.count():
            self.begin(edited(OLD))
            self.unpack()
            calls, replace = iter(range(steps)), os.replace

            def replace_or_stop(*paths):
                if next(calls, None) is None:
                    raise KeyboardInterrupt
                replace(*paths)

            with mock.patch("os.replace", replace_or_stop), mock.patch("handout.update._broken_sources", return_value=[]):
                with contextlib.suppress(KeyboardInterrupt):
                    complete_updates(self.root)
                    break
            complete_updates(self.root)
            self.assertEqual(self.files(), edited(NEW))
        self.assertEqual(steps, 4)

    def test_two_updates_at_once_and_an_older_one(self):
        self.begin(OLD)
        self.unpack(("9A", "9B"), INTERFACE)
        self.assertEqual(self.update(("9A", "9B", "9C")), NEW)
        self.assertEqual(self.update(("9A", "9B"), INTERFACE), NEW)
        self.assertIn("Unpack the update to 9C again", self.said.getvalue())

    def test_a_guide_that_does_not_compile_is_to_paste(self):
        self.begin(edited(OLD, "mu_", "lock_"))
        files = self.update()
        self.assertIn("Toy::Save(", files["toy/toy.cc"])
        self.assertEqual([path for path, text in files.items() if "Guide" in text], ["update-9B.txt"])
        self.assertIn(files["update-9B.txt"], self.said.getvalue())

    def test_empty_stubs_come_without_the_code_that_does_not_compile(self):
        header = NEW["toy/toy.h"].replace("  int Guide();\n", "  int Guide();\n  void Busy();\n")
        self.begin(edited(OLD, "Helper", "Renamed"))
        files = self.update(("9A", "9B"), NEW | {
            "toy/toy.h": header, "toy/guide.cc": NEW["toy/guide.cc"] + "void toy::Toy::Busy() { Helper(); }\n"})
        self.assertIn("Toy::Guide()", files["toy/guide.cc"])
        self.assertEqual([path for path, text in files.items() if "Busy" in text], ["update-9B.txt"])

    def test_a_tree_that_built_still_builds(self):
        mine = edited(OLD, "Args", "Request")
        self.begin(mine)
        files = self.update()
        self.assertIn("int Toy::Save(const Args& args)", files.pop("update-9B.txt"))
        self.assertEqual(files, mine)

    def test_an_update_waits_for_an_open_bracket(self):
        self.begin(edited(OLD, "  Serve();\n}", "  Serve();\n"))
        self.assertRaisesRegex(UsageError, "until the brackets in toy/toy.cc match", self.update)
        write_files(self.root, edited(OLD))
        complete_updates(self.root)
        self.assertEqual(self.files(), edited(NEW))

    def test_bare_and_older_trees_get_only_the_interface(self):
        for kind in ("bare", ""):
            self.begin(edited(OLD), kind)
            self.assertEqual(self.update(), edited(INTERFACE))
            self.assertEqual(self.update(("9A", "9B", "9C")), edited(INTERFACE))

    def test_a_new_lab_comes_whole(self):
        self.begin({}, "")
        self.assertEqual(self.update(), NEW)

    def test_only_unchanged_old_files_go(self):
        others = {"old/a/gone.cc": "old", "changed/given.cc": "mine", "toy/mine.h": "// old", "notes.txt": "old"}
        self.begin(OLD | others, sums=dict.fromkeys(["old/a/gone.cc", "changed/given.cc", "never.h"], sha256_of("old")))
        del others["old/a/gone.cc"]
        self.assertEqual(self.update(), NEW | others)
        self.assertFalse((self.root / "old").exists())

    def test_an_edited_source_that_has_moved_is_not_compiled_twice(self):
        mine = {"tests/toy/toy_test.cc": "edited", "tests/toy/toy_test.cc.old": "older"}
        self.begin(OLD | mine, sums={"tests/toy/toy_test.cc": 64 * "0"})
        self.assertEqual(self.update(), NEW | {"tests/toy/toy_test.cc.old": "older", "tests/toy/toy_test.cc.old.old": "edited"})
        self.assertIn("Your version is now toy_test.cc.old.old.", self.said.getvalue())

    def test_only_unedited_settings_are_replaced(self):
        mine = {"README.md": "mine", ".clangd": "old", ".new/taken": "mine"}
        self.begin(OLD | mine, sums=dict.fromkeys(["README.md", ".clangd", ".deleted"], sha256_of("old")))
        names = [*mine, ".deleted", ".new/free"]
        self.unpack(("9A", "9B"), NEW, dict.fromkeys(names, "9B"))
        self.assertEqual(self.update(("9A", "9B", "9C"), NEW, dict.fromkeys(names, "9C")), NEW | mine | dict.fromkeys(
            [".clangd", ".new/free", "handout/new/README.md", "handout/new/.new/taken"], "9C"))

    def test_notes_keep_the_text_of_their_file(self):
        self.begin(edited(OLD, "Args", "Request") | {"update-9B.txt": "Mine.\n"})
        self.assertRegex(self.update()["update-9B.txt"], r"(?s)\AMine\..*Toy::Save")

    def test_a_damaged_plan_stops_the_update(self):
        write_files(self.root, {".update/9B.json": '{"stages": ['})
        self.assertRaisesRegex(UsageError, "unpack the update again", complete_updates, self.root)

    def test_a_damaged_receipt_stops_the_update(self):
        self.begin(OLD | {"notes.txt": ""})
        write_files(self.root, {RECEIPT: "<<<<<<< HEAD\n"})
        self.assertRaisesRegex(UsageError, "received.json is damaged", self.update)


if __name__ == "__main__":
    unittest.main()
