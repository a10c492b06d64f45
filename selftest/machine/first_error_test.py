# Part of Raftlab, under the MIT License (see LICENSE).
"""The last lines of a failed build, from the real output of each installed compiler."""

import fcntl
import io
import json
import os
import re
import shutil
import struct
import subprocess
import tempfile
import termios
import unittest
from pathlib import Path

from handout.labs import ROOT
from handout.machine import plain_locale
from handout.usage_error import fitted
from selftest.damage import check_damaged
from tools.launcher.first_error import WithoutOverloads, first_error

LIBRARY = """template <class T> int Inner(T value) { return value.size; }
template <class T> int Outer(T value) { return Inner(value); }
#define TWICE(x) ((x) * missing)
"""
# The line with the mistake, and words of its error.
MISTAKES = {"int a = undeclared;": "undeclared",
            "int a = Outer(1);": "member",
            "int a = TWICE(1);": "missing",
            '#include "absent.h"': "absent.h",
            "int Gone(); int Use() { return Gone(); }": "undefined reference to .Gone"}
# A call that fits no overload, and words of its reason.
MISFITS = {"long a = std::max(std::vector<long>(1)[0], sizeof(int));": "conflicting types",
           "void Use(std::vector<Entry> log) { log.push_back(7); }": "conversion .*from .int",
           "void Use(Entry entry) { entry.Set(1, 2, 3); }": "1 argument|single argument",
           "void Use(std::vector<Entry> log) { std::sort(log.begin(), log.end()); }": "Entry.* and .*Entry",
           "bool Use(Entry entry, std::vector<int> all) { return all == entry; }": "vector.* and .*Entry"}
TASKS = json.loads((ROOT / "tools/install/folder/files/tasks.json").read_text())
EDITORS_PATTERN = TASKS["tasks"][0]["problemMatcher"]["pattern"]["regexp"]


class FirstError(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="my work ")))
        (self.folder / "library.h").write_text(LIBRARY)
        self.source = self.folder / "raft/raft.cc"
        self.source.parent.mkdir()

    def ending(self, compiler, mistake):
        lines = ['\ufeff#include "../library.h"', '  int main() { const char* unused = "a: error: b"; }', mistake,
                 "int Later(); int b = Later();"]
        self.source.write_bytes("\r\n".join(lines).encode())
        done = subprocess.run([compiler, "-Wall", "-gdwarf-4", self.source], cwd=self.folder, env=plain_locale(),
                              capture_output=True, text=True, check=False)
        return first_error(done.stderr.splitlines(), [self.source])

    def test_it_has_the_error_and_the_students_line(self):
        for compiler in ["c++", *filter(shutil.which, ["clang++"])]:
            for mistake, words in MISTAKES.items():
                with self.subTest(compiler=compiler, mistake=mistake):
                    ending = self.ending(compiler, mistake)
                    self.assertRegex(ending[0], f"error: .*{words}")
                    self.assertIn("raft/raft.cc:3:", "".join(ending))
                    self.assertIn(f"    3 | {mistake}", ending)
                    self.assertLessEqual(len(ending), 5)
                    listed = [found[1] for line in ending if (found := re.match(EDITORS_PATTERN, line))]
                    self.assertIn(str(self.source), listed)

    def test_a_misfit_keeps_its_reason_and_loses_the_overloads(self):
        head = "#include <algorithm>\n#include <vector>\nstruct Entry { void Set(int n); void Set(bool b); };\n"
        for compiler in ["c++", *filter(shutil.which, ["clang++"])]:
            for mistake, reason in MISFITS.items():
                with self.subTest(compiler=compiler, mistake=mistake):
                    self.source.write_text(f"{head}{mistake}\n")
                    output = subprocess.run([compiler, "-std=c++17", "-fsyntax-only", self.source], env=plain_locale(),
                                            capture_output=True, text=True, check=False).stderr.splitlines()
                    screen = WithoutOverloads([self.source])
                    shown = "\n".join(it for line in output for it in screen.take(line))
                    self.assertNotRegex(shown, "/include/|candidate")
                    self.assertTrue(screen.has_omitted)
                    ending = first_error(output, [self.source])
                    self.assertLessEqual(len(ending), 6)
                    self.assertNotIn("__alloc_traits", "".join(ending))
                    self.assertRegex("\n".join(ending), reason)
                    self.assertIn(f"    4 | {mistake}", ending)

    def test_the_next_error_is_shown_after_a_list_of_overloads(self):
        lines = ["a.cc:1:1: error: no match", "a.h:1:1: note: candidate: f()", "    1 | void f();", "a.cc:2:1: error: more"]
        screen = WithoutOverloads([])
        self.assertEqual([it for line in lines for it in screen.take(line)], [lines[0], lines[-1]])

    def test_warnings_and_the_lines_of_other_tools_stay(self):
        lines = ["In file included from a.cc:1:", "/usr/include/a.h:1:1: warning: odd", "/usr/include/a.h:2:1: note: so",
                 "a.cc:3:1: error: no match", "    3 | f(1);", "ld: a.o: in function `f':", "error: two rival files"]
        screen = WithoutOverloads([])
        self.assertEqual([it for line in lines for it in screen.take(line)], lines)
        self.assertFalse(screen.has_omitted)

    def test_a_long_name_loses_its_middle(self):
        [line] = first_error([f"a.cc:1:1: error: 'List<{'int, ' * 900}>' has no member named 'x'"], [])
        self.assertLess(len(line), 700)
        self.assertRegex(line, "^a.cc:1:1: error: 'List.* has no member named 'x'$")

    def test_a_terminal_gets_whole_words_commands_and_code(self):
        text = "the build failed, so run `./lab test 2A` again\n    3 | int a = one + two + three + four;\n"
        _, terminal = (self.enterContext(open(end, "w")) for end in os.openpty())
        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 35, 32, 0, 0))
        self.assertEqual(fitted(text, terminal), text.replace("run ", "run\n"))
        self.assertEqual(fitted(text, io.StringIO()), text)


class DamageTest(unittest.TestCase):
    OUTPUT = """In file included from lab/a.cc:1:
/usr/include/v.h: In instantiation of 'int F(T) [with T = std::__cxx11::basic_string<char>]':
lab/a.cc:2:5:   required from here
/usr/include/v.h:7:3: error: no matching function for call to 'G(int)'
    7 |   G(1);
/usr/include/v.h:3:6: note: candidate: 'void G()'
/usr/include/v.h:3:6: note:   candidate expects 0 arguments, 1 provided
"""

    def setUp(self):
        self.own = Path(self.enterContext(tempfile.TemporaryDirectory()), "lab/a.cc")
        self.own.parent.mkdir()
        self.own.write_text("#include <v.h>\nint a = F(s);\n")

    def test_a_place_outside_the_file_gets_no_caret(self):
        for place in ("2:999", f"2:{'9' * 5000}", "9" * 5000):
            self.assertNotIn("^", "".join(first_error([f"lab/a.cc:{place}: error: no"], [self.own])))

    def test_damaged_output_gives_a_few_short_lines_or_none(self):
        def outcome_of(data):
            output = data.decode(errors="replace").splitlines()
            summary = first_error(output, [self.own])
            self.assertLessEqual(len(summary), 6)
            self.assertLess(max(map(len, summary), default=0), 1000)
            brief, rest = WithoutOverloads([self.own]), iter(output)
            shown = [kept for line in output for kept in brief.take(line)] + brief.take_rest()
            self.assertTrue(all(line in rest for line in shown))  # `in` advances the iterator
            self.assertEqual(brief.has_omitted, shown != output)
            return "error" if summary else "none"
        check_damaged([self.OUTPUT, "lab/a.cc:2:9: error: use of undeclared 'F'\n"], 600, outcome_of, "error", "none")


if __name__ == "__main__":
    unittest.main()
