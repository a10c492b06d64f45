// Part of Raftlab, under the MIT License (see LICENSE).
//
// The CSV files for gradebooks, and the roster.

#include <cstdio>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/exports/columns.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/grade_view.h"
#include "grading/students/roster.h"
#include "selftest/grading/some_class.h"
#include "selftest/runner/golden.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;

constexpr char kRoster[] =
    "submission,student,id,sis_user_id,sis_login_id,section,email\r\n"
    "partial,\"Lamport, Leslie\",11,s-11,leslie,\"A, morning\",leslie@example.edu\r\n"
    "perfect,\"Liskov, Barbara\",12,s-12,barbara,B,barbara@example.edu\r\n"
    "perfect,\"=HYPERLINK(\"\"http://x\"\")\",13,s-13,+49,B,@sum\r\n"
    "absent,Nobody,14,s-14,nobody,B,nobody@example.edu\r\n";

absl::StatusOr<Roster> RosterOf(const std::string& csv) {
  Remarks ignored;
  return ParseRoster(csv, "r.csv", &ignored);
}

// Each row of the roster gets a copy of the grade that its column "submission" names.
ClassGrades ClassWith(const std::string& roster) {
  ClassGrades grades = SomeClass();
  grades.roster = *RosterOf(roster);
  for (const Student& student : grades.roster.students) {
    auto grade = std::ranges::find(grades.grades, student.submission, &Grade::submission);
    if (grade == grades.grades.end()) continue;
    if (grade->in_roster) grade = grades.grades.insert(grade + 1, Grade(*grade));
    grade->student = student;
    grade->in_roster = true;
  }
  return grades;
}

std::vector<ChosenColumn> ColumnsFor(const ClassGrades& grades, const ColumnWishes& wishes) {
  GradebookExport state;
  return ChooseColumns(grades, wishes, &state.record, &state.remarks).value();
}
// The grades of failed builds need review, and so does one stage of two other students.
ClassGrades Reviewed(ClassGrades grades) {
  for (Grade& grade : grades.grades) {
    grade.settled = grades.stages;
    for (Finding& finding : grade.findings) finding.stages = grades.stages;
  }
  return grades;
}
std::string ForCanvas(const ClassGrades& grades, const ColumnWishes& wishes = {}) {
  return ImportFile(CanvasCsv, Reviewed(grades), wishes);
}
std::string ForMoodle(const ClassGrades& grades) { return ImportFile(MoodleCsv, Reviewed(grades)); }

TEST(CsvTest, Rfc4180) {
  EXPECT_EQ(CsvHeader({"a", "b c", "d,e", "f\"g", "h\ni", ""}),
            "a,b c,\"d,e\",\"f\"\"g\",\"h\ni\",\r\n");
  EXPECT_EQ(CsvRow().Points(12.345).Points({}).Points(-1).Points(100).str(), "12.35,,-1,100\r\n");
}

TEST(CsvTest, NoTextIsAFormula) {
  for (const char* text : {"=1", "+1", "-1", "@x"}) {
    EXPECT_EQ(CsvRow().Text(text).str(), std::string("'") + text + "\r\n");
  }
  EXPECT_EQ(CsvRow().Text("\t=1").str(), "'\t=1\r\n");
  EXPECT_EQ(CsvRow().Text("\n=1").str(), "\"'\n=1\"\r\n");
  EXPECT_EQ(CsvRow().Text("\r=1").str(), "'\uFFFD=1\r\n");
  EXPECT_EQ(CsvRow().Text("a=1-2").str(), "a=1-2\r\n");
}

TEST(RosterTest, BadOnesAreRefused) {
  const auto why = [](const std::string& csv) {
    return std::string(RosterOf(csv).status().message());
  };
  EXPECT_EQ(why("submission,email\na,x@y\na,z@y\n"), "");
  EXPECT_THAT(why("name,grade\nb,1\n"), HasSubstr("r.csv has no column \"Email address\""));
  EXPECT_THAT(why("a,b\n"), HasSubstr("r.csv begins with \"a,b\"; expected the gradebook"));
  EXPECT_THAT(why(""), HasSubstr("r.csv is empty"));
  EXPECT_THAT(why("Student,ID,Lab\nPoints Possible,,1.000\n"), HasSubstr("is not a clear number"));
}

TEST(RosterTest, EachRowIsUsedOrNamed) {
  Remarks remarks;
  const auto roster = ParseRoster(
      "Name,Email,Role\nb,x@y,Student\nb,x@y,Student\nTotal,,\nt,t@y,TA\n", "r.csv", &remarks);
  EXPECT_EQ(roster->students.size(), 1u);
  EXPECT_THAT(TextsOf(remarks),
              ElementsAre("r.csv, row 3 is not used, because \"b\" is listed twice.",
                          HasSubstr("row 4 is not used, because \"Total,,\" is not a student"),
                          HasSubstr("row 5 is not used, because the role of \"t\" is TA")));
}

// Returns the students and the columns as texts.
std::vector<std::string> Read(const char* csv) {
  const auto roster = RosterOf(csv);
  if (!roster.ok()) return {std::string(roster.status().message())};
  std::vector<std::string> lines;
  for (const Student& it : roster->students) {
    lines.push_back(absl::StrJoin(
        {it.student, it.id, it.sis_user_id, it.sis_login_id, it.section, it.email}, "|"));
  }
  for (const Column& it : roster->columns) {
    lines.push_back(absl::StrCat(it.title, ": ", it.possible));
  }
  return lines;
}

TEST(RosterTest, GradebooksOfPlatforms) {
  EXPECT_THAT(Read("Student,ID,SIS User ID,SIS Login ID,Section,Lab 2A (77),Final Score\r\n"
                   ",,,,,Manual Posting,\r\n"
                   "    Points Possible,,,,,20,(read only)\r\n"
                   "\"Lovelace, Ada\",4321,s1,ada,A,,\r\n"),
              ElementsAre("Lovelace, Ada|4321|s1|ada|A|", "Lab 2A (77): 20"));
  EXPECT_THAT(
      Read("Identifier;\"Full name\";\"Email address\";Status;Grade\n"
           "\"Participant 1234567\";\"Ada Lovelace\";ada@example.edu;;\n"),
      ElementsAre("Ada Lovelace|Participant 1234567||||ada@example.edu", "Status: 0", "Grade: 0"));
  EXPECT_THAT(Read("Vorname,Nachname,ID-Nummer,E-Mail-Adresse,Aufgabe: 2A (Punkte),2A (Feedback)\n"
                   "Ada,Lovelace,s1,ada@example.edu,-,\n"),
              ElementsAre("Lovelace, Ada||s1|||ada@example.edu", "Aufgabe: 2A (Punkte): 0"));
  EXPECT_THAT(
      Read("LastName;FirstName;ID;Lab 2A (77)\nPoints Possible;;;1.000,00\nLovelace;Ada;1,0;\n"),
      ElementsAre("Lovelace, Ada|1||||", "Lab 2A (77): 1000"));
  EXPECT_THAT(Read("First Name,Last Name,SID,Email,Sections\nAda,Lovelace,s1,ada@example.edu,A\n"),
              ElementsAre("Lovelace, Ada||s1||A|ada@example.edu"));
}

TEST(GradebookTest, Plain) { ExpectGolden("grades.csv", PlainCsv(SomeClass())); }

TEST(GradebookTest, Canvas) {
  ExpectGolden("canvas.csv",
               ForCanvas(ClassWith(kRoster), {{"2B", {"The log, graded (12345)", 100}}}));
}

TEST(GradebookTest, CanvasWithoutARoster) {
  EXPECT_THAT(ForCanvas(SomeClass()), HasSubstr("\r\npartial,,,partial,,66.5,45.12\r\n"));
}

TEST(GradebookTest, PointsFitTheAssignment) {
  const ClassGrades grades = ClassWith(
      "Student,ID,SIS Login ID,Section,Lab 2: A log (1),Quiz 2A (2),Lab 2A (77),Log: 2B "
      "(78),submission\n"
      "Points Possible,,,,5,5,20,10\nLeslie,11,partial,A,,,,,partial\n");
  EXPECT_THAT(ForCanvas(grades), HasSubstr("Section,Lab 2A (77),Log: 2B (78)\r\n"
                                           "Points Possible,,,,,20,10\r\n"));
  EXPECT_THAT(ForCanvas(grades), HasSubstr("Leslie,11,,partial,A,13.3,4.51\r\n"));
}

TEST(GradebookTest, AnUnclearColumnIsNotGuessed) {
  ClassGrades grades =
      ClassWith("Student,ID,Lab 2A (1),2A again (2),Lab 2B (3)\nPoints Possible,,5,6,7\n");
  EXPECT_THAT(ForCanvas(grades), HasSubstr("Choose one, as in --title '2A=Lab 2A (1)'"));
  EXPECT_THAT(ColumnsFor(grades, {{"2A", {"2a again"}}, {"2B", {.possible = 30}}}),
              ElementsAre(Field(&ChosenColumn::column, Column{"2A again (2)", 6}),
                          Field(&ChosenColumn::column, Column{"Lab 2B (3)", 30})));
  grades.roster.columns = {{"Labs 2A and 2B"}};
  EXPECT_THAT(ForCanvas(grades), HasSubstr("of two stages"));
}

TEST(GradebookTest, Moodle) { ExpectGolden("moodle.csv", ForMoodle(ClassWith(kRoster))); }

TEST(GradebookTest, MoodlesWorksheetIsFilledIn) {
  const std::string path = absl::StrCat(::testing::TempDir(), "/worksheet.", getpid());
  const auto fill = [&](const std::string& worksheet) {
    std::ofstream(path) << worksheet;
    ClassGrades grades = SomeClass();
    grades.grades[5].in_roster = true;  // it has 70 points
    grades.grades[5].student.id = "P 1";
    GradebookExport state;
    const auto filled = MoodleWorksheet(grades, path, LoneStage("2A"), &state);
    std::remove(path.c_str());
    return filled.ok() ? *filled : std::string(filled.status().message());
  };
  EXPECT_EQ(fill("Identifier,Grade,Maximum Grade,Last\nP 1,,20.00,-\nP 9,,20.00,-\n"),
            "Identifier,Grade,Maximum Grade,Last\r\nP 1,13.3,20.00,-\r\n");
  EXPECT_THAT(fill("Identifier,Grade,Maximum Grade,Feedback comments\nP 1,,20.00,- on paper\n"),
              HasSubstr("\nP 1,13.3,20.00,- on paper\r\n"));
  EXPECT_EQ(fill("Identifier,Grade,Maximum Grade\nP 1,15.00,20.00\n"),
            "Identifier,Grade,Maximum Grade\r\n");
  EXPECT_THAT(fill("ID;Bewertung;Bestwertung;Feedback als Kommentar\nP 1;;20,00;\n"),
              HasSubstr("P 1,13.3,\"20,00\",\"2A: 66.5 of 100 points<br>\n"));
  EXPECT_THAT(fill("Identifier,Grade,Scale\n"), HasSubstr("has no column \"Maximum grade\""));
  EXPECT_THAT(fill("a,b\n"), HasSubstr("expected a grading worksheet"));
}

// Otherwise an equal grade that somebody enters by hand would pass for Raftlab's, and be replaced.
TEST(GradebookTest, AStudentOutsideTheWorksheetIsNotRecordedAsExported) {
  const std::string path = absl::StrCat(::testing::TempDir(), "/other-worksheet.", getpid());
  std::ofstream(path) << "Identifier,Grade,Maximum Grade\nP 9,,20.00\n";
  const ClassGrades grades = SomeClass();
  GradebookExport state;
  EXPECT_TRUE(MoodleWorksheet(grades, path, LoneStage("2A"), &state).ok());
  std::remove(path.c_str());
  EXPECT_EQ(state.record["2A"].cells[grades.grades[5].submission], GivenCell());
}

TEST(GradebookTest, AnEmptyClass) {
  EXPECT_EQ(
      PlainCsv({}),
      "submission,status,total,errors,warnings,digest,student,login,sid,id,email,section,look,"
      "identifier,missing,not yet due\r\n");
}

TEST(GradebookTest, AnAbridgedClassIsEnough) {
  ClassGrades small = SomeClass();
  for (Grade& grade : small.grades) grade = Abridged(grade);
  EXPECT_EQ(PlainCsv(small), PlainCsv(SomeClass()));
  EXPECT_EQ(ForMoodle(small), ForMoodle(SomeClass()));
}

}  // namespace
}  // namespace grading
