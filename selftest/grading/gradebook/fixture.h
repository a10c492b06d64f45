// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the tests of a semester: a folder of grades, stored results, and the class that they give.

#ifndef RAFTLAB_SELFTEST_GRADING_GRADEBOOK_FIXTURE_H_
#define RAFTLAB_SELFTEST_GRADING_GRADEBOOK_FIXTURE_H_

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/semester.h"
#include "grading/reports/exports/grade_json.h"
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

  // What `./lab grade` stores for one stage of a new version that builds, but without runs and points.
  StoredResult NewResult(const std::string& name, const Stage& stage, const Receipt& receipt) {
    const UnixTime now = ++clock_;
    return {.submission = name,
            .source = absl::StrCat("submissions/", name, ".zip"),
            .receipts = {receipt},
            .files = {{.path = "raft/raft.cc", .bytes = 12345, .sha256 = std::string(64, 'a')}},
            .digest = absl::StrCat("files", store_.results.size()),
            .run = 1,
            .judge = "judge",
            .graded = now,
            .framework = "0123abc",
            .compiler = "g++ 12.2.0",
            .races = "rule",
            .build = {.ok = true},
            .score = {.stage = stage, .possible = 100},
            .arrived = now};
  }

  // Stores a result whose tests earn these points: 0, 40, 60 or 100 in 2A, and 0, 30, 70 or 100 in 2B.
  // The other tests crash, and the default scoring policy may deduct further points for that.
  StoredResult& HandInWithCrashes(const std::string& name, const std::string& stage, int points,
                                  const std::string& time = "") {
    const std::vector<Verdict> pass = {Verdict::kPass}, fail = {Verdict::kCrash};
    const std::vector<Verdict> large = points >= 60 ? pass : fail;
    const std::vector<Verdict> small = points == 100 || (points > 0 && points < 60) ? pass : fail;
    Grade graded = WithoutPasses(MakeGrade(name, {large, small, large, small}));
    std::erase_if(graded.results.tests,
                  [&](const TestResult& it) { return it.test.stage != stage; });
    const StageScore& score = *StageOf(graded, stage);
    const SubmissionPath from = {.handed_in = time.empty() ? 0 : ParseTime(time)->first_second};
    StoredResult result = NewResult(name, score.stage, ReceiptOf(from, {}, {score.stage}));
    result.runs = std::move(graded.results);
    result.score = score;
    return store_.results.emplace_back(std::move(result));
  }

  // Stores a result with exactly these points, whatever the scoring policy deducts. Deductions are for
  // failed runs, so a result with partial points keeps only the tallies of its failures.
  StoredResult& HandIn(const std::string& name, const std::string& stage, int points,
                       const std::string& time = "") {
    StoredResult& result = HandInWithCrashes(name, stage, points, time);
    if (points == 0) return result;
    for (TestResult& test : result.runs.tests) test.runs.clear();
    Recount(SomeTests(), result.runs.tests, &result.score);
    return result;
  }

  // The receipt becomes one of `./lab grade --stages 2A,2B`.
  static void GradeAlongWith2B(Receipt* receipt) {
    receipt->stages = {"2A", "2B"};
    receipt->assignment = "2B";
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
