// Part of Raftlab, under the MIT License (see LICENSE).
//
// Weights, adjustments and late days turn stored results into points.

#include "grading/reports/review.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr char kAdjustmentsHead[] = "submission,stage,points,comment\n";
constexpr char kDeadlinesHead[] =
    "what,submission,value\n2A,,2026-10-01 23:59\n2B,,2026-10-08 23:59\npercent a day,,10\n";

class RulesTest : public SemesterFixture {
 protected:
  void Adjust(const std::string& rows) { Write("adjustments.csv", kAdjustmentsHead + rows); }
  void SetDeadlines(const std::string& rows = "") { Write("deadlines.csv", kDeadlinesHead + rows); }
};

TEST_F(RulesTest, WithoutTablesTheTestsCount) {
  HandIn("ada", "2A", 60);
  HandIn("ada", "2B", 30);
  EXPECT_THAT(PointsOf("ada"), ElementsAre(60, 30));
  EXPECT_THAT(GradeOf("ada").sheet.stages[0].changes, IsEmpty());
  EXPECT_THAT(Class().remarks, IsEmpty());
}

TEST_F(RulesTest, ACourseCountsAMissingStageAsZero) {
  catalog_.course.stages = {{.name = "2A", .share = 10}, {.name = "2B", .share = 30}};
  HandIn("ada", "2A", 60);
  HandIn("ada", "2B", 30);
  HandIn("bob", "2A", 100);
  EXPECT_EQ(TotalPercent(GradeOf("ada")), 37.5);
  EXPECT_EQ(TotalPercent(GradeOf("bob")), 25);
  catalog_.course.stages.pop_back();
  EXPECT_EQ(TotalPercent(GradeOf("ada")), 60);
  EXPECT_THAT(Class().remarks, Contains(HasSubstr("2B is not a stage of the course")));
}

TEST_F(RulesTest, OtherWeightsNeedNoOtherRuns) {
  HandIn("ada", "2A", 60);
  HandIn("ada", "2B", 30);
  catalog_.tests[0].points = 30;  // of Raft2A.X; the other test of the stage has 40
  catalog_.tests[0].title = "renamed";
  catalog_.stages[0].percent = 10;
  catalog_.stages[1].percent = 30;
  const Grade grade = GradeOf("ada");
  EXPECT_NEAR(grade.sheet.stages[0].points, 100 * 30 / 70.0, 1e-9);
  EXPECT_EQ(grade.sheet.stages[0].tests[0].title, "renamed");
  EXPECT_NEAR(grade.sheet.labs[0].percent, (100 * 30 / 70.0 + 3 * 30) / 4, 1e-9);
}

TEST_F(RulesTest, ADeletedTestDoesNotStopOtherChanges) {
  StoredResult& result = HandIn("ada", "2A", 60);
  TestScore deleted = result.score.tests[0];
  deleted.test = "Raft2A.Deleted";
  result.score.tests.push_back(deleted);
  catalog_.tests[0].points = 10;
  EXPECT_THAT(PointsOf("ada"), ElementsAre(20));
  EXPECT_THAT(Class().remarks, ElementsAre(HasSubstr("Raft2A.Deleted is not in this tree")));
}

TEST_F(RulesTest, PeopleChangePoints) {
  HandIn("ada", "2A", 60);
  HandIn("ada", "2B", 30);
  HandIn("bob", "2A", 60);
  Adjust(
      "ada,2A,+5,\"a fine, clear report\"\nada,2a,-10%,old handout, again\n"
      "ada,2B,Set 20,only after a talk\nbob,2A,-100,copied\n");
  EXPECT_THAT(PointsOf("ada"), ElementsAre(59, 20));
  EXPECT_EQ(GradeOf("ada").sheet.stages[0].changes[0].why, "a fine, clear report");
  EXPECT_EQ(GradeOf("ada").sheet.stages[0].changes[1].why, "old handout, again");
  EXPECT_THAT(PointsOf("bob"), ElementsAre(0)) << "never below 0";
}

TEST_F(RulesTest, WrongRowsAreRefused) {
  Adjust("ada,2C,5,x\n");
  EXPECT_EQ(WhyNot(),
            "adjustments.csv, row 2, \"ada,2C,5,x\": no stage is called 2C; the nearest is 2A.");
  Adjust("ada,2A,a lot,x\n");
  EXPECT_THAT(WhyNot(), HasSubstr("write the points as in -10"));
  Adjust("ada,2A,-2,5,a half\n");
  EXPECT_THAT(WhyNot(), HasSubstr("a decimal comma has split the points"));
  Write("adjustments.csv", "name,points\n");
  EXPECT_THAT(WhyNot(), HasSubstr("has no column \"stage\""));
  Adjust("");
  SetDeadlines("2A,ada,tomorrow\n");
  EXPECT_THAT(WhyNot(), HasSubstr("write the time as in 2026-10-01 23:59"));
  SetDeadlines("2A,ada,01-10-26 23:59\n");
  EXPECT_THAT(WhyNot(), HasSubstr("the date is ambiguous"));
  SetDeadlines("handed in 2A,,2026-10-02 12:00\n");
  EXPECT_THAT(WhyNot(), HasSubstr("name the submission"));
}

TEST_F(RulesTest, ARowNamesAStudentInAnyWay) {
  Write("roster.csv",
        "Student,ID,SIS User ID,SIS Login ID,Email\n\"Quill, Ada\",4001,0071,aq,ada@x.edu\n"
        "Eli Orr,4005,0075,eorr,eli@x.edu\nEli Orr,4006,0076,eorr2,orr@x.edu\n");
  HandIn("quillada_4001", "2A", 60).owners = {"name quillada", "id 4001"};
  Adjust(
      "AQ,2A,+1,a\n4001,2A,+1,b\n71,2A,+1,c\nAda@x.edu,2A,+1,d\nAda Quill,2A,+1,e\n"
      "quillada_4001 ,2A,+1,f\neorr,2A,set 70,oral exam\n,2A,+1,\nEli Orr,2A,+5,\naqq,2A,+5,\n"
      "aq,2B,-5,\n");
  EXPECT_THAT(Rows(), ElementsAre("quillada_4001 ada@x.edu 2A=67 look", "eorr eli@x.edu 2A=70 look",
                                  "eorr2 orr@x.edu"));
  EXPECT_THAT(
      Class().remarks,
      ElementsAre(HasSubstr("row 9 names nobody, so it applies to everybody"),
                  HasSubstr("row 10 is not used, because \"Eli Orr\" matches 2 students"),
                  HasSubstr("row 11 is not used, because it names aqq, who has no grade; the "
                            "nearest is aq."),
                  HasSubstr("row 12 is not used, because 2B is not graded yet")));
  EXPECT_EQ(StatusOf(GradeOf("eorr")), "nothing handed in");
}

TEST_F(RulesTest, ADeadlineIncludesItsMinute) {
  SetDeadlines();
  HandIn("ada", "2A", 100, "2026-10-01 23:59:59");
  HandIn("bob", "2A", 100, "2026-10-02 00:00");
  HandIn("cy", "2A", 100, "2026-10-02 23:59:59");
  HandIn("di", "2A", 100, "2026-10-03 00:00");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=90", "cy 2A=90", "di 2A=80"));
}

TEST_F(RulesTest, LateDaysCost) {
  for (const char* name : {"ada", "bob"}) {
    HandIn(name, "2A", 60, "2026-10-03 12:00");
    HandIn(name, "2B", 100, "2026-10-09 12:00");
  }
  Write("deadlines.csv", "what,submission,value\n2A,,2026-10-01 23:59\n");
  EXPECT_THAT(PointsOf("ada"), ElementsAre(60, 100));
  EXPECT_THAT(ReviewText(GradeOf("ada")), HasSubstr("no late policy says what that costs"));
  SetDeadlines();
  EXPECT_THAT(PointsOf("ada"), ElementsAre(48, 90)) << "2 days and 1 day, begun ones included";
  EXPECT_EQ(GradeOf("ada").sheet.stages[0].changes[0].why, "2 days late: 20% of the points");
  SetDeadlines("free days,bob,0\nfree days,,2\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60 2B=90", "bob 2A=48 2B=90"));
  SetDeadlines("2A,ada,2026-10-03\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60 2B=90", "bob 2A=48 2B=90")) << "an extension";
  SetDeadlines("handed in 2A,ada,2026-10-02 12:00\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=54 2B=90", "bob 2A=48 2B=90"));
  SetDeadlines("2A,,2026-10-05 23:59\n");
  EXPECT_THAT(Class().remarks,
              ElementsAre(HasSubstr("row 2 and deadlines.csv, row 5 contradict each other"),
                          "deadlines.csv, row 2 is not used, because "
                          "deadlines.csv, row 5 replaces it."));
}

TEST_F(RulesTest, ALaterSubmissionNeverMakesAPunctualStageLate) {
  SetDeadlines("free days,,3\n");
  HandIn("ada", "2A", 60, "2026-10-01 12:00");
  GradeAlongWith2B(&HandIn("ada", "2A", 100, "2026-10-10 12:00").receipts[0]);
  HandIn("ada", "2B", 100, "2026-10-10 12:00");
  const Grade ada = GradeOf("ada");
  EXPECT_THAT(PointsOf("ada"), ElementsAre(60, 100)) << "2B still has the free days";
  EXPECT_EQ(ada.history[0].files, "files0");
  EXPECT_THAT(ada.findings[0].text, HasSubstr("earns 10 points after 9 days of lateness"));
}

TEST_F(RulesTest, AnExtensionPastTheNextDeadlineKeepsItsFreeDays) {
  SetDeadlines("free days,,3\n2A,ada,2026-10-10 23:59\n");
  HandIn("ada", "2A", 100, "2026-10-12 12:00");
  GradeAlongWith2B(&HandIn("ada", "2A", 100, "2026-10-12 13:00").receipts[0]);
  EXPECT_THAT(PointsOf("ada"), ElementsAre(100));
}

TEST_F(RulesTest, TheStagesOfOneAssignmentUseTheSameFreeDays) {
  for (const char* name : {"ada", "bob"}) {
    HandIn(name, "2A", 100, "2026-10-10 12:00");
    HandIn(name, "2B", 100, "2026-10-10 12:00");
  }
  const std::string head =
      "what,submission,value\npercent a day,,10\nfree days,,2\nfree days,bob,1\n";
  Write("deadlines.csv", head + "2A,,2026-10-08\n2B,,2026-10-08\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100 2B=80", "bob 2A=90 2B=80"));
  EXPECT_THAT(Class().remarks, ElementsAre(HasSubstr("give them one row \"2A+2B\"")));
  const std::string joined = head + "Lab 2a + 2B,,2026-10-08\n";
  Write("deadlines.csv", joined);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100 2B=100", "bob 2A=90 2B=90"));
  EXPECT_THAT(Class().remarks, IsEmpty());
  Write("deadlines.csv", joined + "2B,bob,2026-10-09\n");
  EXPECT_THAT(PointsOf("bob"), ElementsAre(100, 100)) << "an extension is for the whole assignment";
  Write("deadlines.csv", joined + "last day 2A+2B,,2026-10-09\nhanded in 2A+2B,ada,2026-10-09\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100 2B=100", "bob 2A=0 2B=0"));
  EXPECT_THAT(Class().remarks, IsEmpty());
}

TEST_F(RulesTest, AStageIsInOnlyOneAssignment) {
  catalog_.stages.push_back({.name = "2C", .lab = "2"});
  SetDeadlines("2A+2B,,2026-10-08\n2B+2C,,2026-10-09\n");
  EXPECT_THAT(WhyNot(), HasSubstr("row 6: 2B is in the assignments 2A+2B and 2B+2C"));
  SetDeadlines("2A+,,2026-10-08\n");
  EXPECT_THAT(WhyNot(), HasSubstr("it names no stage"));
  Adjust("ada,2A+2B,+5,\n");
  EXPECT_THAT(WhyNot(), HasSubstr("write a row for each stage"));
}

TEST_F(RulesTest, AForgottenDeadlineIsSaid) {
  Write("deadlines.csv", "what,submission,value\n2A,,2026-10-01\npercent a day,,10\n");
  HandIn("ada", "2A", 100, "2026-10-01 12:00");
  EXPECT_THAT(Class().remarks, IsEmpty()) << "2B is not graded yet";
  HandIn("ada", "2B", 100, "2026-11-20 12:00");
  EXPECT_THAT(Class().remarks, ElementsAre(HasSubstr("2B has no deadline")));
}

TEST_F(RulesTest, AnExcusedStageIsInNoTotalAndUsesNoFreeDays) {
  catalog_.course.stages = {{.name = "2A", .share = 10}, {.name = "2B", .share = 30}};
  SetDeadlines("free days,,2\n");
  HandIn("ada", "2A", 0, "2026-10-03 12:00").findings = {
      {Finding::Severity::kError, "build", "no"}};
  HandIn("ada", "2B", 70, "2026-10-10 12:00");
  HandIn("bob", "2A", 60, "2026-10-01 12:00");
  Count();
  Adjust("ada,2A,excused,ill\nbob,2B,EX,\nada,2A,+5,\n");
  EXPECT_THAT(ChangeLines(Count()), Contains("ada 2A: from 0 to excused"));
  EXPECT_THAT(Rows(), ElementsAre("ada 2B=70 look", "bob 2A=60"));
  EXPECT_EQ(TotalPercent(GradeOf("ada")), 70);
  EXPECT_EQ(TotalPercent(GradeOf("bob")), 60);
  EXPECT_THAT(Class().remarks,
              Contains(HasSubstr("row 4 is not used, because adjustments.csv, row 2 excuses")));
  Adjust("bob,2A+2B,excused,\n");
  Count();
  Adjust("");
  EXPECT_EQ(GradeOf("bob").history.size(), 1U) << "the history outlasts the excuse";
  Adjust(",2A,excused,\n");
  EXPECT_THAT(WhyNot(), HasSubstr("name the student who is excused"));
}

TEST_F(RulesTest, EachLookNamesItsStages) {
  for (const char* stage : {"2A", "2B"}) {
    HandIn("ada", stage, 0).findings = {{Finding::Severity::kError, "missing-file", "No file."}};
  }
  EXPECT_THAT(ReviewReasons(GradeOf("ada")), ElementsAre("2A, 2B: No file."));
  Adjust("ada,2A,ok,\n");
  EXPECT_THAT(ReviewReasons(GradeOf("ada")), ElementsAre("2B: No file."));
  EXPECT_THAT(StagesToReview(GradeOf("ada")), ElementsAre("2B"));
}

TEST_F(RulesTest, TheLastPunctualSubmissionCountsUnlessALateOneIsBetter) {
  SetDeadlines();
  HandIn("ada", "2A", 60, "2026-10-01 20:00");
  HandIn("ada", "2A", 100, "2026-10-01 12:00");  // graded later, but handed in earlier
  EXPECT_THAT(PointsOf("ada"), ElementsAre(60));
  HandIn("ada", "2A", 100, "2026-10-02 12:00");
  EXPECT_THAT(PointsOf("ada"), ElementsAre(90));
  EXPECT_EQ(GradeOf("ada").history.back().files, "files2");
}

TEST_F(RulesTest, AMissingTimeIsSaid) {
  SetDeadlines();
  HandIn("ada", "2A", 100);
  HandIn("bob", "2A", 100).receipts[0].late = true;
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=100 look"));
  EXPECT_THAT(Class().remarks, ElementsAre(HasSubstr("the time is missing for 1 submission: ada")));
  SetDeadlines("handed in 2A,bob,2026-10-03 12:00\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=80"));
}

TEST_F(RulesTest, ALaterAssignmentWithoutATimeDoesNotCountSilently) {
  SetDeadlines("handed in 2A,bob,2026-10-03 12:00\n");
  HandIn("ada", "2A", 60);
  HandIn("bob", "2A", 100).receipts[0].late = true;
  HandIn("cy", "2A", 100);
  GradeAlongWith2B(&HandIn("ada", "2A", 100).receipts[0]);
  GradeAlongWith2B(&HandIn("bob", "2A", 100).receipts[0]);
  GradeAlongWith2B(&HandIn("cy", "2A", 0).receipts[0]);
  StoredResult& only_later = HandIn("di", "2A", 100);
  GradeAlongWith2B(&only_later.receipts[0]);
  only_later.owners = {"id 4"};  // Canvas has not marked it, but that is about 2B
  EXPECT_THAT(Rows(),
              ElementsAre("ada 2A=60 look", "bob 2A=80 look", "cy 2A=100", "di 2A=100 look"));
}

TEST_F(RulesTest, APersonDecidesALook) {
  for (const char* name : {"ada", "bob", "cy"}) {
    HandIn(name, "2A", 0).findings = {{Finding::Severity::kError, "missing-file", "none", {"2A"}}};
  }
  Adjust("ada,2A,ok,\nbob,2A,set 50,by mail\ncy,2A,+5,a typo found\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=0", "bob 2A=50", "cy 2A=5 look"));
}

TEST_F(RulesTest, OtherTestsThanTheClassAreMarked) {
  HandIn("ada", "2A", 100);
  HandIn("bob", "2A", 100);
  HandIn("cy", "2A", 100).judge = "newer";
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=100", "cy 2A=100 look"));
  EXPECT_THAT(ReviewReasons(GradeOf("cy")), Contains(HasSubstr("other tests")));
}

TEST_F(RulesTest, EachChangeOfPointsHasAReason) {
  HandIn("ada", "2A", 60);
  Class();
  ASSERT_EQ(GradeOf("ada").history.size(), 1U) << "the same points again are nothing new";
  Adjust("ada,2A,5,good tests\n");
  Class();
  catalog_.tests[0].points = 30;
  Class();
  store_.results[0].judge = "newer";
  catalog_.tests[0].points = 31;
  Class();
  HandIn("ada", "2A", 60);
  std::vector<std::string> reasons;
  for (const Past& past : GradeOf("ada").history) reasons.push_back(past.why);
  EXPECT_THAT(reasons, ElementsAre("graded", "good tests (+5)", "the tests are worth other points",
                                   "the tests have changed", "another submission counts"));
}

TEST_F(RulesTest, StagesKeepTheirOwnFindings) {
  const Finding both = {Finding::Severity::kWarning, "symlink", "of both", {"2A"}};
  HandIn("ada", "2A", 100).findings = {both};
  HandIn("ada", "2B", 0, "2026-10-07 12:00").findings = {
      {Finding::Severity::kWarning, "unusual", "old", {"2B"}}};
  HandIn("ada", "2B", 100, "2026-10-08 12:00").findings = {
      {both.severity, both.kind, both.text, {"2B"}}};
  const Grade ada = GradeOf("ada");
  EXPECT_EQ(ada.sheet.labs[0].percent, 100);
  EXPECT_EQ(ada.results.tests.size(), 4U);
  ASSERT_EQ(ada.findings.size(), 2U);
  EXPECT_THAT(ada.findings[0].stages, ElementsAre("2A", "2B"));
  EXPECT_EQ(ada.findings[1].kind, "other-submission");
}

}  // namespace
}  // namespace grading
