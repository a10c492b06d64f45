// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests which remarks and changes a command prints.

#include "grading/reports/class_summary.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

using NoticesTest = SemesterFixture;

TEST_F(NoticesTest, ARemarkIsPrintedOnlyForItsAssignment) {
  HandIn("ada", "2A", 100);
  HandIn("ada", "2B", 100);
  Write("adjustments.csv", "submission,stage,points\nnobody,2A,+5\n");
  const Semester semester = Count();
  EXPECT_THAT(NoticesOf(semester, {"2A"}), ElementsAre(HasSubstr("row 2 is not used")));
  EXPECT_THAT(NoticesOf(semester, {}), ElementsAre(HasSubstr("row 2 is not used")));
  EXPECT_THAT(NoticesOf(semester, {"2B"}), IsEmpty());
}

TEST_F(NoticesTest, WhatMayBeIntendedIsPrintedOnceAndStaysOnTheClassPage) {
  HandIn("ada", "2A", 100);
  HandIn("ada", "2B", 100);
  Write("deadlines.csv", "what,submission,value\n2A+2B,,2026-10-01\npercent a day,,10\n");
  const Semester first = Count();
  EXPECT_THAT(NoticesOf(first, {}), ElementsAre(HasSubstr("\"handed in 2A+2B,ada,")));
  store_.settings.remarks = first.grades.remarks;
  const Semester second = Count();
  EXPECT_THAT(NoticesOf(second, {}), IsEmpty());
  EXPECT_EQ(second.grades.remarks, first.grades.remarks);
}

TEST_F(NoticesTest, ACommandAboutAnotherAssignmentUsesUpNoNotice) {
  HandIn("ada", "2A", 100);
  Write("adjustments.csv", "submission,stage,points\n,2A,-50\n");
  Semester semester = Count();
  PostponeOtherNotices({"2B"}, &semester);
  store_.settings.remarks = semester.grades.remarks;
  store_.settings.unprinted_remarks = semester.grades.unprinted_remarks;
  EXPECT_THAT(NoticesOf(Count(), {"2A"}), ElementsAre(HasSubstr("applies to everybody")));
}

TEST_F(NoticesTest, AFirstScoreIsNoChangeUnlessTheWorkWasMissing) {
  HandIn("ada", "2A", 100);
  HandIn("bob", "2A", 100);
  Count();
  HandIn("ada", "2B", 70);
  EXPECT_THAT(ChangeLines(Count(), FirstScores::kOmitted),
              testing::Each(HasSubstr("(2B is missing)")));
  HandIn("bob", "2B", 70);
  EXPECT_THAT(ChangeLines(Count(), FirstScores::kOmitted),
              testing::Contains("bob 2B: from no grade to 70"));
}

TEST_F(NoticesTest, ARegradingWithoutEffectIsNotTheReasonOfALaterChange) {
  HandIn("ada", "2A", 100);
  Count();
  Regrade(0, "new judge", 100);
  Count();
  Write("adjustments.csv", "submission,stage,points,comment\nada,2A,-5,no tests\n");
  EXPECT_EQ(GradeOf("ada").history.back().why, "no tests (-5)");
}

TEST_F(NoticesTest, ADecisionSettlesTheNoticeOfACopy) {
  HandIn("ada", "2A", 100);
  const ReferenceCopies copies = {{"ada", {{"2A", 100}}}};
  EXPECT_THAT(CopyNotes(Class(), copies), ElementsAre(HasSubstr("\"ada,2A,ok\"")));
  Write("adjustments.csv", "submission,stage,points\nada,total of 2A,set 0\n");
  EXPECT_THAT(CopyNotes(Class(), copies), IsEmpty());
}

TEST_F(NoticesTest, TheTestStudentOfCanvasOwesNothing) {
  HandIn("ada", "2A", 100);
  Write(
      "roster.csv",
      "Student,ID,SIS User ID,SIS Login ID\n\"Quill, Ada\",1,01,ada\n\"Student, Test\",2,,0a1b\n");
  const ClassSummary summary = SummaryOfClass(Class());
  EXPECT_EQ(summary.in_roster, 1);
  EXPECT_EQ(summary.absent, 0);
}

}  // namespace
}  // namespace grading
