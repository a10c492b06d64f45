// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/coverage/comparison.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "runner/coverage/suspects.h"
#include "runner/pool.h"
#include "runner/results/causes.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"
#include "sim/rules.h"

namespace runner {
namespace {

using RunList = std::vector<const Run*>;
template <typename Trait>
using TraitsOfRuns = std::map<const Run*, std::set<Trait>>;

// Adds evenly spaced runs, until the sample has this size.
void FillSample(const RunList& runs, size_t size, RunList* sample) {
  const size_t count = std::min(runs.size(), size - sample->size());
  for (size_t i = 0; i < count; ++i) sample->push_back(runs[i * runs.size() / count]);
}

// Other runs take long, or may end at another line the next time.
bool IsWorthRepeating(const Run& run) {
  return run.verdict != Verdict::kHang && run.verdict != Verdict::kNondeterministic &&
         run.rule.id != sim::run_rules::kRealTime.id;
}

// The passed runs of a failing test resemble its failed runs most, so they get their own share.
RunList SampleOfRuns(const Results& results) {
  constexpr size_t kMostFailed = 12;
  constexpr size_t kMostSimilar = 16;
  constexpr size_t kMostRuns = 60;
  RunList failed, similar, others, sample;
  for (const TestResult& test : results.tests) {
    RunList& passed = test.failures() > 0 ? similar : others;
    for (const Run& run : test.runs) {
      if (run.verdict == Verdict::kPass) passed.push_back(&run);
      if (IsFailure(run.verdict) && IsWorthRepeating(run)) failed.push_back(&run);
    }
  }
  if (failed.empty()) return {};
  FillSample(failed, kMostFailed, &sample);
  FillSample(similar, others.empty() ? kMostRuns : sample.size() + kMostSimilar, &sample);
  FillSample(others, kMostRuns, &sample);
  return sample;
}

// Leaves out a run that differs from its first time, or that dies before it writes its counters.
absl::StatusOr<TraitsOfRuns<CodeWay>> RepeatAndCount(const CountedProgram& program,
                                                     const RunList& runs) {
  TraitsOfRuns<CodeWay> ways_of;
  ProgressBar bar(static_cast<int>(runs.size()));
  int done = 0;
  for (const Run* run : runs) {
    bool is_same = false;
    Pool pool(
        {.program = program.path},
        {{.test = run->test, .seed = run->seed, .strategy = run->strategy}},
        [&](const Run& again) { is_same = again.hash == run->hash; },
        [&] { bar.Update(done, std::nullopt, "comparing runs"); });
    RETURN_IF_ERROR(ResetCounters(program.sources.objects));
    RETURN_IF_ERROR(pool.Run());
    ASSIGN_OR_RETURN(auto ways, ReadWays(program.sources));
    if (is_same && !ways.empty()) ways_of[run] = std::move(ways);
    ++done;
  }
  return ways_of;
}

// Takes only the failures of this rule, unless it is empty.
template <typename Trait>
Contrast<Trait> ContrastOf(const TraitsOfRuns<Trait>& runs, const std::string& rule) {
  Contrast<Trait> contrast;
  for (const auto& [run, traits] : runs) {
    if (run->verdict == Verdict::kPass) contrast.passed.push_back(traits);
    if (IsFailure(run->verdict) && (rule.empty() || run->rule.id == rule)) {
      contrast.failed.push_back(traits);
    }
  }
  return contrast;
}

absl::StatusOr<std::string> DifferencesText(const CountedProgram& program, const Results& results,
                                            const TraitsOfRuns<std::string>& situations) {
  if (!CanBeCompared(results)) {
    return "Too few runs pass for a comparison. Add tests that pass, such as an earlier stage.\n";
  }
  ASSIGN_OR_RETURN(const auto ways, RepeatAndCount(program, SampleOfRuns(results)));
  const auto text_of = [&](const std::string& rule) {
    return SuspectSituationsText(ContrastOf(situations, rule), program.situations) +
           SuspectLinesText(ContrastOf(ways, rule), program.sources.texts);
  };
  if (std::string text = text_of(""); !text.empty()) return text;
  // The failures of several mistakes have nothing in common.
  const std::string rule = FindCauses(results).front().first().rule.id;
  const std::string text = text_of(rule);
  if (text.empty() && ContrastOf(ways, "").failed.empty()) {
    return "No lines were compared, because the failed runs hang or cannot be repeated.\n";
  }
  if (text.empty()) return "No single line or situation stands out.\n";
  return absl::StrCat("The following counts only the failures of ", PlainText(rule), ".\n", text);
}

}  // namespace

bool CanBeCompared(const Results& results) {
  int passed = 0;
  for (const TestResult& test : results.tests) passed += test.Count(Verdict::kPass);
  return results.failed_tests() > 0 && passed >= Contrast<CodeWay>::kRarity;
}

absl::StatusOr<std::string> CompareRuns(const CountedProgram& program, const Results& results) {
  std::map<std::pair<std::string, uint64_t>, tests::ReachedSituations> records;
  for (const auto& record : program.reached) records[{record.test, record.seed}] = record;
  TraitsOfRuns<std::string> situations;
  std::vector<DiagnosedRun> failed;
  for (const TestResult& test : results.tests) {
    for (const Run& run : test.runs) {
      const tests::ReachedSituations& record = records[{run.test, run.seed}];
      situations[&run].insert(record.ids.begin(), record.ids.end());
      if (IsFailure(run.verdict)) failed.push_back({&run, record.step});
    }
  }
  ASSIGN_OR_RETURN(const auto differences, DifferencesText(program, results, situations));
  return StepsText(failed, results.strategy) + differences;
}

}  // namespace runner
