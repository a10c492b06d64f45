# Part of Raftlab, under the MIT License (see LICENSE).
"""After any history of edits, renames and interruptions, a build equals a clean build of the same files."""

import json
import os
import random
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from handout.files import write_files
from handout.labs import ROOT

BUILDER = os.environ["BUILDER"]
SEQUENCES = int(os.environ.get("SEQUENCES", "4"))
NAMES = ("clerk", "lock", "put", "server")
HEADER = """#pragma once
#include "value.h"
#if __has_include("extra.h")
#define EXTRA "extra"
#else
#define EXTRA
#endif
struct Server { const char *clerk(), *lock(), *put(), *server(); };
"""
LIMITS, NEEDS_LIMITS = "#include <climits>", "static_assert(INT_MAX > 0);"
# The first compiler that starts takes the hook, so no test depends on timing.
LAUNCHER = '[ -e "$0.hook" ] && mv "$0.hook" "$0.taken" 2>/dev/null && . "$0.taken"\nexec "$@"\n'


def source(name: str, version: int = 0, line: str = "") -> str:
    return (f'#include "kvserver/server.h"\n{line}\n'
            f'const char* Server::{name}() {{ return "@{name}{version}" VALUE EXTRA "@"; }}\n')


def value(version: int) -> str:
    return f'#pragma once\n#define VALUE "v{version}"\n'


def write(path: str, text: str) -> str:
    return f"printf %s {shlex.quote(text)} >{path}"


class BuildCase(unittest.TestCase):
    tools = {"compiler": os.environ["COMPILER"], "linker": "ld", "nm": "nm", "objcopy": "objcopy"}
    nm_options = os.environ["NM_OPTIONS"].split()

    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.folder = self.work / "folder"
        write_files(self.folder, {f"kvserver/{name}.cc": source(name) for name in NAMES})
        write_files(self.folder, {"kvserver/server.h": HEADER, "value.h": value(0)})
        write_files(self.work, {"launcher": LAUNCHER, "empty.cc": "int given;\n"})
        self.shell(f"cd .. && {self.tools['compiler']} -MD -MF empty.d -o program.cc.o -c $PWD/empty.cc && "
                   "mkdir -p ours && ar qcS ours/ready.a program.cc.o")

    def shell(self, script: str) -> None:
        subprocess.run(["sh", "-ec", script], cwd=self.folder, check=True)

    def build(self, name: str = "build", jobs: int = 1, during: tuple[str, str] | None = None,
              **fields) -> list[str] | int:
        """Returns what the linked functions return, or the exit code. `during` runs before and after one compiler."""
        build = self.work / name
        request = {**self.tools, "framework": str(ROOT), "work": str(self.folder), "node_host": "",
                   "ready": [f"kvserver/program.cc {self.work}/ours/ready.a"], "moved": [],
                   "our_folders": [f"{self.work}/ours"],
                   "nm_options": self.nm_options, "link_options": [], "objects_depends": [], "covered_depends": [],
                   "rarely_edited": False, "on_paxos": False, "own_templates": False} | fields
        command = ["sh", f"{self.work}/launcher", self.tools["compiler"], "-std=c++20", "-fPIC", f"-I{self.folder}",
                   f"-I{ROOT}"]
        write_files(build / "kvserver", {"request.json": json.dumps(request), "objects.command": "\n".join(command)})
        hook = self.work / "launcher.hook"
        if during:
            hook.write_text(f'cd {self.folder}\n{during[0]}\n"$@"; code=$?\n{during[1]}\nexit $code\n')
        done = subprocess.run([BUILDER, build, "kvserver"], env=os.environ | {"CMAKE_BUILD_PARALLEL_LEVEL": str(jobs)},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        hook.unlink(missing_ok=True)
        self.said = done.stdout
        if done.returncode != 0:
            return done.returncode
        code = (build / "kvserver/joined.o").read_text("latin-1")
        return sorted(re.findall(r"@([a-z]+\dv\d[a-z]*)@", code))

    def draw_change(self, chance: random.Random) -> tuple[str, str]:
        """Returns two scripts: a change, and its revert."""
        added = next(self.folder.glob("kvserver/*put.cc")).name
        kind = chance.choice(["source", "source", "header", "optional", "rename"])
        if kind == "rename":
            other = "aput.cc" if added == "put.cc" else "put.cc"
            return f"mv kvserver/{added} kvserver/{other}", f"mv kvserver/{other} kvserver/{added}"
        path, text = "value.h", value(chance.randrange(3))
        if kind == "source":
            name = chance.choice(NAMES)
            path = f"kvserver/{added}" if name == "put" else f"kvserver/{name}.cc"
            [line] = chance.choices(["", LIMITS, NEEDS_LIMITS, "static_assert(mistake);"], [4, 5, 2, 1])
            text = source(name, chance.randrange(3), line)
        elif kind == "optional":
            path = chance.choice(["kvserver/value.h", "kvserver/extra.h"])
        if not (self.folder / path).exists():
            return write(path, text), f"rm {path}"
        return f"rm {path}" if kind == "optional" else write(path, text), write(path, (self.folder / path).read_text())

    def check_sequence(self, seed: int) -> int:
        """Returns the number of successful builds."""
        chance = random.Random(seed)
        successes = 0
        for step in range(8):
            change, revert = self.draw_change(chance)
            self.shell(change)
            second, undo = self.draw_change(chance)
            signal = f"kill -{chance.choice(['TERM', 'KILL'])} $PPID"
            during = chance.choice([None, None, (second, ""), ("", second), (second, undo),
                                    (second, f"{undo}; {signal}")])
            result = self.build(jobs=chance.choice([1, 2, 5]), during=during)
            if during and signal in during[1]:
                result = self.build()
            said = self.said
            self.assertEqual(result, self.build("clean"), f"seed {seed}, step {step}: {change}, {during}\n{said}")
            shutil.rmtree(self.work / "clean")
            successes += isinstance(result, list) and len(result) == len(NAMES)
            if not during and (result == 1 or chance.random() < 0.5):
                self.shell(revert)
        return successes

    def check_sequences(self, seeds: range) -> None:
        successes = 0
        for seed in seeds:
            self.setUp()
            successes += self.check_sequence(seed)
        self.assertGreater(successes, 2 * len(seeds))


class Fake(BuildCase):
    tools = dict.fromkeys(BuildCase.tools, str(Path(__file__).resolve().with_name("fake_tools.sh")))
    nm_options = []

    def test_sequences(self) -> None:
        self.check_sequences(range(SEQUENCES))

    def test_objects_are_reused_unless_their_records_have_another_format(self) -> None:
        first = self.build()
        self.assertEqual(self.build(), first)
        self.assertNotIn("Compiling", self.said)
        for record in self.work.glob("build/kvserver/objects/**/*.record"):
            record.write_text("source kvserver/clerk.cc\n")
        self.assertEqual(self.build(), first)
        self.assertIn("Compiling kvserver/clerk.cc", self.said)


class Real(BuildCase):
    def test_a_moved_lab_has_the_given_headers_of_the_tree(self):
        """As the skeleton in an autograder."""
        write_files(self.folder, {"kvserver/value.h": value(0), "kvserver/messages.h": (ROOT / "kvserver/messages.h").read_text(),
                                  "kvserver/lock.cc": source("lock", line='#include "kvserver/program.h"')})
        self.assertIsInstance(self.build(work=str(ROOT), moved=[f"kvserver {self.folder}/kvserver"]), list, self.said)

    FIRST = [f"{name}0v0" for name in NAMES]

    def test_sequences(self) -> None:
        self.check_sequences(range(1000, 1001 + SEQUENCES // 50))

    def test_a_change_that_is_undone_during_the_build_leaves_no_trace(self) -> None:
        write_files(self.work, {"ours/outside.h": value(0)})
        write_files(self.folder, {"value.h": f'#pragma once\n#include "{self.work}/ours/outside.h"\n'})
        for number, during in enumerate([
                ("cp -p value.h ../old; " + write("value.h", value(1)), "cp -p ../old value.h"),
                (write("../ours/outside.h", value(1)), write("../ours/outside.h", value(0))),
                (write("kvserver/value.h", value(1)), "rm kvserver/value.h"),
                ("touch kvserver/extra.h", "rm kvserver/extra.h"),
                ("mv kvserver away", "mv away kvserver")]):
            self.assertEqual(self.build(f"build{number}", during=during), self.FIRST, (during, self.said))

    def test_a_source_sees_the_includes_of_exactly_those_before_it_in_its_unit(self) -> None:
        for needy, expected in (("server", self.FIRST), ("clerk", 1)):
            write_files(self.folder, {"kvserver/lock.cc": source("lock", 0, LIMITS),
                                      f"kvserver/{needy}.cc": source(needy, 0, NEEDS_LIMITS)})
            for edited in ("server.cc", "server.h", "lock.cc", "put.cc", "server.h"):
                self.shell(f"echo // >>kvserver/{edited}")
                self.assertEqual(self.build(), expected, self.said)

    def test_the_first_source_of_a_unit_decides_the_order_of_includes(self) -> None:
        write_files(self.folder, {"kvserver/clerk.cc": f"{LIMITS}\n{source('clerk')}",
                                  "kvserver/lock.cc": source("lock", 0, LIMITS),
                                  "kvserver/server.h": f"{HEADER}{NEEDS_LIMITS}\n"})
        self.assertEqual(self.build(), self.FIRST, self.said)

    def test_the_cache_knows_whether_twin_headers_have_one_date(self) -> None:
        write_files(self.folder, dict.fromkeys(("a.h", "b.h"), "#pragma once\nstruct Twin {};\n"))
        write_files(self.folder, {"kvserver/lock.cc": source("lock", 0, '#include "a.h"\n#include "b.h"')})
        for date in (1, 2):
            self.shell(f"touch -d @1 a.h; touch -d @{date} b.h")
            self.assertEqual(self.build(), self.build(f"clean{date}"))

    def test_an_edit_compiles_only_its_source(self) -> None:
        self.build()
        for edited in ("put.cc", "server.h", "put.cc"):
            self.shell(f"echo // >>kvserver/{edited}")
            self.build()
        self.assertEqual(self.said, "[1/1] Compiling kvserver/put.cc\n")

    def test_a_missing_field_is_one_error_at_the_description(self) -> None:
        write_files(self.folder, {"kvserver/clerk.cc": '#include "labgob/encodable.h"\nstruct Args { int a, b; };\n'
                                  "BOOST_DESCRIBE_STRUCT(Args, (), (a))\nbool ok = labgob::CheckEncodable<Args>();\n"})
        self.assertEqual(self.build(), 1)
        [error] = [line for line in self.said.splitlines() if "] Compiling" not in line]
        self.assertIn(f"{self.folder}/kvserver/clerk.cc:3:1: error: labgob: the description of Args misses", error)


class TargetOptions(unittest.TestCase):
    def test_the_options_of_a_labs_target_reach_its_sources(self) -> None:
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (work / "mine.cmake").write_text("add_compile_definitions(EVERYWHERE)\n" + "".join(
            f"cmake_language(DEFER CALL target_{kind} kvserver PRIVATE {words})\n" for kind, words in
            (("compile_options", r'-Wp,-DA -DB [[-DE="\n"]]'), ("compile_definitions", "C D=1"),
             ("include_directories", "/mine"))))
        subprocess.run(["cmake", "-GNinja", "-S", ROOT, "-B", work,
                        f"-DCMAKE_PROJECT_raftlab_INCLUDE={work}/mine.cmake"],
                       check=True, stdout=subprocess.DEVNULL)
        for option in ("-DEVERYWHERE", "-Wp,-DA", "-DB", "-DC", "-DD=1", r'-DE="\n"', "-I/mine"):
            self.assertIn(option, (work / "kvserver/objects.command").read_text().splitlines())
        self.assertNotIn("-DD=1", (work / "raft/objects.command").read_text())


if __name__ == "__main__":
    unittest.main()
