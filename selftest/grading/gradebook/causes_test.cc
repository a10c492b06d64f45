// Part of Raftlab, under the MIT License (see LICENSE).
//
// In each format, a student can see why points were lost, and sees no comment that changed none.

#include <string>
#include <utility>

#include "grading/migrations/any_format.h"
#include "grading/reports/exports/grade_json.h"
#include "selftest/grading/gradebook/fixture.h"
#include "selftest/grading/student_channels.h"

namespace grading {
namespace {

class LossCausesTest : public SemesterFixture {
 protected:
  void Adjust(const std::string& rows) {
    Write("adjustments.csv", "submission,stage,points,comment\n" + rows);
  }
  void SetDeadlines(const std::string& rows = "") {
    Write(
        "deadlines.csv",
        "what,submission,value\n2A,,2026-10-01 18:00\n2B,,2026-10-05\npercent a day,,10\n" + rows);
  }
  StoredResult& HandInUnbuilt(const std::string& output) {
    StoredResult& result = HandIn("ada", "2A", 0);
    result.runs.tests.clear();
    for (TestScore& test : result.score.tests) test.tally = {};
    result.build = {.output = output};
    return result;
  }
};

TEST_F(LossCausesTest, EachKindOfFindingThatCanLowerAScoreIsShown) {
  constexpr const char* kKinds[] = {
      // The upload, or a part of it, is not read.
      "damaged", "empty", "encrypted", "no-archive", "no-commit", "too-deep", "too-large",
      "too-many", "unreadable", "hardlink", "symlink", "no-file", "path",
      // Other files are built than the student meant.
      "ambiguous", "build-folder", "duplicate", "git", "later-stage", "left-out", "missing-file",
      "no-text", "other-branch", "skeleton", "skeleton-copy", "uncommitted",
      // The build or the runs fail.
      "budget", "build", "lost-by-refusal", "other-compiler", "refused-call",
      // Another version counts.
      "draft", "late-without-time", "no-order", "other-assignment", "other-submission",
      "unbuilt-commit"};
  HandIn("ada", "2A", 60);
  for (const std::string kind : kKinds) {
    for (const auto severity : {Finding::Severity::kNote, Finding::Severity::kWarning}) {
      store_.results[0].findings = {{severity, kind, "The cause is " + kind}};
      ExpectInEachChannel(CountOnly().grades, "The cause is " + kind);
    }
  }
}

// No grading makes these findings, but stored results have them.
TEST_F(LossCausesTest, AStoredFindingAboutAssertionsKeepsItsAudienceAndReviewStatus) {
  const StoredResult plain = HandIn("ada", "2A", 60);
  const auto store_finding = [&](const std::string& kind) {
    StoredResult result = plain;
    result.findings = {{Finding::Severity::kWarning, kind, "The cause is " + kind}};
    ASSERT_TRUE(WriteRun(folder_, result).ok());
    result.findings = ReadRun(folder_, "ada", RecordOf(result, 1)).value().findings;
    store_.results = {result};
  };
  for (const std::string kind : {"assertions", "stale-assertion"}) {
    store_finding(kind);
    EXPECT_THAT(Rows(), testing::ElementsAre("ada 2A=60"));
    ExpectInEachChannel(Class(), "The cause is " + kind);
  }
  store_finding("assertions-unchecked");
  EXPECT_THAT(Rows(), testing::ElementsAre("ada 2A=60 look"));
  ExpectInNoChannel(Class(), "The cause is");
}

TEST_F(LossCausesTest, AFailedBuildHasItsFirstErrorEvenIfAnotherStageBuilds) {
  HandInUnbuilt("In function f:\nraft/raft.cc:7:1: error: no semicolon\n").findings = {
      {Finding::Severity::kError, "build", "It does not build."}};
  HandIn("ada", "2B", 100);
  ExpectInEachChannel(Class(), "error: no semicolon");
  EXPECT_THAT(AutolabOutput(StudentView(GradeOf("ada"))), testing::HasSubstr("raft/raft.cc:7"));
}

TEST_F(LossCausesTest, ADamagedArchiveComesBeforeTheFilesThatAreMissing) {
  HandInUnbuilt("").findings = {{Finding::Severity::kWarning, "damaged", "a.zip is damaged."},
                                {Finding::Severity::kError, "missing-file", "raft.cc is missing."}};
  ExpectInEachChannel(Class(), "a.zip is damaged.");
  EXPECT_THAT(ReviewReasons(GradeOf("ada")),
              testing::ElementsAre("2A: a.zip is damaged.", "2A: raft.cc is missing."));
  store_.results[0].findings.pop_back();
  EXPECT_FALSE(NeedsReview(GradeOf("ada"))) << "alone, it may be a backup";
}

TEST_F(LossCausesTest, ALatePenaltyHasBothDates) {
  SetDeadlines();
  HandIn("ada", "2A", 100, "2026-10-03 09:30");
  for (const char* part : {"2026-10-03 09:30", "2026-10-01 18:00", "2 days late"})
    ExpectInEachChannel(Class(), part);
}

TEST_F(LossCausesTest, TheMailOfOneAssignmentHasTheSemestersFreeDaysAndSaysIfItIsNotFinal) {
  SetDeadlines("free days,,3\n");
  HandIn("ada", "2A", 100, "2026-10-02 09:30");
  HandIn("ada", "2B", 100, "2026-10-06 09:30").findings = {
      {Finding::Severity::kWarning, kSkeleton, "It is the skeleton."}};
  const std::string first = TextOfFirstMail(Class(), {.stages = {"2A"}});
  EXPECT_THAT(first, testing::HasSubstr("Free days: 1 of 3 left."));
  EXPECT_THAT(first, testing::Not(testing::HasSubstr("not final")));
  EXPECT_THAT(TextOfFirstMail(Class(), {.stages = {"2B"}}), testing::HasSubstr("is not final"));
}

TEST_F(LossCausesTest, AnEarlyStopNamesOnlyPublicTests) {
  HandIn("ada", "2A", 0).findings = {
      {.kind = "stopped-early", .text = "These were not run further: Raft2A.X, Raft2A.Y."}};
  ClassGrades grades = Class();
  std::vector<TestScore>& tests = grades.grades[0].sheet.stages[0].tests;
  tests[1].hidden = true;
  ExpectInEachChannel(grades, "Raft2A.X failed with each of the first seeds");
  for (const char* part : {"Raft2A.Y", "a hidden test", "stopped-early"})
    ExpectInNoChannel(grades, part);
  tests[0].hidden = true;
  ExpectInNoChannel(grades, "first seeds");
}

TEST_F(LossCausesTest, OnlyARowThatChangesAScoreShowsItsComment) {
  const std::pair<int, std::string> cases[] = {
      {100, "ada,2A,set 100,zz-private\n"},
      {100, "ada,total of 2A,set 100,zz-private\n"},
      {0, "ada,2A,-10,zz-private\n"},
      {0, "ada,2A,-50%,zz-private\n"},
      {100, "ada,2A,-5,zz-private\nada,2A,set 100,zz-private\n"},
      {100, "ada,2A,-10,zz-public\nada,2A,set 90,zz-private\n"},
      {100, "ada,total of 2A,set 90,zz-private\nada,2A,-10,zz-public\n"},
      {100, "ada,2A,-5,zz-private\nada,2A,set 80,zz-public\n"},
      {100, "ada,2A,set 80,zz-public\nada,2A,set 80,zz-private\n"}};
  for (const auto& [points, rows] : cases) {
    SCOPED_TRACE(rows);
    store_ = {};
    Adjust("");
    HandIn("ada", "2A", points);
    Count();
    Adjust(rows);
    const ClassGrades grades = Class();
    ExpectInNoChannel(grades, "zz-private");
    if (rows.find("zz-public") != rows.npos) ExpectInEachChannel(grades, "zz-public");
    EXPECT_THAT(GraderHtml(grades.grades[0]), testing::HasSubstr("zz-private"));
  }
}

TEST_F(LossCausesTest, TheHistoryHidesACommentOnceItsRowChangesNothing) {
  HandIn("ada", "2A", 60);
  Count();
  Adjust("ada,2A,set 100,zz-comment\n");
  EXPECT_THAT(ChannelsOf(Class()).at("html"), testing::HasSubstr("zz-comment"));
  Regrade(0, "repaired", 100);
  ExpectInNoChannel(Class(), "zz-comment");
}

}  // namespace
}  // namespace grading
