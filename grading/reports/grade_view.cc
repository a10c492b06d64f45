// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/grade_view.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/reports/marks_view.h"
#include "grading/tables/text.h"
#include "runner/results/causes.h"
#include "runner/results/report_text.h"
#include "runner/system/plain_text.h"
#include "sim/rules.h"

namespace grading {
namespace {

const TestResult* ResultOf(const Grade& grade, const std::string& test) {
  const auto found = std::ranges::find_if(
      grade.results.tests, [&](const TestResult& result) { return result.test.name == test; });
  return found == grade.results.tests.end() ? nullptr : &*found;
}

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

constexpr size_t kLongestReason = 300;  // bytes

// The compiler's first error as a sentence with a space before it, or "".
std::string FirstErrorLine(const std::string& output) {
  const size_t error = output.find("error: ");
  if (error == output.npos) return "";
  const size_t begin = output.rfind('\n', error) + 1;  // npos + 1 is 0
  const size_t length = std::min(kLongestReason, output.find('\n', error) - begin);
  return absl::StrCat(" ", output.substr(begin, length), ".");
}

// One reason why a grade is not final.
struct Look {
  std::vector<std::string> stages;
  std::string why;
};

bool IsSettled(const Grade& grade, const std::string& stage) {
  return std::ranges::count(grade.settled, stage) > 0;
}

void AddLooksOfFindings(const Grade& grade, std::vector<Look>* looks) {
  for (const Finding& finding : grade.findings) {
    if (!AsksForALook(finding)) continue;
    Look look = {finding.stages, finding.text.substr(0, kLongestReason)};
    std::erase_if(look.stages, [&](const std::string& stage) { return IsSettled(grade, stage); });
    if (look.stages.empty() && !finding.stages.empty()) continue;
    if (finding.kind == "build") look.why += FirstErrorLine(grade.build.output);
    looks->push_back(std::move(look));
  }
}

void AddLooksOfRuns(const Grade& grade, const StageScore& stage, std::vector<Look>* looks) {
  std::vector<std::string> open, faulty, slow;
  const Run* unloaded = nullptr;
  for (const TestScore& test : stage.tests) {
    const TestResult* result = ResultOf(grade, test.test);
    if (!test.graded) open.push_back(test.test);
    if (result == nullptr) continue;
    const Run* const loss = result->FirstLoss();
    if (loss != nullptr && loss->rule.id == sim::run_rules::kLoads.id) unloaded = loss;
    if (HasLostByTheClock(*result)) slow.push_back(test.test);
    if (test.graded && result->Count(Verdict::kFrameworkFault) > 0) faulty.push_back(test.test);
  }
  const auto add = [&](const std::string& why) { looks->push_back({{stage.stage.name}, why}); };
  if (unloaded != nullptr) {
    add("A server could not be loaded: " + unloaded->message.substr(0, kLongestReason));
  }
  if (!slow.empty()) {
    add("The real-time limit was exceeded in " + SomeOf(slow, 3) +
        ". Check whether the solution is slow or stuck, or grade again.");
  }
  if (!open.empty())
    add("The points of " + SomeOf(open, 3) + " are undecided, because the runs were inconclusive.");
  if (!faulty.empty()) add("The framework failed in " + SomeOf(faulty, 3) + ".");
}

std::vector<Look> LooksOf(const Grade& grade) {
  std::vector<Look> looks;
  AddLooksOfFindings(grade, &looks);
  if (grade.results.fault.empty()) {
    for (const StageScore& stage : grade.sheet.stages) {
      if (!IsSettled(grade, stage.stage.name)) AddLooksOfRuns(grade, stage, &looks);
    }
  } else if (looks.empty()) {
    looks.push_back({.why = "The framework gave up: " + grade.results.fault});
    for (const StageScore& stage : grade.sheet.stages) {
      if (stage.possible == 0) looks.back().stages.push_back(stage.stage.name);
    }
  }
  return looks;
}

// The rules that the runs of a stage's hidden tests have broken. A rule's sentence is on the lab's
// page, so it gives nothing of the tests away. The message of a failure would.
std::string RulesBrokenInHiddenTests(const Grade& grade, const StageScore& stage) {
  std::vector<TestResult> hidden;
  for (const TestScore& score : stage.tests) {
    const TestResult* result = ResultOf(grade, score.test);
    if (score.hidden && result != nullptr) hidden.push_back(*result);
  }
  std::set<std::string> sentences;
  for (const Cause& cause : FindCauses(hidden)) {
    const sim::BrokenRule& rule = cause.first().rule;
    sentences.insert(rule.id.empty()
                         ? absl::StrCat("A run failed: ", cause.name(), ".")
                         : absl::StrCat("Violated rule ", rule.id, ": ", rule.sentence));
  }
  return absl::StrJoin(sentences, " ");
}

// The stages stay in the order in which the labs list them, because Autolab's scoreboard and
// Gradescope's numbers go by position.
void AddMissingStages(Grade* grade) {
  std::vector<StageScore>& stages = grade->sheet.stages;
  for (const AssignmentCell& cell : grade->cells) {
    for (const CellPart& part : cell.parts) {
      if (part.standing != Standing::kMissing || StageOf(*grade, part.stage) != nullptr) continue;
      const auto place = std::ranges::upper_bound(
          stages, part.stage, {}, [](const StageScore& it) { return it.stage.name; });
      const Stage stage = {
          .name = part.stage, .lab = part.lab, .percent = part.percent, .title = part.title};
      stages.insert(place, {.stage = stage, .possible = 100});
    }
  }
}

}  // namespace

std::vector<TestView> TestsOf(const Grade& grade, const StageScore& stage) {
  std::vector<TestView> tests;
  for (const TestScore& score : stage.tests) tests.push_back(ViewOf(grade, score));
  return tests;
}

std::vector<Change> ChangesOf(const StageScore& stage) {
  std::vector<Change> changes;
  for (const Deduction& it : stage.deductions) changes.push_back({it.why, -it.points});
  changes.insert(changes.end(), stage.changes.begin(), stage.changes.end());
  return changes;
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

bool AsksForALook(const Finding& finding) {
  static const auto* const kinds = new std::set<std::string>{
      kAmbiguous,      kUncommitted,  kSkeleton,           kLateWithoutTime, kOtherTests,
      kUnclearStudent, kDoubtfulDate, kOtherBranch,        kUngradedCommit,  kDraft,
      kOldDecision,    kImplausible,  kOurSolution,        kUnbuiltCommit,   kOlderTests,
      kUnequalTests,   kUnclearRow,   kAssertionsUnchecked};
  return finding.severity == Finding::Severity::kError || kinds->contains(finding.kind);
}

bool HasLostByTheClock(const TestResult& test) {
  return test.lost > 0 || std::ranges::any_of(test.runs, [](const Run& run) {
           const Run& end = run.behind.empty() ? run : run.behind.back();
           return end.rule.id == sim::run_rules::kRealTime.id;
         });
}

std::vector<std::string> ReasonsToLook(const Grade& grade) {
  std::vector<std::string> reasons;
  for (const auto& [stages, why] : LooksOf(grade)) {
    const bool names_its_stage = stages.size() == 1 && why.starts_with(stages.front() + " ");
    const bool needs_stages = !stages.empty() && !names_its_stage;
    reasons.push_back(needs_stages ? absl::StrCat(absl::StrJoin(stages, ", "), ": ", why) : why);
  }
  return reasons;
}

bool NeedsALook(const Grade& grade) { return !LooksOf(grade).empty(); }

std::vector<std::string> StagesToLookAt(const Grade& grade) {
  std::set<std::string> stages;
  for (const Look& look : LooksOf(grade)) stages.insert(look.stages.begin(), look.stages.end());
  return {stages.begin(), stages.end()};
}

std::string LatenessOf(const Grade& grade, std::string_view stage) {
  const Origin* origin = OriginOf(grade, stage);
  if (origin == nullptr) return "";
  if (origin->late_days > 0) return Plural(std::llround(origin->late_days), "day") + " late";
  return origin->late && origin->handed_in == 0 ? "late" : "";
}

bool HasHandedIn(const Grade& grade) {
  return std::ranges::any_of(grade.sheet.stages,
                             [](const StageScore& stage) { return !stage.tests.empty(); });
}

std::string NameOf(const Grade& grade) {
  return grade.student.student.empty() ? grade.submission : grade.student.student;
}

Grade ForStudents(const Grade& grade) {
  Grade shown = grade;
  if (HasReport(grade)) AddMissingStages(&shown);
  std::vector<std::pair<std::string, std::string>> names;  // hidden tests and their replacements
  for (StageScore& stage : shown.sheet.stages) {
    TestScore sum = {.test = absl::StrCat("hidden tests of ", stage.stage.name),
                     .title = RulesBrokenInHiddenTests(grade, stage),
                     .hidden = true};
    std::erase_if(stage.tests, [&](const TestScore& score) {
      if (!score.hidden) return false;
      names.emplace_back(score.test, "a hidden test");
      sum.weight += score.weight;
      sum.points += score.points;
      sum.graded = sum.graded && score.graded;
      return true;
    });
    if (sum.weight > 0) stage.tests.push_back(sum);
  }
  std::erase_if(shown.results.tests, [&](const TestResult& result) {
    return std::ranges::find(names, result.test.name,
                             [](const auto& name) { return name.first; }) != names.end();
  });
  for (Finding& finding : shown.findings) finding.text = absl::StrReplaceAll(finding.text, names);
  return shown;
}

std::string StatusOf(const Grade& grade) {
  const std::string outcome = OutcomeOf(grade);
  if (outcome == "graded" && !UnmarkedParts(grade).empty()) return "not marked yet";
  const bool is_unbuilt = outcome == "build failed" || outcome == "nothing to grade";
  return is_unbuilt && NeedsALook(grade) ? "needs review" : outcome;
}

std::string OutcomeOf(const Grade& grade) {
  if (!HasHandedIn(grade)) return "nothing handed in";
  if (!grade.results.fault.empty()) return "framework fault";
  if (grade.results.interrupted_by != 0) return "interrupted";
  if (!grade.build.ok) return grade.files.empty() ? "nothing to grade" : "build failed";
  return NeedsALook(grade) ? "needs review" : "graded";
}

std::string Number(double number) {
  std::string text = absl::StrFormat("%.2f", number);
  if (!std::isfinite(number)) return text;
  while (text.ends_with('0')) text.pop_back();
  if (text.ends_with('.')) text.pop_back();
  return text == "-0" ? "0" : text;
}

std::string SignedNumber(double number) { return (number > 0 ? "+" : "") + Number(number); }

std::string PointsText(const TestScore& score) {
  if (!score.graded) return absl::StrCat("open: ", Number(score.weight));
  return absl::StrCat(Number(score.points), " of ", Number(score.weight));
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
