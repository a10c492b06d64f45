// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/detector_rules.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "report/own_code.h"
#include "report/report.h"
#include "report/result_records.h"
#include "report/text/layout.h"
#include "sim/races/misuse.h"
#include "sim/rules.h"

namespace tests {
namespace {

bool EndsWithoutFailure(const sim::RunResult& result) {
  return result.verdict == sim::Verdict::kPass || result.verdict == sim::Verdict::kSkip;
}

bool HasFinding(const sim::RunResult& result, const sim::Rule* rule) {
  return std::ranges::count(RulesOfFindings(result), rule) > 0;
}

}  // namespace

bool& RaceIsRule() {
  static bool is_rule = true;
  return is_rule;
}

sim::RunResult WithPlainVerdict(sim::RunResult result, const LabTest& test,
                                sim::RunOptions* options) {
  if (EndsWithoutFailure(result) || !sim::races::IsMemoryError(result.misuse)) return result;
  options->finds_races = false;
  sim::RunResult plain = sim::ChildRun::Start(*options, BodyOf(test)).Collect();
  plain.races = std::move(result.races);
  plain.misuse = std::move(result.misuse);
  sim::PutMisuseFirst(&plain);
  return plain;
}

std::vector<const sim::Rule*> RulesOfFindings(const sim::RunResult& result) {
  std::vector<const sim::Rule*> rules;
  if (sim::races::IsMemoryError(result.misuse)) rules.push_back(&sim::run_rules::kNoMemoryError);
  if (!result.races.empty()) rules.push_back(&sim::run_rules::kNoRace);
  return rules;
}

const sim::Rule* FailingFinding(const sim::RunResult& result) {
  const std::vector<const sim::Rule*> rules = RulesOfFindings(result);
  return RaceIsRule() && EndsWithoutFailure(result) && !rules.empty() ? rules.front() : nullptr;
}

sim::RunResult EndedByFinding(const sim::Rule& rule, const sim::RunResult& result) {
  sim::RunResult ended = {.races = result.races,
                          .hash = result.hash,
                          .events = result.events,
                          .stats = result.stats,
                          .tape = result.tape,
                          .recording = result.recording,
                          .variables = result.variables,
                          .why_no_variables = result.why_no_variables};
  sim::SetBroken(rule, &ended);
  sim::Warning finding;
  if (rule.id == sim::run_rules::kNoRace.id) {
    finding = sim::WarningOfRace(result.races.front());
    ended.virtual_time = result.races.front().traced.at;
    ended.has_root_objects = result.has_root_objects;  // a repeat can name the variable
    ended.races.erase(ended.races.begin());            // the report mentions the others
  } else {
    finding = sim::WarningOfMisuse(result.misuse);
    ended.virtual_time = result.misuse.front().at;
  }
  const std::vector<std::string> lines = absl::StrSplit(finding.text, '\n');
  ended.message = std::string(absl::StripSuffix(lines.front(), ":"));
  ended.detail = {lines.begin() + 1, lines.end()};
  ended.places = {finding.place, finding.subject};
  std::erase(ended.places, "");
  return ended;
}

ConfirmedRun ReportFinding(const sim::Rule& rule, const sim::RunResult& result, const LabTest& test,
                           sim::RunOptions options) {
  options.variation.stop_at = rule.id;
  ConfirmedRun run = {.result = EndedByFinding(rule, result), .stop_at = options.variation.stop_at};
  run.sections =
      sim::BuildReport(run.result, test.about.name, options, ReplayCommand(test, options));
  run.report = sim::ShortReportText(run.sections, sim::kRowsOfStoredReport);
  return run;
}

sim::RunResult JudgeReplay(sim::RunResult result, const LabTest& test,
                           const sim::RunOptions& options) {
  const std::string& stop_at = options.variation.stop_at;
  const sim::Rule* const rule =
      stop_at.empty() ? FailingFinding(result) : sim::run_rules::DetectorRule(stop_at);
  if (rule == nullptr) return result;
  if (HasFinding(result, rule)) return EndedByFinding(*rule, result);

  // The detector samples the accesses, and the log adds some. So a test may find what its replay misses.
  sim::RunOptions as_in_test = options;
  as_in_test.verbose = as_in_test.print_lines = as_in_test.record_run = false;
  const sim::RunResult quiet = sim::RunInChild(as_in_test, BodyOf(test));
  if (!HasFinding(quiet, rule)) return result;
  result.races = quiet.races;
  result.misuse = quiet.misuse;
  return EndedByFinding(*rule, result);
}

}  // namespace tests
