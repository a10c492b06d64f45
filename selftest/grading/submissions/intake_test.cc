// Part of Raftlab, under the MIT License (see LICENSE).
//
// Honest and hostile folders and git repositories.

#include "grading/submissions/intake.h"

#include <sys/stat.h>

#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/crypto.h"
#include "selftest/grading/submissions/intake_fixture.h"

namespace grading {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

class FolderIntake : public IntakeFixture {};

TEST_F(FolderIntake, OpensAnArchiveInAFolder) {
  Write("tree/raft/raft.h", "h");
  Write("tree/raft/raft.cc", "cc");
  Bash("mkdir -p moodle && cd tree && tar czf ../moodle/lab.tar.gz raft");
  Write("moodle/report.pdf", "%PDF");
  const Submission taken = Take("moodle");
  EXPECT_THAT(Paths(taken), ElementsAre("raft/raft.cc", "raft/raft.h"));
  EXPECT_THAT(Lines(taken), Contains("note archive: The files were taken from lab.tar.gz."));
  Bash("cd tree && echo other > raft/raft.cc && tar czf ../moodle/older.tar.gz raft");
  EXPECT_THAT(Lines(Take("moodle")), Contains(StartsWith("warning ambiguous"))) << "which one?";
}

TEST_F(FolderIntake, TakesOnlyWhatMayBeEdited) {
  Write("a/raft/raft.h", "header");
  Write("a/raft/raft.cc", "source");
  Write("a/raft/program.cc", "mine");
  Write("a/CMakeLists.txt", "execute_process(x)");
  const Submission taken = Take("a");
  EXPECT_TRUE(taken.complete);
  EXPECT_THAT(Paths(taken), ElementsAre("raft/raft.cc", "raft/raft.h"));
  EXPECT_THAT(contents_, ElementsAre("source", "header"));
  EXPECT_EQ(taken.files[0].bytes, 6);
  EXPECT_EQ(taken.files[0].sha256, Sha256Hex("source"));
  EXPECT_EQ(taken.digest, Sha256Hex(absl::StrCat(Sha256Hex("source"), "  raft/raft.cc\n",
                                                 Sha256Hex("header"), "  raft/raft.h\n")));
  EXPECT_THAT(Lines(taken),
              ElementsAre("note missing-file: raft/messages.h is missing; the given one is used.",
                          "note left-out: 2 files were left out, because they are not part of "
                          "a solution: CMakeLists.txt, raft/program.cc."));
}

TEST_F(FolderIntake, UnderstandsWhereTheFilesLie) {
  Write("deep/x/lab2/raft/raft.cc", "1");
  Write("deep/x/lab2/raft/raft.h", "2");
  Write("deep/x/lab2/old/backup/raft/raft.h", "3");
  EXPECT_TRUE(Take("deep").complete);
  EXPECT_THAT(contents_, ElementsAre("1", "2"));
  Write("flat/raft.cc", "4");
  Write("flat/raft.h", "5");
  const Submission flat = Take("flat");
  EXPECT_TRUE(flat.complete);
  EXPECT_THAT(contents_, ElementsAre("4", "5"));
  EXPECT_THAT(Lines(flat), Contains(StartsWith("note flat: The files are not in the expected")));
  Write("two/a/raft/raft.cc", "6");
  Write("two/b/raft/raft.cc", "7");
  const Submission two = Take("two");
  EXPECT_THAT(Lines(two),
              Contains("warning ambiguous: Several files could be raft/raft.cc, and "
                       "they differ. a/raft/raft.cc was taken, and not b/raft/raft.cc."));
  EXPECT_THAT(contents_, ElementsAre("6"));
  Write("two/b/raft/raft.h", "8");
  EXPECT_THAT(Lines(Take("two")), Contains(HasSubstr("b/raft/raft.cc was taken")));
  EXPECT_THAT(contents_, ElementsAre("7", "8"));
}

TEST_F(FolderIntake, FollowsNoLink) {
  fs::create_directories(folder_ / "a/raft");
  fs::create_symlink("/etc/passwd", folder_ / "a/raft/raft.cc");
  fs::create_symlink("/etc", folder_ / "a/etc");
  Write("a/raft/raft.h", "x");
  const Submission taken = Take("a");
  EXPECT_THAT(Paths(taken), ElementsAre("raft/raft.h"));
  EXPECT_THAT(Lines(taken),
              AllOf(Contains("warning symlink: 2 files are symbolic links and were not followed: "
                             "etc -> /etc, raft/raft.cc -> /etc/passwd."),
                    Contains("error missing-file: raft/raft.cc is missing.")));
  Write("real/raft/raft.cc", "x");
  fs::create_directories(folder_ / "b");
  fs::create_symlink("../real/raft", folder_ / "b/raft");
  EXPECT_THAT(Paths(Take("b")), IsEmpty());
  fs::create_symlink("real", folder_ / "c");
  EXPECT_THAT(Lines(Take("c")), ElementsAre(HasSubstr("symbolic link and was not followed")));
}

TEST_F(FolderIntake, WaitsForNoFifoAndReadsNothingHuge) {
  fs::create_directories(folder_ / "a/raft");
  ASSERT_EQ(mkfifo((folder_ / "a/raft/raft.cc").c_str(), 0644), 0);
  Write("a/raft/raft.h", "x");
  fs::resize_file(folder_ / "a/raft/raft.h", 100 << 20);  // sparse
  Write("a/raft/messages.h", std::string("a\0b", 3));
  const Submission taken = Take("a");
  EXPECT_THAT(Paths(taken), ElementsAre("raft/messages.h"));
  EXPECT_THAT(
      Lines(taken),
      AllOf(Contains("warning no-file: raft/raft.cc is not a regular file and was left out."),
            Contains("error too-large: raft/raft.h has more than 1024 KiB and was not taken."),
            Contains("warning no-text: raft/messages.h is not plain text: save it as UTF-8.")));
  EXPECT_THAT(Lines(Take("a/raft/raft.cc")), ElementsAre(HasSubstr("neither a file nor a folder")));
}

TEST_F(FolderIntake, HostileNamesAreShownSafely) {
  Write("a/raft/raft\x1b[2J\xff.cc", "x");
  for (const std::string& line : Lines(Take("a"))) {
    EXPECT_THAT(line, AllOf(Not(HasSubstr("\x1b")), Not(HasSubstr("\xff"))));
  }
}

TEST_F(FolderIntake, EndlesslyDeepFoldersEnd) {
  fs::path path = "a";
  for (int i = 0; i < 100; ++i) path /= "d";
  Write(path / "raft.cc", "x");
  EXPECT_THAT(Lines(Take("a")), ElementsAre(HasSubstr("its folders are more than 32 deep")));
}

class GitIntake : public IntakeFixture {
 protected:
  GitIntake() {
    Bash(
        "mkdir alice && cd alice && git init -q -b main && git config user.email a && "
        "git config user.name a && mkdir raft && echo header > raft/raft.h && "
        "echo source > raft/raft.cc && git add . && git commit -qm one");
  }

  // Commits `text` as raft.cc, on this day of October 2040.
  void CommitOn(int day, const std::string& text) {
    Bash(absl::StrCat("cd alice && echo ", text, " > raft/raft.cc && GIT_COMMITTER_DATE=2040-10-",
                      day, "T12:00:00Z git commit -qam work"));
  }
  static std::vector<std::string> ReviewFlags(const Submission& submission) {
    std::vector<std::string> texts;
    for (const Finding& flag : submission.git.doubts) texts.push_back(flag.text);
    return texts;
  }
};

TEST_F(GitIntake, TakesTheLastCommit) {
  const Submission taken = Take("alice");
  EXPECT_THAT(Lines(taken), ElementsAre(HasSubstr("raft/messages.h is missing")));
  EXPECT_THAT(contents_, ElementsAre("source\n", "header\n"));
  Bash("echo edited > alice/raft/raft.cc");
  EXPECT_THAT(ReviewFlags(Take("alice")),
              ElementsAre("raft/raft.cc was changed after the last commit; "
                          "the committed one was taken."));
  EXPECT_THAT(contents_, ElementsAre("source\n", "header\n"));
}

TEST_F(GitIntake, TakesAnEarlierCommitATagOrABranch) {
  CommitOn(11, "tagged");
  Bash("cd alice && git tag -a -m x submit/1");
  CommitOn(12, "last");
  Bash("cd alice && git switch -qc other");
  CommitOn(13, "other");
  Bash(
      "cd alice && git switch -q main && git bundle create -q ../a.bundle --all && git clone -q . "
      "../b");
  for (const char* path : {"alice", "a.bundle", "b"}) {
    const Submission head = Take(path);
    ASSERT_EQ(head.git.history.size(), 3U) << path;
    EXPECT_THAT(ReviewFlags(head), ElementsAre(HasSubstr("other\" has newer work")));
    Take(path, {.commit = head.git.history[0].id});
    EXPECT_EQ(contents_[0], "source\n");
    EXPECT_EQ(Take(path, {.tag = "submit/*"}).git.commit, head.git.history[1].id);
    EXPECT_EQ(contents_[0], "tagged\n");
    EXPECT_THAT(ReviewFlags(Take(path, {.branch = "other"})), IsEmpty());
    EXPECT_EQ(contents_[0], "other\n");
  }
  EXPECT_THAT(ReviewFlags(Take("alice", {.tag = "none"})), Contains(HasSubstr("has no tag none")));
}

TEST_F(GitIntake, FlagsACutHistoryAndABackdatedCommit) {
  CommitOn(20, "late");
  CommitOn(10, "backdated");
  const Submission taken = Take("alice");
  EXPECT_EQ(taken.git.time, 2234347200) << "20 October";
  EXPECT_THAT(ReviewFlags(taken), ElementsAre(HasSubstr("an earlier date than its parent")));
  EXPECT_EQ(taken.git.doubts.at(0).audience, Audience::kStudent) << "it explains late days";
  Bash("git clone -q --depth 1 file://$PWD/alice cut");
  EXPECT_THAT(ReviewFlags(Take("cut")), ElementsAre(HasSubstr("shallow clone")));
}

TEST_F(GitIntake, ReadsBareRepositoriesAndBundles) {
  Bash(
      "git clone -q --bare alice bare.git && cd alice && git gc -q && "
      "git bundle create -q ../a.bundle main && git bundle create -q ../b.bundle HEAD main");
  const std::string digest = Take("alice").digest;
  EXPECT_EQ(digest.size(), 64u);
  for (const char* path : {"bare.git", "a.bundle", "b.bundle"}) {
    const Submission taken = Take(path);
    EXPECT_TRUE(taken.complete) << path << testing::PrintToString(Lines(taken));
    EXPECT_EQ(taken.digest, digest);
  }
  Bash(
      "head -c 300 a.bundle > broken.bundle; echo x > text.bundle; "
      "cd alice && git branch -m other && git branch more && git bundle create -q ../c.bundle "
      "other more");
  EXPECT_THAT(Lines(Take("broken.bundle")), ElementsAre(HasSubstr("git cannot unpack its bundle")));
  EXPECT_THAT(Lines(Take("text.bundle")), ElementsAre(HasSubstr("git cannot read its bundle")));
  EXPECT_THAT(Lines(Take("c.bundle")), ElementsAre(HasSubstr("several branches")));
}

// A machine without bubblewrap has no sandbox.
TEST_F(GitIntake, WorksWithoutASandbox) {
  sandbox_ = Sandbox(Sandbox::Kind::kNone);
  Bash("cd alice && git bundle create -q ../a.bundle main");
  EXPECT_TRUE(Take("alice").complete);
  EXPECT_TRUE(Take("a.bundle").complete);
}

TEST_F(GitIntake, RunsNothingOfTheRepository) {
  const std::string pwned = (folder_ / "pwned").string();
  Bash(
      absl::StrCat("cd alice && for key in core.fsmonitor core.sshCommand core.pager core.editor "
                   "filter.x.smudge filter.x.clean filter.x.process uploadpack.packObjectsHook "
                   "diff.external core.alternateRefsCommand; do git config $key \"touch ",
                   pwned,
                   "; cat\"; done; "
                   "echo \"* filter=x\" > .gitattributes; mkdir -p .git/info; cp .gitattributes "
                   ".git/info/attributes; "
                   "for hook in post-checkout reference-transaction post-index-change; do "
                   "printf \"#!/bin/sh\\ntouch ",
                   pwned, "\\n\" > .git/hooks/$hook; chmod +x .git/hooks/$hook; done"));
  EXPECT_FALSE(fs::exists(pwned));
  EXPECT_TRUE(Take("alice").complete);
  EXPECT_FALSE(fs::exists(pwned));
  // The trap works: a plain `git status` runs the program.
  Bash("cd alice && git status > ../status 2>&1 || true");
  EXPECT_TRUE(fs::exists(pwned));
}

// Even without a sandbox, the copy prevents access to other repositories.
TEST_F(GitIntake, ReadsNoOtherRepository) {
  sandbox_ = Sandbox(Sandbox::Kind::kNone);
  Bash(
      "mkdir eve && cd eve && git init -q -b main && hash=$(git -C ../alice rev-parse HEAD) && "
      "mkdir -p .git/objects/info && echo $PWD/../alice/.git/objects > "
      ".git/objects/info/alternates && "
      "echo $hash > .git/HEAD && git cat-file -e $hash:raft/raft.cc");
  EXPECT_THAT(Paths(Take("eve")), IsEmpty());
  Bash(
      "mkdir -p common/.git && echo ../../alice/.git > common/.git/commondir && "
      "cp alice/.git/HEAD common/.git && git -C common cat-file -e HEAD:raft/raft.cc");
  EXPECT_THAT(Paths(Take("common")), IsEmpty());
  Bash(
      "mkdir links && cp -r alice/.git links && rm -r links/.git/objects && "
      "ln -s ../../alice/.git/objects links/.git/objects && git -C links cat-file -e "
      "HEAD:raft/raft.cc");
  EXPECT_THAT(Paths(Take("links")), IsEmpty());
  Bash("mkdir file && echo gitdir: ../alice/.git > file/.git && git -C file cat-file -e HEAD");
  EXPECT_THAT(Lines(Take("file")), Contains(HasSubstr("Its .git is not a folder")));
  EXPECT_THAT(contents_, IsEmpty());
}

TEST_F(GitIntake, FollowsNoLinkInTheTree) {
  Bash(
      "cd alice && git rm -q --cached raft/raft.cc && rm raft/raft.cc && "
      "ln -s /etc/passwd raft/raft.cc && git add . && git commit -qm link");
  const Submission taken = Take("alice");
  EXPECT_THAT(Paths(taken), ElementsAre("raft/raft.h"));
  EXPECT_THAT(Lines(taken), Contains("warning symlink: raft/raft.cc is a symbolic link and was not "
                                     "followed."));
}

TEST_F(GitIntake, WithoutACommitTheFolderCounts) {
  Bash(
      "mkdir new && cd new && git init -q && mkdir raft && echo x > raft/raft.cc && "
      "echo x > raft/raft.h");
  const Submission taken = Take("new");
  EXPECT_TRUE(taken.complete);
  EXPECT_THAT(Lines(taken), Contains(HasSubstr("holds none of the files in its last commit")));
}

TEST(MachineFaultsTest, OnlyTheDriverReportsAKilledCompiler) {
  EXPECT_TRUE(DriverReportsKill("g++: fatal error: Killed signal terminated program cc1plus\n"));
  EXPECT_TRUE(DriverReportsKill("clang: error: unable to execute command: Killed\n"));
  EXPECT_FALSE(DriverReportsKill("raft.cc:1:2: error: #error g++: fatal error: Killed signal\n"));
  EXPECT_FALSE(DriverReportsKill("    1 | #error g++: fatal error: Killed signal\n"));
}

}  // namespace
}  // namespace grading
