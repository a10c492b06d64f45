// Part of Raftlab, under the MIT License (see LICENSE).
//
// Builds solutions of several files. Without a working bubblewrap, the tests are skipped.

#include "selftest/grading/submissions/build_fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class SplitBuildTest : public BuildFixture {
 protected:
  void SetUp() override {
    BuildFixture::SetUp();
    request_.source_set.sources = {};
    Write("raft/raft.h", "#pragma once\nstruct Raft { const char* A(); const char* B(); };\n");
  }
  void WriteSource(const std::string& name, const std::string& code) {
    Write("raft/" + name, "#include \"raft/raft.h\"\n" + code);
    if (name != "raft.cc") request_.added.insert("raft/" + name);
  }
  static constexpr char kCallsB[] = "const char* Raft::A() { return B(); }";
};

TEST_F(SplitBuildTest, StrayFilesHaveNoEffect) {
  WriteSource("raft.cc", "const char* Raft::A() { return \"the work\"; }");
  WriteSource("backup.cc", "const char* Raft::A() { return \"the backup\"; }");
  WriteSource("main.cc", "int main() { return puts(\"an experiment\"); }");
  WriteSource("notes.h", "no C++");
  WriteSource("my_test.cc", "no C++");
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  EXPECT_EQ(build.unused, request_.added);
  EXPECT_THAT(Texts(build), Contains("raft/main.cc was left out: no other file needs it."));
  EXPECT_THAT(Library(), AllOf(HasSubstr("the work"), Not(HasSubstr("the backup")),
                               Not(HasSubstr("an experiment"))));
}

// In one unit, the second file would call the first file's function.
TEST_F(SplitBuildTest, LocalNamesStayLocal) {
  WriteSource("raft.cc", absl::StrCat("static auto Name(int) { return \"wrong\"; }", kCallsB));
  WriteSource("b.cpp",
              "static auto Name(long) { return \"right\"; }\n"
              "const char* Raft::B() {\n#include \"raft/b.inc\"\n}");
  Write("raft/b.inc", "return Name(1);");
  request_.added.insert("raft/b.inc");
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  EXPECT_THAT(build.unused, IsEmpty());
  EXPECT_THAT(Library(), AllOf(HasSubstr("right"), Not(HasSubstr("wrong"))));
}

TEST_F(SplitBuildTest, AnErrorInAUnitNamesItsSource) {
  WriteSource("raft.cc", kCallsB);
  WriteSource("b.cc", "const char* Raft::B() { return x; }");
  const StudentBuild build = Build();
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_THAT(build.outcome.output, AllOf(HasSubstr("raft/b.cc:2:"), Not(HasSubstr("unit"))));
  EXPECT_THAT(build.outcome.output, Not(HasSubstr("no file defines")));
}

TEST_F(SplitBuildTest, AFunctionWithoutADefinitionIsNamed) {
  WriteSource("raft.cc", kCallsB);
  const StudentBuild build = Build();
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_THAT(Texts(build), ElementsAre("It does not build: no file defines Raft::B()."));
}

TEST_F(SplitBuildTest, RivalsAskForALook) {
  WriteSource("raft.cc", kCallsB);
  WriteSource("b.cc", "const char* Raft::B() { return \"one\"; }");
  WriteSource("b2.cc", "const char* Raft::B() { return \"two\"; }");
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  EXPECT_EQ(build.findings.at(0).kind, "ambiguous");
  EXPECT_THAT(build.findings[0].text, HasSubstr("both raft/b.cc and raft/b2.cc define Raft::B()"));
}

TEST_F(SplitBuildTest, RivalsAskForALookIfOneDoesNotCompile) {
  WriteSource("raft.cc", kCallsB);
  WriteSource("b.cc", "const char* Raft::B() { return \"new\" }");
  WriteSource("b_old.cc", "const char* Raft::B() { return \"old\"; }");
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  EXPECT_EQ(build.findings.at(0).kind, "ambiguous");
  EXPECT_THAT(build.findings[0].text, HasSubstr("raft/b.cc does not compile, so raft/b_old.cc"));
}

TEST_F(SplitBuildTest, StrayErrorsDoNotHideAMissingFunction) {
  WriteSource("raft.cc", kCallsB);
  WriteSource("notes.cc", "no C++");
  EXPECT_THAT(Build().outcome.output, HasSubstr("no file defines Raft::B()"));
}

TEST_F(SplitBuildTest, FilesThatTheCompilerDoesNotListAreKept) {
  for (const char* name : {"one.h", "twin.h", "probed.h", "stray.h"})
    WriteSource(name, "#pragma once\n");
  WriteSource("raft.cc",
              "#include \"one.h\"\n#include \"twin.h\"\n#if __has_include(\"probed.h\")\n#endif\n");
  EXPECT_THAT(Build().unused, ElementsAre("raft/stray.h"));
}

TEST_F(SplitBuildTest, TheWorkComesBeforeUntouchedStubs) {
  WriteSource("raft.cc", kCallsB);
  Write("raft/b.cc", "#include \"raft/raft.h\"\nconst char* Raft::B() { return \"a stub\"; }");
  request_.untouched = {"raft/b.cc"};
  WriteSource("mine.cc", "const char* Raft::B() { return \"the work\"; }");
  EXPECT_TRUE(Build().outcome.ok);
  EXPECT_THAT(Library(), AllOf(HasSubstr("the work"), Not(HasSubstr("a stub"))));
}

// Neither its other parameter name nor its other headers hide the rival.
TEST_F(SplitBuildTest, TheWorkAlsoComesBeforeAStubThatCouldJoinAUnit) {
  WriteSource("raft.cc", kCallsB);
  Write("raft/b.cc", "#include \"raft/raft.h\"\nconst char* Raft::B() { return \"a stub\"; }");
  request_.untouched = {"raft/b.cc"};
  WriteSource("src/mine.cc", "const char* Raft::B(void) { return \"the work\"; }");
  EXPECT_TRUE(Build().outcome.ok);
  EXPECT_THAT(Library(), AllOf(HasSubstr("the work"), Not(HasSubstr("a stub"))));
}

TEST_F(SplitBuildTest, TheLimitCountsTheFilesThatWereRead) {
  std::string includes;
  for (int i = 0; i < 63; ++i) {
    Write(absl::StrCat("raft/part", i, ".h"), "");
    absl::StrAppend(&includes, "#include \"part", i, ".h\"\n");
  }
  WriteSource("raft.cc", includes);
  EXPECT_THAT(
      Texts(Build()),
      ElementsAre(HasSubstr("raft/ has 65 C++ files that are not given, and the limit is 64")));
}

TEST_F(SplitBuildTest, AnAssertionThatDoesNotCompileFailsTheBuild) {
  WriteSource("raft.cc", kCallsB);
  WriteSource("b.cc", "const char* Raft::B() { assert(renamed); return \"\"; }");
  const StudentBuild build = Build();
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_EQ(build.broken, "raft/b.cc");
  EXPECT_THAT(build.outcome.output, AllOf(HasSubstr("raft/b.cc:2:"), HasSubstr("renamed")));
}

}  // namespace
}  // namespace grading
