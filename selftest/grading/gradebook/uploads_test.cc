// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests that an upload counts for its own assignment, and for the students whom the roster names.

#include "grading/reports/review.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class UploadsTest : public SemesterFixture {
 protected:
  using Names = std::vector<std::string>;

  // Stores one upload to Canvas as `grade --stages` would.
  void GradeUpload(int number, const Names& stages, const Names& packed_for = {}) {
    for (const std::string& stage : stages) {
      StoredResult& result = HandIn("gus", stage, 100);
      result.owners = {"name gus", "id 7"};
      result.receipts = {{.stages = stages,
                          .assignment = stages.back(),
                          .number = number,
                          .packed_for = packed_for}};
    }
  }

  Names ToReview() { return StagesToReview(GradeOf("gus")); }
};

TEST_F(UploadsTest, AnUploadThatWasPackedForAnotherAssignmentNeedsReview) {
  GradeUpload(1, {"2A"}, {"2B"});
  EXPECT_THAT(ReviewText(GradeOf("gus")),
              testing::AllOf(HasSubstr("packed for 2B"), HasSubstr("--withdraw")));
  GradeUpload(1, {"2B"}, {"2B"});
  EXPECT_THAT(ToReview(), ElementsAre("2A"));
  Write("deadlines.csv", "what,submission,value\n2A+2B,,2027-03-01\n");
  EXPECT_THAT(ToReview(), IsEmpty()) << "they are one assignment now";
}

TEST_F(UploadsTest, ARepairedCopyUnderThePrintedNameBelongsToItsStudent) {
  Write("roster.csv", "login,id\nada,4001\n");
  HandIn("quillada_4001", "2A", 0).owners = {"name quillada", "id 4001"};
  HandIn(Class().grades.at(0).identifier, "2A", 100);
  EXPECT_THAT(Rows(), ElementsAre("quillada_4001 2A=100"));
}

TEST_F(UploadsTest, ThePrintedNameOfATeamMemberMeansOnlyThatMember) {
  Write("roster.csv", "login,id,submission\nada,4001,\nbob,4002,quillada_4001\n");
  HandIn("quillada_4001", "2A", 40).owners = {"name quillada", "id 4001"};
  HandIn(Class().grades.at(1).identifier, "2B", 100);
  EXPECT_THAT(Rows(), ElementsAre("quillada_4001-ada 2A=40", "quillada_4001-bob 2A=40 2B=100"));
}

TEST_F(UploadsTest, AnUnchangedCopyKeepsTheSenderOfTheUpload) {
  GradeUpload(1, {"2A"});
  StoredResult copy = {.receipts = {Receipt()}};
  KeepReceipts(store_.results[0], &copy);
  EXPECT_EQ(copy.owners, store_.results[0].owners);
}

TEST_F(UploadsTest, AdvisedRowsNeedNoHeader) {
  HandIn("gus", "2A", 100);
  Write("deadlines.csv", "2A,,2026-10-01\npercent a day,,10\nhanded in 2A,gus,2026-10-02 12:00\n");
  Write("adjustments.csv", "gus,2A,ok\ngus,2A,-5,no tests, no notes\n");
  EXPECT_THAT(Rows(), ElementsAre("gus 2A=85"));
}

TEST_F(UploadsTest, AZeroForMissingWorkNeedsReviewWhenTheWorkArrives) {
  Write("deadlines.csv", "2A,,2026-10-01\npercent a day,,10\nfree days,,2\n");
  Write("roster.csv", "login\nada\ngus\n");
  HandIn("ada", "2A", 100, "2026-10-01 12:00");
  Write("adjustments.csv", "gus,2A,set 0\n");
  Class();
  HandIn("gus", "2A", 100, "2026-10-02 12:00");
  EXPECT_THAT(PointsOf("gus"), ElementsAre(0));
  EXPECT_THAT(ReviewText(GradeOf("gus")),
              testing::AllOf(HasSubstr("when 2A was missing"), HasSubstr("free days used: 1")));
}

TEST_F(UploadsTest, AStageMayBeGradedAlongWithALaterOne) {
  GradeUpload(1, {"2A", "2B"}, {"2B"});
  GradeUpload(1, {"2B"}, {"2B"});
  EXPECT_THAT(ToReview(), IsEmpty());
}

TEST_F(UploadsTest, LastWeeksZipNeedsReviewThisWeek) {
  GradeUpload(1, {"2A", "2B"}, {"2A"});
  EXPECT_THAT(ToReview(), ElementsAre("2B"));
}

TEST_F(UploadsTest, OneUploadUnderTwoAssignmentsNeedsReview) {
  GradeUpload(1, {"2A"});
  GradeUpload(2, {"2B"});
  EXPECT_THAT(ToReview(), IsEmpty());
  store_.results.back().receipts[0].number = 1;
  EXPECT_THAT(ToReview(), ElementsAre("2A", "2B"));
}

TEST_F(UploadsTest, MoodleAndGradescopeNameTheirUploads) {
  for (const auto& [name, owner] :
       {std::pair("Gus_501", "participant 501"), std::pair("Gus_submission_9", "email g@x")}) {
    store_ = {};
    GradeUpload(1, {"2A"});
    GradeUpload(2, {"2B"});
    for (StoredResult& result : store_.results) {
      result.submission = name;
      result.owners = {"name Gus", owner};
      result.receipts[0].number.reset();
    }
    EXPECT_THAT(StagesToReview(Class().grades.at(0)), ElementsAre("2A", "2B")) << name;
  }
}

TEST_F(UploadsTest, ALateUploadWithoutATimeGetsItsRowAndNoAdviceToAcceptIt) {
  GradeUpload(1, {"2A"});
  store_.results[0].receipts[0].late = true;
  const std::string review = ReviewText(GradeOf("gus"));
  EXPECT_THAT(review, HasSubstr("\"handed in 2A,gus,YYYY-MM-DD HH:MM\""));
  EXPECT_THAT(review, testing::Not(HasSubstr("ok")));
}

TEST_F(UploadsTest, ARosterEntryMayNameAnAssignment) {
  GradeUpload(1, {"2A", "2B"});
  Write("deadlines.csv", "what,submission,value\n2A+2B,,2027-03-01\npercent a day,,10\n");
  Write("roster.csv", "student,id,submission\nGus,7,\nBob,8,gus:2a+2b\n");
  const ClassGrades grades = Class();
  for (const Grade& grade : grades.grades) EXPECT_EQ(grade.sheet.stages.size(), 2);
  EXPECT_THAT(grades.remarks, IsEmpty());
}

TEST_F(UploadsTest, ARosterEntryThatMatchesNothingIsNamed) {
  GradeUpload(1, {"2A"});
  for (const std::string entry : {"gus:Server", "guss", "team:2A"}) {
    Write("roster.csv", "student,id,submission\nGus,7,\nBob,8," + entry + "\n");
    EXPECT_THAT(NoticesOf(Count(), {"2A"}), ElementsAre(HasSubstr(entry)));
  }
  Write("roster.csv", "student,id,submission\nGus,7,\nBob,8,gus:2B\n");
  EXPECT_THAT(Class().remarks, IsEmpty()) << "2B is not graded yet";
}

}  // namespace
}  // namespace grading
