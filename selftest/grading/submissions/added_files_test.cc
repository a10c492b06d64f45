// Part of Raftlab, under the MIT License (see LICENSE).
//
// Students add, split and remove files. Intake takes those that the build may need.

#include "selftest/grading/submissions/intake_fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

class AddedFilesTest : public IntakeFixture {
 protected:
  AddedFilesTest() {
    Write("a/raft/raft.h", "class Raft {};");
    Write("a/raft/raft.cc", "void Raft::Start() {}");
  }
  static auto HasNoWarning() {
    return AllOf(Not(Contains(StartsWith("warning"))), Not(Contains(StartsWith("error"))));
  }
};

TEST_F(AddedFilesTest, EachFormOfSubmissionBringsThem) {
  for (const std::string name : {"vote.cpp", "timer.hpp", "table.inc"})
    Write("a/raft/" + name, name);
  Write("a/raft/notes.md", "x");
  Bash(
      "tar cf a.tar a && mkdir packed && tar czf packed/in.tgz a && cp -r a git && cd git && "
      "git init -q && git add . && git -c user.name=a -c user.email=a commit -qm all && "
      "git bundle create -q ../a.bundle HEAD");
  for (const char* form : {"a", "a.tar", "packed", "git", "a.bundle"}) {
    const Submission taken = Take(form);
    EXPECT_THAT(taken.added, ElementsAre("raft/table.inc", "raft/timer.hpp", "raft/vote.cpp"))
        << form;
    EXPECT_EQ(Content("raft/vote.cpp"), "vote.cpp");
    EXPECT_THAT(Lines(taken), AllOf(HasNoWarning(), Contains(HasSubstr("notes.md")))) << form;
  }
}

TEST_F(AddedFilesTest, InAFlatUploadASimilarNameIsAPartOrAnOldCopy) {
  Write("flat/raft.h", "class Raft {};");
  Write("flat/raft.cc", "#include \"raft_log.h\"\nvoid Raft::Start() {}");
  Write("flat/raft_log.h", "struct Log {};");
  Write("flat/raft_vote.cc", "void Raft::Vote() {}");
  Write("flat/raft2.cc", "void Raft::Apply() {}");
  const Submission parts = Take("flat");
  EXPECT_THAT(parts.added, ElementsAre("raft/raft2.cc", "raft/raft_log.h", "raft/raft_vote.cc"));
  EXPECT_THAT(Lines(parts), HasNoWarning());
  Write("flat/raft_old.cc", "void Raft::Start() { Old(); }");
  Write("flat/raft copy.cc", "void Raft::Start() {}");
  const Submission rivals = Take("flat");
  EXPECT_EQ(rivals.digest, parts.digest);
  EXPECT_THAT(Lines(rivals), Contains(HasSubstr("not raft copy.cc, raft_old.cc.")));
}

TEST_F(AddedFilesTest, AListedFileInItsPlaceHasNoRival) {
  Write("a/raft/timers/raft.cpp", "int NextTimeout() {}");
  Write("a/raft/raft copy.cc", "void Raft::Start() { Old(); }");
  Write("a/raft/old/raft.cc", "void Raft::Start() { Older(); }");
  Write("a/raft/Raft.hpp", "class Other {};");
  const Submission taken = Take("a");
  EXPECT_THAT(taken.added,
              ElementsAre("raft/Raft.hpp", "raft/raft copy.cc", "raft/timers/raft.cpp"));
  EXPECT_EQ(Content("raft/raft.cc"), "void Raft::Start() {}");
  EXPECT_THAT(Lines(taken), HasNoWarning());
}

TEST_F(AddedFilesTest, ACorrectionBesideTheLabNeedsALookUnlessThisIsAWorkspace) {
  Write("a/raft.cc", "void Raft::Start() { Corrected(); }");
  EXPECT_THAT(Lines(Take("a")), Contains(StartsWith("warning ambiguous")));
  Write("a/raftlab.json", "{}");
  EXPECT_THAT(Lines(Take("a")), HasNoWarning());
  EXPECT_EQ(Content("raft/raft.cc"), "void Raft::Start() {}");
}

TEST_F(AddedFilesTest, InItsPlaceOnlyAMissingFileIsGuessed) {
  Bash("mv a/raft/raft.cc a/raft.cc");
  Write("a/raft/raft.h", "#include \"raft/messages.h\"\n#include \"timer.h\"");
  Write("a/raft/messages-1.h", "struct Vote {};");
  Write("a/raft/timer-1.h", "struct Timer {};");
  const Submission taken = Take("a");
  EXPECT_TRUE(taken.complete);
  EXPECT_THAT(Paths(taken),
              ElementsAre("raft/messages.h", "raft/raft.cc", "raft/raft.h", "raft/timer.h"));
}

TEST_F(AddedFilesTest, SubfoldersKeepTheirPaths) {
  const std::string source =
      "#include \"net/messages.h\"\n#include <util/raft_log.h>\nvoid Raft::Start() {}";
  Write("a/raft/raft.cc", source);
  Write("a/raft/messages.h", "struct Vote {};");
  Write("a/raft/net/messages.h", "struct Packet {};");
  Write("a/raft/util/raft_log.h", "struct Log {};");
  Write("a/raft/util/deep/timer.cc", "void Tick() {}");
  Write("a/raft/old/raft.cc", source);
  Write("a/raft/sim/sim.h", "#error it would hide a given header");
  const Submission taken = Take("a");
  EXPECT_THAT(taken.added, ElementsAre("raft/net/messages.h", "raft/util/deep/timer.cc",
                                       "raft/util/raft_log.h"));
  EXPECT_EQ(Content("raft/raft.cc"), source);
  EXPECT_EQ(Content("raft/messages.h"), "struct Vote {};");
  EXPECT_THAT(Lines(taken), HasNoWarning());
}

TEST_F(AddedFilesTest, ASimilarHeaderTakesNoIncludeFromAGivenOneOrALibrary) {
  const std::string source =
      "#include \"raft/persister.h\"\n#include \"persister.h\"\n#include \"absl/log/log.h\"\n"
      "void Raft::Start() {}";
  Write("a/raft/raft.cc", source);
  Write("a/raft/Persister.h", "struct Saved {};");
  Write("a/raft/log/log.h", "struct Log {};");
  EXPECT_THAT(Take("a").added, ElementsAre("raft/Persister.h", "raft/log/log.h"));
  EXPECT_EQ(Content("raft/raft.cc"), source);
}

TEST_F(AddedFilesTest, ASimilarHeaderTakesNoIncludeFromTheSystem) {
  const std::string source =
      "#include \"math.h\"\n#include \"raft/Math.h\"\n"
      "#include \"sys/time.h\"\n#include \"sys/Time.h\"\nvoid Raft::Start() {}";
  Write("a/raft/raft.cc", source);
  Write("a/raft/Math.h", "struct Median {};");
  Write("a/raft/sys/Time.h", "struct Deadline {};");
  EXPECT_THAT(Take("a").added, ElementsAre("raft/Math.h", "raft/sys/Time.h"));
  EXPECT_EQ(Content("raft/raft.cc"), source);
}

TEST_F(AddedFilesTest, ASimilarHeaderTakesNoIncludeFromAnotherLab) {
  editable_.push_back({.path = "kvraft/clerk.h"});
  const std::string source = "#include \"timer.h\"\n#include \"Timer.h\"\nclass Clerk {};";
  Write("a/kvraft/clerk.h", source);
  Write("a/kvraft/Timer.h", "struct RetryTimer {};");
  Write("a/raft/timer.h", "struct Timer {};");
  EXPECT_THAT(Take("a").added, ElementsAre("kvraft/Timer.h", "raft/timer.h"));
  EXPECT_EQ(Content("kvraft/clerk.h"), source);
}

TEST_F(AddedFilesTest, IncludesFromADiskThatIgnoresCaseFindTheirHeaders) {
  Write("a/raft/raft.cc", "#include \"math.h\"\n#include \"timer.h\"\nvoid Raft::Start() {}");
  Write("a/raft/Math.h", "#include \"Timer.h\"\nstruct Median {};");
  Write("a/raft/Timer.h", "struct Timer {};");
  EXPECT_THAT(Take("a").added, ElementsAre("raft/Timer.h", "raft/math.h"));
  EXPECT_EQ(Content("raft/raft.cc"),
            "#include \"math.h\"\n#include \"raft/Timer.h\"\nvoid Raft::Start() {}");
}

TEST_F(AddedFilesTest, ALargeSubfolderCostsNoOtherFile) {
  Write("a/raft/timer.h", "x");
  Write("a/raft/util/log.h", "y");
  for (int i = 0; i < 70; ++i) Write(absl::StrCat("a/raft/library/part", i, ".h"), "z");
  EXPECT_THAT(Take("a").added, ElementsAre("raft/timer.h", "raft/util/log.h"));
}

TEST_F(AddedFilesTest, TheCodeOfASourceMayMove) {
  Bash("rm a/raft/raft.cc");
  EXPECT_FALSE(Take("a").complete);
  Write("a/raft/raft_vote.cc", "void Raft::Vote() {}");
  Write("a/raft/raft_apply.cc", "void Raft::Apply() {}");
  const Submission taken = Take("a");
  EXPECT_TRUE(taken.complete);
  EXPECT_THAT(Paths(taken), ElementsAre("raft/raft.h", "raft/raft_apply.cc", "raft/raft_vote.cc"));
  EXPECT_THAT(Lines(taken), HasNoWarning());
}

TEST_F(AddedFilesTest, APlatformMayRenameThem) {
  Write("flat/raft-1.h", "#include \"raft/timer.h\"\n#include \"Table.inc\"");
  Write("flat/raft-1.cc", "void Raft::Start() {}");
  Write("flat/timer-2.h", "timer");
  Write("flat/Table (1).inc", "table");
  Write("flat/my vote.cc.txt", "vote");
  EXPECT_THAT(Take("flat").added, ElementsAre("raft/Table.inc", "raft/my_vote.cc", "raft/timer.h"));
  Write("flat/timer.h", "another timer");
  EXPECT_THAT(Lines(Take("flat")), Contains(HasSubstr("timer.h was taken, and not timer-2.h.")));
}

TEST_F(AddedFilesTest, InAFlatUploadTheNamespaceNamesTheLab) {
  editable_.push_back({.path = "kvraft/clerk.h"});
  Bash("mkdir flat && cp a/raft/* flat && touch flat/clerk.h");
  Write("flat/table.cc", "namespace kvraft {}");
  Write("flat/vote.cc", "namespace raft {}");
  Write("flat/retry.cc", "#include \"raft/raft.h\"\n#include \"clerk.h\"");
  Write("flat/sum.cc", "int Sum() {}");
  EXPECT_THAT(Take("flat").added,
              ElementsAre("kvraft/retry.cc", "kvraft/table.cc", "raft/sum.cc", "raft/vote.cc"));
}

TEST_F(AddedFilesTest, GivenNamesAndOtherFoldersStayOut) {
  for (const char* path : {"raft/program.cc", "raft/persister.h", "raft/sim/sim.h", "sim/own.h"}) {
    Write(absl::StrCat("a/", path), "x");
  }
  const Submission taken = Take("a");
  EXPECT_THAT(taken.added, IsEmpty());
  EXPECT_THAT(Lines(taken), Contains(HasSubstr("4 files were left out")));
  Bash("mkdir flat && cp a/raft/raft.* flat && touch flat/Program.cc flat/PERSISTER.h");
  EXPECT_THAT(Take("flat").added, IsEmpty());
}

TEST_F(AddedFilesTest, ALargeTreeDoesNotCrowdThemOut) {
  Write("a/raft/vote.cc", "vote");
  Bash(
      "mkdir a/aaa && for i in $(seq 300); do echo x > a/aaa/f$i.h; done; tar cf a.tar a/aaa "
      "a/raft");
  EXPECT_THAT(Take("a.tar").added, ElementsAre("raft/vote.cc"));
}

TEST_F(AddedFilesTest, BeyondALimitOnlyTheListedFilesCount) {
  Bash("for i in $(seq 62); do echo $i > a/raft/f$i.cc; done");
  EXPECT_EQ(Take("a").files.size(), 64u);
  Write("a/raft/more.h", "x");
  EXPECT_THAT(Lines(Take("a")), Contains(HasSubstr("raft/ has 65 C++ files")));
  EXPECT_EQ(contents_.size(), 2u);
  Bash("rm a/raft/f*.cc && truncate -s 1M a/raft/more.h");
  const Submission large = Take("a");
  EXPECT_THAT(Lines(large), Contains(HasSubstr("the limit is 1024 KiB")));
  EXPECT_TRUE(large.complete);
}

TEST_F(AddedFilesTest, AsWrittenALabBringsWhatItIncludesAndKeepsItsLines) {
  const std::string source =
      "#include \"math.h\"\n#include \"../common/messages.h\"\n#include <build/table.def>\n"
      "#include \"raft/persister.h\"\nvoid Raft::Start() {}";
  Write("a/raft/raft.cc", source);
  Write("a/raft/Math.h", "struct Median {};");
  Write("a/raft/persister.h", "#error a given file stays ours");
  Write("a/common/messages.h", "#include \"deep/.next\"");
  Write("a/common/deep/.next", "x");
  Write("a/common/unread.h", "x");
  Write("a/build/table.def", "x");
  Bash("tar cf a.tar a && mkdir packed && tar czf packed/in.tgz a");
  for (const char* form : {"a", "a.tar", "packed"}) {
    const Submission taken = Take(form).AsWritten();
    EXPECT_THAT(Paths(taken),
                ElementsAre("build/table.def", "common/deep/.next", "common/messages.h",
                            "raft/Math.h", "raft/raft.cc", "raft/raft.h"))
        << form;
    EXPECT_EQ(Content(absl::StrCat(kAsWritten, "/raft/raft.cc")), source);
    EXPECT_THAT(Lines(taken), HasNoWarning()) << form;
  }
}

TEST_F(AddedFilesTest, AsWrittenALargeLibraryCountsOnlyAsFarAsItIsIncluded) {
  Write("a/raft/raft.cc", "#include \"library/part0.h\"\nvoid Raft::Start() {}");
  Write("a/raft/library/part0.h", "#include \"part1.h\"");
  for (int i = 1; i < 400; ++i) Write(absl::StrCat("a/raft/library/part", i, ".h"), "z");
  const Submission taken = Take("a").AsWritten();
  EXPECT_THAT(taken.added, ElementsAre("raft/library/part0.h", "raft/library/part1.h"));
  EXPECT_THAT(Lines(taken), HasNoWarning());
}

TEST_F(AddedFilesTest, ALimitOfInnerArchivesIsNamedInPlaceOfTheMissingFiles) {
  Bash(
      "mkdir many && for i in $(seq 10 25); do echo $i > x && tar cf many/$i.tar x; done && "
      "tar cf many/work.tar a && tar cf many.tar --sort=name many && cp many/work.tar 0.tar && "
      "for i in 1 2 3 4 5; do tar cf $i.tar $((i - 1)).tar; done");
  for (const char* form : {"many", "many.tar", "5.tar"}) {
    EXPECT_THAT(
        Lines(Take(form)),
        AllOf(Contains(AllOf(StartsWith("error"), HasSubstr("was not opened: the limit is"))),
              Not(Contains(StartsWith("error missing-file")))))
        << form;
  }
}

}  // namespace
}  // namespace grading
