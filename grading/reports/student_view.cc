// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/student_view.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/subject.h"
#include "runner/results/causes.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

using Replacements = std::vector<std::pair<std::string, std::string>>;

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

// The stored note lists hidden tests, too. Students get one that has only the public tests, because
// even the failure of a hidden test may be withheld.
void RewordEarlyStops(Grade* grade) {
  for (Finding& finding : grade->findings) {
    if (finding.kind != "stopped-early") continue;
    const std::string stored = std::exchange(finding.text, "");
    std::vector<std::string> tests;
    for (const StageScore& stage : grade->sheet.stages) {
      for (const TestScore& it : stage.tests) {
        const bool is_listed =
            absl::StrContains(stored, " " + it.test + ",") || stored.ends_with(" " + it.test + ".");
        if (is_listed && !it.hidden) tests.push_back(it.test);
      }
    }
    if (tests.empty()) continue;
    finding.text =
        absl::StrCat(absl::StrJoin(tests, ", "),
                     " failed with each of the first seeds, so the other seeds were not run.");
  }
  std::erase_if(grade->findings, [](const Finding& it) { return it.text.empty(); });
}

// The names are those of the whole grade, because a finding may concern stages outside of the view.
void JoinHiddenTests(const Grade& whole, Grade* grade) {
  Replacements names;
  for (const StageScore& stage : whole.sheet.stages) {
    for (const TestScore& score : stage.tests) {
      if (score.hidden) names.emplace_back(score.test, "a hidden test");
    }
  }
  for (StageScore& stage : grade->sheet.stages) {
    TestScore sum = {.test = absl::StrCat("hidden tests of ", stage.stage.name),
                     .title = RulesBrokenInHiddenTests(*grade, stage),
                     .hidden = true};
    std::erase_if(stage.tests, [&](const TestScore& score) {
      if (!score.hidden) return false;
      sum.weight += score.weight;
      sum.points += score.points;
      sum.graded = sum.graded && score.graded;
      return true;
    });
    if (sum.weight > 0) stage.tests.push_back(sum);
  }
  std::erase_if(grade->results.tests, [&](const TestResult& result) {
    return std::ranges::count(names, result.test.name, &Replacements::value_type::first) > 0;
  });
  for (Finding& finding : grade->findings) finding.text = absl::StrReplaceAll(finding.text, names);
}

// A note explains how the points came about, so full points need none.
bool IsNeedlessNote(const Finding& finding, const Grade& grade) {
  if (finding.severity != Finding::Severity::kNote || finding.stages.empty()) return false;
  return std::ranges::all_of(finding.stages, [&](const std::string& stage) {
    const StageScore* const score = StageOf(grade, stage);
    return score != nullptr && score->points >= 100;
  });
}

void KeepPublicFindings(Grade* grade) {
  std::erase_if(grade->findings, [&](const Finding& it) {
    return it.audience != Audience::kStudent || IsNeedlessNote(it, *grade);
  });
  // In a whole grade, the place of a finding may depend on another assignment that has it too.
  Sort(grade->findings, {}, [](const Finding& it) {
    return std::pair(-static_cast<int>(it.severity), std::string_view(it.text));
  });
  // The reason of a fault is about the grader's machine.
  if (!grade->results.fault.empty()) grade->results.fault = "the staff can see why.";
}

// The comment of an adjustment is public only while the adjustment applies.
void HideEarlierChanges(Grade* grade) {
  std::erase_if(grade->history,
                [&](const Past& it) { return StageOf(*grade, it.stage) == nullptr; });
  std::map<std::string, std::string> current;  // by stage
  for (const StageScore& it : grade->sheet.stages) current[it.stage.name] = ChangesInHistory(it);
  std::map<std::string, Replacements> earlier;
  for (Past& past : grade->history) {
    Replacements& hidden = earlier[past.stage];
    if (!absl::StrContains(current[past.stage], past.changes)) {
      hidden.emplace_back("no longer: " + past.changes, "a penalty or an adjustment was removed");
      hidden.emplace_back(std::exchange(past.changes, ""), "a penalty or an adjustment");
    }
    past.why = absl::StrReplaceAll(past.why, hidden);
  }
}

// A row without effect may still have an amount, if a later row or the minimum of 0 cancels it. Its
// line then stays, so that the lines add up.
void HideRowsWithoutEffect(Grade* grade) {
  for (StageScore& stage : grade->sheet.stages) {
    for (Change& change : stage.changes) {
      if (change.why.starts_with(kWithoutEffect)) change.why = kWithoutEffect;
    }
    std::erase_if(stage.changes, [](const Change& it) {
      return it.why == kWithoutEffect && Number(it.points) == "0";
    });
  }
}

}  // namespace

StudentView::StudentView(const Grade& whole, const ViewOptions& options)
    : options_(options),
      grade_(is_whole_semester() ? whole : OnlyStages(whole, options.stages)),
      free_days_balance_(FreeDaysBalance(whole)) {
  KeepPublicFindings(&grade_);
  HideRowsWithoutEffect(&grade_);
  HideEarlierChanges(&grade_);
  RewordEarlyStops(&grade_);
  JoinHiddenTests(whole, &grade_);
  if (HasReport(grade_)) AddMissingStages(&grade_);
  seeds_ = SeedMask(options.secret_seeds, &grade_);
  if (seeds_.note().empty()) return;
  grade_.findings.insert(
      grade_.findings.begin(),
      {.kind = "secret-seeds", .text = seeds_.note(), .audience = Audience::kStudent});
}

}  // namespace grading
