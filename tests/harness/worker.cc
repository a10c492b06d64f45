// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/worker.h"

#include <algorithm>
#include <cerrno>
#include <deque>
#include <fstream>
#include <iostream>
#include <map>
#include <poll.h>
#include <signal.h>
#include <string>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <tuple>
#include <unistd.h>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "labgob/json.h"
#include "report/findings.h"
#include "report/own_code.h"
#include "report/run.h"
#include "sim/world/situation.h"
#include "tests/harness/detector_rules.h"
#include "tests/harness/host.h"
#include "tests/harness/registry.h"
#include "tests/harness/runner.h"
#include "tests/harness/situation_record.h"

namespace tests {
namespace {

// The failures of which the caller has a report (worker.h).
struct Reported {
  std::map<std::string, uint64_t> seeds;  // by key
  bool is_all = false;  // --no-reports: the caller itself repeats the failure that it shows
};

// A job whose first run is under way.
struct StartedJob {
  Job job;
  const LabTest* test = nullptr;
  const Reported* reported = nullptr;
  sim::RunOptions options;
  sim::ChildRun run;
  bool needs_report = true;  // known when the run has ended
};

void Print(const Answer& answer) { std::cout << labgob::ToLine(answer) << std::flush; }

void AnswerUnknown(int64_t id, const std::string& why) {
  Answer answer{.id = id};
  answer.run.verdict = sim::Verdict::kFrameworkFault;
  answer.run.message = why;
  answer.run.report = why + "\n";
  Print(answer);
}

std::string Text(std::string_view view) { return std::string(view); }

std::string PlaceOfFailure(const sim::RunResult& result) {
  return result.backtrace.empty() ? "" : result.backtrace.front();
}

Run RecordOf(const StartedJob& started, const ConfirmedRun& run) {
  const sim::RunResult& result = run.result;
  const auto stat = [&result](const char* name) {
    const auto it = result.stats.find(name);
    return it != result.stats.end() ? it->second : 0;
  };
  const sim::RunOptions& options = started.options;
  return {.test = started.job.test,
          .seed = options.seed,
          .strategy = Text(sim::StrategyName(options.strategy)),
          .schedule = Text(sim::StrategyName(sim::ResolveStrategy(options.strategy, options.seed))),
          .isolated = !HostFlag().empty(),
          .verdict = result.verdict,
          .message = result.WholeMessage(),
          .rule = result.rule,
          .place = PlaceOfFailure(result),
          .may_be_memory_error = result.may_be_memory_error,
          .report = run.report,
          .hash = absl::StrFormat("%016x", result.hash),
          .events = result.events,
          .virtual_seconds = static_cast<double>(result.virtual_time) / 1e9,
          .cpu_ms = static_cast<double>(result.cpu_micros) / 1e3,
          .real_ms = static_cast<double>(result.real_micros) / 1e3,
          .waited_ms = static_cast<double>(result.waited_micros) / 1e3,
          .peak_kb = result.peak_kilobytes,
          .servers = static_cast<int>(stat("servers")),
          .rpcs = stat("rpcs"),
          .bytes = stat("bytes"),
          .commits = stat("commits"),
          .warnings = sim::TextsOfWarnings(result.warnings),
          .notes = sim::TextsOfWarnings(result.remarks),
          .stop_at = run.stop_at,
          .sections = run.sections,
          .warning_records = result.warnings,
          .note_records = result.remarks,
          .places = result.places};
}

// The run as if the slip had ended it.
sim::RunResult EndedBy(const sim::Slip& slip, const sim::RunResult& whole) {
  return {.verdict = slip.verdict,
          .message = slip.message,
          .rule = slip.rule,
          .hash = slip.hash,
          .cpu_micros = whole.cpu_micros,
          .real_micros = whole.real_micros};
}

// True if the run has failed, and a lower seed has a report of each of its failures.
bool IsReported(const Job& job, const sim::RunResult& whole, const Reported& reported) {
  // Here the repeat also decides points: it may show that the machine was only busy.
  const bool may_be_accident = whole.by_real_clock || whole.verdict == sim::Verdict::kHang;
  if (may_be_accident) return false;
  const auto is_known = [&](const std::string& rule, const std::string& place) {
    const auto known = reported.seeds.find(KeyOfFailure(job.test, rule, place));
    return known != reported.seeds.end() && known->second < job.seed;
  };
  for (const sim::Slip& slip : whole.slips) {
    if (!is_known(slip.rule.id, "")) return false;
  }
  if (whole.verdict == sim::Verdict::kPass) return !whole.slips.empty();
  return !whole.rule.id.empty() && is_known(whole.rule.id, PlaceOfFailure(whole));
}

ConfirmedRun ConfirmIfNeeded(const StartedJob& started, const sim::RunOptions& options,
                             const sim::RunResult& result) {
  if (started.needs_report) return Confirm(*started.test, options, result);
  return {.result = result, .stop_at = StopOfReplay(*started.test, options, result)};
}

// Confirms the first broken rule of the run, which may have gone on after that rule.
ConfirmedRun ConfirmFirst(const StartedJob& started, const sim::RunResult& whole) {
  if (whole.slips.empty()) return ConfirmIfNeeded(started, started.options, whole);
  sim::RunOptions options = started.options;
  options.variation.stop_at.clear();
  return ConfirmIfNeeded(started, options, EndedBy(whole.slips.front(), whole));
}

// Adds the rest of a run that went on after its first broken rule. Only its end gets a report,
// because each report costs another run.
void AddRest(const StartedJob& started, const sim::RunResult& whole, Run* first) {
  // The failure is that of the beginning, and all figures are those of the whole run.
  Run all = RecordOf(started, {.result = whole});
  std::tie(all.verdict, all.message, all.rule, all.place, all.report, all.hash) = std::tie(
      first->verdict, first->message, first->rule, first->place, first->report, first->hash);
  all.may_be_memory_error = first->may_be_memory_error;
  all.sections = first->sections;
  all.places = first->places;
  // Only the repeat may have seen a misuse.
  for (const sim::Warning& warning : first->warning_records)
    sim::AddWarningOnce(warning, &all.warning_records);
  all.SetWarnings(all.warning_records);
  all.is_excused = true;
  *first = std::move(all);
  for (size_t i = 1; i < whole.slips.size(); i++) {
    const sim::Slip& slip = whole.slips[i];
    const ConfirmedRun run = {.result = EndedBy(slip, {}), .stop_at = slip.rule.id};
    first->behind.push_back(RecordOf(started, run));
    first->behind.back().is_excused = true;
  }
  if (whole.verdict == sim::Verdict::kPass) return;
  ConfirmedRun end = ConfirmIfNeeded(started, started.options, whole);
  if (end.result.verdict == sim::Verdict::kPass) return;
  end.stop_at = started.options.variation.stop_at;
  end.result.warnings.clear();
  end.result.remarks.clear();
  first->behind.push_back(RecordOf(started, end));
}

// All runs with one mistake get the same text.
void AddRaceWarnings(const std::vector<sim::Race>& races, Answer* answer) {
  static std::map<std::string, sim::Warning> known;
  Run* const run = &answer->run;
  for (const sim::Race& race : races) {
    sim::Warning& warning = known[race.key];
    if (warning.text.empty()) warning = sim::WarningOfRace(race);
    run->warnings.push_back(warning.text);
    run->warning_records.push_back(warning);
    answer->race_ids.push_back(absl::BytesToHexString(race.key));
  }
}

// Adds a violation to a run that has passed or was skipped, after those that the run has already.
void AddViolation(Run violation, Run* run) {
  if (run->is_excused) {
    const bool is_skipped = run->LastVerdict() == sim::Verdict::kSkip;
    run->behind.insert(run->behind.end() - (is_skipped ? 1 : 0), std::move(violation));
    return;
  }
  if (run->verdict == sim::Verdict::kSkip && violation.is_excused) {
    Run end = *run;
    end.SetWarnings({});
    run->behind.push_back(std::move(end));
  }
  const auto failure = [](Run& it) {
    return std::tie(it.verdict, it.message, it.rule, it.report, it.stop_at, it.is_excused,
                    it.sections, it.places);
  };
  failure(*run) = failure(violation);
}

// Only the job's own run counts. The repeat of a failure has the detector, too, but whether there
// is such a repeat depends on the reports that the caller has.
void AddFindings(const StartedJob& started, const sim::RunResult& whole, Run* run) {
  for (const sim::Rule* rule : RulesOfFindings(whole)) {
    const sim::Verdict end = run->LastVerdict();
    if (end != sim::Verdict::kPass && end != sim::Verdict::kSkip) return;
    Run violation = RecordOf(started, ReportFinding(*rule, whole, *started.test, started.options));
    violation.is_excused = !started.job.is_strict;
    AddViolation(std::move(violation), run);
  }
}

// Reads a job line and starts it; answers at once if it is no job, or if there is no such test.
void StartJob(const std::string& line, const Reported& reported,
              std::map<pid_t, StartedJob>* running) {
  absl::StatusOr<nlohmann::json> json = labgob::ParseJson(line);
  if (json.ok() && json->is_object()) {
    json->emplace("stop_at", "");
    for (const char* key : {"is_strict", "finds_races", "race_is_rule"}) json->emplace(key, false);
  }
  const absl::StatusOr<Job> job =
      json.ok() ? labgob::FromJson<Job>(*std::move(json)) : absl::StatusOr<Job>(json.status());
  if (!job.ok()) {
    AnswerUnknown(
        -1, absl::StrCat("a line is not a job, because ", job.status().message(), ": ", line));
    return;
  }
  StartedJob started = {.job = *job, .test = FindTest(job->test), .reported = &reported};
  const auto strategy = sim::StrategyFromName(job->strategy);
  if (started.test == nullptr || !strategy.has_value()) {
    AnswerUnknown(job->id, "no such test or strategy: " + line);
    return;
  }
  started.options.seed = job->seed;
  started.options.strategy = *strategy;
  started.options.verbose = job->log;
  started.options.variation.stop_at = job->stop_at;
  started.options.variation.is_strict = job->is_strict;
  started.options.finds_races = job->finds_races;
  started.options.is_scored = job->race_is_rule;
  started.run = sim::ChildRun::Start(started.options, BodyOf(*started.test));
  running->emplace(started.run.pid(), std::move(started));
}

// Answers every job whose first run has ended; does not wait. `reached` may be empty.
void FinishEnded(const std::string& reached, std::map<pid_t, StartedJob>* running) {
  while (true) {
    siginfo_t info{};
    if (waitid(P_ALL, 0, &info, WEXITED | WNOWAIT | WNOHANG) != 0 || info.si_pid == 0) return;
    const auto it = running->find(info.si_pid);
    if (it == running->end()) {
      waitpid(info.si_pid, nullptr, 0);
      continue;
    }
    StartedJob started = std::move(it->second);
    running->erase(it);
    sim::RunResult whole = WithPlainVerdict(started.run.Collect(), *started.test, &started.options);
    if (whole.verdict == sim::Verdict::kPass) {
      sim::ExamineFindings(started.options, BodyOf(*started.test), &whole);
    } else {
      whole.suspects.clear();  // the repeat for the report examines them
    }
    started.needs_report =
        !started.reported->is_all && !IsReported(started.job, whole, *started.reported);
    const ConfirmedRun run = ConfirmFirst(started, whole);
    if (!reached.empty()) {
      std::ofstream(reached, std::ios::app)
          << labgob::ToLine(ReachedSituations{.test = started.job.test,
                                              .seed = started.job.seed,
                                              .ids = whole.situations,
                                              .step = run.result.diagnosis.step});
    }
    Answer answer = {
        .id = started.job.id,
        .run = RecordOf(started, run),
        .has_restart = std::ranges::count(whole.situations, sim::faults::kRestart.id) > 0,
        .variants = whole.stats["variants"]};
    if (!whole.slips.empty() && run.result.rule == whole.slips.front().rule) {
      AddRest(started, whole, &answer.run);
    }
    AddRaceWarnings(whole.races.empty() ? run.result.races : whole.races, &answer);
    if (started.job.race_is_rule) AddFindings(started, whole, &answer.run);
    answer.run.occasions = whole.occasions;
    Print(answer);
  }
}

// Job lines from standard input.
class JobLines {
 public:
  bool ended() const { return ended_ && lines_.empty(); }
  bool has_line() const { return !lines_.empty(); }
  std::string Take() {
    std::string line = std::move(lines_.front());
    lines_.pop_front();
    return line;
  }
  // REQUIRES: standard input has data or has ended.
  void Read() {
    char buffer[1 << 16];
    const ssize_t got = read(STDIN_FILENO, buffer, sizeof(buffer));
    if (got < 0 && errno == EINTR) return;
    ended_ = got <= 0;
    if (got > 0) rest_.append(buffer, static_cast<size_t>(got));
    for (size_t end; (end = rest_.find('\n')) != rest_.npos; rest_.erase(0, end + 1)) {
      if (end > 0) lines_.push_back(rest_.substr(0, end));
    }
    if (ended_ && !rest_.empty()) lines_.push_back(std::exchange(rest_, {}));
  }
  bool open() const { return !ended_; }

 private:
  std::deque<std::string> lines_;
  std::string rest_;
  bool ended_ = false;
};

}  // namespace

int ListTests() {
  for (const LabTest& test : AllTests()) {
    std::cout << labgob::ToLine(test.about);
  }
  return 0;
}

int ListSituations() {
  for (const sim::Situation* situation : sim::Situation::All()) {
    std::cout << labgob::ToLine(
        ListedSituation{.id = Text(situation->id),
                        .stage = Text(situation->stage),
                        .sentence = Text(situation->sentence),
                        .tests = absl::StrSplit(Text(situation->tests), ' ', absl::SkipEmpty()),
                        .is_feature = situation->kind == sim::Situation::kFeature});
  }
  return 0;
}

int ServeJobs(const std::vector<std::string>& arguments) {
  size_t jobs = 1;
  const auto flag = std::find(arguments.begin(), arguments.end(), "--jobs");
  if (flag != arguments.end() &&
      (flag + 1 == arguments.end() || !absl::SimpleAtoi(*(flag + 1), &jobs) || jobs == 0)) {
    std::cerr << "--jobs needs a number of at least 1\n";
    return 2;
  }
  const auto file = std::find(arguments.begin(), arguments.end(), "--reached");
  const std::string reached = arguments.end() - file > 1 ? *(file + 1) : "";
  Reported reported;
  reported.is_all = std::ranges::count(arguments, "--no-reports") > 0;
  for (size_t i = 1; i < arguments.size(); ++i) {
    if (arguments[i - 1] != "--reported") continue;
    if (i + 1 == arguments.size() ||
        !absl::SimpleAtoi(arguments[i], &reported.seeds[arguments[i + 1]])) {
      std::cerr << "--reported needs a seed and a key\n";
      return 2;
    }
  }
  // A descriptor becomes readable when a child ends, so that one poll waits for children and jobs.
  sigset_t child_ended;
  sigemptyset(&child_ended);
  sigaddset(&child_ended, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_ended, nullptr);
  const int children = signalfd(-1, &child_ended, SFD_NONBLOCK | SFD_CLOEXEC);

  std::map<pid_t, StartedJob> running;
  JobLines lines;
  while (!lines.ended() || !running.empty()) {
    while (lines.has_line() && running.size() < jobs) StartJob(lines.Take(), reported, &running);
    pollfd wait[] = {{children, POLLIN, 0}, {lines.open() ? STDIN_FILENO : -1, POLLIN, 0}};
    if (lines.ended() && running.empty()) break;
    poll(wait, 2, -1);
    signalfd_siginfo signal;
    while (read(children, &signal, sizeof(signal)) > 0) {
    }
    FinishEnded(reached, &running);
    if (wait[1].revents != 0) lines.Read();
  }
  return 0;
}

}  // namespace tests
