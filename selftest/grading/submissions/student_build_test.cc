// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compiles students' files. Without a working bubblewrap, the tests are skipped.

#include "grading/submissions/compile/student_build.h"

#include <algorithm>

#include "runner/system/files.h"
#include "selftest/grading/submissions/build_fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class StudentBuildTest : public BuildFixture {
 protected:
  // Hands in all files of the lab's solution below `root`.
  void HandIn(const std::string& root, const std::string& folder) {
    const std::vector<Lab> labs = *LoadLabs(RAFTLAB_SOURCE_DIR);
    const Lab& lab = LabOf(labs, folder + "_tests");
    for (const std::string& path : lab.SolutionPaths(root)) {
      Write(path, ReadFileBelow(root, path, 1 << 20).value_or(""));
      if (std::ranges::count(lab.EditedPaths(), path) == 0) request_.added.insert(path);
    }
  }
};

TEST_F(StudentBuildTest, TheReferenceBuilds) {
  HandIn(RAFTLAB_SOURCE_DIR, "raft");
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  EXPECT_EQ(build.outcome.output, "");
  EXPECT_GT(build.outcome.cpu_seconds, 0);
  EXPECT_THAT(Texts(build), IsEmpty());
  // The library names its sources by their paths in the tree, not by paths of this machine.
  const std::string library = Library();
  EXPECT_THAT(library, HasSubstr("raft/program.cc"));
  EXPECT_EQ(library.find(RAFTLAB_SOURCE_DIR), std::string::npos);
}

// The assembler can copy every readable file into the object, and a server can print it.
TEST_F(StudentBuildTest, AServiceOnTheReferencesRaftSeesNothingOfIt) {
  request_.source_set = SourceSetOfLab("kvraft", /*reference_below=*/true);
  std::erase(request_.source_set.sources, "kvraft/program.cc");
  Write("raft/raft.cc", "#error the student's\n");
  std::string code =
      "#include \"raft/raft.h\"\nauto F(raft::Raft* it) { return it->GetState(); }\n";
  std::vector<std::string> paths = {"raft.unit0.cc", "../objects/0.o", "../objects/0.d",
                                    "../hidden/0.o"};
  paths.insert(paths.end(), request_.source_set.unseen.begin(), request_.source_set.unseen.end());
  for (const std::string& path : paths) {
    const bool is_replaced = path == "raft/raft.h" || path == "raft/messages.h";
    absl::StrAppend(&code, "#if __has_include(\"/build/sources/", path, "\")\n",
                    is_replaced ? "asm(\".incbin \\\"" + path + "\\\"\");" : "#error " + path,
                    "\n#endif\n");
  }
  Write("kvraft/clerk.cc", code);
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  const std::string library = Library();
  for (const std::string& text :
       {*ReadFileBelow(RAFTLAB_SOURCE_DIR, absl::StrCat(kOpaqueFolder, "/raft/raft.h"), 1 << 20),
        *ReadSkeleton(RAFTLAB_SOURCE_DIR, "raft/messages.h")}) {
    EXPECT_NE(library.find(text), std::string::npos) << text;
  }
}

TEST_F(StudentBuildTest, NoFileOfAnyReferenceIsThere) {
  request_.source_set = SourceSetOfLab("shardkv", /*reference_below=*/false);
  request_.source_set.sources = request_.source_set.replaceable = {};
  std::string code;
  const std::vector<Lab> labs = *LoadLabs(RAFTLAB_SOURCE_DIR);
  for (const Lab& lab : labs) {
    for (const std::string& path : lab.SolutionPaths(RAFTLAB_SOURCE_DIR)) {
      absl::StrAppend(&code, "#if __has_include(\"", path, "\")\n#error ", path, "\n#endif\n");
    }
  }
  Write("shardkv/mine.cc", code);
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
}

// Lab 4 is built without the student's lab 3, which may be broken. The skeleton stands in for
// optional files.
TEST_F(StudentBuildTest, ShardsDoNotNeedTheStudentsLab3) {
  request_.source_set = SourceSetOfLab("shardkv", /*reference_below=*/false);
  for (const char* lab : {"raft", "shardkv"}) HandIn(RAFTLAB_SOURCE_DIR "/handout/skeletons", lab);
  std::erase_if(request_.taken, [&](const std::string& path) {
    return std::ranges::count(request_.source_set.replaceable, path) > 0;
  });
  Write("kvraft/kv_server.cc", "#error the student's\n");
  const StudentBuild build = Build();
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  EXPECT_THAT(Library(), HasSubstr("shardkv/program.cc"));
}

TEST_F(StudentBuildTest, AnErrorIsTheCompilersWords) {
  const StudentBuild build = BuildAlone("int f() { return x; }\n");
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_THAT(build.outcome.output,
              AllOf(HasSubstr("raft/raft.cc:1:18: error: 'x' was not declared in this scope"),
                    HasSubstr("The compiler of raft/raft.cc ended with exit code 1.")));
  ASSERT_EQ(build.findings.size(), 1u);
  EXPECT_EQ(build.findings[0].text,
            "It does not build: the compiler of raft/raft.cc ended with exit code 1.");
}

// Students' own builds put the precompiled headers before each file, so #includes may be missing.
TEST_F(StudentBuildTest, AForgottenIncludeIsNoError) {
  const StudentBuild build = BuildAlone("std::map<int, std::string> names;\n");
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
}

TEST_F(StudentBuildTest, MessagesOfTheHandoutAreUsed) {
  const StudentBuild build = BuildAlone(
      "#include \"raft/messages.h\"\n#if !LAB_SOLUTION\n#error\n#endif\n"
      "static_assert(sizeof(raft::AppendEntriesReply) <= 16);\nint x = "
      "raft::RequestVoteArgs().nix;\n");
  EXPECT_THAT(build.outcome.output,
              AllOf(HasSubstr("has no member named 'nix'"),
                    Not(HasSubstr("static assertion failed")), Not(HasSubstr("#error"))));
}

TEST_F(StudentBuildTest, NothingElseCanBeIncluded) {
  std::ofstream(folder_ / "secret.h") << "int hidden_test;\n";
  const StudentBuild build = BuildAlone(absl::StrCat(
      "#include \"", (folder_ / "secret.h").string(), "\"\n", "#include \"", RAFTLAB_SOURCE_DIR,
      "/tests/raft/cluster.h\"\n#include \"tests/raft/cluster.h\"\n#include "
      "\"../../etc/hostname\"\n",
      "#include \"/etc/passwd\"\n#include \"/dev/zero\"\n#include \"/proc/self/environ\"\n"));
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_THAT(build.outcome.output, Not(HasSubstr("hidden_test")));
  int missing = 0;
  for (size_t at = 0; (at = build.outcome.output.find("No such file", at)) != std::string::npos;
       ++at) {
    ++missing;
  }
  // The compiler stops at the first missing file.
  EXPECT_EQ(missing, 1) << build.outcome.output;
}

// Checks each path separately, because the compiler continues after an #error.
TEST_F(StudentBuildTest, NothingElseIsThere) {
  std::ofstream(folder_ / "secret") << "x";
  std::string code;
  for (const std::string& path :
       {(folder_ / "secret").string(), absl::StrCat(RAFTLAB_SOURCE_DIR, "/tests/raft/cluster.h"),
        std::string("tests/raft/cluster.h"), std::string("raft/raft.h"), std::string("/etc/passwd"),
        std::string("/etc/hostname"), std::string("/dev/zero"), std::string("/proc/self/environ"),
        std::string("../objects")}) {
    absl::StrAppend(&code, "#if __has_include(\"", path, "\")\n#error there is ", path,
                    "\n#endif\n");
  }
  const StudentBuild build = BuildAlone(code);
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
}

TEST_F(StudentBuildTest, TheAssemblerSeesNoMore) {
  for (const char* secret : {"/proc/self/environ", "/etc/passwd", RAFTLAB_SOURCE_DIR "/lab"}) {
    request_.taken.clear();
    const StudentBuild build = BuildAlone(absl::StrCat("asm(\".incbin \\\"", secret, "\\\"\");\n"));
    EXPECT_FALSE(build.outcome.ok) << secret;
    EXPECT_THAT(build.outcome.output, HasSubstr("file not found"));
    EXPECT_EQ(build.findings.at(0).text, "The code of raft/raft.cc uses asm, which no Raft does.");
  }
}

TEST_F(StudentBuildTest, ATemplateBombEnds) {
  request_.limits.cpu = absl::Seconds(2);
  const StudentBuild build = BuildAlone(
      "template <int N, long M> struct B { static constexpr long v = B<N - 1, 2 * M>::v + B<N - 1, "
      "2 * M + 1>::v; };\n"
      "template <long M> struct B<0, M> { static constexpr long v = M; };\n"
      "long v = B<30, 0>::v;\n");
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_THAT(build.outcome.output,
              HasSubstr("The compiler of raft/raft.cc used up its 2 s of CPU time."));
  EXPECT_LT(build.outcome.cpu_seconds, 5);
}

TEST_F(StudentBuildTest, AMemoryBombEnds) {
  request_.limits.memory_bytes = int64_t{200} << 20;
  const StudentBuild build = BuildAlone(
      "#include <utility>\ntemplate <long... N> long Sum(std::integer_sequence<long, N...>) "
      "{ return (N + ...); }\nlong v = Sum(std::make_integer_sequence<long, 4000000>());\n");
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_THAT(build.outcome.output, HasSubstr("needed more than 200 MiB of memory"));
}

TEST_F(StudentBuildTest, ALargeObjectEnds) {
  request_.limits.file_bytes = 1 << 20;
  const StudentBuild build = BuildAlone("asm(\".data\\n.zero 40000000\");\n");
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_THAT(build.outcome.output, HasSubstr("raft/raft.cc wrote a file of more than 1 MiB."));
}

// The build also works on a machine without bubblewrap.
TEST_F(StudentBuildTest, BuildsWithoutASandbox) {
  Write("raft/raft.cc", "#include \"raft/messages.h\"\nint x;\n");
  request_.source_set.sources = {};
  const auto build = BuildStudent(request_, Sandbox(Sandbox::Kind::kNone));
  ASSERT_TRUE(build.ok()) << build.status();
  EXPECT_TRUE(build->outcome.ok) << build->outcome.output;
}

TEST_F(StudentBuildTest, OutputIsCut) {
  request_.limits.output_bytes = 2000;
  std::string code;
  for (int i = 0; i < 300; ++i) absl::StrAppend(&code, "int f", i, "() { return x; }\n");
  const StudentBuild build = BuildAlone(code);
  EXPECT_FALSE(build.outcome.ok);
  EXPECT_LT(build.outcome.output.size(), 2200u);
  EXPECT_THAT(build.outcome.output, HasSubstr("(The rest was cut.)\nThe compiler of"));
}

TEST_F(StudentBuildTest, SymbolsAreLookedAt) {
  const StudentBuild build = BuildAlone(
      "#include <unistd.h>\n#define CALL _##exit\nint clock_gettime(clockid_t, timespec*) noexcept "
      "{\n"
      "  CALL(0);\n  return 0;\n}\n");
  EXPECT_TRUE(build.outcome.ok) << build.outcome.output;
  EXPECT_THAT(Texts(build),
              ElementsAre("The code of raft/raft.cc calls _exit, which no Raft does.",
                          "The code of raft/raft.cc replaces clock_gettime, which no Raft does."));
}

TEST_F(StudentBuildTest, OurFaultIsNotTheStudents) {
  request_.tree = folder_ / "nowhere";
  Write("raft/raft.cc", "");
  const auto build = BuildStudent(request_, found_.sandbox);
  EXPECT_THAT(build.status().message(), HasSubstr("cannot read"));
}

TEST(StudentBuild, KnowsItsCompiler) { EXPECT_THAT(CompilerVersion(), HasSubstr(".")); }

}  // namespace
}  // namespace grading
