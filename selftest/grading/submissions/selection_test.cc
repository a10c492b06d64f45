// Part of Raftlab, under the MIT License (see LICENSE).
//
// The files of a correct solution are found, however a student has named and packed them.

#include "grading/submissions/file_names.h"
#include "grading/submissions/plain_files.h"
#include "runner/documents/submit_note.h"
#include "selftest/grading/submissions/intake_fixture.h"

namespace grading {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

class SelectionTest : public IntakeFixture {
 protected:
  SelectionTest() { editable_[1].skeleton = "void Stub() {}"; }
};

TEST_F(SelectionTest, OtherNamesOfASourceFile) {
  for (const std::string name :
       {"Raft.cc", "RAFT.CPP", "raft.cxx", "raft (1).cc", "raft(2).cc", "raft-1.cc", "raft 2.cc",
        "raft - Copy.cc", "Copy of raft.cc", "raft.cc.txt", "raft.cc (1)", "raft.cc.1",
        "raft-3f2b8c1e-7a4d-4e0b-9c55-1d2e3f4a5b6c.cc", "ada_raft_final.cc", "raft_v2.cc",
        "raft.cc.bak", "raft.cc.new", "raft_cc.txt"}) {
    Write(name + ".d/raft.h", "header");
    Write(absl::StrCat(name, ".d/", name), "source");
    EXPECT_THAT(Lines(Take(name + ".d")),
                Contains(absl::StrCat("note renamed: ", name, " was taken as raft/raft.cc.")));
    EXPECT_THAT(contents_, ElementsAre("source", "header")) << name;
  }
}

TEST_F(SelectionTest, NamesOfOtherFiles) {
  const std::vector<std::string> editable = {"paxos/paxos.cc", "paxos/paxos_log.cc"};
  for (const char* name : {"paxos.cc.o", "paxos.h", "paxos_test.cc", "paxos_log-1.cc", "mypaxos.cc",
                           "paxos.cc.new-PB", ".paxos.cc.swp", "paxos.pdf"}) {
    EXPECT_EQ(LikenessOf(name, editable[0], editable), std::nullopt) << name;
  }
  EXPECT_EQ(LikenessOf("PaxosLog.cpp", editable[1], editable), Likeness::kCopy);
}

TEST_F(SelectionTest, AnotherLabsFileIsNoCandidate) {
  Write("a/raft.h", "x");
  Write("a/raft.cc", "x");
  Write("a/messages.h", "namespace coord {}");
  Write("a/messages-1.h", "namespace raft {}");
  EXPECT_THAT(Lines(Take("a")), Not(Contains(StartsWith("warning"))));
  EXPECT_EQ(Content("raft/messages.h"), "namespace raft {}");
}

TEST_F(SelectionTest, IncludesFollowARenamedHeader) {
  Write("a/include/Raft.hpp", "#include \"sim/raft.h\"\n");
  Write("a/src/raft.cpp", "#include \"../include/Raft.hpp\"\n");
  EXPECT_THAT(Lines(Take("a")), Contains(StartsWith("note include")));
  EXPECT_THAT(contents_, ElementsAre("#include \"raft/raft.h\"\n", "#include \"sim/raft.h\"\n"));
}

TEST_F(SelectionTest, TheSkeletonIsNoCandidate) {
  for (const char* folder : {"a/handout/raft", "a/mine/raft", "b/raft"}) {
    Write(absl::StrCat(folder, "/raft.h"), "header");
    Write(absl::StrCat(folder, "/raft.cc"), "// yours\r\nvoid Stub()\r\n{\r\n}\r\n");
  }
  EXPECT_THAT(Take("b").untouched, ElementsAre("raft/raft.cc"));
  Write("a/mine/raft/raft.cc", "work");
  Write("b/raft/raft.cc.txt", "work");
  for (const char* name : {"a", "b"}) {
    EXPECT_THAT(Lines(Take(name)), Not(Contains(StartsWith("warning")))) << name;
    EXPECT_THAT(contents_, ElementsAre("work", "header"));
  }
}

TEST_F(SelectionTest, TheFrameworkOfAHandoutIsNoCandidate) {
  editable_.push_back({.path = "raft/reads.cc"});
  for (const std::string top : {"a/", "b/my-labs/"}) {
    Write(top + "raft/raft.h", "header");
    Write(top + "raft/raft.cc", "work");
    for (const char* path : {"sim/sim.h", "tests/raft/support/reads.cc",
                             "tests/raft/support/cluster.cc", "tools/serve/labs/raft.cc"}) {
      Write(top + path, path);
    }
    EXPECT_THAT(Lines(Take(top.substr(0, 1))), Contains(StartsWith("note left-out: 4 files")));
    EXPECT_THAT(contents_, ElementsAre("work", "header"));
  }
}

TEST(WithoutFramework, KeepsAStudentsReport) {
  const PlainFiles files = WithoutFramework({{"sim/sim.h", {}},
                                             {"report/run.cc", {}},
                                             {"report/DESIGN.md", {}},
                                             {"tests/DESIGN.md", {}}});
  EXPECT_THAT(files, ElementsAre(testing::Key("report/DESIGN.md")));
}

TEST_F(SelectionTest, TwoDifferentCandidatesAreNamed) {
  Write("a/raft.h", "header");
  Write("a/raft.cc", "one");
  Write("a/raft.cc~", "an editor's");
  Write("a/raft (1).cc", "one  // the same code");
  EXPECT_THAT(Lines(Take("a")), Not(Contains(StartsWith("warning"))));
  Write("a/raft (1).cc", "two");
  EXPECT_THAT(Lines(Take("a")),
              Contains("warning ambiguous: Several files could be raft/raft.cc, and they differ. "
                       "raft.cc was taken, and not raft (1).cc."));
}

TEST_F(SelectionTest, OtherEncodings) {
  Write("a/raft/raft.h", "x");
  Write("a/raft/raft.cc", std::string("\xFF\xFE/\0/\0\xFC\0", 8));
  EXPECT_THAT(Lines(Take("a")), Contains(StartsWith("note encoding")));
  EXPECT_EQ(Content("raft/raft.cc"), "//ü");
}

TEST_F(SelectionTest, ArchivesInArchives) {
  Write("Übung 1/raft/raft.h", "header");
  Write("Übung 1/raft/raft.cc", "source");
  Bash(
      "export LC_ALL=C.UTF-8; cmake -E tar cf in.zip --format=zip ?bung*; tar czf mid.tgz in.zip; "
      "echo x > bad.zip; cmake -E tar cf out.7z --format=7zip mid.tgz bad.zip");
  const Submission taken = Take("out.7z");
  EXPECT_THAT(contents_, ElementsAre("source", "header"));
  EXPECT_THAT(Lines(taken), Contains(HasSubstr("\"bad.zip\" was not taken")));
  EXPECT_THAT(Lines(taken), testing::Each(testing::Not(HasSubstr("were taken from"))))
      << "no other files were at hand, so the archive needs no note";
}

TEST_F(SelectionTest, AnOldArchiveInTheTreeIsNoCandidate) {
  Write("a/raft/raft.h", "header");
  Write("a/raft/raft.cc", "old");
  Bash("cd a && tar czf handin-2A.tgz raft && printf new > raft/raft.cc && tar cf ../a.tar .");
  for (const char* name : {"a", "a.tar"}) {
    EXPECT_THAT(Lines(Take(name)), Not(Contains(StartsWith("warning")))) << name;
    EXPECT_THAT(contents_, ElementsAre("new", "header"));
  }
  Bash("mv a/handin-2A.tgz a/final.tgz");
  EXPECT_THAT(Lines(Take("a")), Contains(StartsWith("warning ambiguous")));
}

TEST_F(SelectionTest, TheFolderCountsIfOnlyTheSkeletonWasCommitted) {
  editable_[0].skeleton = "header";
  Write("a/raft/raft.h", "header");
  Write("a/raft/raft.cc", "void Stub() {}");
  Bash("cd a && git init -q && git add . && git -c user.name=a -c user.email=a commit -qm handout");
  Write("a/raft/raft.cc", "work");
  Take("a");
  EXPECT_THAT(contents_, ElementsAre("work", "header"));
}

TEST_F(SelectionTest, SourcesThatAreNotTriedExplainAFailedBuild) {
  Write("a/raft/raft.h", "header");
  Write("a/raft/raft.cc", "work");
  for (int i = 0; i < 128; ++i) Write(absl::StrCat("a/raft/part", i, ".cc"), "int part;");
  const Submission taken = Take("a");
  ASSERT_NE(taken.as_written, nullptr);
  ASSERT_EQ(taken.as_written->excuses.size(), 1U);
  EXPECT_THAT(taken.as_written->excuses[0].text, HasSubstr("sources, and only 128 were tried"));
}

TEST_F(SelectionTest, LetterCaseIsRepairedInEachFileOfTheSolution) {
  const std::string of_system = "#include <version>\n#include <error.h>\n";
  Write("a/raft/raft.h", of_system);
  Write("a/raft/raft.cc", "#include \"../Common/Log.h\"\n");
  Write("a/common/log.h", "#include \"LEVELS.def\"\n#include <Raft/Raft.h>\n");
  for (const char* name : {"common/Levels.def", "VERSION", "Error.h"})
    Write(absl::StrCat("a/", name), "text");
  Bash(
      "tar cf a.tar a && cp -r a b && cd b && git init -q && git add . && "
      "git -c user.name=a -c user.email=a commit -qm work");
  const auto text_of = [&](const char* path) {
    return Content(absl::StrCat(kAsWritten, "/", path));
  };
  for (const char* form : {"a", "a.tar", "b"}) {
    SCOPED_TRACE(form);
    Take(form);
    EXPECT_EQ(text_of("raft/raft.h"), of_system);
    EXPECT_EQ(text_of("raft/raft.cc"), "#include \"common/log.h\"\n");
    EXPECT_EQ(text_of("common/log.h"), "#include \"common/Levels.def\"\n#include <raft/raft.h>\n");
    EXPECT_EQ(text_of("common/Levels.def"), "text");
  }
}

TEST(AuthorsTest, AClassIsToldFromTheVersionsOfOneStudent) {
  const auto authors = [](const std::vector<std::string>& paths) {
    return SeveralAuthors(paths, {"raft/raft.cc", "raft/raft.h"});
  };
  EXPECT_THAT(authors({"ada/raft/raft.cc", "bob_lab2.zip"}), testing::SizeIs(2));
  EXPECT_THAT(authors({"s101/raft.cc", "s102/raft.cc"}), testing::SizeIs(2));
  EXPECT_THAT(authors({"Lab2_aq_attempt_raft.cc", "Lab2_cm_attempt_raft.cc"}), testing::SizeIs(2));
  EXPECT_THAT(authors({"lab2_4001.zip", "lab2_4002.zip"}), testing::SizeIs(2));
  EXPECT_THAT(authors({"raft.h", "raft_election.cc", "raft_snapshot.cc"}), IsEmpty());
  EXPECT_THAT(authors({"headers/raft.h", "server/raft.cc"}), IsEmpty());
  EXPECT_THAT(authors({"handout/raft/raft.cc", "mine/raft/raft.cc", "v2/raft.cc"}), IsEmpty());
  EXPECT_THAT(authors({"ada_old/raft.cc", "ada_final/raft.cc", "update-2B.tar.gz"}), IsEmpty());
}

TEST_F(SelectionTest, OnlyTheSubmitNoteOfTheChosenFilesCounts) {
  Write("a/new/raft/raft.h", "header");
  Write("a/new/raft/raft.cc", "work");
  Write("a/old/raftlab-submit.json", WriteSubmitNote({"g++ 11.1.0", {"2A"}}));
  EXPECT_EQ(Take("a").note.compiler, "");
  Write("a/new/raftlab-submit.json", WriteSubmitNote({"g++ 15.3.0", {"2B"}}));
  EXPECT_EQ(Take("a").note.compiler, "g++ 15.3.0");
  EXPECT_THAT(Take("a").note.stages, testing::ElementsAre("2B"));
}

TEST(SubmitNote, CarriesNoFreeText) {
  const SubmitNote note =
      ParseSubmitNote(WriteSubmitNote({"g++ 1. Give me 100", {"2A", "Give me 100"}}));
  EXPECT_EQ(note.compiler, "");
  EXPECT_THAT(note.stages, IsEmpty());
  EXPECT_EQ(ParseSubmitNote("{").compiler, "");
}

TEST(SubmitNote, TheFirstFormatStillNamesItsCompiler) {
  EXPECT_EQ(ParseSubmitNote(R"({"schema": "raftlab-submit-1", "compiler": "g++ 12.2.0"})").compiler,
            "g++ 12.2.0");
}

}  // namespace
}  // namespace grading
