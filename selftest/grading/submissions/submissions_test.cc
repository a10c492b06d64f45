// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/submissions.h"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "grading/submissions/entries/unpack.h"
#include "selftest/runner/folder_fixture.h"

namespace grading {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class SubmissionsTest : public FolderFixture {
 protected:
  void Touch(const std::string& path) { Write(path, "x"); }

  // Returns "NAME=PATH" for each submission. PATH is relative to the test's folder.
  std::vector<std::string> Find(const std::vector<std::string>& paths) {
    std::vector<SubmissionPath> all;
    for (const std::string& path : paths) {
      const auto found = FindSubmissions(folder_ / path, editable_);
      if (!found.ok()) return {std::string(found.status().message())};
      all.insert(all.end(), found->submissions.begin(), found->submissions.end());
      remarks_ = found->remarks;
    }
    if (const absl::Status status = CheckNames(all); !status.ok()) {
      return {std::string(status.message())};
    }
    std::vector<std::string> lines;
    for (const SubmissionPath& one : all) {
      lines.push_back(absl::StrCat(one.name, "=", fs::relative(one.path, folder_).string()));
    }
    return lines;
  }

  absl::StatusOr<std::vector<SubmissionPath>> In(const std::string& path) {
    const auto found = FindSubmissions(folder_ / path, editable_);
    if (!found.ok()) return found.status();
    remarks_ = found->remarks;
    return found->submissions;
  }
  // Packs the folder, and returns the result of unpacking it.
  std::string Unpack(const std::string& name, const std::string& then = "true") {
    const std::string command =
        absl::StrCat("cd '", (folder_ / name).string(), "' && LC_ALL=C.UTF-8 cmake -E tar cf ../",
                     name, ".zip --format=zip * && cd .. && ", then);
    EXPECT_EQ(std::system(command.c_str()), 0);
    const auto path =
        UnpackDownload(folder_ / (name + ".zip"), folder_ / "out", editable_, &remarks_);
    return path.ok() ? fs::relative(*path, folder_).string() : std::string(path.status().message());
  }

  const std::vector<std::string> editable_ = {"raft/raft.h", "raft/raft.cc", "raft/messages.h"};
  Remarks remarks_;
};

TEST_F(SubmissionsTest, OneIsKnownByItsFiles) {
  Touch("tree/raft/raft.cc");
  Touch("flat/raft.h");
  Touch("misnamed/Raft.cpp");
  Touch("text/raft.cc.txt");
  Touch("top/lab2/raft/raft.cc");
  Touch("top/README");
  Touch("git/.git/HEAD");
  Touch("bare.git/HEAD");
  fs::create_directories(folder_ / "bare.git/objects");
  fs::create_directories(folder_ / "bare.git/refs");
  Touch("alice.tar.gz");
  EXPECT_THAT(
      Find({"tree", "flat/", "misnamed/.", "text", "top", "git", "bare.git", "alice.tar.gz"}),
      ElementsAre("tree=tree", "flat=flat", "misnamed=misnamed", "text=text", "lab2=top/lab2",
                  "git=git", "bare.git=bare.git", "alice=alice.tar.gz"));
}

TEST_F(SubmissionsTest, OthersAreFoldersOfThem) {
  Touch("class/bob/raft/raft.cc");
  Touch("class/alice.zip");
  Touch("class/raft.zip");
  Touch("class/grades.csv");
  Touch("class/.DS_Store");
  Touch("class/__MACOSX/x");
  Touch("one/carol/raft.cc");
  Touch("one/README.txt");
  EXPECT_THAT(Find({"class", "one"}), ElementsAre("alice=class/alice.zip", "bob=class/bob",
                                                  "raft=class/raft.zip", "carol=one/carol"));
  Find({"class"});
  EXPECT_THAT(TextsOf(remarks_), ElementsAre(HasSubstr("\"grades.csv\" is not graded")));
}

TEST_F(SubmissionsTest, NamesAreSafe) {
  for (const char* name : {"a b.zip", "-rf.tar", "\xff\x01.zip"}) Touch(name);
  Touch(std::string(200, 'x') + ".zip");
  EXPECT_THAT(Find({"a b.zip", "-rf.tar", "\xff\x01.zip"}),
              ElementsAre("a_b=a b.zip", "_-rf=-rf.tar", "ÿ_=\xff\x01.zip"));
  EXPECT_LT(Find({std::string(200, 'x') + ".zip"})[0].find('='), 100u);
}

TEST_F(SubmissionsTest, TwoOfOneNameAreRefused) {
  for (const char* name : {"a b.zip", "A_B.tgz", "c/a_b"}) Touch(name);
  for (const char* other : {"A_B.tgz", "c/a_b", "a b.zip"}) {
    EXPECT_THAT(Find({"a b.zip", other})[0], HasSubstr("would both be graded as "));
  }
}

TEST_F(SubmissionsTest, DownloadsFromCanvas) {
  for (const char* name : {"lovelaceada_4321_98765_raft.cc", "lovelaceada_4321_98766_raft-1.h",
                           "babbagecharles_LATE_77_98767_lab2.zip"}) {
    Touch(std::string("canvas/") + name);
  }
  const auto found = In("canvas");
  ASSERT_TRUE(found.ok()) << found.status();
  ASSERT_EQ(found->size(), 2u);
  EXPECT_EQ((*found)[0].name, "babbagecharles_77");
  EXPECT_EQ((*found)[1].name, "lovelaceada_4321");
  EXPECT_THAT((*found)[1].owners, ElementsAre("name lovelaceada", "id 4321"));
  EXPECT_EQ((*found)[1].number, 98766);
  EXPECT_TRUE((*found)[0].late);
  EXPECT_FALSE((*found)[1].late);
  ASSERT_EQ((*found)[1].loose.size(), 2u);
  EXPECT_EQ((*found)[1].loose[1].name, "raft-1.h");
}

TEST_F(SubmissionsTest, OddEntriesSpoilNothing) {
  for (const char* name :
       {"brück_1_901_lab.zip", "LATE_anon_Qw7Lm_902_lab.zip", "orr_3_link.html",
        "team_2_4004_90004_2_raft.cc", "_5_905_lab.zip", "by mail.zip", "raft.cc"}) {
    Touch(std::string("canvas/") + name);
  }
  const std::string folder = Unpack("canvas");
  EXPECT_THAT(folder, testing::MatchesRegex("out/[0-9a-f]+/canvas"));
  std::vector<std::string> names;
  const auto found = In(folder);
  for (const SubmissionPath& one : found.value()) names.push_back(one.name);
  EXPECT_THAT(names, ElementsAre("_5", "anon_Qw7Lm", "brück_1", "orr_3", "team_2_4004", "by_mail"));
  EXPECT_THAT(TextsOf(remarks_), ElementsAre(HasSubstr("\"orr_3_link.html\" is not graded"),
                                             HasSubstr("\"raft.cc\" is not graded")));
}

TEST_F(SubmissionsTest, AClassNeverBecomesOneSubmission) {
  for (const char* name : {"plain/ada/raft.cc", "plain/bob/raft.cc", "canvas/a_1_901_lab.zip",
                           "canvas/b_2_902_lab.zip", "one/old/raft.cc", "one/new/raft.cc"}) {
    Touch(name);
  }
  EXPECT_THAT(Unpack("plain"), HasSubstr("seems to contain the work of several students"));
  EXPECT_EQ(Unpack("one"), "one.zip");
  EXPECT_THAT(Unpack("canvas", "mkdir in && cp canvas.zip in && truncate -s 220 canvas.zip"),
              HasSubstr("is damaged or incomplete"));
  EXPECT_THAT(Find({"in"})[0], HasSubstr("it is the download of a class"));
  Touch("plain/raft.cc");
  EXPECT_THAT(Find({"plain"})[0], HasSubstr("but also the work of several students"));
}

TEST_F(SubmissionsTest, ACommonBeginningOfNamesIsNoStudent) {
  for (const char* name :
       {"dirs/lab_1_4001_ada/raft.cc", "dirs/lab_1_4002_bob/raft.cc", "zips/hw_2_71_ada.zip",
        "zips/hw_2_72_bob.zip", "ilias/list.xlsx", "ilias/all/Quill_Ada_7/handin.zip",
        "ilias/all/Reed_Bob_8/handin.zip", "board/Lab_1_2026401_attempt_10-00_raft.cc",
        "board/Lab_1_2026402_attempt_11-30_raft.cc"}) {
    Touch(name);
  }
  EXPECT_EQ(Find({"dirs", "zips"}).size(), 4U);
  for (const char* name : {"zips", "ilias", "board"}) {
    EXPECT_THAT(Unpack(name), HasSubstr("seems to contain the work of several students"));
  }
}

TEST_F(SubmissionsTest, DownloadsFromClassrooms) {
  for (const char* name : {"cs-lab-1-ada", "cs-lab-1-bo-b", "cs-lab-1-group-1"}) {
    Touch(absl::StrCat("cs-lab-1_submissions_2026_10_02_T_08_00_00/", name, "/.git/HEAD"));
    Touch(absl::StrCat("named/", name, "/.git/HEAD"));
  }
  const auto bare = In("cs-lab-1_submissions_2026_10_02_T_08_00_00").value();
  EXPECT_THAT(bare[1].owners, ElementsAre("submission bo-b"));
  EXPECT_THAT(bare[2].owners, ElementsAre());
  std::ofstream(folder_ / "named/scores.csv")
      << "username,first_name,last_name,email,review_url\nAda,Ada,Quill,a@x.edu,\nbo-b,,,,\nb,,,,\n"
         "cy,,,,https://example.com/org/cs-lab-1-group-1/compare/a...b\n";
  const auto named = In("named").value();
  EXPECT_THAT(named[0].owners, ElementsAre("name Quill, Ada", "email a@x.edu", "submission Ada"));
  EXPECT_THAT(named[1].owners, ElementsAre("submission bo-b"));
  EXPECT_THAT(named[2].owners, ElementsAre("submission cy"));
}

TEST_F(SubmissionsTest, MoodlesStatusHasExtensionsAndDrafts) {
  setenv("TZ", "UTC", 1);
  for (const char* name : {"G 1.2_7", "G 1 2_8"}) {
    Touch(absl::StrCat("moodle/", name, "_assignsubmission_file/raft.cc"));
  }
  std::ofstream(folder_ / "moodle/worksheet.csv")
      << "Identifier;Full name;Group;Status;Last modified (submission)\n"
         "Participant 1;Ada;G 1 2;Entwurf (nicht abgegeben);-\n"
         "Participant 2;Bob;G 1.2;Submitted for grading - Extension granted until: Thursday, 1 "
         "October 2026, 11:59 PM - Graded;-\n";
  const auto found = In("moodle").value();
  EXPECT_TRUE(found[0].draft && !found[1].draft);
  EXPECT_EQ(found[0].extension, 0);
  EXPECT_EQ(found[1].extension, 1790899199);
}

TEST_F(SubmissionsTest, AClassMayLieDeep) {
  for (const char* name : {"d/lab/all/ada/raft.cc", "d/lab/all/ada.zip", "d/lab/all/bob/raft.cc"}) {
    Touch(name);
  }
  EXPECT_THAT(Find({"d"}),
              ElementsAre("ada=d/lab/all/ada", "ada.zip=d/lab/all/ada.zip", "bob=d/lab/all/bob"));
  Touch("d/cy/raft.cc");
  EXPECT_THAT(Find({"d"}), ElementsAre("cy=d/cy"));
  EXPECT_THAT(TextsOf(remarks_),
              ElementsAre(HasSubstr("\"lab\" is not graded, because it seems to contain")));
}

TEST_F(SubmissionsTest, TheWorksheetNamesTheMembersOfMoodlesGroups) {
  for (const char* name : {"A_7", "G 1-12_8", "G 11-2_9"}) {
    Touch(absl::StrCat("moodle/", name, "_assignsubmission_file/raft.cc"));
  }
  std::ofstream(folder_ / "moodle/worksheet.csv")
      << "Identifier,Full name,Group,Last modified (submission)\nParticipant 7,Ada,G 1-12,-\n"
         "Participant 1,Bob,G 11-2,-\nParticipant 2,Cy,G 11-2,-\n";
  const auto found = In("moodle");
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_THAT((*found)[0].owners, ElementsAre("name A", "participant 7"));
  EXPECT_THAT((*found)[1].owners, ElementsAre("name Ada", "participant 7"));
  EXPECT_THAT((*found)[2].owners,
              ElementsAre("name Bob", "participant 1", "name Cy", "participant 2"));
}

TEST_F(SubmissionsTest, DownloadsFromMoodle) {
  Touch("moodle/Ada Lovelace_1234567_assignsubmission_file_/lab.zip");
  Touch("moodle/Ada Lovelace_1234567_assignsubmission_onlinetext_/onlinetext.html");
  Touch("flat/Ada Lovelace_1234567_assignsubmission_file_raft.cc");
  EXPECT_THAT(Find({"moodle"}), ElementsAre("Ada_Lovelace_1234567=moodle/Ada "
                                            "Lovelace_1234567_assignsubmission_file_"));
  const auto flat = In("flat");
  ASSERT_TRUE(flat.ok()) << flat.status();
  EXPECT_EQ((*flat)[0].loose.at(0).name, "raft.cc");
  Touch("trick/Eve_5_assignsubmission_file_a_77_assignsubmission_file_raft.cc");
  const auto trick = In("trick");
  ASSERT_TRUE(trick.ok()) << trick.status();
  EXPECT_THAT((*trick)[0].owners, ElementsAre("name Eve", "participant 5"))
      << "a file's name is not the student's";
}

TEST_F(SubmissionsTest, MoodlesWorksheetSaysWhenTheyCame) {
  setenv("TZ", "UTC", 1);
  Touch("moodle/Ada Lovelace_77_assignsubmission_file_/lab.zip");
  Touch("moodle/Bob_8_assignsubmission_file_/lab.zip");
  std::ofstream(folder_ / "moodle/Grades-CS-Lab 2A-5.csv")
      << "Identifier,\"Full name\",\"Last modified (submission)\"\n"
         "\"Participant 77\",Ada,\"Thursday, 1 October 2026, 11:59 PM\"\n"
         "\"Participant 8\",Bob,-\n";
  const auto found = In("moodle");
  ASSERT_TRUE(found.ok()) << found.status();
  ASSERT_EQ(found->size(), 2u);
  EXPECT_EQ((*found)[0].handed_in, 1790899140);
  EXPECT_EQ((*found)[1].handed_in, 0);
  fs::rename(folder_ / "moodle/Grades-CS-Lab 2A-5.csv",
             folder_ / "moodle/Bob_8_assignsubmission_file_times.csv");
  const auto forged = In("moodle");
  ASSERT_TRUE(forged.ok()) << forged.status();
  EXPECT_EQ((*forged)[0].handed_in, 0) << "a student's file is no worksheet";
}

TEST_F(SubmissionsTest, DownloadsFromGradescope) {
  Touch("export/submission_5/raft.cc");
  Touch("moodle/raft.cc");  // of somebody else
  const auto write = [&](const std::string& text) {
    std::ofstream(folder_ / "export/submission_metadata.yml") << text;
  };
  write(R"(---
submission_5:
  :submitters:
  - :name: Ada Lovelace
    :sid: '0042'
    :email: ada@example.edu
  - :name: Charles
    :sid:
    :email: charles@example.edu
  :created_at: 2026-10-01 21:07:08.123456000 -07:00
  :score: 7.5
  :history:
  - :created_at: 2026-10-01 21:08:08.000000000 -07:00
    :score: 1.0
  :results:
    output: 'two

'
...
submission_6:
  :submitters: []
../moodle:
  :submitters: []
)");
  const auto found = In("export");
  ASSERT_TRUE(found.ok()) << found.status();
  ASSERT_EQ(found->size(), 1u) << "nobody has submission 6";
  EXPECT_THAT(TextsOf(remarks_),
              ::testing::Contains(HasSubstr("\"submission_6\", but the download has no")));
  EXPECT_EQ((*found)[0].name, "Ada_Lovelace_Charles_submission_5");
  EXPECT_THAT((*found)[0].owners,
              ElementsAre("name Ada Lovelace", "sid 0042", "email ada@example.edu", "name Charles",
                          "email charles@example.edu"));
  EXPECT_EQ((*found)[0].handed_in, 1790914028);
  EXPECT_EQ((*found)[0].chosen, 1790914088) << "the student has preferred it to a newer one";
  write("- {");
  EXPECT_THAT(Find({"export"})[0], HasSubstr("download the submissions from Gradescope again"));
}

TEST_F(SubmissionsTest, WhatIsNotThereIsSaid) {
  EXPECT_THAT(Find({"nobody"})[0], HasSubstr("/nobody: No such file or directory."));
  fs::create_directories(folder_ / "empty");
  EXPECT_THAT(Find({"empty"})[0],
              HasSubstr("/empty: specify a submission or a folder of submissions."));
}

}  // namespace
}  // namespace grading
