// Part of Raftlab, under the MIT License (see LICENSE).
//
// The gradebook's three invariants (ARCHITECTURE.md), in generated semesters with marks, documents,
// teams, commits, free days, resubmissions, and edits of the course after grading.

#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "grading/gradebook/marks/hand_marks.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/student_view.h"
#include "grading/reports/subject.h"
#include "selftest/grading/gradebook/invariants_fixture.h"

namespace grading {
namespace invariants {
namespace {

double FreeDaysOf(const Grade& grade, size_t cell) {
  double days = 0;
  for (const Origin& it : grade.origins) {
    if (std::ranges::count(grade.cells[cell].parts, it.stage, &CellPart::stage) == 0) continue;
    days = std::max(days, it.free_days);
  }
  return days;
}

TEST_F(InvariantsTest, MoreWorkNeverLowersAGrade) {
  for (unsigned seed = 1; seed <= 40 && !HasFailure(); ++seed) {
    for (const Upload& upload : DrawSemester(seed)) {
      SCOPED_TRACE(absl::StrCat("seed ", seed, ", code ", upload.code));
      const ClassGrades before = Class();
      Submit(upload);
      const ClassGrades after = Class();
      for (const Grade& old : before.grades) {
        const Grade& now = *std::ranges::find(after.grades, old.submission, &Grade::submission);
        EXPECT_GE(TotalPercent(now).value_or(0), TotalPercent(old).value_or(0) - 1e-6);
        for (size_t i = 0; i < old.cells.size(); ++i) {
          // Two assignments cannot both keep the same free days, so there only the total is safe.
          const auto gains_days = [&](size_t it) {
            return FreeDaysOf(now, it) > FreeDaysOf(old, it);
          };
          const bool have_moved = gains_days((i + 1) % 3) || gains_days((i + 2) % 3);
          if (have_moved && FreeDaysOf(now, i) < FreeDaysOf(old, i)) continue;
          EXPECT_GE(now.cells[i].points, old.cells[i].points - 1e-6) << old.submission << " " << i;
        }
      }
      Mark(after, Draw(31));
    }
  }
}

TEST_F(InvariantsTest, ExactlyTheChangedValuesArePrinted) {
  for (unsigned seed = 1; seed <= 8 && !HasFailure(); ++seed) {
    const std::vector<Upload> uploads = DrawSemester(seed);
    ClassGrades last = Class();
    for (auto next = uploads.begin(); next != uploads.end() && !HasFailure();) {
      const int step = Draw(4);
      if (step == 0) EditCourse();
      if (step == 1) Mark(last, Draw(31));
      if (step >= 2) Submit(*next++);
      const Semester semester = Count();
      std::map<std::string, std::pair<std::string, std::string>> values;
      for (const auto& [name, value] : AllValues(last)) values[name].first = Number(value);
      for (const auto& [name, value] : AllValues(semester.grades))
        values[name].second = Number(value);
      std::multiset<std::string> changed, printed;
      for (const auto& [name, both] : values) {
        if (both.first != both.second) changed.insert(name);
      }
      for (const std::string& line : ChangeLines(semester))
        printed.insert(line.substr(0, line.find(':')));
      EXPECT_EQ(printed, changed) << "seed " << seed;
      last = semester.grades;
    }
  }
}

TEST_F(InvariantsTest, ATieBetweenVersionsNeedsReview) {
  int ties = 0;
  for (unsigned seed = 1; seed <= 30 && !HasFailure(); ++seed) {
    std::map<std::pair<std::string, std::string>, std::map<int, std::set<int>>> codes_by_points;
    for (Upload upload : DrawSemester(seed)) {
      upload.time.reset();
      Submit(upload);
      for (const auto& [stage, points] : upload.points) {
        codes_by_points[{absl::StrCat("team", upload.team), stage}][points].insert(upload.code);
      }
    }
    for (const Grade& grade : Class().grades) {
      for (const Origin& it : grade.origins) {
        const auto& codes = codes_by_points[{it.submission, it.stage}];
        const bool is_tie = !codes.empty() && codes.rbegin()->second.size() > 1;
        ties += is_tie ? 1 : 0;
        EXPECT_EQ(std::ranges::count(StagesToReview(grade), it.stage) > 0, is_tie)
            << "seed " << seed;
      }
    }
  }
  EXPECT_GT(ties, 10);
}

TEST_F(InvariantsTest, DigestsAndTheOrderOfInputsChangeNoPoints) {
  const auto play = [&](unsigned seed, int renaming) {
    renaming_ = renaming;
    std::mt19937 order(renaming);
    for (Upload upload : DrawSemester(seed)) {
      if (seed % 2 == 0) upload.time.reset();
      Submit(upload);
      std::ranges::shuffle(store_.results, order);
      std::ranges::shuffle(sheet_, order);
      Mark(Class(), Draw(31));
    }
    return AllValues(Class());
  };
  for (unsigned seed = 1; seed <= 8 && !HasFailure(); ++seed) {
    EXPECT_EQ(play(seed, 0), play(seed, 0xfff)) << "seed " << seed;
  }
}

TEST_F(InvariantsTest, ALateFixCountsOnlyIfTheMarkedCellGains) {
  for (const auto& [days, cell] : {std::pair(4, 82.5), std::pair(1, 93.5)}) {
    Begin(0);
    Submit({2, {{"1A", 100}, {"1B", 50}}, kFirstDue, 1, 3});
    Mark(Class(), 30);
    Submit({2, {{"1A", 100}, {"1B", 100}}, kFirstDue + days * kOneDay, 2, 3});
    EXPECT_NEAR(Cell(0), cell, 1e-9);
    EXPECT_EQ(NeedsReview(GradeOf("team2")), days == 1) << "only other files need a new mark";
  }
}

TEST_F(InvariantsTest, ALateStageIsIgnoredIfTheMarksWouldLoseMore) {
  Begin(0);
  Submit({2, {{"1A", 100}}, kFirstDue, 1, 3});
  Mark(Class(), 30);
  Submit({2, {{"1B", 100}}, kFirstDue + 8 * kOneDay, 2, 3});
  EXPECT_NEAR(Cell(0), 35 + 30, 1e-9);
}

TEST_F(InvariantsTest, WeakWorkLeavesItsFreeDaysToALaterAssignment) {
  Begin(2);
  Submit({2, {{"1A", 10}}, kFirstDue + 2 * kOneDay, 1});
  Submit({2, {{"2A", 100}}, kFirstDue + 6 * kOneDay, 2});
  EXPECT_THAT(PointsOf("team2"), testing::ElementsAre(8, 100));
}

TEST_F(InvariantsTest, OfEqualVersionsTheOneGradedLastCounts) {
  for (const int last : {1, 3}) {
    Begin(0);
    for (const int code : {2, last}) Submit({2, {{"1A", 100}}, std::nullopt, code});
    EXPECT_EQ(GradeOf("team2").origins.at(0).files, Digest(last));
  }
}

TEST_F(InvariantsTest, ALastDayBeforeTheDeadlineNeedsReview) {
  Begin(0);
  Submit({2, {{"1A", 100}}, kFirstDue + kOneDay, 1});
  Write("deadlines.csv", "what,submission,value\nlast day 1A,,2026-09-05\n");
  EXPECT_TRUE(NeedsReview(GradeOf("team2")));
  Write("deadlines.csv", "what,submission,value\nlast day 1A,,2026-10-05\n1A,team2,2026-10-09\n");
  EXPECT_FALSE(NeedsReview(GradeOf("team2"))) << "an extension may pass the last day";
}

TEST_F(InvariantsTest, WorkJustAfterAnExtensionNeedsReviewAndNamesTheRow) {
  Begin(2);
  Submit({2, {{"1A", 100}}, kFirstDue + 7 * kOneDay + 60, 1});
  const std::string rows = "what,submission,value\nlast day 1A,,2026-10-08\n1A,team2,2026-10-08\n";
  const std::string cure = "last day 1A,team2,2026-10-15 23:59";
  Write("deadlines.csv", rows);
  EXPECT_THAT(PointsOf("team2"), testing::ElementsAre(0));
  EXPECT_THAT(ReviewReasons(GradeOf("team2")), testing::ElementsAre(testing::HasSubstr(cure)));
  Write("deadlines.csv", rows + cure);
  EXPECT_THAT(PointsOf("team2"), testing::ElementsAre(100));
  EXPECT_FALSE(NeedsReview(GradeOf("team2")));
}

TEST_F(InvariantsTest, AnUploadWithoutTheDocumentKeepsIt) {
  Begin(0);
  Submit({2, {{"1A", 50}}, kFirstDue, 1, 3});
  Submit({2, {{"1A", 100}}, kFirstDue + kOneDay, 2});
  const std::vector<HandedDocument> documents = GradeOf("team2").marked.at(0).documents;
  ASSERT_EQ(documents.size(), 1);
  EXPECT_EQ(documents[0].file.sha256, Digest(3));
}

TEST_F(InvariantsTest, ASubjectHasItsOwnPointsAndNothingElse) {
  for (const Upload& upload : DrawSemester(1)) Submit(upload);
  Mark(Class(), 20);
  const ClassGrades all = Class();
  const ClassGrades one = OnlyStages(all, all.assignments.at(1).stages);
  ASSERT_EQ(one.grades.size(), all.grades.size());
  for (size_t i = 0; i < all.grades.size(); ++i) {
    EXPECT_EQ(one.grades[i].cells.at(0).points, all.grades[i].cells.at(1).points);
    EXPECT_THAT(GradeJson(one.grades[i]),
                testing::Not(testing::ContainsRegex("Task[13]|\"[13][AB]\"")));
  }
}

TEST_F(InvariantsTest, GradescopeHasTheGradebooksPercentage) {
  Begin(0);
  catalog_.course.stages[1].share = 4;
  Submit({2, {{"1A", 100}, {"1B", 50}}, kFirstDue, 1, 3});
  Mark(Class(), 30);
  EXPECT_NEAR(Cell(0), 72, 1e-9);
  const ClassGrades one = OnlyStages(Class(), Class().assignments.at(0).stages);
  EXPECT_THAT(GradescopeResults(StudentView(one.grades.at(0)), {}),
              testing::HasSubstr("\"score\": 144"));
}

TEST_F(InvariantsTest, OneRoundOfMarkingSettlesEachGrade) {
  for (unsigned seed = 1; seed <= 100 && !HasFailure(); ++seed) {
    PlaySemester(seed);
    const Semester semester = Count();
    for (const Grade& grade : semester.grades.grades) {
      EXPECT_THAT(semester.rivals.at(grade.submission), testing::IsEmpty()) << "seed " << seed;
      for (const MarkedWork& work : grade.marked) EXPECT_TRUE(HasOwnMarks(work)) << "seed " << seed;
    }
  }
}

TEST_F(InvariantsTest, ALateDocumentWithTheSameCodeCountsIfItsMarksAreWorthTheDays) {
  struct Case {
    int first_document, free_days, late_mark;
    double points;
  };
  for (const Case& it :
       {Case{3, 2, 30, 100}, Case{0, 2, 30, 100}, Case{3, 0, 30, 93.5}, Case{3, 0, 2, 70}}) {
    Begin(it.free_days);
    Submit({2, {{"1A", 100}, {"1B", 100}}, kFirstDue, 1, it.first_document});
    Submit({2, {{"1A", 100}, {"1B", 100}}, kFirstDue + 60, 1, 4});
    const std::vector<WorkVersion> rivals = Count().rivals.at("team2");
    ASSERT_EQ(rivals.size(), 1);
    sheet_.push_back(
        absl::StrCat("team2,Task1,", VersionWord(rivals[0].work), ",design,", it.late_mark, "\n"));
    Mark(Class(), 0);
    EXPECT_NEAR(Cell(0), it.points, 1e-9)
        << "only the last stage is late, because it brings the document";
    EXPECT_EQ(FreeDaysOf(GradeOf("team2"), 0), it.free_days > 0 ? 1 : 0);
    EXPECT_FALSE(NeedsReview(GradeOf("team2")));
  }
}

TEST_F(InvariantsTest, TheTimeOfALateDocumentAtCanvasLeavesThePunctualCodeOnTime) {
  Begin(0);
  Submit({2, {{"1A", 100}, {"1B", 100}}, std::nullopt, 1, 3});
  for (StoredResult& result : store_.results) {
    if (result.submission != "team2") continue;
    result.receipts[0].number = 1;
    Receipt late = result.receipts[0];
    late.number = 2;
    late.late = true;
    late.documents[0].sha256 = Digest(4);
    result.receipts.push_back(late);
  }
  EXPECT_THAT(ReviewText(GradeOf("team2")), testing::HasSubstr("\"handed in 1A+1B,team2,"));
  Write("deadlines.csv", "what,submission,value\nhanded in 1A+1B,team2,2026-10-02 10:00\n");
  Mark(Class(), 20);
  EXPECT_NEAR(Cell(0), 90, 1e-9);
  EXPECT_FALSE(NeedsReview(GradeOf("team2")));
  EXPECT_EQ(Count().rivals.at("team2").size(), 1);
}

// Free days may move to another assignment, so these semesters have none.
TEST_F(InvariantsTest, RaisingAScoreNeverLowersACell) {
  for (unsigned seed = 1; seed <= 30 && !HasFailure(); ++seed) {
    Adjust("");
    PlaySemester(seed);
    catalog_.course.grading.late = {{"percent a day", 10}};
    int by_hand = 0;
    const auto adjust = [&] {
      Adjust(absl::StrCat("team1,1B,set ", by_hand, "\nteam1,2A,", by_hand / 2 - 70,
                          "%\nteam1,total of Task3,", by_hand / 10 - 20, "\n"));
    };
    adjust();
    ClassGrades before = Class();
    for (int step = 0; step < 12; ++step) {
      std::string& row = sheet_[Draw(static_cast<int>(sheet_.size()))];
      if (step % 3 == 0) row = row.substr(0, row.rfind(',')) + ",30\n";
      if (step % 3 == 1) by_hand += Draw(30);
      for (TestScore& test :
           store_.results[Draw(static_cast<int>(store_.results.size()))].score.tests) {
        if (step % 3 == 2 && Draw(2) == 0) test.tally = {.passed = 1};
      }
      SaveSheet();
      adjust();
      const Values old = AllValues(std::exchange(before, Class()));
      for (const auto& [name, points] : AllValues(before)) {
        if (name.find("assignment") == name.npos) continue;
        EXPECT_GE(points, old.at(name) - 1e-6) << name << ", seed " << seed << ", step " << step;
      }
    }
  }
}

TEST_F(InvariantsTest, ASheetMayEndWithItsTotals) {
  Begin(0);
  Submit({2, {{"1A", 100}, {"1B", 100}}, kFirstDue, 1, 3});
  Mark(Class(), 20);
  sheet_.insert(sheet_.end(), {"Total,,,,80\n", ",,,Average,20\n", ",,,,80\n"});
  SaveSheet();
  EXPECT_NEAR(Cell(0), 90, 1e-9);
  EXPECT_THAT(Class().remarks, testing::Contains(testing::HasSubstr("has only a total")).Times(3));
}

TEST_F(InvariantsTest, ATotalIncludesMarksAndMissingStages) {
  Begin(0);
  Submit({2, {{"1A", 100}}, kFirstDue, 1, 3});
  Mark(Class(), 25);
  const std::map<std::string, double> cells = {{"ok", 60},   {"set 0", 0}, {"set 80", 80},
                                               {"+7", 67},   {"-50", 10},  {"-70", 0},
                                               {"-50%", 30}, {"+10%", 66}};
  for (const auto& [points, cell] : cells) {
    Adjust("team2,total of Task1," + points + "\nteam2,Total of Task2,set 0\n");
    EXPECT_NEAR(Cell(0), cell, 1e-9) << points;
    EXPECT_EQ(PointsOfCell(GradeOf("team2").cells.at(1)), 0);
  }
  Adjust("team2,total of 1A,set 0\n");
  EXPECT_THAT(WhyNot(), testing::HasSubstr("such as 1A+1B"));
}

TEST_F(InvariantsTest, ALateDocumentWithEqualCodeIsListedAndNamedUntilItIsMarked) {
  Begin(0);
  Submit({2, {{"1A", 90}, {"1B", 90}}, kFirstDue, 1, 3});
  Submit({2, {{"1A", 90}, {"1B", 90}}, kFirstDue + kOneDay, 2, 4});
  EXPECT_FALSE(Count().rivals.at("team2").empty());
  Mark(Class(), 0);
  EXPECT_THAT(Class().remarks, testing::Contains(testing::HasSubstr("could give a higher grade")));
}

TEST_F(InvariantsTest, OnlyAnUnchangedDocumentKeepsItsComment) {
  for (const int document : {3, 4}) {
    Write("marks/ben.csv", "");
    Begin(0);
    Submit({2, {{"1A", 50}}, kFirstDue - 1, 1, 3});
    Write("marks/ben.csv", "submission,assignment,files,part,points,line,comment\nteam2,Task1," +
                               VersionWord(GradeOf("team2").marked.at(0)) +
                               ",design,12,DESIGN.md:1,Why?\n");
    Submit({2, {{"1A", 100}}, kFirstDue, 2, document});
    Mark(Class(), 12);
    EXPECT_EQ(GradeOf("team2").marked.at(0).comments.size(), document == 3 ? 1 : 0);
    EXPECT_THAT(Class().remarks,
                testing::Not(testing::Contains(testing::HasSubstr("is not used"))));
  }
}

// There are 2^40 combinations of its versions.
TEST_F(InvariantsTest, AnAssignmentMayHaveManyLateStages) {
  Begin(0);
  Upload upload = {2, {{"1A", 100}, {"1B", 100}}, kFirstDue + kOneDay, 1, 3};
  for (int i = 10; i < 48; ++i) {
    const std::string stage = absl::StrCat("1X", i);
    catalog_.stages.push_back({.name = stage, .lab = "1", .percent = 1});
    catalog_.course.stages.push_back({.name = stage, .share = 1});
    assignments()[0].stages.push_back(stage);
    upload.points[stage] = 100;
  }
  Submit(upload);
  Mark(Class(), 30);
  EXPECT_NEAR(Cell(0), 90, 1e-9);
}

}  // namespace
}  // namespace invariants
}  // namespace grading
