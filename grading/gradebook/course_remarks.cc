// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/course_remarks.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/text.h"

namespace grading {
namespace {

// A test may have come into the course after a grading.
void RemarkOnUnrunTests(const Catalog& catalog, const std::string& stage, const ClassGrades& grades,
                        Remarks* remarks) {
  std::set<std::string> unrun;
  for (const Grade& grade : grades.grades) {
    const StageScore* score = StageOf(grade, stage);
    if (score == nullptr || score->tests.empty()) continue;
    for (const Test& test : catalog.tests) {
      if (test.stage != stage) continue;
      if (std::ranges::count(score->tests, test.name, &TestScore::test) > 0) continue;
      unrun.insert(test.name);
    }
  }
  if (unrun.empty()) return;
  remarks->push_back({absl::StrCat("Some grades of ", stage, " were computed without ",
                                   SomeOf(std::vector<std::string>(unrun.begin(), unrun.end()), 5),
                                   ", and count only the other tests. Grade ", stage,
                                   " again, or drop these tests in course.toml."),
                      {stage}});
}

}  // namespace

Remarks RemarksOnCourse(const Catalog& catalog, const ClassGrades& grades) {
  Remarks remarks;
  if (!catalog.course.exists()) return remarks;
  for (const std::string& stage : grades.stages) {
    RemarkOnUnrunTests(catalog, stage, grades, &remarks);
    if (catalog.course.FindStage(stage) != nullptr) continue;
    remarks.push_back(PrintedOnce({stage + " is not a stage of the course. Its stored points are "
                                           "shown, but excluded from all totals.",
                                   {stage}}));
  }
  return remarks;
}

}  // namespace grading
