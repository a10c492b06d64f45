// Part of Raftlab, under the MIT License (see LICENSE).
//
// The grader recognises the skeleton of every stage, guided or bare.

#include "grading/model/runner_names.h"
#include "runner/solution/outline.h"
#include "runner/solution/source_set.h"
#include "runner/system/files.h"
#include "selftest/grading/submissions/intake_fixture.h"

namespace grading {
namespace {

class SkeletonsTest : public IntakeFixture {
 protected:
  static std::string TextOf(const std::string& root, const std::string& path) {
    return ReadFileBelow(root, path, 1 << 20).value_or("");
  }
  const std::vector<Lab> labs_ = *LoadLabs(RAFTLAB_SOURCE_DIR);
};

TEST_F(SkeletonsTest, EachStageIsAPartOfTheWhole) {
  Write("cut.py", R"(
import pathlib
from handout import cut, labs
for lab in labs.load_labs():
    for stage in lab.stages:
        for bare in (False, True):
            for path, text in cut.skeleton_of(lab, stage, bare).items():
                file = pathlib.Path(f"cut/{stage}-{bare}/{path}")
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(text)
)");
  Bash("PYTHONPATH=\"" RAFTLAB_SOURCE_DIR "\" python3 -B cut.py");
  int files = 0;
  for (const auto& tree : std::filesystem::directory_iterator(folder_ / "cut")) {
    for (const Lab& lab : labs_) {
      for (const std::string& path : lab.SolutionPaths(tree.path())) {
        const auto whole = ReadSkeleton(RAFTLAB_SOURCE_DIR, path);
        ASSERT_TRUE(whole.ok()) << whole.status();
        EXPECT_TRUE(IsPartOf(TextOf(tree.path(), path), *whole)) << tree.path() / path;
        ++files;
      }
    }
  }
  EXPECT_GT(files, 100);
}

TEST_F(SkeletonsTest, WorkIsNoPartOfIt) {
  const std::string stubs = "bool A() { return false; }\nbool B() { return true; }";
  EXPECT_TRUE(IsPartOf("bool B()\r\n{ // mine\r\n  return true;\r\n}", stubs));
  EXPECT_FALSE(IsPartOf("bool A() { return true; }\nbool B() { return true; }", stubs));
  EXPECT_FALSE(IsPartOf("bool B() { return a_; }", stubs));
  EXPECT_FALSE(IsPartOf("", stubs));
}

TEST_F(SkeletonsTest, ALabMayHaveItBesideTheSolution) {
  Write("toy/sum.cc",
        "a\n#if LAB_SOLUTION\n#ifdef X\nsecret\n#else\nsecret\n#endif\n#else  // stub\nb\n#endif\n"
        "#if !LAB_SOLUTION\nc\n#else\nsecret\n#endif\n#if Y\nd\n#endif\n");
  EXPECT_EQ(ReadSkeleton(folder_, "toy/sum.cc").value_or(""), "a\nb\nc\n#if Y\nd\n#endif\n");
}

}  // namespace
}  // namespace grading
