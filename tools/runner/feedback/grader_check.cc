// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/grader_check.h"

#include <algorithm>
#include <filesystem>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "report/text/wrap.h"
#include "report/unstable_field.h"
#include "runner/own_tests.h"
#include "runner/pool.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"
#include "sim/rules.h"
#include "sim/warning.h"

namespace runner {
namespace {

// An isolated event costs several times as much CPU. So the repeats of a stage get only this part of its events.
constexpr uint64_t kEventsForOneRepeated = 200;
constexpr size_t kMostRepeatsOfAStage = 6;
// A longer failure would delay the first report.
constexpr uint64_t kMostEarlyEvents = 5'000;

bool HasPassed(const Run& run) { return run.verdict == Verdict::kPass; }

// Both a tree and a student's folder keep their preset's option in CMake's cache.
bool HasSanitizer(const Site& site) {
  const std::string cache = ReadTextFile(site.build + "/CMakeCache.txt").value_or("");
  const size_t entry = cache.find("\nLAB_SANITIZE:");
  if (entry == std::string::npos) return false;
  return cache[cache.find('\n', entry + 1) - 1] != '=';
}

// ./lab builds the programs for isolated servers. Somebody who starts the tool by hand may have built only
// the test program. The servers' library comes from the same step as that program's servers, so it is never old.
bool IsBuilt(const Site& site, const std::string& program) {
  const std::string paths[] = {site.JudgePath(program), site.ServersPath(program),
                               site.NodeHostPath()};
  return std::ranges::all_of(paths, [](const auto& path) { return std::filesystem::exists(path); });
}

bool AreSame(const Run& local, const Run& isolated) {
  if (local.verdict != isolated.verdict || local.LastVerdict() != isolated.LastVerdict())
    return false;
  // These runs have no hash that a repeat must find again.
  const bool ends_anywhere =
      local.verdict == Verdict::kNondeterministic || local.rule.id == sim::run_rules::kRealTime.id;
  return ends_anywhere || local.hash == isolated.hash;
}

// "passes", or "fails (crash)".
std::string OutcomeOf(const Run& run) {
  if (HasPassed(run)) return "passes";
  if (run.verdict == Verdict::kSkip) return "is skipped";
  return absl::StrCat("fails (", std::string(VerdictName(run.verdict)), ")");
}

std::string DifferenceOf(const Run& local, const Run& isolated) {
  const std::string name = absl::StrCat(local.test, " with seed ", local.seed);
  if (local.verdict == isolated.verdict)
    return absl::StrCat(name, " ", OutcomeOf(local),
                        " both locally and in the grader, but the two runs differ.");
  return absl::StrCat(name, " ", OutcomeOf(local), " with all servers in one process, but ",
                      OutcomeOf(isolated), " in the grader.");
}

std::vector<std::string> WarningsOf(const Run& run, sim::Warning::Kind kind) {
  std::vector<std::string> found;
  for (const sim::Warning& warning : run.warning_records) {
    if (warning.kind == kind) found.push_back(warning.text);
  }
  return found;
}

// Null if the run has none.
const sim::Warning* MisuseIn(const Run& run) {
  const auto misuse =
      std::ranges::find(run.warning_records, sim::Warning::Kind::kMisuse, &sim::Warning::kind);
  return misuse != run.warning_records.end() ? &*misuse : nullptr;
}

// The detector changes no run, so the repeat needs it only to find the same violation again.
Job IsolatedJobFor(Job job, const Run& local) {
  job.finds_races =
      local.Violates(sim::run_rules::kNoRace) || local.Violates(sim::run_rules::kNoMemoryError);
  return job;
}

std::vector<std::string> CommandToRepeat(const Launch& launch, const Job& job,
                                         const std::string& option) {
  std::vector<std::string> command = {launch.path, "--replay", job.test, option};
  command.insert(command.end(), {"--seed", absl::StrCat(job.seed), "--strategy", job.strategy});
  if (!job.stop_at.empty()) command.insert(command.end(), {"--stop-at", job.stop_at});
  command.insert(command.end(), launch.arguments.begin(), launch.arguments.end());
  return command;
}

// Lets the test program repeat the job, and name the variables that its servers share. Returns "" for none.
std::string SharedVariablesText(const std::string& program, const Job& job) {
  const auto command = CommandToRepeat({.path = program}, job, "--shared-variables");
  const std::string variables = OutputOf(command, absl::Minutes(1)).value_or("");
  if (variables.empty()) return "";
  std::string text = sim::Wrapped(
      "In one process, all servers share a global or static variable, and it survives a crash. In "
      "the grader, each boot gets a new one. Make it a member of your server:",
      "");
  for (const absl::string_view line : absl::StrSplit(variables, '\n', absl::SkipEmpty()))
    absl::StrAppend(&text, "  ", line, "\n");
  return text;
}

}  // namespace

void GraderCheck::Note(const Job& job, const tests::Answer& answer) {
  // The passing runs come from the first seed, so that the choice does not depend on the order of answers.
  if (HasPassed(answer.run) && job.seed != campaign_.seeds.front()) return;
  const Test& test = *std::ranges::find(campaign_.tests, job.test, &Test::name);
  if (test.stage == kOwnStage) return;  // no grader runs a student's own tests
  runs_.push_back(
      {.test = &test, .job = job, .run = answer.run, .has_restart = answer.has_restart});
}

void GraderCheck::CheckEarly() {
  const auto failure =
      std::ranges::find_if(runs_, [](const LocalRun& it) { return IsFailure(it.run.verdict); });
  if (failure == runs_.end()) return Repeat(nullptr);
  const bool is_slow =
      failure->run.events > kMostEarlyEvents || failure->run.verdict == Verdict::kHang;
  if (!is_slow) Repeat(&*failure);
}

void GraderCheck::ForgetPassingRuns() {
  std::erase_if(runs_, [](const LocalRun& it) { return HasPassed(it.run); });
}

void GraderCheck::Check(const Run* reported) {
  const auto failure = std::ranges::find_if(runs_, [reported](const LocalRun& it) {
    return reported != nullptr && it.job.test == reported->test && it.job.seed == reported->seed;
  });
  Repeat(failure != runs_.end() ? &*failure : nullptr);
}

// Runs in which several servers meet come first, because they can share a variable. Then short runs do.
std::vector<GraderCheck::LocalRun*> GraderCheck::PassingRunsOf(const std::string& stage) {
  std::vector<LocalRun*> passing;
  for (LocalRun& it : runs_) {
    if (it.test->stage == stage && HasPassed(it.run)) passing.push_back(&it);
  }
  Sort(passing, {}, [](const LocalRun* it) {
    return std::tuple(it->run.servers == 1 || it->run.rpcs == 0, it->run.events, it->job.test);
  });
  return passing;
}

void GraderCheck::ChoosePassingRuns(const std::string& stage, std::vector<LocalRun*>* chosen) {
  const std::vector<LocalRun*> passing = PassingRunsOf(stage);
  if (passing.empty()) return;
  const auto choose = [chosen](LocalRun* it) {
    if (!std::exchange(it->is_chosen, true)) chosen->push_back(it);
  };
  const bool was_sampled = std::ranges::any_of(passing, &LocalRun::is_chosen);
  const bool had_restart = std::ranges::any_of(
      passing, [](const LocalRun* it) { return it->is_chosen && it->has_restart; });
  const auto restart = std::ranges::find_if(passing, &LocalRun::has_restart);
  if (restart != passing.end() && !had_restart) choose(*restart);
  if (was_sampled) return;
  choose(passing.front());

  uint64_t all_events = 0;
  for (const LocalRun* it : passing) {
    all_events +=
        it->run.events * PlannedCount(campaign_.seed_plan, it->job.test, campaign_.seeds.size());
  }
  uint64_t events = 0;
  for (size_t i = 0; i < std::min(passing.size(), kMostRepeatsOfAStage); ++i) {
    events += passing[i]->run.events;
    if (events <= all_events / kEventsForOneRepeated) choose(passing[i]);
  }
}

void GraderCheck::Repeat(LocalRun* failure) {
  if (differs_ || has_given_up_ || InterruptSignal() != 0) return;
  std::vector<LocalRun*> chosen;
  if (failure != nullptr && !std::exchange(failure->is_chosen, true)) chosen.push_back(failure);
  std::set<std::string> stages;
  for (const Test& test : campaign_.tests) {
    if (stages.insert(test.stage).second) ChoosePassingRuns(test.stage, &chosen);
  }
  for (const std::string& program : ProgramsOf(campaign_.tests)) {
    const absl::Status status = RepeatIn(program, chosen);
    has_given_up_ = !status.ok();
    if (has_given_up_ && !absl::IsCancelled(status))
      Print(absl::StrCat("Could not check whether the grader gets the same results: ",
                         PlainText(std::string(status.message())), "\n"));
    if (has_given_up_ || differs_) return;
  }
}

absl::Status GraderCheck::Isolate(const std::string& program) {
  if (isolations_.contains(program)) return absl::OkStatus();
  if (HasSanitizer(site_)) return absl::UnavailableError("this build has a sanitizer.");
  if (!IsBuilt(site_, program))
    return absl::NotFoundError("the programs for isolated servers are not built.");
  // Without bubblewrap, the processes and their filter are still those of the grader.
  ASSIGN_OR_RETURN(Isolation isolation,
                   Isolation::Make(site_, FindSandbox().sandbox, site_.ServersPath(program)));
  isolations_.emplace(program, std::move(isolation));
  return absl::OkStatus();
}

absl::Status GraderCheck::RepeatIn(const std::string& program,
                                   const std::vector<LocalRun*>& chosen) {
  std::vector<const LocalRun*> homes;
  std::vector<Job> jobs;
  for (const LocalRun* local : chosen) {
    if (local->test->program != program) continue;
    homes.push_back(local);
    jobs.push_back(IsolatedJobFor(local->job, local->run));
  }
  if (jobs.empty()) return absl::OkStatus();
  RETURN_IF_ERROR(Isolate(program));

  const Launch judge = JudgeOf(site_, program, isolations_.at(program));
  std::vector<Run> repeats;
  Pool pool(
      {.program = judge.path,
       .arguments = judge.arguments,
       .jobs = campaign_.jobs,
       .attempts = 1,
       .most_worker_ends = 1},
      std::move(jobs), [&repeats](Run run) { repeats.push_back(std::move(run)); }, [] {});
  const absl::Status status = pool.Run();
  if (absl::IsCancelled(status)) return status;
  if (!status.ok()) return MachineFault("isolated servers do not start");
  for (const LocalRun* local : homes) {
    const Run& repeat = *std::ranges::find_if(repeats, [local](const Run& it) {
      return it.test == local->job.test && it.seed == local->job.seed;
    });
    if (repeat.verdict == Verdict::kFrameworkFault) return MachineFault(repeat.message);
    Compare(*local, repeat);
    if (differs_) break;
  }
  return absl::OkStatus();
}

void GraderCheck::Compare(const LocalRun& local, const Run& isolated) {
  if (!AreSame(local.run, isolated)) {
    // The report of the failure tells its C++ error, after which any two runs may differ.
    const bool both_fail = IsFailure(local.run.verdict) && IsFailure(isolated.verdict);
    const bool is_refused = !WarningsOf(isolated, sim::Warning::Kind::kRefusal).empty();
    if (both_fail && !is_refused && MisuseIn(local.run) != nullptr) return;
    const Explanation why = Explain(local, isolated);
    differs_ = why.is_due_to_isolation || !upholds_failure_;
    const char* const title = why.is_undefined_behaviour
                                  ? "==== A C++ error makes your runs unrepeatable ===="
                                  : "==== Your servers run differently in the grader ====";
    Print(absl::StrCat(
        Paint(Verdict::kContract, title, UseColour()), "\n",
        sim::Wrapped(DifferenceOf(local.run, isolated), ""), PlainText(why.text),
        differs_
            ? "All tests now rerun with isolated servers, which is slower. These results count:\n\n"
            : "\n"));
    return;
  }
  // The refusal has not changed this run, but it may change another one.
  for (const std::string& refusal : WarningsOf(isolated, sim::Warning::Kind::kRefusal)) {
    if (told_refusals_.insert(refusal).second)
      Print(sim::Wrapped(PlainText("warning: in the grader, " + refusal), "") + "\n");
  }
}

std::string GraderCheck::UnstableFieldOf(const LocalRun& local) const {
  const auto log_of = [](const Launch& launch, const Job& job) {
    const char* const option = job.finds_races ? "--messages-with-detector" : "--messages";
    return OutputOf(CommandToRepeat(launch, job, option), absl::Minutes(1)).value_or("");
  };
  const std::string& program = local.test->program;
  const Launch judge = JudgeOf(site_, program, isolations_.at(program));
  return sim::DescribeUnstableField(log_of({.path = site_.ProgramPath(program)}, local.job),
                                    log_of(judge, IsolatedJobFor(local.job, local.run)));
}

GraderCheck::Explanation GraderCheck::Explain(const LocalRun& local, const Run& isolated) const {
  std::string text;
  for (const std::string& refusal : WarningsOf(isolated, sim::Warning::Kind::kRefusal))
    text += sim::Wrapped(absl::StrCat("In the grader, ", refusal, "."), "");
  // After a refusal, a program may go on in the same way. Then the cause is another one.
  if (!text.empty() && IsFailure(isolated.verdict))
    return {.text = text, .is_due_to_isolation = true};
  if (const sim::Warning* const misuse = MisuseIn(local.run)) {
    // If a failure is reported below, its report has the whole text.
    const std::string place = misuse->place.empty() ? "" : " at " + misuse->place;
    const std::string cause =
        HasPassed(isolated) && !upholds_failure_ ? misuse->text : "C++ error" + place + ".";
    return {.text = absl::StrCat(text, "The likely cause is a ", cause, "\n"),
            .is_undefined_behaviour = true};
  }
  text += SharedVariablesText(site_.ProgramPath(local.test->program), local.job);
  if (!text.empty()) return {.text = text, .is_due_to_isolation = true};
  if (const std::string field = UnstableFieldOf(local); !field.empty())
    return {.text = sim::Wrapped(absl::StrCat("The first difference: ", field, "."), ""),
            .is_undefined_behaviour = true};
  return {
      sim::Wrapped("The cause is unknown. Look for a variable or field without an initial value, "
                   "and for code that depends on an address, on the order of a hash table, on "
                   "getpid(), on an environment variable or on a file.",
                   "")};
}

}  // namespace runner
