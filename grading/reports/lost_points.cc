// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/lost_points.h"

#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/tables/times.h"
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

}  // namespace

std::string LostPointsText(const Grade& grade, const StageScore& stage) {
  if (stage.possible <= 0) return "";
  std::string text = absl::StrCat(stage.stage.name, ": ", Number(stage.points), " of 100 points\n");
  double left = 100, printed = 100;
  const auto add = [&](const std::string& why, double points) {
    absl::StrAppend(&text, "  ", why, ": ", SignedNumber(points), "\n");
    left += points;
    printed += AsPrinted(points);
  };
  for (const Change& reason : ReasonsOf(grade, stage)) add(reason.why, reason.points);
  if (AsPrinted(left) < 0) add("a stage has at least 0 points", -left);
  // Each reason has the same number as on the report's page.
  const double rest = AsPrinted(AsPrinted(stage.points) - printed);
  if (rest != 0) add("rounding", rest);
  return PlainText(text);
}

std::string LostPointsText(const Grade& grade) {
  std::string text;
  for (const StageScore& stage : grade.sheet.stages) text += LostPointsText(grade, stage);
  return text;
}

std::string LateDatesText(const Grade& grade, const StageScore& stage) {
  const Origin* const origin = OriginOf(grade, stage.stage.name);
  if (origin == nullptr || origin->late_days == 0 || origin->handed_in == 0) return "";
  std::string text = absl::StrCat(origin->stage, " was submitted at ", TimeText(origin->handed_in));
  if (!origin->commit.empty())
    absl::StrAppend(&text, " (commit ", origin->commit.substr(0, 12), ")");
  for (const AssignmentCell& cell : grade.cells) {
    for (const CellPart& part : cell.parts) {
      if (part.stage == origin->stage && part.due != 0)
        absl::StrAppend(&text, ", and was due at ", TimeText(part.due));
    }
  }
  return PlainText(text + ".\n");
}

std::string CausesOfLossText(const Grade& grade, const StageScore& stage) {
  constexpr size_t kMostOfFindings = 4000;  // bytes
  std::string text;
  for (const Finding& finding : FindingsOfStage(grade.findings, stage.stage.name)) {
    if (finding.severity != Finding::Severity::kError && stage.points >= 100) continue;
    std::string label(SeverityName(finding.severity));
    label[0] = absl::ascii_toupper(label[0]);
    absl::StrAppend(&text, label, ": ", TextWithCause(finding, grade), "\n");
  }
  text = CutText(PlainText(text), kMostOfFindings);
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  return text + LateDatesText(grade, stage);
}

}  // namespace grading
