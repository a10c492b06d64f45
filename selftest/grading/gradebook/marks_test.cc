// Part of Raftlab, under the MIT License (see LICENSE).
//
// Marks by hand: the graders' sheets, the documents that count, and the totals (docs/marks.md).

#include "grading/reports/breakdown.h"
#include "grading/reports/exports/feedback.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/student_view.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

// In the assignment Vote, the tests of 2A give 80 points, and design and style give 10 each.
class MarksTest : public SemesterFixture {
 protected:
  MarksTest() {
    Course& course = catalog_.course;
    course.stages = {{"2A", 40, 40}, {"2B", 60, 60}};
    course.Apply(&catalog_.stages);
    course.grading.assignments = {{.name = "Vote", .stages = {"2A"}, .is_of_course = true}};
    const MarkedPart design = {
        "design", 10, {{"no-figure", 2, "No figure."}, {"vague", 9, "Vague."}}};
    course.markings = {{"Vote", {"2A"}, {"DESIGN.md"}, {design, {"style", 10}}}};
  }

  // The code's digest and the document's are twelve times the given digit.
  StoredResult& Deliver(const std::string& name, int points, char code = 'a', char document = 0,
                        const std::string& time = "2026-10-01 12:00") {
    StoredResult& result = HandIn(name, "2A", points, time);
    result.digest = std::string(12, code);
    result.receipts = {ReceiptWith(document, time)};
    return result;
  }
  static Receipt ReceiptWith(char document, const std::string& time) {
    Receipt receipt = {.stages = {"2A"}, .assignment = "2A", .time = ParseTime(time)->first_second};
    if (document != 0) receipt.documents = {{"DESIGN.md", "DESIGN.md", std::string(12, document)}};
    return receipt;
  }

  void Sheet(const std::string& rows, const std::string& name = "anna.csv") {
    Write("marks/" + name, "submission,assignment,part,points,deductions,line,comment\n" + rows);
  }
  void WriteDeadline() {
    Write("deadlines.csv", "what,submission,value\n2A,,2026-10-01\npercent a day,,10\n");
  }

  // The points of Vote or its standing, and " look" if one is needed.
  std::string Vote(const std::string& name) {
    const Grade grade = GradeOf(name);
    const AssignmentCell& cell = grade.cells.at(0);
    return (cell.standing == Standing::kPoints ? Number(cell.points)
                                               : StandingName(cell.standing)) +
           (NeedsReview(grade) ? " look" : "");
  }
  // The first digit of each document, in brackets if it does not count; "-" if it is missing.
  std::string Documents(const std::string& name) {
    std::string text;
    const Grade grade = GradeOf(name);
    for (const HandedDocument& it : grade.marked.at(0).documents) {
      const std::string digit = it.is_missing() ? "-" : it.file.sha256.substr(0, 1);
      text += it.counts ? digit : "(" + digit + ")";
    }
    return text;
  }
  std::string ForCanvas() { return ImportFile(CanvasCsv, Class()); }
};

TEST_F(MarksTest, AMissingMarkIsNeverZero) {
  Deliver("ada", 60);
  Write("roster.csv", "Student,SIS Login ID,Vote (1)\nPoints Possible,,100\nAda,ada,\nBob,bob,\n");
  Sheet("ada,Vote,design,10,,,\nada,Vote,style,,,,Only a comment.\n");
  EXPECT_EQ(Vote("ada"), "not marked yet");
  EXPECT_EQ(StatusOf(GradeOf("ada")), "not marked yet");
  EXPECT_NEAR(TotalPercent(GradeOf("ada")).value_or(0), 100 * (48.0 + 10) / 90, 1e-9);
  EXPECT_THAT(ForCanvas(), testing::Not(HasSubstr("ada")));
  EXPECT_THAT(ClassHtml(Class()), HasSubstr("Vote is not marked yet for 1 student"));
  EXPECT_EQ(Vote("bob"), "missing");
}

TEST_F(MarksTest, TheBreakdownIncludesWhatTheMarksLose) {
  WriteDeadline();
  Deliver("ada", 100, 'a', 0, "2026-10-03 12:00");
  EXPECT_THAT(BreakdownCsv(Class()), HasSubstr("Vote,not marked yet,2,0,,,,,"));
  Sheet("ada,Vote,design,10,,,\nada,Vote,style,5,,,\n");
  Write("adjustments.csv", "submission,stage,points\nada,total of Vote,-50%\n");
  EXPECT_THAT(BreakdownCsv(Class()), HasSubstr("Vote,graded,2,0,95,-19,-38,38,"));
}

TEST_F(MarksTest, EachTotalAndExportHasTheMarks) {
  Deliver("ada", 60);
  HandIn("ada", "2B", 100);
  Sheet("ada,Vote,design,,no-figure,,\nada,,style,7.5,,,Long functions, but clear\n");
  const Grade ada = GradeOf("ada");
  EXPECT_EQ(Vote("ada"), "63.5");
  EXPECT_THAT(PlainCsv(Class()),
              AllOf(HasSubstr("assignment Vote,Vote: design,Vote: style,not marked yet\r\n"),
                    HasSubstr("ada,graded,60,100,85.4,85.4,"), EndsWith(",63.5,8,7.5,\r\n")));
  EXPECT_THAT(ForCanvas(), EndsWith(",63.5,100\r\n"));
  EXPECT_THAT(Feedback(StudentView(ada, {.stages = {"2A", "2B"}})),
              HasSubstr("design: 8 of 10\n  -2: No figure.\nstyle: 7.5 of 10\n  Long"));
  EXPECT_THAT(AutolabOutput(StudentView(ada)), HasSubstr(R"({"2A":63.5,"2B":100.0})"));
  EXPECT_THAT(StudentHtml(StudentView(ada)),
              HasSubstr("<b>85.4</b> = (63.5 \u00D7 40 for Vote + 100 \u00D7 60 for 2B) / 100"));
}

TEST_F(MarksTest, ARosterWithColumnsOfStagesGetsOneForTheMarks) {
  catalog_.course.grading.assignments[0].stages = catalog_.course.markings[0].stages = {"2A", "2B"};
  Deliver("ada", 100);
  HandIn("ada", "2B", 0);
  Write("roster.csv",
        "Student,SIS Login ID,Lab 2A (1),Lab 2B (2)\nPoints Possible,,100,100\nAda,ada,,\n");
  Sheet("ada,2B,design,10,,,\nada,2A+2B,style,5,,,\n");
  EXPECT_THAT(ForCanvas(),
              AllOf(HasSubstr("Vote,Lab 2A (1),Lab 2B (2)"), EndsWith(",47,100,0\r\n")));
  Write("sheet.csv", "Identifier,Grade,Maximum Grade\nP 1,,20\n");
  GradebookExport state;
  ASSERT_TRUE(MoodleWorksheet(Class(), folder_ / "sheet.csv", LoneStage("2B"), &state).ok());
  EXPECT_THAT(TextsOf(state.remarks), Contains(HasSubstr("only the tests of 2B")));
}

TEST_F(MarksTest, ANewPriceReachesEverybody) {
  Deliver("ada", 100);
  Deliver("bob", 100);
  Sheet(
      "ada,Vote,design,,no-figure,,\nbob,Vote,design,,No-Figure; "
      "vague,,\nada,,style,10\nbob,,style,,none\n");
  EXPECT_EQ(Vote("ada") + " " + Vote("bob"), "98 90");
  catalog_.course.markings[0].parts[0].rubric[0].points = 0.5;
  EXPECT_THAT(
      ChangeLines(Count()),
      ElementsAre("ada Vote, design: from 8 to 9.5 (anna.csv, row 2)",
                  "ada assignment Vote: from 98 to 99.5", "ada lab 2: from 98 to 99.5",
                  "ada total: from 98 to 99.5", "bob Vote, design: from 0 to 0.5 (anna.csv, row 3)",
                  "bob assignment Vote: from 90 to 90.5", "bob lab 2: from 90 to 90.5",
                  "bob total: from 90 to 90.5"));
}

TEST_F(MarksTest, NewSharesAndASplitPrintExactlyWhatDiffers) {
  Course& course = catalog_.course;
  course.markings.clear();
  course.grading.assignments[0].stages = {"2A", "2B"};
  Deliver("ada", 100);
  HandIn("ada", "2B", 0);
  EXPECT_THAT(ChangeLines(Count()), ElementsAre());
  course.stages = {{"2A", 80, 80}, {"2B", 20, 20}};
  course.Apply(&catalog_.stages);
  EXPECT_THAT(ChangeLines(Count()),
              ElementsAre("ada assignment Vote: from 40 to 80", "ada lab 2: from 40 to 80",
                          "ada total: from 40 to 80"));
  course.grading.assignments[0].stages = {"2A"};
  EXPECT_THAT(ChangeLines(Count()), ElementsAre("ada assignment 2B: from no grade to 0",
                                                "ada assignment Vote: from 80 to 100"));
  EXPECT_THAT(ChangeLines(Count()), ElementsAre());
}

TEST_F(MarksTest, AStudentWhoseFoldersWereDeletedIsPrinted) {
  Deliver("ada", 100);
  store_ = {.gradebook = Class().grades};
  EXPECT_THAT(ChangeLines(Count()), Contains("ada total: from 100 to no grade"));
}

TEST_F(MarksTest, AMarkOutOfAnotherMaximumNeedsReview) {
  Deliver("ada", 100);
  const auto mark = [&](const std::string& maximum_and_points) {
    Write("marks/anna.csv",
          "submission,part,maximum,points\nada,style,10,10\nada,design," + maximum_and_points);
    return Vote("ada");
  };
  EXPECT_EQ(mark(",10"), "100");
  catalog_.course.markings[0].parts[0].points = 20;
  store_.decisions.clear();  // 0.15.0 recorded no maximum there
  EXPECT_EQ(mark(",10"), "90 look");
  EXPECT_EQ(mark("10,10"), "90 look");
  EXPECT_EQ(mark(",10"), "90 look") << "the folder remembers the maximum";
  EXPECT_EQ(mark("20,10"), "90");
  EXPECT_EQ(mark(",10 of 20"), "90");
}

TEST_F(MarksTest, ANoteBesideTheCommentStaysWithTheStaff) {
  Deliver("ada", 100);
  for (const auto& [padding, note] :
       {std::pair(",", "cribbed"), {",", " cribbed"}, {"", "cribbed"}, {"", ", cribbed"}}) {
    Write("marks/anna.csv",
          absl::StrCat("submission,part,points,comment", padding, "\nada,design,8,Fine.,", note));
    Write("adjustments.csv",
          absl::StrCat("submission,stage,points,comment", padding, "\nada,2A,-5,Untidy,", note));
    EXPECT_THAT(StudentHtml(StudentView(GradeOf("ada"))),
                AllOf(HasSubstr("Fine."), HasSubstr("Untidy"), Not(HasSubstr("cribbed"))));
    EXPECT_THAT(Class().remarks, Contains(HasSubstr("its column has no title")).Times(2));
  }
}

TEST_F(MarksTest, MoodleGetsFeedbackAsHtml) {
  Deliver("ada", 100);
  Sheet("ada,,design,8,,,\"Use lock_guard<std::mutex>\nand T&.\"\nada,,style,10\n");
  EXPECT_THAT(ImportFile(MoodleCsv, Class()),
              HasSubstr("lock_guard&lt;std::mutex&gt;<br>\nand T&amp;."));
}

TEST_F(MarksTest, NothingIsLeftToDoAfterTheLastMark) {
  Deliver("ada", 100);
  Sheet("# Marked on Monday\nada,,design,8\nada,,style,10\n");
  EXPECT_THAT(ClassHtml(Class()),
              AllOf(HasSubstr("<h2>To do</h2>\n<p>Nothing"), HasSubstr("Marked on Monday")));
}

TEST_F(MarksTest, MoodlesCopiesForATeamShareOneMark) {
  Deliver("A-1-Dia_Stone_1", 100).owners = {"name Dia Stone", "participant 1"};
  Deliver("A-1-Jo-Eli_Ott_2", 100).owners = {"name Jo-Eli Ott", "participant 2"};
  Deliver("A-2-Cy_Moss_3", 100).owners = {"name Cy Moss", "participant 3"};
  Deliver("Jo-Ann_Lee_4", 100).owners = {"name Jo-Ann Lee", "participant 4"};
  Deliver("Jo-Bo_Kim_5", 100).owners = {"name Jo-Bo Kim", "participant 5"};
  EXPECT_EQ(GradeOf("A-1-Dia_Stone_1").marked.at(0).team, "group A-1");
  EXPECT_EQ(GradeOf("Jo-Ann_Lee_4").marked.at(0).team, "");
  Sheet("all of group A-1,,design,8\nall of group A-1,,style,10\n");
  EXPECT_EQ(Vote("A-1-Dia_Stone_1") + " " + Vote("A-1-Jo-Eli_Ott_2"), "98 98");
  EXPECT_EQ(Vote("A-2-Cy_Moss_3"), "not marked yet");
}

TEST_F(MarksTest, ASheetAsPeopleSaveIt) {
  Deliver("ada", 100);
  for (const char* points : {"7,5", "7.5", "7,5/10", " 7.50 of 10", "'7.5/10"}) {
    Write("marks/anna.csv",
          absl::StrCat("\xEF\xBB\xBFSubmission;Part;Points;Comment\r\nADA;Design;", points,
                       ";\r\n;;;\r\nada;style;0;\r\n"));
    Write("marks/.~lock.anna.csv#", "anna");
    EXPECT_EQ(Vote("ada"), "87.5") << points;
  }
  Write("marks/anna.csv", "points,maximum,part,submission\n7,10,design,ada\n0,10,style,ada\n");
  EXPECT_EQ(Vote("ada"), "87");
  Write("marks/ben.xlsx", "PK");
  EXPECT_THAT(Class().remarks, Contains(HasSubstr("ben.xlsx is not read")));
}

TEST_F(MarksTest, ADateIsNeverAMark) {
  for (const char* date : {"08-Oct", "10-Aug", "Aug-10", "08. Okt", "8/10/2026", "10/08/26",
                           "2026-08-10", "08.10.2026", "46244"}) {
    Sheet(absl::StrCat("ada,Vote,design,", date, ",,,\n"));
    EXPECT_THAT(WhyNot(), AllOf(HasSubstr("anna.csv, row 2: "), HasSubstr("looks like a date")))
        << date;
  }
}

TEST_F(MarksTest, EachWrongRowIsNamed) {
  const std::pair<const char*, const char*> cases[] = {
      {"ada,Vote,design,11,,,", "is too many points: design has 10"},
      {"ada,Vote,design,8/20,,,", "does not fit design"},
      {"ada,Vote,design,-2,,,", "is not a number of points from 0 to 10"},
      {"ada,Vote,design,80%,,,", "is not a number of points"},
      {"ada,Vote,design,n/a,,,", "is not a number of points"},
      {"ada,Vote,design,7,5,,,", "a comma splits its points"},
      {"ada,Vote,design,,no-figure,vague,,", "in two cells"},
      {"ada,Vote,design,8,vague,,", "both points and deductions"},
      {"ada,Vote,design,,ugly,,", "no deduction \"ugly\"; its rubric has no-figure, vague"},
      {"ada,Vote,speed,1,,,", "there is no part \"speed\""},
      {"ada,Vote,,1,,,", "a mark must name its part"},
      {"ada,Quiz,design,1,,,", "there is no assignment \"Quiz\""},
      {",Vote,design,1,,,", "it names no student"}};
  for (const auto& [row, why] : cases) {
    Sheet(absl::StrCat(row, "\nada,Vote,style,99,,,\n"));
    EXPECT_THAT(WhyNot(),
                AllOf(HasSubstr(why), HasSubstr("anna.csv, row 2: "), HasSubstr("row 3: ")))
        << row;
  }
}

TEST_F(MarksTest, TwoMarksForOnePartAreNone) {
  Deliver("ada", 100);
  Sheet("ada,Vote,design,,no-figure,,\nada,Vote,style,10,,,\n");
  Sheet("ada,Vote,design,,vague,raft.cc:1,\n", "ben.csv");
  EXPECT_EQ(Vote("ada"), "not marked yet look");
  EXPECT_THAT(Class().remarks,
              Contains(HasSubstr("anna.csv, row 2 and ben.csv, row 2 give two marks")));
}

TEST_F(MarksTest, ADeductionAtTwoLinesCostsOnce) {
  Deliver("ada", 100);
  Sheet(
      "ada,,design,,no-figure,raft.cc:3,\nada,,design,,no-figure,raft/raft.cc:9-12,Here "
      "too.\nada,,style,10,,log.cc:1,Good.\n");
  EXPECT_EQ(Vote("ada"), "98");
  EXPECT_THAT(
      GradeOf("ada").marked[0].comments,
      ElementsAre(
          GraderComment{"design", "No figure.", "raft/raft.cc:3", "raft/raft.cc", 3},
          GraderComment{"design", "No figure. Here too.", "raft/raft.cc:9-12", "raft/raft.cc", 9},
          GraderComment{"style", "Good.", "log.cc:1"}));
  EXPECT_THAT(Class().remarks, Contains(HasSubstr("row 4: \"log.cc:1\" is not a line")));
}

TEST_F(MarksTest, AMarkBelongsToItsFiles) {
  Deliver("ada", 100, 'a', '1');
  Sheet("ada,Vote,design,5,,raft.cc:3,Old.\nada,Vote,style,10,,,\n");
  EXPECT_EQ(Vote("ada"), "95");
  store_.results[0].receipts.push_back(ReceiptWith('2', "2026-10-01 13:00"));
  EXPECT_EQ(Vote("ada"), "95 look") << "only the document is new";
  const MarkedWork work = GradeOf("ada").marked[0];
  EXPECT_THAT(work.comments,
              ElementsAre(GraderComment{"design", "Old.", "raft/raft.cc:3", "raft/raft.cc", 3}));
  const std::string word = VersionWord(work);
  Write("marks/new.csv", absl::StrCat("submission,files,part,points\nada,", word, ",design,9\nada,",
                                      word, ",style,10\n"));
  EXPECT_EQ(Vote("ada"), "99");
  EXPECT_EQ(GradeOf("ada").marked[0].comments, work.comments) << "raft.cc is unchanged";
  store_.results[0].receipts.push_back(ReceiptWith('3', "2026-10-01 14:00"));
  Write("marks/third.csv",
        "submission,files,part,points\nada,vabcdef,design,10\nada,vabcdef,style,1\n");
  EXPECT_EQ(Vote("ada"), "99 look") << "all marks of the best version, and no mixture";
}

TEST_F(MarksTest, AMembersRowReplacesTheTeams) {
  WriteDeadline();
  Deliver("team", 100).owners = {"email ada@x.edu", "email bob@x.edu"};
  Sheet("bob@x.edu,,design,2\nall of team,,design,8\nall of team,,style,10\n");
  EXPECT_EQ(Vote("team-ada") + " " + Vote("team-bob"), "98 92");
  EXPECT_EQ(GradeOf("team-bob").marked[0].team, "team");
  Deliver("solo", 100, 'b', 0, "2026-10-01 13:00").owners = {"email bob@x.edu"};
  EXPECT_EQ(GradeOf("team-ada").marked[0].team, "") << "they no longer share their files";
}

TEST_F(MarksTest, LateDaysCostTheSameShareOfAMark) {
  Write("deadlines.csv",
        "what,submission,value\n2A,,2026-10-01\npercent a day,,10\nfree days,,1\n");
  Deliver("ada", 100, 'a', '1', "2026-10-04 12:00");
  Sheet("ada,,design,10\nada,,style,5\n");
  EXPECT_EQ(Vote("ada"), "76");
  EXPECT_THAT(StudentHtml(StudentView(GradeOf("ada"))),
              AllOf(HasSubstr("<td>2026-10-01 23:59</td><td>2026-10-04 12:00<"),
                    HasSubstr("3 days late, 1 free"),
                    HasSubstr("Free days: 0 of 1 left; 1 went to Vote.")));
}

TEST_F(MarksTest, ADocumentCountsWithItsHandIn) {
  WriteDeadline();
  Deliver("draft", 100, 'a', '1').receipts.push_back(ReceiptWith('2', "2026-10-01 13:00"));
  Deliver("forgot", 100).receipts.push_back(ReceiptWith('2', "2026-10-03 12:00"));
  Deliver("again", 60, 'a', '1');
  Receipt& with_2b = Deliver("again", 100, 'b', '2', "2026-10-02 12:00").receipts[0];
  with_2b.stages = {"2A", "2B"};
  EXPECT_EQ(Documents("draft"), "2");
  EXPECT_EQ(Documents("forgot"), "-(2)");
  EXPECT_EQ(PointsOf("again")[0], 90);
  EXPECT_EQ(Documents("again"), "1") << "the other one is the next assignment's";
}

TEST_F(MarksTest, ExcusedWorkNeedsNoMark) {
  Deliver("ada", 100);
  Write("adjustments.csv", "submission,stage,points\nada,2A,excused\n");
  Sheet("ada,,design,10\n");
  EXPECT_EQ(Vote("ada"), "excused");
  EXPECT_THAT(Class().remarks, Contains(HasSubstr("row 2 is not used")));
}

TEST_F(MarksTest, ACommentNeedsNoCourse) {
  catalog_.course = {};
  Deliver("ada", 60);
  const std::string table = PlainCsv(Class());
  Sheet("ada,2A,,,,,<b>Well done</b>\n");
  EXPECT_EQ(PlainCsv(Class()), table);
  EXPECT_THAT(StudentHtml(StudentView(GradeOf("ada"))),
              AllOf(HasSubstr("&lt;b&gt;Well done"), Not(HasSubstr("<b>Well"))));
}

TEST_F(MarksTest, TheTeamsNameLeadsToAMembersFolder) {
  namespace fs = std::filesystem;
  const auto export_all = [&] {
    absl::StatusOr<Store> store = ReadStore(folder_);
    ASSERT_TRUE(store.ok()) << store.status();
    Semester semester = CountSemester(catalog_, {}, *store);
    ASSERT_TRUE(WriteSemester(&semester, *store, {}, folder_, {}).ok());
  };
  StoredResult& result = Deliver("team", 100);
  result.owners = {"email ada@x.edu", "email bob@x.edu"};
  result.run = 0;
  ASSERT_TRUE(WriteLog(folder_, {{.number = 1, .is_finished = true}}).ok());
  ASSERT_TRUE(RecordResult(folder_, 1, result, {}, "").ok());
  const fs::path link = folder_ / "submissions/team";
  export_all();
  EXPECT_THAT(TextAt("submissions/team/grade.json"), HasSubstr("\"team-ada\""));
  fs::remove(link);
  fs::copy(folder_ / "submissions/team-ada", link);  // as zip does
  export_all();
  EXPECT_TRUE(fs::is_symlink(link));
  fs::remove_all(folder_ / "submissions/team-ada");
  fs::remove_all(folder_ / "received/team");
  export_all();
  EXPECT_TRUE(fs::is_empty(folder_ / "submissions"));
}

}  // namespace
}  // namespace grading
