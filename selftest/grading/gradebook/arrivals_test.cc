// Part of Raftlab, under the MIT License (see LICENSE).
//
// The second step of a semester: resubmissions, decisions that meet other files, and their reports.

#include "grading/migrations/old_results.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/review.h"
#include "grading/reports/student_view.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class ArrivalsTest : public SemesterFixture {
 protected:
  ArrivalsTest() { Due(""); }

  void Due(const std::string& rows) {
    Write(
        "deadlines.csv",
        "what,submission,value,files\n2A,,2026-10-01\n2B,,2026-10-08\npercent a day,,10\n" + rows);
  }
  static int64_t October(int day) {
    return ParseTime(absl::StrCat("2026-10-", day, " 12:00"))->first_second;
  }

  // A result of 2A.
  StoredResult& Arrive(const std::string& name, int points, Receipt receipt) {
    if (receipt.stages.empty()) receipt.stages = {"2A"};
    receipt.assignment = receipt.stages.back();
    StoredResult& result = HandIn(name, "2A", points);
    result.digest = absl::StrCat("abcdef", store_.results.size());
    result.receipts = {std::move(receipt)};
    return result;
  }
};

TEST_F(ArrivalsTest, ATimeSettlesItsTaskAlsoIfAnotherVersionCounts) {
  Arrive("bob", 40, {.number = 1});
  Arrive("bob", 100, {.number = 2, .late = true});
  Arrive("cy", 100, {.late = true});
  Arrive("cy", 40, {.time = October(1)});
  EXPECT_THAT(Rows(), ElementsAre("bob 2A=40 look", "cy 2A=40 look"));
  Due("handed in 2A,bob,2026-10-08 10:00\nhanded in 2A,cy,2026-10-08 10:00\n");
  for (int i = 0; i < 2; ++i) EXPECT_THAT(Rows(), ElementsAre("bob 2A=40", "cy 2A=40"));
  Arrive("bob", 60, {.number = 3});
  EXPECT_THAT(Rows(), ElementsAre("bob 2A=60 look", "cy 2A=40"));
}

TEST_F(ArrivalsTest, TheAdvisedRowAdmitsALateVersionThatResemblesOurSolution) {
  Due("free days,,2\n");
  Arrive("ada", 40, {.time = October(1)});
  Arrive("ada", 100, {.time = October(2), .has_our_solution = true});
  EXPECT_THAT(ReviewText(GradeOf("ada")), HasSubstr("add the row \"ada,2A,ok abcdef2\""));
  Write("adjustments.csv", "ada,2A,ok abcdef2\n");
  for (int i = 0; i < 2; ++i) EXPECT_THAT(Rows(), ElementsAre("ada 2A=100"));
  EXPECT_EQ(GradeOf("ada").origins.at(0).free_days, 1);
}

TEST_F(ArrivalsTest, OnlyTheStudentsOwnChoiceLowersAPunctualGrade) {
  Write("deadlines.csv", "what,submission,value\n");
  Arrive("again", 100, {.number = 1});
  Arrive("again", 60, {.number = 2});
  Arrive("draft", 100, {.time = October(1)});
  Arrive("draft", 60, {.time = October(2), .draft = true});
  Arrive("folder", 100, {});
  Arrive("folder", 60, {});
  Arrive("marked", 100, {.number = 1});
  Arrive("marked", 60, {.number = 2, .late = true});
  Arrive("older", 60, {.time = October(1), .chosen = October(2)});
  Arrive("older", 100, {.time = October(2)});
  Arrive("with2b", 100, {.number = 1});
  Arrive("with2b", 60, {.stages = {"2A", "2B"}, .number = 2});
  EXPECT_THAT(Rows(), ElementsAre("again 2A=60", "draft 2A=100", "folder 2A=100", "marked 2A=100",
                                  "older 2A=60", "with2b 2A=100"));
  EXPECT_THAT(Class().remarks, ElementsAre(HasSubstr("the best one counts for: folder.")));
}

// Up to format 5, the order of the gradings was that of the submissions.
TEST_F(ArrivalsTest, OfConvertedResultsTheLastGradedOneCounts) {
  const auto converted = [](int64_t graded) {
    return ReceiptIn({.number = graded, .converted = true});
  };
  Arrive("ada", 100, converted(1));
  Arrive("ada", 40, converted(2));
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=40"));
}

TEST_F(ArrivalsTest, TheNewestExportOfGradescopeDecides) {
  Arrive("sure", 60, {.time = October(1) - 9, .active = Sighting{.last_upload = October(4)}});
  Arrive("sure", 100, {.time = October(1), .active = Sighting{.last_upload = October(1)}});
  Arrive("unsure", 60,
         {.time = October(1) - 9, .active = Sighting{October(1) - 9, /*file_date=*/October(4)}});
  Arrive("unsure", 100,
         {.time = October(1), .active = Sighting{October(1), /*file_date=*/October(2)}});
  EXPECT_THAT(Rows(), ElementsAre("sure 2A=60", "unsure 2A=100 look"));
}

TEST_F(ArrivalsTest, AnExtensionIsForItsOwnAssignment) {
  Arrive("ada", 100, {.time = October(5), .extension = October(6)});
  Arrive("bob", 100, {.stages = {"2A", "2B"}, .time = October(5), .extension = October(9)});
  Arrive("cy", 100, {.time = October(1), .draft = true});
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=60", "cy 2A=100 look"));
  EXPECT_EQ(LatenessOf(GradeOf("bob"), "2A"), "4 days late");
}

TEST_F(ArrivalsTest, AWrittenTimeStaysWithItsFiles) {
  Arrive("ada", 60, {.number = 1, .late = true});
  Due("handed in 2A,ada,2026-10-02 12:00\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=54"));
  Arrive("ada", 100, {.number = 2, .late = true});
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=54 look"));
  Due("handed in 2A,ada,2026-10-02 12:00\nhanded in 2A,ada,2026-10-04 12:00\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=70"));
}

TEST_F(ArrivalsTest, AnOldOkDecidesNoNewFlag) {
  Arrive("ada", 60, {.number = 1});
  Write("adjustments.csv", "submission,stage,points\nada,2A,ok\n");
  Count();
  Arrive("ada", 100, {.number = 2, .late = true});
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60 look"));
  Write("adjustments.csv", "submission,stage,points\nada,2A,ok\nada,2A,ok\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60"));
}

TEST_F(ArrivalsTest, TheColumnFilesRenewsADecision) {
  Arrive("ada", 60, {.number = 1});
  Write("adjustments.csv", "submission,stage,points\nada,2A,+5\n");
  Count();
  Arrive("ada", 100, {.number = 2});
  EXPECT_THAT(ChangeLines(Count()),
              ElementsAre("ada 2A: from 65 to 105 (another submission counts)",
                          "ada lab 2: from 65 to 105", "ada total: from 65 to 105"));
  EXPECT_THAT(ReviewReasons(GradeOf("ada")),
              ElementsAre(HasSubstr("write abcdef2 into its column")));
  Write("adjustments.csv", "submission,stage,points,files\nada,2A,+5,abcdef2\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=105"));
  EXPECT_THAT(PrairieLearnResults(StudentView(GradeOf("ada"))), HasSubstr("\"score\": 1.0,"));
  store_.results.clear();
  EXPECT_THAT(ChangeLines(Count()),
              ElementsAre(HasSubstr("ada 2A: from 105 to no grade"),
                          "ada lab 2: from 105 to no grade", "ada total: from 105 to no grade"));
  EXPECT_THAT(ChangeLines(Count()), IsEmpty());
}

TEST_F(ArrivalsTest, ACommitThatMayWinIsAskedFor) {
  const std::vector<Commit> history = {{"a", October(1), 1}, {"b", October(5), 2}};
  Arrive("ada", 100,
         {.time = October(5), .number = 2, .commit = "b", .ref = "HEAD", .history = history});
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60 look"));
  EXPECT_THAT(Count().commits, Contains(NeededCommit{"ada", "a", "2A"}));
  Arrive("ada", 40, {.time = October(1), .number = 1, .commit = "a", .ref = "tag done"});
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=40")) << "a tag replaces HEAD";
}

TEST_F(ArrivalsTest, ImplausibleResultsAreQuestioned) {
  for (const char* name : {"ada", "bob", "cy"}) Arrive(name, 100, {.time = October(1)});
  Write("adjustments.csv", "submission,stage,points\nada,2A,+80\n");
  Due("2A,bob,2026-09-30\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=180 look", "bob 2A=90 look", "cy 2A=100"));
  EXPECT_THAT(ReviewText(GradeOf("bob")), HasSubstr("gives an earlier deadline"));
  EXPECT_THAT(Class().remarks, ElementsAre("More than 100 points in 2A: ada (180)."));
  for (const char* year : {"2025", "2027"}) {
    Write("deadlines.csv",
          absl::StrCat("what,submission,value\npercent a day,,10\n2A,,", year, "-10-01\n"));
    EXPECT_THAT(ReviewReasons(GradeOf("cy")),
                ElementsAre(HasSubstr("Is one of these dates wrong?")));
  }
  Due("2A,,2026-09-29\n");
  EXPECT_THAT(Class().remarks, Contains(HasSubstr("3 of 3 students are late")));
}

TEST_F(ArrivalsTest, OtherSeedsThanTheClassNeedALook) {
  for (const char* name : {"ada", "bob", "cy"}) Arrive(name, 100, {.time = October(1)});
  store_.results[1].runs.seeds = {7, 8, 9};
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=100 look", "cy 2A=100"));
}

TEST_F(ArrivalsTest, FoldersWithACommonNameMayBeOfTwoStudents) {
  for (const char* name : {"lab2", "zoe"}) {
    Arrive(name, 100, {}).source = "/one";
    Arrive(name, 100, {}).source = "/two";
  }
  EXPECT_THAT(Rows(), ElementsAre("lab2 2A=100 look", "zoe 2A=100"));
}

TEST_F(ArrivalsTest, RostersOfOtherProgramsFindTheirStudents) {
  for (const char* name : {"lab-2-adaq", "lab-2-bo-b", "lab-2-mary-b"}) {
    Arrive(name, 100, {.time = October(1), .commit = "c"});
  }
  Write("roster.csv",
        "identifier,github_username,github_id,name\nada@x.edu,adaq,1,A\n"
        "bob@x.edu,bo-b,2,\nbea@x.edu,b,3,\n");
  EXPECT_THAT(Class().grades[0].student.email, "ada@x.edu");
  EXPECT_THAT(Class().grades[1].student.email, "bob@x.edu");
  EXPECT_FALSE(Class().grades[2].in_roster) << "mary-b is not b";
  Write("roster.csv",
        "OrgDefinedId,Username,Lab 2A <Numeric MaxPoints:20>,End-of-Line Indicator\n"
        "#001,#adaq,,#\n#002,#bo-b,,#\n");
  EXPECT_EQ(Class().grades[0].student.sis_user_id, "001");
  EXPECT_EQ(Class().roster.columns[0].possible, 20);
}

TEST_F(ArrivalsTest, EachRowOfATeamNamesItsStudent) {
  Write("roster.csv",
        "student,login,sid,submission\nEli Fern,eli,75,team\nFay Sorrel,fay,76,team\n");
  Arrive("team", 100, {.time = October(3)});
  EXPECT_THAT(Class().remarks, IsEmpty());
  Due("2A,eli,2026-10-05\n");
  EXPECT_THAT(PlainCsv(Class()),
              testing::ContainsRegex("team-eli,graded,100,[^\n]*,Eli Fern,eli,75,"));
  EXPECT_THAT(PlainCsv(Class()),
              testing::ContainsRegex("-fay,graded,80,[^\n]*,Fay Sorrel,fay,76,"));
  EXPECT_THAT(Class().remarks,
              ElementsAre(HasSubstr("The members of team have different deadlines for 2A")));
}

}  // namespace
}  // namespace grading
