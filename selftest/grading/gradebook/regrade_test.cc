// Part of Raftlab, under the MIT License (see LICENSE).
//
// Whatever was derived from a result is derived again when the tests change, or needs a review.

#include "grading/gradebook/policy/decisions_document.h"
#include "grading/reports/exports/feedback.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/review.h"
#include "grading/reports/student_view.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class RegradeTest : public SemesterFixture {
 protected:
  RegradeTest() {
    Write("deadlines.csv",
          "what,submission,value\n2A,,2026-10-01\n2B,,2026-10-08\npercent a day,,10\n");
  }

  void Decide(const std::string& rows) {
    Write("adjustments.csv", "submission,stage,points,comment\n" + rows);
  }
  StoredResult& OnTime(const std::string& name, int points) {
    return HandIn(name, "2A", points, "2026-10-01 12:00");
  }
  StoredResult& TwoDaysLate(const std::string& name, int points) {
    return HandIn(name, "2A", points, "2026-10-03 12:00");
  }
  static Finding Rivals(const std::string& text) {
    return {Finding::Severity::kWarning, kAmbiguous, text};
  }
};

TEST_F(RegradeTest, VersionsAreComparedOnlyUnderTheSameTests) {
  OnTime("cyd", 60);
  TwoDaysLate("cyd", 100);
  EXPECT_THAT(Rows(), ElementsAre("cyd 2A=80"));
  Regrade(1, "fixed", 100);
  EXPECT_THAT(ReviewReasons(GradeOf("cyd")), ElementsAre(HasSubstr("cannot be compared")));
  Regrade(0, "fixed", 100);
  EXPECT_THAT(Rows(), ElementsAre("cyd 2A=100"));
}

TEST_F(RegradeTest, OtherSeedsAndARestoredTestAreOtherTests) {
  OnTime("ada", 60).runs.seeds = {7};
  OnTime("bob", 60).score.tests.pop_back();
  for (const char* name : {"ada", "bob"}) TwoDaysLate(name, 100);
  for (const char* name : {"ada", "bob"}) {
    EXPECT_EQ(std::ranges::count(GradeOf(name).findings, kUnequalTests, &Finding::kind), 1) << name;
  }
}

TEST_F(RegradeTest, AnOutdatedVersionThatCannotWinNeedsNoLook) {
  OnTime("ada", 100);
  TwoDaysLate("ada", 60);
  Regrade(0, "fixed", 100);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100"));
}

TEST_F(RegradeTest, TheMajorityNeedsALookIfOlderTestsHaveCostIt) {
  OnTime("ada", 60);
  OnTime("bob", 100);
  OnTime("cyd", 60);
  Regrade(2, "fixed", 100);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60 look", "bob 2A=100", "cyd 2A=100 look"));
}

TEST_F(RegradeTest, PointsForAWrongTestAreNotGivenTwice) {
  for (const char* name : {"ada", "bob", "cyd", "dan"}) OnTime(name, 60);
  Decide("ada,2A,+20,wrong test\nbob,2A,set 80,\ncyd,2A,-10%,no report\ndan,2A,+20,\n");
  Count();
  for (const size_t i : {0, 1, 2}) Regrade(i, "fixed", 100);
  Regrade(3, "fixed", 60);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=120 look", "bob 2A=80 look", "cyd 2A=90", "dan 2A=80"));
  EXPECT_THAT(ReviewReasons(GradeOf("ada")),
              ElementsAre(HasSubstr("when the tests gave 60 points in 2A, and now they give 100")));
  Decide("ada,2A,+20,a bonus\nbob,2A,set 80,\nbob,2A,ok,\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=120", "bob 2A=80", "cyd 2A=100", "dan 2A=60"));
}

TEST_F(RegradeTest, ARowForEverybodyNoticesThatAnotherVersionCounts) {
  OnTime("ada", 60);
  TwoDaysLate("ada", 100);
  OnTime("bob", 100);
  Decide(",2A,+5,wrong test\n");
  Count();
  for (const size_t i : {0, 1, 2}) Regrade(i, "fixed", 100);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=105 look", "bob 2A=105"));
}

TEST_F(RegradeTest, ANewRowWasWrittenForTheLastReport) {
  OnTime("ada", 60);
  Count();
  Decide("ada,2A,+20,wrong test\n");
  catalog_.tests.erase(catalog_.tests.begin() + 1);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=120 look"));
}

TEST_F(RegradeTest, FindingsDoNotNameADroppedTest) {
  const std::string kept = catalog_.tests[0].name;
  const std::string dropped = catalog_.tests[1].name;
  Finding finding = {Finding::Severity::kNote, "stopped-early", "Stopped: "};
  for (const std::string& test : {dropped, kept, dropped}) {
    finding.AppendTestName(test);
    finding.text += ";";
  }
  finding.mentions.push_back({.offset = 9999, .length = 5});
  OnTime("ada", 60).findings = {finding};
  catalog_.tests.erase(catalog_.tests.begin() + 1);
  EXPECT_EQ(GradeOf("ada").findings.at(0).text,
            "Stopped: a dropped test;" + kept + ";a dropped test;");
}

TEST_F(RegradeTest, AReviewEndsWithItsResult) {
  OnTime("ada", 60).findings = {Rivals("Two files.")};
  OnTime("bob", 0).findings = {{Finding::Severity::kError, "build", "It does not build."}};
  OnTime("cyd", 60);
  Decide("ada,2A,ok,\nbob,2A,ok,\ncyd,2A,ok,\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60", "bob 2A=0", "cyd 2A=60"));
  Regrade(0, "fixed", 40);
  Regrade(1, "fixed", 100);
  store_.results[1].findings.clear();
  Regrade(2, "fixed", 60);
  store_.results[2].score.tests[1].graded = false;  // open, with the same points
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=40 look", "bob 2A=100", "cyd 2A=60 look"));
}

TEST_F(RegradeTest, AReviewDoesNotHideThatTheClassHasOtherTests) {
  for (const char* name : {"ada", "bob", "cyd"}) OnTime(name, 60);
  Decide("ada,2A,ok,\n");
  Count();
  for (const size_t i : {1, 2}) Regrade(i, "fixed", 100);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60 look", "bob 2A=100", "cyd 2A=100"));
}

TEST_F(RegradeTest, AReviewOutlastsARewordingAndAMovedRow) {
  OnTime("ada", 60).findings = {Rivals("Two files.")};
  Decide("ada,2A,+5,\n");
  Count();
  Regrade(0, "fixed", 100);
  Count();
  Decide("ada,2A,+5,\nada,2A,ok,\n");
  Count();
  store_.decisions = DecisionsFromJson(DecisionsJson(store_.decisions), {}).value();
  store_.results[0].findings = {Rivals("There are two files.")};
  Decide("ada,2A,ok,\nada,2A,+5,\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=105"));
  store_.results[0].findings.push_back(Rivals("There are two other files."));
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=105 look"));
}

TEST_F(RegradeTest, AStudentSeesTheRuleOfAHiddenTestAndNothingElse) {
  catalog_.tests[1].hidden = true;
  StoredResult& result = HandInWithCrashes("ada", "2A", 60, "2026-10-01 12:00");
  result.findings = {{.kind = "unusual",
                      .text = "It prints much (first in Raft2A.Y)",
                      .mentions = {{.offset = 25, .length = 8}}}};
  grading::Run& run = result.runs.tests[1].runs[0];
  run.rule = {.id = "one-leader", .sentence = "A term has at most one leader."};
  run.message = "the secret scenario";
  const Grade ada = GradeOf("ada");
  for (const std::string& text :
       {StudentHtml(StudentView(ada)), Feedback(StudentView(ada, {.stages = {"2A"}})),
        GradescopeResults(StudentView(ada), {}), AutolabOutput(StudentView(ada)),
        PrairieLearnResults(StudentView(ada))}) {
    EXPECT_THAT(text, HasSubstr("A term has at most one leader."));
    EXPECT_THAT(text, Not(HasSubstr("secret scenario")));
    EXPECT_THAT(text, Not(HasSubstr("Raft2A.Y")));
  }
  catalog_.tests[1].hidden = false;
  EXPECT_THAT(StudentHtml(StudentView(GradeOf("ada"))), HasSubstr("Raft2A.Y"))
      << "it is published now";
  catalog_.tests.erase(catalog_.tests.begin() + 1);
  EXPECT_THAT(StudentHtml(StudentView(GradeOf("ada"))), Not(HasSubstr("Raft2A.Y")))
      << "it is dropped now";
}

TEST_F(RegradeTest, AReportNamesTheVersionThatGradedEachStage) {
  OnTime("ada", 100).framework = "0.9.0, commit a";
  HandIn("ada", "2B", 100).framework = "0.11.0, commit b";
  EXPECT_THAT(StudentHtml(StudentView(GradeOf("ada"))),
              testing::ContainsRegex(
                  "Stage 2A.*Raftlab 0.9.0, commit a<.*Stage 2B.*Raftlab 0.11.0, commit b<"));
  EXPECT_THAT(ClassHtml(Class()), HasSubstr(">2A: graded by Raftlab 0.9.0, commit a<"));
}

}  // namespace
}  // namespace grading
