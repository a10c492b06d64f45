// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/grade_view.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "runner/results/report_text.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

TestView ViewOf(const Grade& grade, const TestScore& score) {
  TestView view;
  view.score = &score;
  view.verdict = score.hidden && score.tally == Tally{} ? "hidden" : "not run";
  const TestResult* result = ResultOf(grade, score.test);
  if (result == nullptr) return view;
  const auto passed = std::ranges::count(result->runs, Verdict::kPass, &Run::LastVerdict);
  view.runs = score.tally.passed + static_cast<int>(std::ssize(result->runs) - passed);
  view.shown = result->FirstLoss();
  if (view.shown == nullptr && score.tally.failed > 0) view.shown = result->FirstFailure();
  if (view.shown == nullptr) {
    const auto fault = std::ranges::find(result->runs, Verdict::kFrameworkFault, &Run::verdict);
    if (fault != result->runs.end()) view.shown = &*fault;
  }
  if (view.shown != nullptr) {
    view.verdict = VerdictName(view.shown->verdict);
    view.how_often = HowOften(*result, view.runs);
    view.replay = ReplayLine(*view.shown, grade.results.strategy);
  } else if (view.runs > 0) {
    view.verdict = VerdictName(score.tally.passed > 0 ? Verdict::kPass : Verdict::kSkip);
  }
  return view;
}

}  // namespace

std::vector<TestView> TestsOf(const Grade& grade, const StageScore& stage) {
  std::vector<TestView> tests;
  for (const TestScore& score : stage.tests) tests.push_back(ViewOf(grade, score));
  return tests;
}

const TestResult* ResultOf(const Grade& grade, const std::string& test) {
  const auto found = std::ranges::find_if(
      grade.results.tests, [&](const TestResult& result) { return result.test.name == test; });
  return found == grade.results.tests.end() ? nullptr : &*found;
}

std::vector<Change> ChangesOf(const StageScore& stage) {
  std::vector<Change> changes;
  for (const Deduction& it : stage.deductions) changes.push_back({it.why, -it.points});
  changes.insert(changes.end(), stage.changes.begin(), stage.changes.end());
  return changes;
}

std::string ChangesInHistory(const StageScore& stage) {
  return absl::StrJoin(stage.changes, "; ", [](std::string* text, const Change& it) {
    absl::StrAppend(text, it.why, " (", it.points < 0 ? "" : "+", Number(it.points), ")");
  });
}

const StageScore* StageOf(const Grade& grade, std::string_view stage) {
  const auto found = std::ranges::find_if(
      grade.sheet.stages, [&](const StageScore& score) { return score.stage.name == stage; });
  return found == grade.sheet.stages.end() ? nullptr : &*found;
}

const Origin* OriginOf(const Grade& grade, std::string_view stage) {
  const auto found = std::ranges::find(grade.origins, stage, &Origin::stage);
  return found == grade.origins.end() ? nullptr : &*found;
}

const Origin* LastOrigin(const Grade& grade) {
  return grade.origins.empty() ? nullptr : &grade.origins.back();
}

std::vector<Finding> FindingsOfStage(std::vector<Finding> findings, const std::string& stage) {
  std::erase_if(findings, [&](const Finding& it) {
    return !it.stages.empty() && std::ranges::count(it.stages, stage) == 0;
  });
  for (Finding& finding : findings) finding.stages = {stage};
  return findings;
}

std::string JoinFrameworks(const std::map<std::string, std::string>& by_stage) {
  std::set<std::string> versions;
  for (const auto& [stage, version] : by_stage) versions.insert(version);
  if (versions.size() == 1) return *versions.begin();
  return absl::StrJoin(by_stage, "; ", absl::PairFormatter(": "));
}

std::string FrameworkOf(const Grade& grade, const std::string& stage) {
  const StageScore* score = StageOf(grade, stage);
  if (score == nullptr || score->tests.empty()) return "";
  for (absl::string_view part : absl::StrSplit(grade.framework, "; ")) {
    if (absl::ConsumePrefix(&part, stage + ": ")) return std::string(part);
  }
  return grade.framework;
}

std::vector<std::string> ExcusedStages(const Grade& grade) {
  std::vector<std::string> stages;
  for (const Finding& it : grade.findings) {
    if (it.kind == kExcused) stages.insert(stages.end(), it.stages.begin(), it.stages.end());
  }
  return stages;
}

bool IsExcused(const Grade& grade, const std::string& stage) {
  return std::ranges::count(ExcusedStages(grade), stage) > 0;
}

bool HasReport(const Grade& grade) {
  return !grade.sheet.stages.empty() || !ExcusedStages(grade).empty();
}

std::string FailureReport(const TestView& test, size_t most) {
  if (test.shown == nullptr) return "";
  const Run& run = *test.shown;
  const std::string report = PlainText(run.report.empty() ? run.message : run.report);
  return absl::StrCat(absl::StripSuffix(CutText(report, most), "\n"), "\n\n", test.how_often,
                      "replay it: ", test.replay, "\n");
}

std::optional<double> StagePercent(const StageScore& stage) {
  if (stage.possible <= 0) return std::nullopt;
  return stage.points;
}

std::optional<double> TotalPercent(const Grade& grade) {
  const auto graded = [](const StageScore& stage) { return stage.possible > 0; };
  if (grade.sheet.labs.empty() || std::ranges::none_of(grade.sheet.stages, graded)) {
    return std::nullopt;
  }
  const auto course = std::ranges::find(grade.sheet.labs, kWholeCourse, &LabScore::lab);
  if (course != grade.sheet.labs.end()) return course->percent;
  double sum = 0;
  for (const LabScore& lab : grade.sheet.labs) sum += lab.percent;
  return sum / static_cast<double>(grade.sheet.labs.size());
}

std::string LatenessOf(const Grade& grade, std::string_view stage) {
  const Origin* origin = OriginOf(grade, stage);
  if (origin == nullptr) return "";
  if (origin->late_days > 0) return Plural(std::llround(origin->late_days), "day") + " late";
  return origin->late && origin->handed_in == 0 ? "late" : "";
}

double FreeDaysUsedBy(const Grade& grade, const AssignmentCell& cell) {
  double days = 0;
  for (const CellPart& part : cell.parts) {
    if (const Origin* const origin = OriginOf(grade, part.stage))
      days = std::max(days, origin->free_days);
  }
  return days;
}

std::string FreeDaysBalance(const Grade& grade) {
  if (grade.free_days == 0) return "";
  double left = grade.free_days;
  for (const AssignmentCell& cell : grade.cells) left -= FreeDaysUsedBy(grade, cell);
  return absl::StrCat("Free days: ", Number(left), " of ", Number(grade.free_days), " left");
}

bool HasHandedIn(const Grade& grade) {
  return std::ranges::any_of(grade.sheet.stages,
                             [](const StageScore& stage) { return !stage.tests.empty(); });
}

std::string NameOf(const Grade& grade) {
  return grade.student.student.empty() ? grade.submission : grade.student.student;
}

std::string Number(double number) {
  std::string text = absl::StrFormat("%.2f", number);
  if (!std::isfinite(number)) return text;
  while (text.ends_with('0')) text.pop_back();
  if (text.ends_with('.')) text.pop_back();
  return text == "-0" ? "0" : text;
}

double AsPrinted(double number) { return std::stod(Number(number)); }

std::string SignedNumber(double number) { return (number > 0 ? "+" : "") + Number(number); }

std::string PointsText(const TestScore& score) {
  if (!score.graded) return absl::StrCat("open: ", Number(score.weight));
  return absl::StrCat(Number(score.points), " of ", Number(score.weight));
}

std::string FirstError(const std::string& output, int lines) {
  const size_t error = output.find("error: ");
  if (error == output.npos) return "";
  const size_t begin = output.rfind('\n', error) + 1;  // npos + 1 is 0
  size_t end = begin;
  for (int i = 0; i < lines && end != output.npos; ++i) end = output.find('\n', end + 1);
  return output.substr(begin, end - begin);
}

std::string TextWithCause(const Finding& finding, const Grade& grade) {
  constexpr size_t kLongestError = 300;  // bytes
  if (finding.kind != "build") return finding.text;
  const Origin* const origin =
      finding.stages.empty() ? nullptr : OriginOf(grade, finding.stages.front());
  const bool has_output = origin != nullptr && !origin->grading.build.output.empty();
  const std::string& output = has_output ? origin->grading.build.output : grade.build.output;
  const std::string error = FirstError(output, /*lines=*/1).substr(0, kLongestError);
  return error.empty() ? finding.text : absl::StrCat(finding.text, " ", error, ".");
}

std::string BuildText(const Grade& grade, size_t most) {
  if (grade.files.empty()) return "The submission has no usable files, so nothing was built.\n";
  if (grade.build.output.empty()) {
    if (grade.build.cpu_seconds == 0 && !grade.build.ok) {
      return "A file is missing, so nothing was built.\n";
    }
    return grade.build.ok ? "" : "The build failed without any output.\n";
  }
  return CutText(PlainText(grade.build.output), most);
}

}  // namespace grading
