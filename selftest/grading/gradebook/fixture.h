// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the tests of a semester: a folder of grades, stored results, and the class that they give.

#ifndef RAFTLAB_SELFTEST_GRADING_GRADEBOOK_FIXTURE_H_
#define RAFTLAB_SELFTEST_GRADING_GRADEBOOK_FIXTURE_H_

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/semester.h"
#include "grading/migrations/old_results.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "grading/tables/times.h"
#include "selftest/grading/some_class.h"
#include "selftest/runner/folder_fixture.h"

namespace grading {

// One line for each changed value of each student.
inline std::vector<std::string> ChangeLines(const Semester& semester,
                                            FirstScores first_scores = FirstScores::kListed) {
  std::vector<std::string> lines;
  for (const auto& [student, changes] : semester.changes) {
    for (const GradebookChange& it : changes) {
      if (first_scores == FirstScores::kListed || !it.is_first_score)
        lines.push_back(absl::StrCat(student, " ", it.title, ": ", it.text));
    }
  }
  return lines;
}

class SemesterFixture : public FolderFixture {
 protected:
  SemesterFixture() { setenv("TZ", "UTC", 1); }

  // Stores a result of format 5, whose receipt has a rank. 2A earns 0, 40, 60 or 100 points, and 2B earns 0, 30, 70 or 100.
  StoredResult& HandIn(const std::string& name, const std::string& stage, int points,
                       const std::string& time = "") {
    const std::vector<Verdict> pass = {Verdict::kPass}, fail = {Verdict::kCrash};
    const std::vector<Verdict> large = points >= 60 ? pass : fail;
    const std::vector<Verdict> small = points == 100 || (points > 0 && points < 60) ? pass : fail;
    Grade document = MakeGrade(name, {large, small, large, small});
    document.sheet.stages = {*StageOf(document, stage)};
    document.origins = {{.stage = stage,
                         .files = absl::StrCat("files", store_.results.size()),
                         .judge = "judge",
                         .graded = ++clock_,
                         .handed_in = time.empty() ? 0 : ParseTime(time)->first_second,
                         .submission = name,
                         .assignment = stage}};
    std::vector<OldResult> old = {{.document = document}};
    RestoreReceipts(&old);
    StoredResult& result = store_.results.emplace_back(ResultIn(old.front()));
    result.receipts.front().stages.clear();
    result.score.way = ScoringPolicy::kByMistake;  // for round points
    Recount(SomeTests(), result.runs.tests, &result.score);
    return result;
  }

  // Gives a stored result the runs of another judge, which earn these points.
  void Regrade(size_t index, const std::string& judge, int points) {
    const StoredResult old = store_.results[index];
    const StoredResult fresh = HandIn(old.submission, old.stage(), points);
    store_.results.pop_back();
    StoredResult& result = store_.results[index];
    result.judge = judge;
    result.graded = ++clock_;
    result.runs = fresh.runs;
    result.score = fresh.score;
  }

  Semester CountOnly(const std::string& roster = "") {
    const auto tables = ReadTables(catalog_, folder_, roster);
    EXPECT_TRUE(tables.ok()) << tables.status();
    return CountSemester(catalog_, tables.value_or(SemesterTables()), store_, now_);
  }
  // Counts the class as a command does, and keeps the histories and decisions for the next call.
  Semester Count(const std::string& roster = "") {
    Semester semester = CountOnly(roster);
    store_.decisions = semester.decisions;
    store_.students.clear();
    for (const Grade& grade : semester.grades.grades) {
      if (HasReport(grade)) store_.students[grade.submission] = grade;
    }
    return semester;
  }
  ClassGrades Class(const std::string& roster = "") { return Count(roster).grades; }
  std::string WhyNot() { return std::string(ReadTables(catalog_, folder_, "").status().message()); }

  Grade GradeOf(const std::string& name) {
    const ClassGrades grades = Class();
    const auto found = std::ranges::find(grades.grades, name, &Grade::submission);
    EXPECT_NE(found, grades.grades.end()) << name;
    return found == grades.grades.end() ? Grade() : *found;
  }
  std::vector<double> PointsOf(const std::string& name) {
    std::vector<double> points;
    for (const StageScore& score : GradeOf(name).sheet.stages) points.push_back(score.points);
    return points;
  }

  // One line for each student: "NAME ADDRESS 2A=100 2B=70", and " look" if one is needed.
  std::vector<std::string> Rows() {
    std::vector<std::string> rows;
    for (const Grade& grade : Class().grades) {
      std::string row = grade.submission;
      if (!grade.student.email.empty()) absl::StrAppend(&row, " ", grade.student.email);
      for (const StageScore& score : grade.sheet.stages) {
        absl::StrAppend(&row, " ", score.stage.name, "=", Number(score.points));
      }
      rows.push_back(row + (NeedsReview(grade) ? " look" : ""));
    }
    return rows;
  }

  Catalog catalog_ = {.stages = SomeStages(), .tests = SomeTests()};
  Store store_;
  UnixTime clock_ = 0;  // of the gradings
  absl::Time now_ = absl::FromCivil(absl::CivilDay(2027, 2, 1), absl::UTCTimeZone());
};

}  // namespace grading

#endif  // RAFTLAB_SELFTEST_GRADING_GRADEBOOK_FIXTURE_H_
