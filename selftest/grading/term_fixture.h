// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the tests of a term: a folder of grades, stored results, and the class that they give.

#ifndef RAFTLAB_SELFTEST_GRADING_TERM_FIXTURE_H_
#define RAFTLAB_SELFTEST_GRADING_TERM_FIXTURE_H_

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/times.h"
#include "grading/term/stages.h"
#include "grading/term/term.h"
#include "selftest/grading/some_class.h"
#include "selftest/runner/folder_fixture.h"

namespace grading {

class TermFixture : public FolderFixture {
 protected:
  TermFixture() { setenv("TZ", "UTC", 1); }

  // Stores a result of format 5, which has no arrivals. 2A earns 0, 40, 60 or 100 points, and 2B earns 0, 30, 70 or 100.
  Grade& HandIn(const std::string& name, const std::string& stage, int points,
                const std::string& time = "") {
    const std::vector<Verdict> pass = {Verdict::kPass}, fail = {Verdict::kCrash};
    const std::vector<Verdict> large = points >= 60 ? pass : fail;
    const std::vector<Verdict> small = points == 100 || (points > 0 && points < 60) ? pass : fail;
    Grade result = OnlyStage(MakeGrade(name, {large, small, large, small}), stage);
    StageScore& score = result.sheet.stages[0];
    score.way = Way::kByMistake;  // for round points
    Recount(SomeTests(), result.results.tests, &score);
    result.origins = {{.stage = stage,
                       .files = absl::StrCat("files", store_.results.size()),
                       .judge = "judge",
                       .graded = static_cast<int64_t>(store_.results.size()),
                       .handed_in = time.empty() ? 0 : ParseTime(time)->first_second,
                       .submission = name,
                       .assignment = stage}};
    return store_.results.emplace_back(result);
  }

  Term CountOnly(const std::string& roster = "") {
    const auto tables = ReadTables(catalog_.stages, folder_, roster);
    EXPECT_TRUE(tables.ok()) << tables.status();
    return CountTerm(catalog_, tables.value_or(TermTables()), store_);
  }
  // Counts the class as a command does, and keeps the histories and decisions for the next call.
  Term Count(const std::string& roster = "") {
    Term term = CountOnly(roster);
    store_.decisions = term.decisions;
    store_.students.clear();
    for (const Grade& grade : term.grades.grades) {
      if (!grade.sheet.stages.empty()) store_.students[grade.submission] = grade;
    }
    return term;
  }
  ClassGrades Class(const std::string& roster = "") { return Count(roster).grades; }
  std::string WhyNot() {
    return std::string(ReadTables(catalog_.stages, folder_, "").status().message());
  }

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
      rows.push_back(row + (NeedsALook(grade) ? " look" : ""));
    }
    return rows;
  }

  Catalog catalog_ = {.stages = SomeStages(), .tests = SomeTests()};
  Store store_;
};

}  // namespace grading

#endif  // RAFTLAB_SELFTEST_GRADING_TERM_FIXTURE_H_
