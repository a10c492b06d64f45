// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/steps.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "labgob/json.h"
#include "runner/results/points.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

bool IsTestOf(const PageStep& step, const TestResult& result) {
  return std::ranges::count(step.passes, result.test.name) > 0;
}

bool MostlyFails(const TestResult& result) {
  const Tally tally = TallyOf(result);
  return tally.failed > 0 && tally.failed >= tally.passed;
}

// The part of the run that fails as code without the step does, or null.
const Run* SymptomIn(const Run& run, const PageStep& step) {
  const bool is_typical = step.keeps.empty() || std::ranges::count(step.keeps, run.rule.id) > 0;
  if (IsFailure(run.verdict) && is_typical) return &run;
  for (const Run& later : run.behind) {
    if (const Run* symptom = SymptomIn(later, step)) return symptom;
  }
  return nullptr;
}

const Run* FindSymptom(const PageStep& step, const std::string& stage, const Results& results) {
  for (const TestResult& result : results.tests) {
    const bool is_relevant =
        step.passes.empty() ? result.test.stage == stage : IsTestOf(step, result);
    if (!is_relevant) continue;
    for (const Run& run : result.runs) {
      if (const Run* symptom = SymptomIn(run, step)) return symptom;
    }
  }
  return nullptr;
}

}  // namespace

absl::StatusOr<std::vector<PageStep>> ReadSteps(const std::string& root, const std::string& stage) {
  const std::string path = absl::StrCat("handout/pages/steps/", stage, ".json");
  const absl::StatusOr<std::string> text = ReadTextFile(absl::StrCat(root, "/", path));
  if (!text.ok()) return std::vector<PageStep>();
  auto json = labgob::ParseJson(*text);
  auto steps =
      json.ok() ? labgob::FromJson<std::vector<PageStep>>(*std::move(json)) : json.status();
  if (steps.ok()) return steps;
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", steps.status().message()));
}

std::set<std::string> SeenSteps(const std::vector<PageStep>& steps, const Results& results,
                                const std::set<std::string>& reached) {
  std::set<std::string> seen;
  bool is_next_seen = false;
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    const bool has_passed = std::ranges::any_of(results.tests, [&](const TestResult& result) {
      return IsTestOf(*step, result) && TallyOf(result).passed > 0;
    });
    const bool has_reached = std::ranges::any_of(
        step->reaches, [&](const std::string& id) { return reached.contains(id); });
    const bool is_seen = has_reached || (step->passes.empty() ? is_next_seen : has_passed);
    if (is_seen) seen.insert(step->title);
    is_next_seen = is_seen;
  }
  return seen;
}

std::optional<MissingStep> FindMissingStep(const std::string& stage,
                                           const std::vector<PageStep>& steps,
                                           const Results& results,
                                           const std::set<std::string>& seen) {
  // A crash keeps the tests from seeing steps that are written.
  const auto has_crash = [](const TestResult& test) { return test.Count(Verdict::kCrash) > 0; };
  if (2 * std::ranges::count_if(results.tests, has_crash) > std::ssize(results.tests))
    return std::nullopt;
  for (size_t number = 1; number <= steps.size(); ++number) {
    const PageStep& step = steps[number - 1];
    const Run* const symptom =
        seen.contains(step.title) ? nullptr : FindSymptom(step, stage, results);
    if (symptom != nullptr)
      return MissingStep{.stage = stage, .number = number, .step = step, .failure = symptom};
    const bool has_mistake = std::ranges::any_of(results.tests, [&](const TestResult& result) {
      return IsTestOf(step, result) && MostlyFails(result);
    });
    if (has_mistake) break;
  }
  return std::nullopt;
}

std::string StepText(const MissingStep& missing) {
  return PlainText(absl::StrFormat("%s: Next: step %d, %s. Its instructions: ./lab read %s\n",
                                   missing.stage, missing.number, missing.step.title,
                                   missing.stage));
}

}  // namespace grading
