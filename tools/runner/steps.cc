// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/steps.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "labgob/json.h"
#include "runner/results/causes.h"
#include "runner/results/points.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "sim/world/warning_key.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

// Null if the course has dropped the test.
const TestResult* ResultOf(const std::string& test, const Results& results) {
  const auto found = std::ranges::find(results.tests, test,
                                       [](const TestResult& result) { return result.test.name; });
  return found != results.tests.end() ? &*found : nullptr;
}

bool MostlyFails(const TestResult* result) {
  if (result == nullptr) return false;
  const Tally tally = TallyOf(*result);
  return tally.failed > 0 && tally.failed >= tally.passed;
}

bool ShowsItsSigns(const PageStep& step, const std::string& stage, const Results& results,
                   const std::set<std::string>& reached) {
  for (const Cause& cause : FindCauses(results)) {
    const auto is_of_stage = [&](const Cause::In& in) { return in.test->test.stage == stage; };
    if (std::ranges::count(step.keeps, cause.name()) > 0 &&
        std::ranges::any_of(cause.tests, is_of_stage)) {
      return false;
    }
  }
  return std::ranges::all_of(step.reaches, [&](const auto& id) { return reached.contains(id); }) &&
         std::ranges::none_of(
             step.passes, [&](const auto& test) { return MostlyFails(ResultOf(test, results)); });
}

void ReplaceGuess(const std::string& text, Run* run) {
  for (Run& later : run->behind) ReplaceGuess(text, &later);
  const std::string title = absl::StrCat("\n  ", sim::kGuessTitle, ":\n");
  std::string& report = run->report;
  if (report.find(title) == std::string::npos) return;
  const size_t begin = report.find(title) + title.size();
  size_t end = begin;
  while (report.compare(end, 4, "    ") == 0)
    end = std::min(report.find('\n', end), report.size() - 1) + 1;
  report.replace(begin, end - begin, text);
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

std::optional<MissingStep> FindMissingStep(const std::string& stage,
                                           const std::vector<PageStep>& steps,
                                           const Results& results,
                                           const std::set<std::string>& reached) {
  std::optional<MissingStep> missing;
  bool next_works = true;
  for (size_t number = steps.size(); number > 0; --number) {
    const PageStep& step = steps[number - 1];
    next_works =
        (step.passes.empty() && next_works) || ShowsItsSigns(step, stage, results, reached);
    if (!next_works) missing = {stage, number, step};
  }
  return missing;
}

const Run* FailureOfStep(const MissingStep& missing, const Results& results) {
  for (const std::string& test : missing.step.passes) {
    if (const TestResult* result = ResultOf(test, results); MostlyFails(result))
      return result->FirstLoss();
  }
  for (const Cause& cause : FindCauses(results)) {
    if (std::ranges::count(missing.step.keeps, cause.name()) > 0) return &cause.first();
  }
  for (const TestResult& result : results.tests) {
    if (result.test.stage == missing.stage && result.losses() > 0) return result.FirstLoss();
  }
  return nullptr;
}

void BlameStep(const MissingStep& missing, Results* results) {
  const std::string text = sim::Wrapped(
      absl::StrFormat(
          "Step %d of page %s does not work yet: %s. If you have written it, the replay "
          "has our guess at the mistake.",
          missing.number, missing.stage, missing.step.title),
      "    ");
  for (TestResult& result : results->tests) {
    if (result.test.stage != missing.stage) continue;
    for (Run& run : result.runs) ReplaceGuess(text, &run);
  }
}

std::string StepText(const MissingStep& missing) {
  const size_t done = missing.number - 1;
  const std::string progress = done == 0   ? "No step works yet."
                               : done == 1 ? "Step 1 works."
                               : done == 2 ? "Steps 1 and 2 work."
                                           : absl::StrCat("Steps 1 to ", done, " work.");
  const std::string items =
      absl::StrReplaceAll(absl::StrJoin(missing.step.text, "\n"),
                          {{"`", ""}, {"*", ""}, {"\n- ", "\n- "}, {"\n", " "}});
  std::string text = absl::StrFormat("\n%s: %s Next: step %d, %s.\n", missing.stage, progress,
                                     missing.number, missing.step.title);
  for (absl::string_view item : absl::StrSplit(items, '\n'))
    text += sim::Wrapped(std::string(item), "  ");
  return PlainText(text);
}

}  // namespace grading
