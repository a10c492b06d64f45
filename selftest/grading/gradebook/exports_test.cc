// Part of Raftlab, under the MIT License (see LICENSE).
//
// A platform gets only final grades that Raftlab gave, and the staff can follow all advice as it is printed.

#include "absl/strings/str_join.h"
#include "grading/migrations/unrecorded_exports.h"
#include "grading/reports/breakdown.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/lost_points.h"
#include "grading/tables/patterns.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;
using Scope = GradebookExport::Scope;

class ExportsTest : public SemesterFixture {
 protected:
  // Each argument has a student's cells of 2A and 2B.
  void Roster(const std::string& ada, const std::string& bob = ",") {
    Write("roster.csv",
          absl::StrCat("Student,SIS Login ID,Lab 2A (1),Lab 2B (2)\nPoints Possible,,20,30\nA,ada,",
                       ada, "\nB,bob,", bob, "\n"));
  }
  void MoodleRoster(const std::string& cells) {
    Write("roster.csv", "Username,Lab 2A (Real),Lab 2A (Feedback)\nada," + cells + "\n");
  }

  // Exports as a command does. A second export must give the same file and the same record.
  std::string Export(decltype(CanvasCsv) write = CanvasCsv, const ColumnWishes& wishes = {},
                     Scope scope = Scope::kNewGrades) {
    GradebookExport state = {.scope = scope, .record = record_};
    const std::string text = ImportFile(write, Class(), wishes, &state);
    said_ = absl::StrJoin(TextsOf(state.remarks), "\n");
    record_ = ExportRecordFromJson(ExportRecordJson(state.record)).value();
    EXPECT_EQ(ImportFile(write, Class(), {}, &state), text);
    EXPECT_EQ(ExportRecordJson(state.record), ExportRecordJson(record_));
    return text;
  }
  void FollowAdvice() {
    Write("adjustments.csv", FindMatch("row[a-z ]* \"([^\"]*)\"", said_).at(1) + "\n");
  }

  ExportRecord record_;
  std::string said_;
};

TEST_F(ExportsTest, AGradeWaitsForItsReview) {
  Roster(",");
  HandIn("ada", "2A", 100);
  HandIn("bob", "2A", 60).findings = {{Finding::Severity::kWarning, kAmbiguous, "Which file?"}};
  EXPECT_THAT(Export(), EndsWith(",20\r\nA,,,ada,,20\r\n"));
  EXPECT_THAT(Export(MoodleCsv), Not(HasSubstr("bob")));
  EXPECT_THAT(PlainCsv(Class()), HasSubstr("bob,needs a look,60,"));
  FollowAdvice();
  EXPECT_THAT(Export(), EndsWith("A,,,ada,,20\r\nB,,,bob,,12\r\n"));
  EXPECT_EQ(said_, "");
}

TEST_F(ExportsTest, MissingWorkHasNoRowUntilItsZeroIsSet) {
  Roster(",", "5,");
  HandIn("ada", "2A", 100);
  EXPECT_THAT(Export(), Not(HasSubstr("bob")));
  Roster(",");
  EXPECT_THAT(Export(), Not(HasSubstr("bob")));
  FollowAdvice();
  EXPECT_THAT(Export(), EndsWith("B,,,bob,,0\r\n"));
}

TEST_F(ExportsTest, AColumnWithAGapGetsItsOwnFile) {
  Roster(",");
  HandIn("ada", "2A", 100);
  HandIn("ada", "2B", 100);
  HandIn("bob", "2B", 70);
  EXPECT_THAT(
      Export(),
      EndsWith("Section,Lab 2B (2)\r\nPoints Possible,,,,,30\r\nA,,,ada,,30\r\nB,,,bob,,21\r\n"));
  EXPECT_THAT(said_, HasSubstr(" export canvas grades/ --stage 2A --out canvas-2A.csv`"));
  HandIn("bob", "2A", 40);
  EXPECT_THAT(Export(), EndsWith("A,,,ada,,20,30\r\nB,,,bob,,8,21\r\n"));
}

TEST_F(ExportsTest, AnEarlierAssignmentReturnsOnlyWithANewGrade) {
  Roster(",");
  HandIn("ada", "2A", 100);
  EXPECT_THAT(Export(), HasSubstr("Lab 2A"));
  HandIn("ada", "2B", 100);
  EXPECT_THAT(Export(), Not(HasSubstr("Lab 2A"))) << "somebody may have changed it in Canvas since";
  Write("adjustments.csv", "ada,2A,-10\n");
  EXPECT_THAT(Export(), EndsWith("ada,,18,30\r\n"));
}

TEST_F(ExportsTest, AManualGradeStaysUntilARowAdoptsIt) {
  HandIn("ada", "2B", 70);
  for (const std::string cell : {"19", "EX", "0", "31.5"}) {
    Write("adjustments.csv", "");
    Roster("," + cell);
    EXPECT_THAT(Export(), Not(HasSubstr("ada"))) << cell;
    FollowAdvice();
    EXPECT_THAT(Export(), EndsWith("ada,," + cell + "\r\n"));
    EXPECT_THAT(said_, Not(HasSubstr("ada")));
  }
}

TEST_F(ExportsTest, OnlyAValueThatMayHaveBeenImportedIsReplaced) {
  Roster(",");
  HandIn("ada", "2A", 100);
  Export(CanvasCsv, {}, Scope::kFolder);
  Write("adjustments.csv", "ada,2A,-10\n");
  Roster("20.00,");
  EXPECT_THAT(Export(CanvasCsv, {}, Scope::kFolder), EndsWith("ada,,18\r\n"));
  Roster(",");
  Export();
  Write("adjustments.csv", "ada,2A,-20\n");
  Roster("18.00,");
  EXPECT_THAT(Export(), EndsWith("ada,,16\r\n"));
  Roster("20.00,");
  EXPECT_THAT(Export(), Not(HasSubstr("ada"))) << "the staff have waived the deduction by hand";
}

TEST_F(ExportsTest, AnEarlierValueIsManualOnceItsReplacementWasImported) {
  Roster(",");
  HandIn("ada", "2A", 100);
  HandIn("bob", "2A", 100);
  Export();
  Write("adjustments.csv", ",2A,-10\n");
  Roster("20,", "20,");
  EXPECT_THAT(Export(), EndsWith("A,,,ada,,18\r\nB,,,bob,,18\r\n"));
  Roster("18,", "20,");
  EXPECT_THAT(Export(), EndsWith(",20\r\nA,,,ada,,18\r\n"));
  EXPECT_THAT(said_, HasSubstr("\"20\", which may have been entered by hand"));
}

TEST_F(ExportsTest, TheImportOfOneFileSaysNothingAboutALaterOne) {
  Roster("12,", "12,");
  HandIn("ada", "2A", 60);
  HandIn("bob", "2A", 60);
  Export();
  Write("adjustments.csv", "ada,2A,+10\n");
  Export();
  Write("adjustments.csv", "ada,2A,+10\nbob,2A,+20\n");
  Export();
  Roster("14,", "12,");
  EXPECT_THAT(Export(), EndsWith("A,,,ada,,14\r\nB,,,bob,,16\r\n"));
}

TEST_F(ExportsTest, ACorrectionThatIsTakenBackIsExportedAlthoughTheRosterHasItsValue) {
  Roster("20,");
  HandIn("ada", "2A", 100);
  Export();
  Write("adjustments.csv", "ada,2A,-10\n");
  EXPECT_THAT(Export(), EndsWith("ada,,18\r\n"));
  Write("adjustments.csv", "");
  HandIn("ada", "2B", 100);
  EXPECT_THAT(Export(), EndsWith("ada,,20,30\r\n"));
}

TEST_F(ExportsTest, TheScoresOfAnEarlierReleaseAreOurs) {
  HandIn("ada", "2A", 60);
  HandIn("bob", "2A", 60);
  Count();
  record_ = RecordOfEarlierScores(store_.students);
  Write("adjustments.csv", ",2A,+10\n");
  Roster("12.00,", "13.00,");
  EXPECT_THAT(Export(), EndsWith("ada,,14\r\n"));
}

TEST_F(ExportsTest, OnlyCanvasImportsAnExcuse) {
  Roster(",", "12,");
  HandIn("ada", "2A", 60);
  Write("adjustments.csv", "ada,2A,excused\nbob,2A,excused\n");
  EXPECT_THAT(PlainCsv(Class()), HasSubstr(",EX,"));
  EXPECT_THAT(Export(), EndsWith("ada,,EX\r\n"));
  EXPECT_THAT(Export(MoodleCsv), Not(HasSubstr("ada")));
  EXPECT_THAT(said_, HasSubstr("Tick \"Exclude\""));
}

TEST_F(ExportsTest, MoodleGetsNoBonusAndKeepsAManualComment) {
  HandIn("ada", "2A", 100);
  Write("adjustments.csv", "ada,2A,+10\n");
  MoodleRoster("-,");
  const std::string first = Export(MoodleCsv, {{"2A", {.possible = 20}}});
  EXPECT_THAT(first, HasSubstr("ada,,20,\"2A: 110 of 100"));
  const std::string feedback = Trimmed(first.substr(first.find('"')));
  Write("adjustments.csv", "ada,2A,-10\n");
  MoodleRoster("20.00," + feedback);
  EXPECT_THAT(Export(MoodleCsv), HasSubstr("ada,,18,\"2A: 90 of 100"));
  MoodleRoster("20.00,\"See me. " + feedback.substr(1));
  EXPECT_THAT(Export(MoodleCsv), HasSubstr("ada,,18,\"See me. 2A: 110"));
  EXPECT_THAT(said_, HasSubstr("keeps the comment"));
}

TEST_F(ExportsTest, AMaximumIsAskedForOnceAndFollowsTheLatestWord) {
  HandIn("ada", "2A", 100);
  MoodleRoster("-,");
  EXPECT_THAT(Export(MoodleCsv), HasSubstr("--maximum 2A=POINTS for \"Lab 2A (Real)\""));
  EXPECT_THAT(Export(MoodleCsv, {{"2A", {.possible = 25}}}), HasSubstr("ada,,25,"));
  Roster(",");
  EXPECT_THAT(Export(), EndsWith("ada,,20\r\n"));
  EXPECT_THAT(Export(CanvasCsv, {{"2A", {.possible = 40}}}), EndsWith("ada,,40\r\n"));
  Write("roster.csv", "Student,SIS Login ID,Renamed (1)\nPoints Possible,,50\nA,ada,\n");
  EXPECT_THAT(Export(), AllOf(HasSubstr("Renamed (1)"), EndsWith("ada,,50\r\n")));
}

TEST_F(ExportsTest, ATitleStays) {
  HandIn("ada", "2A", 100);
  Roster(",");
  EXPECT_THAT(Export(CanvasCsv, {{"2A", {"Lab 2B"}}}),
              EndsWith("(2)\r\nPoints Possible,,,,,30\r\nA,,,ada,,30\r\n"));
  EXPECT_THAT(Export(CanvasCsv, {{"2A", {"Election"}}}), HasSubstr("Section,Election\r\n"));
}

TEST_F(ExportsTest, ATitleThatIsTheNameOfMoodlesItemKeepsItsManualGrade) {
  HandIn("ada", "2A", 100);
  Write("roster.csv", "Username,Assignment: Election (Real)\nada,7.50\n");
  EXPECT_THAT(Export(MoodleCsv, {{"2A", {"Election", 20}}}), Not(HasSubstr("ada")));
  EXPECT_THAT(said_, HasSubstr("entered by hand"));
}

TEST_F(ExportsTest, RoundedPartsAddUpAndAgreeWithThePage) {
  HandIn("ada", "2A", 60, "2026-10-02 12:00");
  Write("deadlines.csv", "2A,,2026-10-01\npercent a day,,1.01\n");
  Write("adjustments.csv", "ada,2A,-0.606,typo\n");
  EXPECT_THAT(BreakdownCsv(Class()), HasSubstr(",60,-0.61,-0.6,58.79,"));
  const Grade ada = GradeOf("ada");
  EXPECT_THAT(LostPointsText(ada), EndsWith("-0.61\n  typo: -0.61\n  rounding: +0.01\n"));
  EXPECT_THAT(GraderHtml(ada), HasSubstr("typo</th><td class=\"n\">-0.61<"));
}

TEST_F(ExportsTest, AMistakeCostsPointsOfItsAssignment) {
  catalog_.stages[1].percent = 25;
  Write("deadlines.csv", "2A+2B,,2026-10-01\n");
  HandIn("ada", "2A", 0, "2026-10-01 12:00");
  HandIn("ada", "2B", 100, "2026-10-01 12:00");
  EXPECT_THAT(GraderHtml(GradeOf("ada")), HasSubstr("it costs 50 points in 2A+2B<"));
}

TEST_F(ExportsTest, EachReplayOfTheGradersPageBuildsTheStoredFiles) {
  HandIn("ada", "2A", 0).runs.tests[0].runs[0].SetWarnings({{.text = "a mutex was held"}});
  const std::string html = GraderHtml(GradeOf("ada"), {}, "", {.folder = "my grades"});
  int commands = 0;
  for (size_t at = html.find(" replay Raft"); at != html.npos;
       at = html.find(" replay Raft", at + 1)) {
    ++commands;
    EXPECT_THAT(html.substr(at, 80),
                testing::ContainsRegex("--submission [^ ]+my grades/submissions/ada"));
  }
  EXPECT_GE(commands, 3);
}

}  // namespace
}  // namespace grading
