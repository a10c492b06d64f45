# Part of Raftlab, under the MIT License (see LICENSE).
"""The lab of selftest/tree/new_lab/ with a second stage, 0B. All that only 0B has contains the word "product"."""

import json

from handout.files import Files, read_text
from handout.labs import ROOT

_PRODUCT = '#include "toy/sum.h"\n\nint toy::Product() {\n  %s\n}\n'
_CALL = "  toy::Product();  // [0B]\n"
_TEST = '#include "tests/harness/registry.h"\nLAB_TEST(Toy0B, Product, 1, "Any") {}\n'
_MARKED = """// LAB_GUIDE begin
// A hint.
// LAB_GUIDE end
// LAB_STAFF begin
// For the staff.
// LAB_STAFF end
"""


def lab_with_two_stages() -> Files:
    top = ROOT / "selftest/tree/new_lab"
    files = {path.relative_to(top).as_posix(): read_text(path) for path in top.rglob("*") if path.is_file()}
    manifest = json.loads(files["toy/lab.json"])
    manifest["stages"].append({"name": "0B", "title": "A product", "share": 100, "edited": ["product.cc"]})
    files["toy/sum.h"] = files["toy/sum.h"].replace("AddReply Add(", "int Product();  // [0B]\nAddReply Add(")
    files["toy/program.cc"] = files["toy/program.cc"].replace("  labrpc::Serve(", _CALL + "  labrpc::Serve(")
    files["handout/skeletons/toy/sum.cc"] += _MARKED
    return files | {"toy/lab.json": json.dumps(manifest), "toy/product.cc": _PRODUCT % "return 2 * 3 * 5 * 7 * 11;",
                    "handout/skeletons/toy/product.cc": _PRODUCT % "return 0;", "handout/pages/0B.md": "# A product\n",
                    "tests/toy/toy_0b_test.cc": _TEST}
