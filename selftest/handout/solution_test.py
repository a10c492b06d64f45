# Part of Raftlab, under the MIT License (see LICENSE).
"""What `./lab solution` prints is a whole solution, and `--our-solutions` brings the code that a page asks for.

SolutionTest compiles nothing. GradeTest builds and tests each stage in a learner's folder; STAGES=2A,MA selects some.
"""

import os
import subprocess
import tempfile
import unittest
from collections import Counter
from pathlib import Path

from listing_reader import applied

from handout.cxx import words_of
from handout.files import Files, read_text, write_files
from handout.labs import ROOT, lab_of, load_labs, stages_of
from handout.layout import matching
from handout.pieces import Piece, pieces_of
from handout.step_solution import (listing_of, pieces_by_step, pieces_of_stage, starting_code_of,
                                   untagged_solution_of)

LABS = load_labs()


def run_lab(folder: Path, *words: str | Path) -> str:
    """Returns stdout and stderr, of the folder's ./lab or else of the clone's."""
    environment = {name: value for name, value in os.environ.items()
                   if not name.startswith(("RAFTLAB_", "LAB_", "PYTHON", "CMAKE_"))}
    launcher = folder / "lab" if (folder / "lab").exists() else ROOT / "lab"
    done = subprocess.run([launcher, *words], cwd=folder, env=environment | {"LAB_NO_INSTALL": "1"}, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    assert done.returncode == 0, done.stdout[-3000:]
    return done.stdout


def is_method(piece: Piece) -> bool:
    return piece.found is not None and piece.found.is_function and "::" in piece.name


def outline_of(pieces: list[Piece]) -> list[str]:
    """Returns the code with its access and namespaces. Only the order of methods does not matter to a compiler."""
    lines = []
    methods = sorted(filter(is_method, pieces), key=lambda piece: piece.words)
    for piece in [piece for piece in pieces if piece not in methods] + methods:
        if piece.found and piece.kind == "type" and piece.children:
            lines += [f"{piece.place()} {' '.join(piece.found.head())}", *outline_of(piece.children), "}"]
        elif piece.found:
            lines.append(f"{piece.place()} {' '.join(piece.words)}")
    return lines


class FolderCase(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.work = Path(scratch.name)


class SolutionTest(FolderCase):
    def assert_same_code(self, files: Files, solution: Files) -> None:
        self.assertEqual(sorted(files), sorted(solution))
        for path, text in solution.items():
            theirs, ours = ([piece for piece in pieces_of(path, it) if piece.parent is None]
                            for it in (files[path], text))
            self.assertEqual(outline_of(theirs), outline_of(ours), path)
            # This finds a missing include, and anything else that is not a declaration.
            missing = Counter(words_of(text)) - Counter(words_of(files[path]))
            self.assertLessEqual(set(missing), {"public", "private", ":"}, path)

    def test_the_listing_of_each_stage_turns_its_skeleton_into_our_solution(self) -> None:
        for lab in LABS:
            for stage in lab.stages:
                with self.subTest(stage):
                    files = applied(listing_of(pieces_of_stage(lab, stage)), starting_code_of(lab, stage))
                    self.assert_same_code(files, untagged_solution_of(lab, stage))

    def test_so_do_the_listings_of_its_steps_in_their_order(self) -> None:
        for table in matching(ROOT, "handout/pages/steps/*.json"):
            with self.subTest(table.stem):
                lab = lab_of(table.stem, LABS)
                files, by_step = starting_code_of(lab, table.stem), pieces_by_step(lab, table.stem)
                for at, edits in enumerate(by_step):
                    files = applied(listing_of(edits, [edit for earlier in by_step[:at] for edit in earlier]), files)
                self.assert_same_code(files, untagged_solution_of(lab, table.stem))

    def test_a_step_names_the_later_steps_that_it_gives_away(self) -> None:
        def heading(*words: str) -> str:
            return run_lab(self.work, "solution", *words).partition("\n\n")[0].replace("\n// ", " ")

        self.assertRegex(heading("MA", "1"), r"gives away all of step 2 \(intermediate files\), .*of step 5 ")
        self.assertIn("gives away no later step", heading("1A", "2"))

    def test_our_solutions_include_what_the_page_reuses_and_are_named(self) -> None:
        said = run_lab(self.work, "start", "4A", "mine", "--our-solutions")
        self.assertIn("raft/: our solution of 2A to 2D", said)
        self.assertIn("kvraft/: our solution of 3A to 3B", said)
        path = "kvraft/kv_server.cc"
        self.assertEqual(read_text(self.work / "mine" / path), untagged_solution_of(lab_of("3B", LABS), "3B")[path])


class GradeTest(FolderCase):
    def test_the_listing_of_each_stage_earns_all_points(self) -> None:
        for stage in os.environ["STAGES"].split(",") if "STAGES" in os.environ else stages_of(LABS):
            with self.subTest(stage):
                lab, folder = lab_of(stage, LABS), self.work / stage
                is_first = stage == lab.stages[0] and not set(lab.builds_on_in(stage)) - set(lab.given_only)
                run_lab(self.work, "start", stage, folder, *([] if is_first else ["--our-solutions"]))
                files = {path: read_text(folder / path) for path in lab.own_files(folder)}
                write_files(folder, applied(run_lab(folder, "solution", stage), files))
                self.assertRegex(run_lab(folder, "test", stage), rf"{stage}: 100\.0 of 100")


if __name__ == "__main__":
    unittest.main()
