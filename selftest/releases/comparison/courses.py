# Part of Raftlab, under the MIT License (see LICENSE).
"""Generated courses. As in the sample course, zzSecret and zzLater mark the files that students must not get now."""

from random import Random

from publishing import TOP, Publishing
from submissions import STAGES
from syllabus import Syllabus

from handout.files import Files, text_of

_TESTS, _PAGES = "tests/kvserver/", "handout/pages/"
# A helper's declaration, its definition, and an expression that uses it. @ stands for its name.
_HELPERS = [
    ("int @(int keys);", "int @(int keys) { return keys; }", "@(1)"),
    ("int @(int keys = {});", "int @(int keys) { return keys; }", "@()"),
    ("int @();", "int @()\n{\n  return 1;\n}", "@()"),
    ("long\n@();", "long\n@() { return 1; }", "@()"),
    ("auto @() -> int;", "auto @() -> int { return 1; }", "@()"),
    ('extern "C" int @() noexcept;', 'extern "C" int @() noexcept { return 1; }', "@()"),
    ("extern int @;", "int @ = 1;", "@"),
    ("extern const int @[2];", "const int @[2]{1, 2};", "@[1]"),
    ("struct @ { int Size() const; };", "int @::Size() const { return 1; }", "@().Size()"),
    ("struct @ { @(); int size; };", "@::@() : size(1) {}", "@().size"),
    ("struct @ { static int size; };", "int @::size = 1;", "@::size"),
    ("struct @ {};\nint operator+(@, int);", "int operator+(@, int size) { return size; }", "(@() + 1)"),
    ("template <class T> T @();", "template <class T> T @() { return 1; }\ntemplate int @<int>();", "@<int>()"),
    ("namespace @ { int Size(); }", "int @::Size() { return 1; }", "@::Size()"),
]
_TEXTS = {"svg": '<svg xmlns="http://www.w3.org/2000/svg"/>\n', "csv": "key,value\r\nk,1\r\n", "txt": "A trace.\n"}
_PNG = b"\x89PNG\r\n\x1a\n"
_BINARIES = {"png": _PNG, "PNG": _PNG, "jpg": b"\xff\xd8\xff\xe0", "gif": b"GIF89a", "pdf": b"%PDF-1.4\r",
             "zip": b"PK\x03\x04"}
# The reference must meet each limit. False turns the budget off.
_LIMITS: dict[str, list[object]] = {"kvserver.speed": ["5 ms", "20 ms", False],
                                    "kvserver.wait-in-peace": [300, [2000], False]}
_ARCHIVES = [f"https://example.edu/systems/raftlab-linux-{processor}.tar.gz" for processor in ("x86_64", "aarch64")]
_TOP_FILES = ["AGENTS.md", ".editorconfig", ".github/workflows/test.yml", "notes/style.txt"]
_LINKS = ["[A file](@)", "![A figure](@)", '<a href="@">A file</a>', "[A file](./@)", '<img src="@">',
          "[A file][@]\n\n[@]: @"]


def draw_course(seed: int) -> Publishing:
    random = Random(f"course-{seed}")
    syllabus = Syllabus(random, with_marks=random.random() < 0.5)
    released, entry = _draw_release(random, syllabus)
    choices: dict[str, object] = {"released": entry, "skeleton": random.choice(["guided", "bare"])}
    if seed % 2:  # every other course keeps the defaults
        choices |= {"races": random.choice(["warning", "rule"]), "raft": random.choice(["ours", "own"]),
                    "archives": _ARCHIVES[:random.randint(1, 2)]}
    limits = {rule: random.choice(values) for rule, values in _LIMITS.items() if random.random() < 0.7}
    settings = syllabus.as_toml(limits, **choices)
    files = {"course.toml": settings, "notes.txt": "zzSecret\n", f"{_TESTS}unused.csv": "zzSecret\n",
             f"{_TESTS}unused.h": "// zzSecret\n", f"{_PAGES}figures/unused.txt": "zzSecret\n"}
    files |= {f"{TOP}{path}": "# zzPublic\n" for path in random.sample(_TOP_FILES, 2)}
    files |= {f"{TOP}1C-notes.md": "zzLater\n", f"{TOP}hidden-notes.md": "zzSecret\n"}
    files |= _draw_page(random, random.choice(["weeks", "guides/setup", f"{released}-notes"]), "Public")
    files |= _draw_page(random, random.choice(["1C-notes", "1C/notes"]), "Later")
    files |= _draw_page(random, random.choice(["private/exam", "hidden-exam"]), "Secret")
    files |= _draw_test(random, released, "own", "Public", helper_count=8)
    if random.random() < 0.5:
        files |= _draw_test(random, "1C", "own", "Later", helper_count=2)
    else:
        files |= _draw_test(random, "1A", "hidden", "Secret", helper_count=2)
    return Publishing(f"course-{seed}", files, released, with_build=True)


def _draw_release(random: Random, syllabus: Syllabus) -> tuple[str, str | None]:
    """Returns the last released stage, which is never 1C, and a value of `released` in course.toml that selects it."""
    by_stage = [(stage, stage) for stage in STAGES[:-1]]
    by_assignment = [(it.stages[-1], it.name) for it in syllabus.assignments if STAGES[-1] not in it.stages]
    return random.choice([(STAGES[0], None), *by_stage, *by_assignment])


def _draw_page(random: Random, name: str, audience: str) -> Files:
    contents = _TEXTS | {suffix: text_of(start + b"\0\r\n" + random.randbytes(200))
                         for suffix, start in _BINARIES.items()}
    files, paragraphs = {}, [f"# Notes zz{audience}"]
    for suffix, text in contents.items():
        path = f"{random.choice(['figures', 'figures', 'files'])}/item-{random.randrange(10**6)}.{suffix}"
        files[_PAGES + path] = f"{text}<!-- zz{audience} -->\n"
        paragraphs.append(random.choice(_LINKS).replace("@", "../" * name.count("/") + path))
    line_end = random.choice(["\n", "\r\n"])
    return files | {f"{_PAGES}{name}.md": ("\n\n".join(paragraphs) + "\n").replace("\n", line_end)}


def _source(audience: str, includes: list[str], code: str) -> str:
    lines = [f"// zz{audience}", *(f'#include "{path}"' for path in includes), "namespace tests {", code, "}"]
    return "\n".join(lines) + "\n"


def _draw_test(random: Random, stage: str, kind: str, audience: str, helper_count: int) -> Files:
    """A helper has a header of its own or shares one, and is used by the test or only through another helper."""
    files: Files = {}
    declarations: dict[str, list[str]] = {}
    uses: list[str] = []
    shared = f"{_TESTS}common{random.randrange(10**6)}.h"
    for style in random.sample(_HELPERS, helper_count):
        name = f"step{random.randrange(10**6)}"
        declaration, definition, use = (text.replace("@", name.title()) for text in style)
        header = random.choice([shared, shared, f"{_TESTS}{name}.h"])
        declarations.setdefault(header, []).append(declaration)
        includes = [header]
        if uses and random.random() < 0.3:
            declarations[header].append(f"long Through{name}();")
            definition += f"\nlong Through{name}() {{ return {uses.pop()}; }}"
            use += f" + Through{name}()"
            includes = list(declarations)
        files[f"{_TESTS}{name}.cc"] = _source(audience, includes, definition)
        uses.append(use)
    for header, lines in declarations.items():
        files[header] = "#pragma once\n" + _source(audience, [], "\n".join(lines))
    key = f"std::to_string({' + '.join(uses)})"
    test = (f'LAB_TEST(Kv{stage}, Zz{audience}Keys, 5, "A new server has no keys") {{\n'
            "  KvService service(world, {});\n"
            f"  service.CheckGet(0, {key}, {{.outcome = KvService::Outcome::kNoKey}});\n}}")
    includes = ["tests/harness/registry.h", f"{_TESTS}kv_service.h", *declarations]
    return files | {f"{_TESTS}kv_{stage.lower()}_{kind}_test.cc": _source(audience, includes, test)}
