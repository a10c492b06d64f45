// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/narrator.h"

#include <algorithm>
#include <map>
#include <regex.h>
#include <tuple>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/world/scripted_run.h"
#include "tests/cluster/calls.h"

namespace tests::play {
namespace {

// No graded test of Raftlab is a scenario, so these rules are on no lab's page.
// clang-format off
constexpr sim::Verdict kContract = sim::run_rules::kInterface.verdict;
constexpr char kManual[] = "docs/scenarios.md";
constexpr sim::Rule kFormat{"play.format", kContract, "", kManual,
    "Each line of a scenario is a step, a comment, or a line of the header.", {}, {},
    "That line of the scenario. Your code is not the cause."};
constexpr sim::Rule kFit{"play.fit", kContract, "", kManual,
    "Each step of a scenario is possible when its turn comes.", {}, {},
    "The steps before it, or the code that should make it possible. A step that names a single "
    "message may fit only the design and the seed that it was written for; a goal fits others, too."};
constexpr sim::Rule kExpect{"play.expect", kContract, "", kManual,
    "The condition of each `expect` line holds.", {}, {},
    "The steps before it, or the code that should bring the condition about."};
// clang-format on

// Reports round their times to milliseconds. With this gap between steps, such a time names one step.
constexpr sim::Nanos kGap = 1'000'000;

// The lab's diagnosis would take standing clocks for silent servers.
[[noreturn]] void FailScenario(const sim::Rule& rule, std::string message) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message));
  failure.diagnosis.is_complete = true;
  sim::Fail(std::move(failure));
}

}  // namespace

Narrator::Narrator(sim::World& world, const Script& script, std::string file)
    : world_(world), script_(script), file_(std::move(file)) {
  sim::g_scripted_run.complete_result = [this](sim::RunResult* result) { Complete(result); };
}

// ---- The course. ----

// A line of sim::Log would come only when the judge's fiber waits, and so after the step's events.
void Narrator::Log(const std::string& text) {
  world_.trace().Line(world_.now(), sim::kJudge, sim::Topic::kTest, text);
}

void Narrator::TellSyntax(const Vocabulary& vocabulary) {
  std::vector<Words> rows;
  for (const Verb& it : vocabulary.steps) rows.push_back({"step", it.usage, it.help});
  for (const Verb& it : vocabulary.goals) rows.push_back({"goal", it.usage, it.help});
  for (const Condition& it : vocabulary.conditions)
    rows.push_back({"condition", it.usage, it.help});
  AddRow("syntax", rows);
}

void Narrator::TellPlan() {
  std::vector<std::tuple<int, std::string, std::string>> rows;
  for (const Step& it : script_.steps) rows.emplace_back(it.line, it.text, it.phase);
  // JavaScript would round a large seed if it were a number.
  AddRow("plan", script_.title, rows, absl::StrCat(world_.options().seed));
}

void Narrator::TellMachines(const Roster& roster) {
  Log(script_.takeover.has_value() ? "the scenario takes over" : "the scenario begins");
  AddRow("machines", roster.servers.size(), roster.clients.size());
}

void Narrator::BeginNextStep() {
  sim::SleepFor(absl::Nanoseconds(kGap));
  const size_t index = beginnings_.size();
  const Step& next = script_.steps[index];
  beginnings_.push_back(world_.now());
  Log(absl::StrCat("step ", step(), ": ", next.text));
  AddRow("step", step());
  const std::string phase_before = index > 0 ? script_.steps[index - 1].phase : "";
  if (next.phase != phase_before) Log(next.phase);
}

void Narrator::Warn(const std::string& sentence) {
  world_.Warn(sim::kJudge, absl::StrCat(Place(), ": ", sentence));
  AddRow("warning", step(), sentence);
}

void Narrator::TellWaiting(const Driver& driver) {
  // The page shows the state at a step's last line. Without this line, that would be before a quiet `run`.
  world_.trace().Unlisted(world_.now(), sim::kJudge, sim::Topic::kInfo,
                          [] { return "all clocks and messages stand still"; });
  if (world_.recording() == nullptr) return;
  std::vector<std::tuple<uint64_t, bool, bool, std::string>> rows;
  std::map<std::string, int> places;
  for (const Call& message : driver.Waiting()) {
    std::string name = driver.roster().NameOf(message);
    if (const int place = ++places[name]; place > 1) absl::StrAppend(&name, " @", place);
    rows.emplace_back(message.id, IsReply(message), driver.IsHeld(message), name);
  }
  AddRow("waiting", step(), rows);
}

// ---- The end. ----

int Narrator::Line() const {
  if (step() > 0) return script_.steps[beginnings_.size() - 1].line;
  return script_.takeover.has_value() ? script_.takeover->line : 0;
}

std::string Narrator::Place() const {
  if (step() == 0) return absl::StrFormat("`from` (%s:%d)", file_, Line());
  return absl::StrFormat("step %d (%s:%d: %s)", step(), file_, Line(),
                         script_.steps[beginnings_.size() - 1].text);
}

void Narrator::EndAsPassed() {
  AddRow("ending", "pass", step(), Line(), "");
  sim::Fail(sim::Verdict::kPass, "");
}

void Narrator::EndAsImpossible(const std::string& reason) {
  AddRow("ending", "impossible", step(), Line(), reason);
  // A skip would count against the exit code of `./lab test`, though the design is correct.
  world_.Remark(
      absl::StrFormat("the scenario stops in step %d (%s:%d). %s", step(), file_, Line(), reason));
  sim::Fail(sim::Verdict::kPass, "");
}

void Narrator::EndAsUnexpected(const std::string& fact) {
  AddRow("ending", "unexpected", step(), Line(), fact);
  FailScenario(kExpect, absl::StrCat(Place(), " does not hold: ", fact));
}

void Narrator::EndAsMisfit(const absl::Status& why) {
  AddRow("ending", "misfit", step(), Line(), std::string(why.message()));
  const std::string message = absl::StrCat(Place(), " does not fit: ", why.message());
  // The page of a stage does not demand the design that a course's scenario was written for.
  if (script_.is_graded) sim::Fail(sim::Verdict::kSkip, message);
  FailScenario(kFit, message);
}

void Narrator::EndAsUnreadable(int line, const absl::Status& why) {
  Log("the scenario cannot be read");
  AddRow("ending", "unreadable", 0, line, std::string(why.message()));
  const std::string place = line > 0 ? absl::StrCat(file_, ":", line) : file_;
  const std::string message = absl::StrCat(place, ": ", why.message());
  // A mistake in a course's file must cost no student a point.
  if (script_.is_graded) sim::Fail(sim::Verdict::kFrameworkFault, message);
  FailScenario(kFormat, message);
}

int Narrator::StepAt(sim::Nanos time) const {
  return static_cast<int>(std::ranges::upper_bound(beginnings_, time + kGap / 2) -
                          beginnings_.begin());
}

// The oracles of all labs write "at 1.234 s", which means little to the author of a scenario. This only
// rewords a sentence; no verdict depends on it. POSIX compiles much faster than <regex>.
std::string Narrator::WithStepsForTimes(const std::string& sentence) const {
  regex_t moment;
  regcomp(&moment, R"(\b[Aa]t ([0-9]+\.[0-9]{3}) s\b)", REG_EXTENDED);
  std::string result;
  const char* rest = sentence.c_str();
  for (regmatch_t found[2]; regexec(&moment, rest, 2, found, 0) == 0; rest += found[0].rm_eo) {
    const auto at = static_cast<sim::Nanos>(std::strtod(rest + found[1].rm_so, nullptr) * 1e9);
    const int step = StepAt(at);
    const char* const words = rest + found[0].rm_so;
    if (step == 0) {
      result.append(rest, rest + found[0].rm_eo);
    } else {
      result.append(rest, words);
      absl::StrAppend(&result, *words == 'A' ? "In" : "in", " step ", step);
    }
  }
  regfree(&moment);
  return result + rest;
}

void Narrator::Complete(sim::RunResult* result) const {
  if (result->rule.id == kFormat.id) {  // the servers have nothing to do with it
    result->states.clear();
    result->last_news.clear();
    result->evidence = {};
  }
  if (step() == 0) return;
  result->stats[sim::kStepOfScenario] = step();
  const bool is_rule_of_lab = !result->rule.id.empty() && result->rule.source != kManual;
  if (!is_rule_of_lab) return;
  result->message = WithStepsForTimes(result->message);
  result->explanation.advice = WithStepsForTimes(result->explanation.advice);
  for (std::string& line : result->explanation.listing) line = WithStepsForTimes(line);
  for (std::string& fact : result->diagnosis.seen) fact = WithStepsForTimes(fact);
  result->detail.insert(result->detail.begin(), "in " + Place());
}

}  // namespace tests::play
