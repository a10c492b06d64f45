// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/lost_points.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

std::string WhyItLoses(const TestView& test) {
  if (!test.score->graded) return "open";
  if (test.passed()) return "too slow for all seeds";
  return test.shown != nullptr && !test.shown->rule.id.empty() ? test.shown->rule.id : test.verdict;
}

std::vector<Change> ReasonsOf(const Grade& grade, const StageScore& stage) {
  std::vector<Change> reasons;
  if (stage.tests.empty()) reasons.push_back({"nothing handed in", -100});
  for (const TestView& test : TestsOf(grade, stage)) {
    const TestScore& score = *test.score;
    if (score.points >= score.weight) continue;
    reasons.push_back(
        {absl::StrCat(score.test, " (", WhyItLoses(test), ")"), score.points - score.weight});
  }
  for (const Change& change : ChangesOf(stage)) reasons.push_back(change);
  return reasons;
}

double AsPrinted(double points) { return std::stod(Number(points)); }

std::string Line(const std::string& why, double points) {
  return absl::StrCat("  ", why, ": ", SignedNumber(points), "\n");
}

}  // namespace

std::string LostPointsText(const Grade& grade, const StageScore& stage) {
  if (stage.possible <= 0) return "";
  std::string text = absl::StrCat(stage.stage.name, ": ", Number(stage.points), " of 100 points\n");
  double left = 100;
  for (const Change& reason : ReasonsOf(grade, stage)) {
    text += Line(reason.why, AsPrinted(left + reason.points) - AsPrinted(left));
    left += reason.points;
  }
  if (AsPrinted(left) < 0) text += Line("a stage has at least 0 points", -left);
  return PlainText(text);
}

std::string LostPointsText(const Grade& grade) {
  std::string text;
  for (const StageScore& stage : grade.sheet.stages) text += LostPointsText(grade, stage);
  return text;
}

}  // namespace grading
