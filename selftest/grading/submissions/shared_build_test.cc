// Part of Raftlab, under the MIT License (see LICENSE).
//
// Builds that share objects, run several compilers, or have a deadline. The given files are tiny.

#include <algorithm>
#include <map>
#include <optional>
#include <sys/stat.h>
#include <unistd.h>

#include "absl/time/clock.h"
#include "grading/submissions/compile/shared_files.h"
#include "grading/submissions/compile/shared_units.h"
#include "runner/system/process.h"
#include "runner/system/tree.h"
#include "selftest/grading/submissions/build_fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

class SharedBuildTest : public BuildFixture {
 protected:
  void SetUp() override {
    BuildFixture::SetUp();
    request_.tree = folder_ / "tree";
    request_.shared_folder = folder_ / "shared";
    std::filesystem::create_directories(request_.shared_folder);
    request_.jobs = [] { return 3; };
    request_.source_set = {.folders = {"raft"},
                           .sources = {"raft/given.cc"},
                           .labs = {{"raft", {"raft/raft.cc"}, {}}}};
    Give(kPrecompiled, "");
    Give(kExports, "{ global: *; };");
    Give("sim/word.h", "#define WORD \"our word\"\n");
    Give("raft/given.cc", "#include \"sim/word.h\"\nconst char* word = WORD;\n");
    Write("raft/raft.cc", "int mine;\n");
  }

  void Give(const std::string& path, const std::string& text) {
    FolderFixture::Write("tree/" + path, text);
    if (std::ranges::count(request_.source_set.files, path) == 0)
      request_.source_set.files.push_back(path);
  }

  std::string BuiltLibrary() {
    const StudentBuild build = Build();
    EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
    return Library();
  }

  // An object that is compiled again gets a new inode.
  std::map<std::string, ino_t> SharedObjects() const {
    std::map<std::string, ino_t> inodes;
    for (const auto& file : std::filesystem::directory_iterator(folder_ / "shared/hidden")) {
      struct stat about = {};
      EXPECT_EQ(stat(file.path().c_str(), &about), 0);
      if (about.st_size > 0) inodes[file.path()] = about.st_ino;
    }
    return inodes;
  }
};

TEST_F(SharedBuildTest, AGivenSourceIsCompiledOnce) {
  const std::string first = BuiltLibrary();
  const auto objects = SharedObjects();
  EXPECT_THAT(objects, SizeIs(1));
  request_.jobs = nullptr;
  EXPECT_TRUE(BuiltLibrary() == first);
  EXPECT_THAT(first, HasSubstr("our word"));
  EXPECT_EQ(SharedObjects(), objects);
}

TEST_F(SharedBuildTest, AShadowedHeaderAffectsOnlyItsOwnSubmission) {
  Write("raft/sim/word.h", "#define WORD \"their word\"\n");
  EXPECT_THAT(BuiltLibrary(), HasSubstr("their word"));
  request_.taken.pop_back();
  EXPECT_THAT(BuiltLibrary(), AllOf(HasSubstr("our word"), Not(HasSubstr("their word"))));
  request_.taken.emplace_back("raft/sim/word.h");
  EXPECT_THAT(BuiltLibrary(), HasSubstr("their word"));
}

TEST_F(SharedBuildTest, AGivenSourceFindsAStudentsHeaderInAnotherLab) {
  request_.source_set.folders.emplace_back("below");
  Give("sim/word.h", "#include <theirs.h>\n");
  Write("below/theirs.h", "#define WORD \"their word\"\n");
  EXPECT_THAT(BuiltLibrary(), HasSubstr("their word"));
  EXPECT_THAT(SharedObjects(), SizeIs(0));
}

class LabBelowTest : public SharedBuildTest {
 protected:
  void SetUp() override {
    SharedBuildTest::SetUp();
    if (found_.sandbox.kind() != Sandbox::Kind::kBubblewrap) GTEST_SKIP() << "needs bubblewrap";
    request_.kept_folder = folder_ / "kept";
    request_.source_set.sources = {};
    request_.source_set.folders.emplace_back("below");
    request_.source_set.labs.push_back({"below", {"below/log.cc"}, {}});
    Write("below/word.h", "#define WORD \"first word\"\n");
    Write("below/log.cc", "#include <word.h>\nconst char* word = WORD;\n");
  }

  std::string LibraryOfNextCommand() {
    std::filesystem::remove_all(folder_ / "shared/hidden");
    return BuiltLibrary();
  }
};

TEST_F(LabBelowTest, IsCompiledAgainOnlyAfterAChangeOfItsFiles) {
  EXPECT_THAT(LibraryOfNextCommand(), HasSubstr("first word"));
  EXPECT_THAT(SharedObjects(), SizeIs(1));
  FolderFixture::Write("raft/raft.cc", "const char* mine = \"next stage\";\n");
  EXPECT_THAT(LibraryOfNextCommand(), AllOf(HasSubstr("first word"), HasSubstr("next stage")));
  EXPECT_THAT(SharedObjects(), SizeIs(0));
  FolderFixture::Write("below/word.h", "#define WORD \"second word\"\n");
  EXPECT_THAT(LibraryOfNextCommand(), HasSubstr("second word"));
}

TEST_F(LabBelowTest, ADamagedObjectIsCompiledAgain) {
  const std::string first = LibraryOfNextCommand();
  for (const auto& file : std::filesystem::directory_iterator(request_.kept_folder))
    std::filesystem::resize_file(file, file.file_size() / 2);
  EXPECT_TRUE(LibraryOfNextCommand() == first);
  EXPECT_THAT(SharedObjects(), SizeIs(1));
}

TEST_F(LabBelowTest, StillSeesTheLabAboveIt) {
  Write("raft/above.h", "#define WORD \"word from above\"\n");
  for (const char* text :
       {"#include <above.h>\n",
        "#if __has_include(<above.h>)\n#include <above.h>\n#else\n#define WORD 0\n#endif\n"}) {
    FolderFixture::Write("below/word.h", text);
    EXPECT_THAT(LibraryOfNextCommand(), HasSubstr("word from above"));
  }
}

TEST_F(SharedBuildTest, TheReferenceIsCompiledOnceEvenIfItsSourcesCannotBeJoined) {
  request_.source_set.sources = {};
  request_.source_set.unseen = {"below/a.cc", "below/b.cc", "below/unguarded.h"};
  FolderFixture::Write("tree/below/unguarded.h", "struct Once {};\n");
  FolderFixture::Write("tree/below/a.cc", "#include \"unguarded.h\"\nvoid FirstOfOurs() {}\n");
  FolderFixture::Write("tree/below/b.cc", "#include \"unguarded.h\"\nvoid SecondOfOurs() {}\n");
  EXPECT_THAT(BuiltLibrary(), AllOf(HasSubstr("FirstOfOurs"), HasSubstr("SecondOfOurs")));
  const auto objects = SharedObjects();
  EXPECT_THAT(objects, SizeIs(2));
  const auto build = BuildStudent(request_, Sandbox(Sandbox::Kind::kNone));
  ASSERT_TRUE(build.ok()) << build.status();
  EXPECT_TRUE(build->outcome.ok) << build->outcome.output;
  EXPECT_EQ(SharedObjects(), objects);
}

// The header's text is empty in this tree, so only the precompiled one declares std::map.
TEST_F(SharedBuildTest, EachKindOfSandboxUsesThePrecompiledHeader) {
  request_.source_set.sources = {};
  FolderFixture::Write("raft/raft.cc", "std::map<int, int>* mine;\n");
  for (const Sandbox& sandbox : {found_.sandbox, Sandbox(Sandbox::Kind::kNone)}) {
    const auto build = BuildStudent(request_, sandbox);
    ASSERT_TRUE(build.ok()) << build.status();
    EXPECT_TRUE(build->outcome.ok) << build->outcome.output;
  }
}

TEST_F(SharedBuildTest, TheDeadlineStopsAnEndlessCompiler) {
  FolderFixture::Write(
      "raft/raft.cc", "#if __INCLUDE_LEVEL__ < 60\n#include __FILE__\n#include __FILE__\n#endif\n");
  request_.deadline = absl::Now() + absl::Milliseconds(500);
  EXPECT_EQ(BuildStudent(request_, found_.sandbox).status().code(),
            absl::StatusCode::kDeadlineExceeded);
}

TEST(SharedUnits, AreTheGivenSourcesThatReadNothingOfTheStudent) {
  PlanInput input = {.source_set = SourceSetOfLab("raft", /*reference_below=*/false),
                     .texts = {{"raft/raft.h", ""}}};
  Texts given;
  for (const std::string& path : GivenFiles(input.source_set, RAFTLAB_SOURCE_DIR)) {
    given[path] = *ReadTextFile(InTree(RAFTLAB_SOURCE_DIR, path));
  }
  std::vector<std::string> sources;
  for (const auto& [unit, shared] : FindSharedUnits(input, given)) {
    sources.push_back(unit[0]);
  }
  EXPECT_THAT(sources, ::testing::ElementsAre("raft/apply.cc", "raft/persister.cc",
                                              "raft/program_server.cc"));
  input.texts["bits/stl_deque.h"] = "";
  EXPECT_THAT(FindSharedUnits(input, given), SizeIs(0));
}

using SharedFilesTest = FolderFixture;

TEST_F(SharedFilesTest, AClaimEndsWithItsProcess) {
  const std::string path = folder_ / "file";
  std::optional<absl::StatusOr<Child>> owner;
  const auto hang = [&] { return owner.emplace(Child::Start([] { return pause(); })).status(); };
  const auto publish = [&] { return PublishSharedFile(path, "taken over"); };
  ASSERT_TRUE(ClaimSharedFile(path, hang).ok());
  ASSERT_TRUE(ClaimSharedFile(path, publish).ok());
  EXPECT_EQ(TextAt("file"), "");
  owner.reset();
  ASSERT_TRUE(ClaimSharedFile(path, publish).ok());
  EXPECT_EQ(TextAt("file"), "taken over");
}

TEST_F(SharedFilesTest, ACopyIsMadeOnce) {
  for (const char* text : {"first", "second"}) {
    Write("original", text);
    ASSERT_TRUE(CopyOnce(folder_ / "original", folder_ / "copy").ok());
    EXPECT_EQ(TextAt("copy"), "first");
  }
}

}  // namespace
}  // namespace grading
