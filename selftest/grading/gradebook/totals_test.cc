// Part of Raftlab, under the MIT License (see LICENSE).
//
// Assignments and their order, the cells of the gradebook, and rows that can be read in two ways.

#include "absl/strings/str_replace.h"
#include "grading/migrations/old_results.h"
#include "grading/reports/breakdown.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/review.h"
#include "grading/reports/student_view.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class CellsTest : public SemesterFixture {
 protected:
  CellsTest() { catalog_.stages[1].percent = 25; }

  void WriteAdjustments(const std::string& rows) {
    Write("adjustments.csv", "submission,stage,points,comment\n" + rows);
  }
  void WriteDeadlines(const std::string& rows) {
    Write("deadlines.csv", "what,submission,value\npercent a day,,10\n" + rows);
  }
  void HandInAsTeam() {
    HandIn("team", "2A", 100, "2026-10-03 12:00").owners = {"email ada@x.edu", "email bob@x.edu"};
  }
  // Ada has both stages, and Bob has skipped 2B.
  void HandInUnevenly() {
    HandIn("ada", "2A", 100, "2026-10-01 12:00");
    HandIn("ada", "2B", 70, "2026-10-01 12:00");
    HandIn("bob", "2A", 100, "2026-10-01 12:00");
  }
  // Up to format 7, the first member's folder had the team's name.
  void KeepOldName() { store_.students["team"] = {}; }

  // The rows of the import, or the error.
  std::string ForCanvas(const std::string& titles, const ColumnWishes& wishes = {}) {
    const std::string empty(std::ranges::count(titles, ',') + 1, ',');
    const std::string maxima = absl::StrReplaceAll(empty, {{",", ",100"}});
    Write("roster.csv", absl::StrCat("Student,SIS Login ID,", titles, "\nPoints Possible,", maxima,
                                     "\nA,ada", empty, "\nB,bob", empty, "\n"));
    state_ = {};
    return ImportFile(CanvasCsv, Class(), wishes, &state_);
  }

  GradebookExport state_;
};

TEST_F(CellsTest, AnOldFolderShowsWithWhichAssignmentFilesHaveCome) {
  // The course has 2B before 1A. The receipts of format 7 name the last stage in the labs' order.
  catalog_.stages.insert(catalog_.stages.begin(), {.name = "1A", .lab = "1", .percent = 50});
  WriteDeadlines("2B,,2026-10-01\n1A,,2026-10-15\n");
  HandIn("ada", "2B", 0);
  HandIn("ada", "2B", 100);
  StoredResult later = store_.results.back();
  later.score.stage = catalog_.stages.front();
  store_.results.push_back(later);
  std::vector<OldResult> old;
  for (const StoredResult& it : store_.results) {
    old.push_back({.document = {.digest = it.digest, .origins = {{.stage = it.stage()}}},
                   .receipts = {{.assignment = "2B"}}});
  }
  RestoreReceipts(&old);
  for (size_t i = 0; i < old.size(); ++i)
    store_.results[i].receipts = {ReceiptIn(old[i].receipts[0])};
  EXPECT_THAT(Rows(), ElementsAre("ada 1A=100 2B=0 look"));
}

TEST_F(CellsTest, ASkippedStageCountsAsZeroAndIsNamed) {
  HandInUnevenly();
  const Grade bob = GradeOf("bob");
  EXPECT_THAT(bob.sheet.labs, ElementsAre(LabScore{"2", 50}));
  EXPECT_THAT(StudentHtml(StudentView(bob)),
              HasSubstr("<b><span class=\"fail\">missing</span></b>"));
  EXPECT_THAT(AutolabOutput(StudentView(bob)), HasSubstr(R"({"2A":100.0,"2B":0.0})"));
  EXPECT_THAT(
      Classroom50Result(StudentView(bob), R"({"classroom": "c", "submission": "s"})").value(),
      HasSubstr("\"max-score\": 200"));
  EXPECT_THAT(PlainCsv(Class()), HasSubstr("bob,graded,100,,50,50,"));
}

TEST_F(CellsTest, TheBreakdownSeparatesPenaltiesFromAdjustments) {
  WriteDeadlines("2A,,2026-10-01\nfree days,cy,1\nfree days,di,5\n");
  HandIn("ada", "2A", 60, "2026-10-01 12:00");
  for (const char* name : {"bob", "cy", "di"}) HandIn(name, "2A", 60, "2026-10-03 12:00");
  WriteAdjustments("ada,2A,-90,copied\nbob,2A,set 70,oral exam\neve,2A,set 50,\nfay,2A,excused,\n");
  Write("roster.csv", "login\nada\nbob\ncy\ndi\neve\nfay\ngus\n");
  const std::string table = BreakdownCsv(Class());
  for (const char* row :
       {"ada,,,2A,graded,0,0,60,0,-60,0,copied\r", "bob,,,2A,graded,2,0,60,-12,22,70,oral exam\r",
        "cy,,,2A,graded,2,1,60,-6,0,54,\r", "di,,,2A,graded,2,2,60,0,0,60,\r",
        "eve,,,2A,graded,0,0,0,0,50,50,", "fay,,,2A,excused,0,0,,,,,\r",
        "gus,,,2A,missing,0,0,,,,,\r"}) {
    EXPECT_THAT(table, HasSubstr(row));
  }
}

TEST_F(CellsTest, TheClassPageMarksAnOverrideButNotAPenalty) {
  WriteDeadlines("2A,,2026-10-01\n");
  HandIn("ada", "2A", 100, "2026-10-03 12:00");
  EXPECT_THAT(ClassHtml(Class()), Not(HasSubstr("adjusted")));
  WriteAdjustments("ada,2A,set 70,\"<oral> \"\"exam\"\"\"\n");
  EXPECT_THAT(ClassHtml(Class()),
              HasSubstr("title=\"&lt;oral&gt; &quot;exam&quot;\">adjusted from 80"));
}

TEST_F(CellsTest, TheClassPageHasNoColumnForAnAssignmentWithoutScores) {
  WriteDeadlines("2B,,2027-03-01\n");
  HandIn("ada", "2A", 100);
  EXPECT_THAT(ClassHtml(Class()), Not(HasSubstr("data-key=\"2B\"")));
  EXPECT_THAT(ClassHtml(Class()), HasSubstr("No scores yet: 2B."));
  WriteAdjustments("ada,2B,excused,\n");
  EXPECT_THAT(ClassHtml(Class()), HasSubstr("data-key=\"2B\""));
}

TEST_F(CellsTest, OneChangedScoreIsOneLine) {
  HandInUnevenly();
  Count();
  WriteAdjustments("ada,2A,set 40,oral\nada,2B,set 40,oral\nbob,2B,excused,\n");
  EXPECT_EQ(ChangesText(Count()),
            "Changed grades:\n"
            "  ada 2A: from 100 to 40 (oral (-60))\n"
            "  ada 2B: from 70 to 40 (oral (-30))\n"
            "  ada lab 2, total: from 85 to 40\n"
            "  bob 2B: from no grade to excused; lab 2, total: from 50 to 100 (2B is excused)\n");
}

TEST_F(CellsTest, WorkIsMissingOnlyAfterTheStudentsOwnDeadline) {
  HandInUnevenly();
  WriteDeadlines("2B,,2026-10-08\n2B,bob,2027-03-01\n");
  EXPECT_EQ(TotalPercent(GradeOf("bob")), 100);
  EXPECT_THAT(StudentHtml(StudentView(GradeOf("bob"))), HasSubstr(">not yet due<"));
  now_ += absl::Hours(24 * 30);
  EXPECT_THAT(ChangeLines(Count()), ElementsAre("bob lab 2: from 100 to 50 (2B is missing)",
                                                "bob total: from 100 to 50 (2B is missing)"));
  EXPECT_THAT(ChangeLines(Count()), IsEmpty());
}

TEST_F(CellsTest, EachCorrectionOfAnOldFolderIsPrinted) {
  HandInUnevenly();
  WriteAdjustments("ada,2A,+0,\n");
  Count();
  for (auto& [name, report] : store_.students) {  // as format 7 has counted them
    report.cells.clear();
    CountLabs(&report.sheet);
  }
  WriteAdjustments("ada,2A,0,\n");
  EXPECT_THAT(ChangeLines(Count()), ElementsAre(HasSubstr("ada 2A: needs review now"),
                                                "bob lab 2: from 100 to 50 (2B is missing)",
                                                "bob total: from 100 to 50 (2B is missing)"));
}

TEST_F(CellsTest, AnAssignmentFillsItsColumn) {
  HandInUnevenly();
  EXPECT_THAT(ForCanvas("Lab 2A+2B (7)"), HasSubstr("If they are one assignment"));
  WriteDeadlines("2A+2B,,2026-10-08\n");
  EXPECT_THAT(
      ForCanvas("Lab 2A+2B (7)", {{"2A+2B", {.possible = 50}}}),
      testing::EndsWith("(7)\r\nPoints Possible,,,,,50\r\nA,,,ada,,42.5\r\nB,,,bob,,25\r\n"));
  EXPECT_THAT(ForCanvas("Lab 2A,Lab 2B"), testing::EndsWith("100,100\r\nA,,,ada,,100,70\r\n"));
  EXPECT_THAT(ForCanvas("Lab 2A,Labs 2A and 2B"), HasSubstr("B,,,bob,,50,100\r\n"));
  EXPECT_THAT(ForCanvas("Other"), HasSubstr("Section,Lab 2A,Lab 2B\r\n"));
  WriteAdjustments("ada,2A,excused,\nbob,2A+2B,excused,\n");
  EXPECT_THAT(ForCanvas("Lab 2A+2B"), HasSubstr("A,,,ada,,70\r\nB,,,bob,,EX\r\n"));
}

TEST_F(CellsTest, HalfAnAssignmentIsNotExported) {
  HandIn("ada", "2A", 100, "2026-10-01 12:00");
  WriteDeadlines("2A+2B,,2026-10-08\n");
  EXPECT_THAT(ForCanvas("Lab 2A+2B"), Not(HasSubstr("ada")));
  EXPECT_THAT(TextsOf(state_.remarks), Contains(HasSubstr("2A+2B is held back for ada")));
}

TEST_F(CellsTest, ACourseNamesAnAssignmentAndTheTableWins) {
  HandInUnevenly();
  catalog_.course.stages = {{.name = "2A", .share = 75}, {.name = "2B", .share = 25}};
  const int64_t due = ParseTime("2026-09-30")->last_second;
  catalog_.course.grading = {.assignments = {{"Raft", {"2A", "2B"}, due, 0, "UTC"}},
                             .late = {{"percent a day", 20}}};
  EXPECT_THAT(ForCanvas("Raft quiz,Rafting,Assignment: Raft (Real)"), HasSubstr("bob,,60\r\n"));
  WriteDeadlines("raft,,2026-10-01\n");
  EXPECT_THAT(ForCanvas("Other"), HasSubstr("Section,Raft\r\n"));
  EXPECT_THAT(ForCanvas("Other"), HasSubstr("bob,,75\r\n"));
  EXPECT_THAT(Class().remarks, Contains("The due date of Raft in course.toml is not used, because "
                                        "deadlines.csv, row 3 replaces it."));
  EXPECT_FALSE(NeedsReview(GradeOf("bob")));
}

TEST_F(CellsTest, AWordInALongerTitleChoosesNoColumn) {
  HandIn("ada", "2A", 100, "2026-10-01 12:00");
  const int64_t due = ParseTime("2026-10-02")->last_second;
  catalog_.course.grading = {.assignments = {{"Raft", {"2A"}, due, 0, "UTC"}}};
  EXPECT_THAT(ForCanvas("Lab 2A (1),Raft paper (2)"), HasSubstr("several columns"));
  for (const char* title :
       {"Raft talk (2)", "Raft paper summary", "PA2: Raft paper summary", "Sharded Raft",
        "Raft setup 2", "Lecture 5: Raft", "Raft: design document", "PA2: Raft - Write-up",
        "Readings: Raft", "Raft: late days", "Lab 2A peer review"})
    EXPECT_THAT(ForCanvas(title), HasSubstr("may be for other work"));
  EXPECT_THAT(ForCanvas("Raft paper (2)", {{"2A", {"2"}}}), HasSubstr("Section,Raft paper (2)"));
  EXPECT_THAT(ForCanvas("Raft paper (2),Raft (3)"), HasSubstr("Section,Raft (3)\r\n"));
  EXPECT_THAT(ForCanvas("Project 2: Raft (4)"), HasSubstr("Section,Project 2: Raft (4)\r\n"));
}

TEST_F(CellsTest, ALabelOrANumberMayAccompanyTheName) {
  HandIn("ada", "2A", 100);
  const std::map<std::string, std::vector<std::string>> titles = {
      {"Warm-up",
       {"PA1: Warm-up", "MP1 Warm-up", "Programming Assignment 1: Warm-up",
        "Lab 1: Key/Value Warm-up", "01 - Warm-up", "[CS 425] Warm-up", "Warm-up #1",
        "Warm-up (PA1)", "Warm-up – Übung 1", "Lab II Warm-up", "Zadanie: Warm-up", "Warm-up Lab",
        "PA1 (Warm-up)"}},
      {"Lab 1", {"Lab 1: a server", "Lab 1 Key/Value", "CS425 Lab 1"}},
      {"Pre-vote", {"PA5: Pre-vote"}}};
  for (const auto& [name, of_name] : titles) {
    catalog_.course.grading = {.assignments = {{name, {"2A"}}}};
    for (const std::string& bare : of_name) {
      for (const std::string& title : {bare, bare + " (4711)", "Aufgabe: " + bare + " (Punkte)"}) {
        EXPECT_THAT(ForCanvas(absl::StrCat(name, " paper summary,", title)),
                    HasSubstr("Section," + title + "\r\n"));
      }
    }
  }
}

TEST_F(CellsTest, TheColumnOfAnotherAssignmentIsNotFilled) {
  HandIn("ada", "2A", 100);
  catalog_.course.stages = {{.name = "2A", .share = 75}, {.name = "2B", .share = 25}};
  catalog_.course.grading = {.assignments = {{"Raft", {"2A"}}, {"Raft 2", {"2B"}}}};
  EXPECT_THAT(ForCanvas("Raft 2"), HasSubstr("may be for other work"));
  EXPECT_THAT(ForCanvas("PA2: Raft 2,PA1: Raft"), HasSubstr("Section,PA1: Raft\r\n"));
  EXPECT_THAT(ForCanvas("PA1: Raft,PA2: Raft"), HasSubstr("several columns"));
  EXPECT_THAT(ForCanvas("HW3: Raft,Project 2: Raft implementation"), HasSubstr("several columns"));
  catalog_.course.grading.assignments[1].name = "KV";
  EXPECT_THAT(ForCanvas("Lab 3: KV on Raft"), HasSubstr("may be for other work"));
}

TEST_F(CellsTest, TheColumnOfAStageDoesNotGetTheWholeAssignment) {
  HandIn("ada", "2A", 100);
  HandIn("ada", "2B", 50);
  catalog_.course.grading = {.assignments = {{"Raft", {"2A", "2B"}}}};
  EXPECT_THAT(ForCanvas("Lab 2A: Raft"), HasSubstr("may be for other work"));
  EXPECT_THAT(ForCanvas("Raft 2A,Raft 2B,PA2: Raft"),
              HasSubstr("Section,PA2: Raft,Raft 2A,Raft 2B\r\n"));
}

TEST_F(CellsTest, ARefusalPrintsTheOptionThatFillsTheColumn) {
  HandIn("ada", "2A", 100);
  const std::string title = "Ada's 2A demo (7)";
  EXPECT_THAT(ForCanvas(title), HasSubstr(R"(--title '2A=Ada'\''s 2A demo (7)')"));
  EXPECT_THAT(ForCanvas(title, {{"2A", {title}}}), HasSubstr("Section," + title + "\r\n"));
  EXPECT_THAT(ForCanvas(title + ",Lab 2A (8)"), HasSubstr("--title '2A=Lab 2A (8)'"));
}

TEST_F(CellsTest, InDeadlineOrderOnlyAResubmissionGivesUpFreeDays) {
  catalog_.stages[0].percent = 5;
  HandIn("bob", "2A", 40, "2026-10-01 12:00");
  for (const char* name : {"ada", "bob"}) {
    HandIn(name, "2A", 100, "2026-10-05 12:00");
    HandIn(name, "2B", 100, "2026-10-12 12:00");
  }
  const std::string rows = "2A,,2026-10-01\n2B,,2026-10-08\nfree days,,4\n";
  WriteDeadlines(rows);
  store_.free_days_order = FreeDaysOrder::kProtectTotal;
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60 2B=100", "bob 2A=60 2B=100"));
  catalog_.course.grading.free_days_order = "deadline";
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100 2B=60", "bob 2A=60 2B=100"));
  WriteAdjustments("bob,2B,set 50,\n");
  EXPECT_THAT(PointsOf("bob"), ElementsAre(60, 50)) << "an adjustment moves no days";
  WriteDeadlines(rows + "Free days order,,Protect total\n");
  EXPECT_THAT(PointsOf("ada"), ElementsAre(60, 100));
}

TEST_F(CellsTest, AWrongOrderOfFreeDaysIsRefused) {
  WriteDeadlines("free days order,,best\n");
  EXPECT_THAT(WhyNot(), HasSubstr("must be deadline or protect-total"));
  WriteDeadlines("free days order,ada,deadline\n");
  EXPECT_THAT(WhyNot(), HasSubstr("applies to the whole class"));
}

TEST_F(CellsTest, AStudentsDateGoesBeforeTheSectionsAndGraceMovesBoth) {
  Write("roster.csv", "login,section\nada,A\nbob,A and B\ncy,B\n");
  for (const char* name : {"ada", "bob", "cy"}) HandIn(name, "2A", 100, "2026-10-04 00:10");
  const std::string rows = "2A,cy,2026-10-02\n2A,Section B,2026-10-03\n2A,,2026-10-01\n";
  WriteDeadlines(rows);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=70", "bob 2A=90", "cy 2A=80 look"));
  WriteDeadlines(rows + "grace minutes,,15\n2A,section C,2026-10-09\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=80 look", "bob 2A=100", "cy 2A=90 look"));
  EXPECT_THAT(Class().remarks, Contains(HasSubstr("no student is in \"section C\"")));
}

TEST_F(CellsTest, EachLineMeansOneMemberOfATeam) {
  HandInAsTeam();
  WriteAdjustments("team-ada,2A,-10,\nteam-bob,2A,-10,\n");
  EXPECT_THAT(Rows(), ElementsAre("team-ada ada@x.edu 2A=90", "team-bob bob@x.edu 2A=90"));
  WriteAdjustments("team-ada,2A,excused,in hospital\n");
  EXPECT_THAT(StudentHtml(StudentView(GradeOf("team-ada"))), HasSubstr("hospital"));
  EXPECT_THAT(PointsOf("team-bob"), ElementsAre(100));
  WriteAdjustments("team,2A,excused,in hospital\n");
  for (const char* name : {"team-ada", "team-bob"}) {
    EXPECT_TRUE(IsExcused(GradeOf(name), "2A"));
    EXPECT_THAT(StudentHtml(StudentView(GradeOf(name))), Not(HasSubstr("hospital")));
  }
}

TEST_F(CellsTest, ATeamsNameThatIsALineKeepsItsMeaningAndNeedsALook) {
  HandInAsTeam();
  KeepOldName();
  WriteAdjustments("team,2A,-10,\nteam-bob,2A,-10,\n");
  EXPECT_THAT(Rows(), ElementsAre("team ada@x.edu 2A=90 look", "team-bob bob@x.edu 2A=80 look"));
  EXPECT_EQ(GradeOf("team").identifier, "team-ada");
  EXPECT_THAT(Class().remarks,
              Contains(HasSubstr("Write \"team-ada\" for the student alone, or \"all of team\"")));
  WriteAdjustments("team-ada,2A,-10,\nall of team,2A,-5,\n");
  EXPECT_THAT(Rows(), ElementsAre("team ada@x.edu 2A=85", "team-bob bob@x.edu 2A=95"));
  for (const char* row : {"team,2A,set 70,\n", "team,2A,excused,\n", "team,2B,excused,\n"}) {
    WriteAdjustments(row);
    EXPECT_TRUE(NeedsReview(GradeOf("team"))) << row;
  }
  WriteAdjustments("");
  WriteDeadlines("2A,,2026-10-01\n2A,team,2026-10-03\n");
  EXPECT_THAT(Rows(), ElementsAre("team ada@x.edu 2A=100 look", "team-bob bob@x.edu 2A=100 look"));
}

TEST_F(CellsTest, ALoginThatIsATeamsNameNeedsALook) {
  Write("roster.csv", "login,submission\nada,ada\nbob,ada\n");
  HandIn("ada", "2A", 100);
  WriteAdjustments("ada,2A,-10,\n");
  EXPECT_THAT(Rows(), ElementsAre("ada-ada 2A=90 look", "ada-bob 2A=90 look"));
}

TEST_F(CellsTest, NamesakesWithoutASubmissionHaveIdentifiers) {
  Write("roster.csv", "email\nwei@x.edu\nwei@y.edu\n");
  const ClassGrades grades = Class();
  WriteAdjustments(absl::StrCat(grades.grades[0].identifier, ",2A,set 10,\n",
                                grades.grades[1].identifier, ",2A,set 20,\n"));
  EXPECT_THAT(Rows(), ElementsAre("wei-2 wei@y.edu 2A=10", "wei_x.edu wei@x.edu 2A=20"));
}

TEST_F(CellsTest, AMemberKeepsNameAndHistoryWhenARosterBringsALogin) {
  HandInAsTeam();
  WriteAdjustments("team-ada,2A,-10,\n");
  Count();
  Write("roster.csv", "login,email\naq,ada@x.edu\nbr,bob@x.edu\n");
  EXPECT_THAT(ChangeLines(Count()), IsEmpty());
  EXPECT_THAT(PointsOf("team-ada"), ElementsAre(90));
}

TEST_F(CellsTest, ANumberWithoutASignNeedsALook) {
  HandIn("ada", "2A", 60);
  for (const auto& [points, row] : std::map<std::string, std::string>{{"0", "ada 2A=60 look"},
                                                                      {"20", "ada 2A=80 look"},
                                                                      {"50%", "ada 2A=90 look"},
                                                                      {"+20", "ada 2A=80"},
                                                                      {"Add 20", "ada 2A=80"},
                                                                      {"add 50%", "ada 2A=90"},
                                                                      {"(10)", "ada 2A=50"},
                                                                      {"set 20", "ada 2A=20"}}) {
    WriteAdjustments("ada,2A," + points + ",copied\n");
    EXPECT_THAT(Rows(), ElementsAre(row)) << points;
  }
  WriteAdjustments("ada,2A,20,\nada,2A,ok,\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=80"));
  EXPECT_THAT(Class().remarks,
              ElementsAre(HasSubstr("Write \"set 20\" to replace the points, or \"+20\"")));
}

TEST_F(CellsTest, RowsThatContradictEachOtherNeedALook) {
  HandInAsTeam();
  for (const auto& [rows, needs_a_look] :
       std::map<std::string, bool>{{"ada,2A,set 70,\nteam-ada,2A,set 80,\n", true},
                                   {"ada,2A,set 70,\nada,2A,set 70,\n", false},
                                   {"ada,2A,set 70,\n,2A,set 80,\n", true},
                                   {"team,2A,set 70,\nada,2A,set 80,\n", false},
                                   {"ada,2A,excused,\nada,2A,set 80,\n", true},
                                   {"ada,2A,-5,\nada,2A,excused,\n", true},
                                   {"team,2A,-5,\nada,2A,excused,\n", false}}) {
    WriteAdjustments(rows);
    EXPECT_EQ(NeedsReview(GradeOf("team-ada")), needs_a_look) << rows;
  }
}

TEST_F(CellsTest, TwoDatesNeedALookIfThePointsDependOnThem) {
  HandIn("ada", "2A", 100, "2026-10-03 12:00");
  for (const auto& [rows, row] : std::map<std::string, std::string>{
           {"2A,ada,2026-10-05\n2A,ada,2026-10-02\n", "ada 2A=90 look"},
           {"2A,ada,2026-10-05\n2A,ada,2026-10-09\n", "ada 2A=100"},
           {"2A,,2026-10-02\n", "ada 2A=90 look"},
           {"handed in 2A,ada,2026-10-01\nhanded in 2A,ada,2026-10-02\n", "ada 2A=90 look"}}) {
    WriteDeadlines("2A,,2026-10-01\n" + rows);
    EXPECT_THAT(Rows(), ElementsAre(row)) << rows;
    EXPECT_THAT(Rows(), ElementsAre(row)) << "also at the next command: " << rows;
  }
}

}  // namespace
}  // namespace grading
