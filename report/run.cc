// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/run.h"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <malloc.h>
#include <optional>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "report/diagnoser.h"
#include "report/findings.h"
#include "report/guess.h"
#include "report/known_failure.h"
#include "report/printed_lines.h"
#include "report/recorded_variables.h"
#include "report/report.h"
#include "report/result_records.h"
#include "report/run_observers.h"
#include "sim/breakpoint.h"
#include "sim/check.h"
#include "sim/clock.h"
#include "sim/limits.h"
#include "sim/memory.h"
#include "sim/rules.h"
#include "sim/scheduler.h"
#include "sim/variable_hooks.h"
#include "sim/world/overtime.h"
#include "sim/world/processor.h"
#include "sim/world/signals.h"

// Only programs for `./lab test --coverage` have this function of the compiler's library.
extern "C" [[gnu::weak]] void SaveLineCounts() asm("__gcov_dump");

namespace sim {
namespace {

constexpr size_t kShownOutputBytes = size_t{64} << 10;
constexpr unsigned long kAskPersonality = 0xffffffff;

int64_t RealMicros() {
  timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * int64_t{1'000'000} + now.tv_nsec / 1000;
}

// Of a longer file, returns the last `most` bytes.
std::string ReadAll(int fd, size_t most) {
  std::string bytes;
  const off_t end = lseek(fd, 0, SEEK_END);
  if (end <= 0) return bytes;
  bytes.resize(std::min(static_cast<size_t>(end), most));
  const ssize_t got = pread(fd, bytes.data(), bytes.size(), end - std::ssize(bytes));
  bytes.resize(got > 0 ? static_cast<size_t>(got) : 0);
  return bytes;
}

// Sets only the soft limit. Its signal can be caught, but the signal of the hard limit cannot.
void SetLimit(__rlimit_resource resource, rlim_t value) {
  rlimit limit{};
  getrlimit(resource, &limit);
  limit.rlim_cur = std::min(value, limit.rlim_max);
  setrlimit(resource, &limit);
}

// The child's side of a run: runs the body and writes the result.
class Child {
 public:
  // `at_end` is called after the result has been written, and returns the exit code.
  Child(
      const RunOptions& options, int result_fd, std::function<int()> at_end = [] { return 0; })
      : options_(options), result_fd_(result_fd), at_end_(std::move(at_end)) {}

  // The run is in a debugger's own process. With `stops_at_failure`, a failure stops the debugger.
  void Debug(bool stops_at_failure) {
    is_debugged_ = true;
    stops_at_failure_ = stops_at_failure;
  }

  [[noreturn]] void Run(const RunBody& body) {
    World::Options world_options{
        .seed = options_.seed,
        .strategy = options_.strategy,
        .verbose = options_.verbose,
        .limit = g_limits.virtual_seconds * 1'000'000'000,
        .variation = options_.variation,
        .finds_races = options_.finds_races,
    };
    if (options_.record_tape) world_options.record = &recorded_;
    if (!options_.replay_tape.empty()) {
      absl::StatusOr<Tape> tape = Tape::FromText(options_.replay_tape);
      if (!tape.ok()) Finish({.message = std::string(tape.status().message())});
      replayed_ = *std::move(tape);
      world_options.replay = &replayed_;
    }
    SetFailureHandler([this](const Failure& failure) {
      if (stops_at_failure_ && failure.verdict != Verdict::kSkip) std::raise(SIGTRAP);
      TryOvertime(failure);
      variables::KeepLastReads();
      DiagnoseAndFinish(KnownFailure::InPlaceOf(failure));
    });
    World world(world_options);
    if (options_.verbose) g_run_observers = new RunObservers(world, options_.record_run);
    variables::BeginRun(options_);
    if (options_.print_lines) printed_.emplace(world, options_, is_debugged_);
    body(world);
    Finish({.verdict = Verdict::kPass});
  }

 private:
  [[noreturn]] void DiagnoseAndFinish(Failure failure) {
    if (failure.verdict == Verdict::kPass || failure.verdict == Verdict::kSkip) Finish(failure);
    SetFailureHandler([this, &failure](const Failure& of_search) {
      Finish(WithoutDiagnosis(failure, of_search));
    });
    CountAsSwitch();  // the search gets its own time
    failure.diagnosis = Diagnoser::Of(failure);
    if (failure.diagnosis.step.empty() && failure.rule != nullptr)
      failure.diagnosis.step = GuessFor(*failure.rule);
    if (FirstSlipOfSafety() != nullptr) failure.diagnosis.step.clear();
    Finish(failure);
  }

  [[noreturn]] void Finish(const Failure& failure) {
    // A second failure, during the report, must not start another report.
    SetFailureHandler({});
    if (printed_.has_value()) printed_->End();
    const std::string record = WriteResult(failure, options_, recorded_);
    if (printed_.has_value()) printed_->Flush();
    LeaveWorld();
    if (World* world = World::CurrentOrNull()) {
      const std::string printed = world->TakePrinted();
      std::fwrite(printed.data(), 1, printed.size(), stdout);
    }
    SetLimit(RLIMIT_FSIZE, RLIM_INFINITY);  // a tape may be long
    if (ftruncate(result_fd_, 0) != 0 || pwrite(result_fd_, record.data(), record.size(), 0) !=
                                             static_cast<ssize_t>(record.size())) {
      std::fprintf(stderr, "cannot write the run's result\n");
    }
    const int code = at_end_();
    std::fflush(stdout);
    if (&SaveLineCounts != nullptr) SaveLineCounts();
    _exit(code);
  }

  const RunOptions& options_;
  const int result_fd_;
  const std::function<int()> at_end_;
  Tape recorded_;
  Tape replayed_;
  std::optional<PrintedLines> printed_;
  bool is_debugged_ = false;
  bool stops_at_failure_ = false;
};

bool HasDebugger() {
  std::ifstream status("/proc/self/status");
  std::string word;
  while (status >> word && word != "TracerPid:") {
  }
  return status >> word && word != "0";
}

// A run in this process cannot be repeated afterwards. So a child runs first, and examines the findings.
RunResult Rehearse(RunOptions options, const RunBody& body) {
  options.print_lines = false;
  return RunInChild(options, body);
}

// Sets the breakpoint at the last traced output of the report. Returns false if there is none.
bool AimAtLastOutput(const RunResult& result) {
  if (result.traced_outputs.empty() || !result.frames.empty()) return false;
  g_breakpoint = {result.traced_outputs.back().node,
                  result.traced_outputs.back().origins.front().at};
  return true;
}

[[noreturn]] void RunChildProcess(const RunOptions& options, const RunBody& body, int result_fd,
                                  int output_fd) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  const int nothing = open("/dev/null", O_RDONLY);
  dup2(nothing, STDIN_FILENO);
  if (output_fd >= 0) {
    dup2(output_fd, STDOUT_FILENO);
    dup2(output_fd, STDERR_FILENO);
    SetLimit(RLIMIT_FSIZE, static_cast<rlim_t>(kOutputLimitBytes));
    // A report shows the last lines, so stdout must not fall behind the unbuffered stderr.
    static char line[BUFSIZ];
    setvbuf(stdout, line, _IOLBF, sizeof(line));
  }
  if (options.cpu >= 0) KeepOnProcessor(options.cpu);
  SetLimit(RLIMIT_CORE, 0);
  SetLimit(RLIMIT_CPU, static_cast<rlim_t>(g_limits.cpu_seconds));
  // The end of the process frees a run's memory. Freeing it earlier costs more than it saves.
  mallopt(M_TRIM_THRESHOLD, 1 << 30);
  mallopt(M_MMAP_THRESHOLD, 1 << 30);
  mallopt(M_TOP_PAD, 1 << 20);
  InstallSignalHandlers();
  Child child(options, result_fd);
  child.Run(body);
}

// Derives the verdict of a child without a result from its exit status.
void ExplainSilentEnd(RunResult* result, int status) {
  if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) {
    result->verdict = Verdict::kFrameworkFault;
    result->message = "the run's process was killed from outside (out of memory?)";
  } else if (WIFSIGNALED(status)) {
    SetBroken(run_rules::kNoCrash, result);
    result->message = absl::StrFormat("the run's process died of signal %d (%s)", WTERMSIG(status),
                                      strsignal(WTERMSIG(status)));
    if (WTERMSIG(status) == SIGSEGV) {  // even the handler of the signal has crashed
      result->may_be_memory_error = true;
      result->explanation.advice =
          absl::StrCat(kMayBeMemoryError,
                       ": does a fiber or a handler use an object that was destroyed, such as a "
                       "local variable of a constructor?");
    }
  } else {
    SetBroken(run_rules::kInterface, result);
    result->message = absl::StrFormat("the program exited with status %d in the middle of the test",
                                      WEXITSTATUS(status));
    result->explanation.advice = "A server must not exit.";
  }
}

}  // namespace

void SetBroken(const Rule& rule, RunResult* result) {
  result->verdict = rule.verdict;
  result->rule = rule.Broken();
}

ChildRun ChildRun::Start(const RunOptions& options, const RunBody& body) {
  ChildRun run;
  run.result_fd_ = memfd_create("raftlab-result", MFD_CLOEXEC);
  run.output_fd_ = options.print_lines ? -1 : memfd_create("raftlab-output", MFD_CLOEXEC);
  // Without its result, the run would look like a server that has exited.
  SIM_CHECK(run.result_fd_ >= 0, "cannot create a file for a run's result (memfd_create)");
  run.started_micros_ = RealMicros();
  std::fflush(stdout);
  run.pid_ = fork();
  SIM_CHECK(run.pid_ >= 0, "cannot fork");
  if (run.pid_ == 0) RunChildProcess(options, body, run.result_fd_, run.output_fd_);
  return run;
}

RunResult ChildRun::Collect() {
  int status = 0;
  rusage usage{};
  while (wait4(pid_, &status, 0, &usage) < 0 && errno == EINTR) {
  }
  const int64_t ended_micros = RealMicros();
  const std::string bytes = ReadAll(result_fd_, std::string::npos / 2);
  RunResult result = bytes.empty() ? RunResult{} : ReadResult(bytes);
  if (bytes.empty()) ExplainSilentEnd(&result, status);
  result.real_micros = ended_micros - started_micros_;
  result.cpu_micros = (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * int64_t{1'000'000} +
                      usage.ru_utime.tv_usec + usage.ru_stime.tv_usec;
  result.peak_kilobytes = usage.ru_maxrss;
  if (output_fd_ >= 0) result.output = ReadAll(output_fd_, kShownOutputBytes);
  close(result_fd_);
  if (output_fd_ >= 0) close(output_fd_);
  return result;
}

RunResult RunInChild(const RunOptions& options, const RunBody& body) {
  RunResult result = ChildRun::Start(options, body).Collect();
  ExamineFindings(options, body, &result);
  return result;
}

void RunHere(const RunOptions& options, const RunBody& body) {
  const int fd = memfd_create("raftlab-result", MFD_CLOEXEC);
  const RunResult rehearsal = HasDebugger() ? Rehearse(options, body) : RunResult{};
  Child child(options, fd, [fd, &options, &rehearsal] {
    RunResult result = ReadResult(ReadAll(fd, std::string::npos / 2));
    if (result.misuse.empty()) result.misuse = rehearsal.misuse;
    result.suspects = rehearsal.suspects;
    result.last_news.clear();         // already printed
    result.has_root_objects = false;  // the debugger shows the variables
    if (result.verdict == Verdict::kPass) return 0;
    std::fputs(FormatReport(result, "this run", options, "as you did").c_str(), stdout);
    return 1;
  });
  child.Debug(/*stops_at_failure=*/HasDebugger() && !AimAtLastOutput(rehearsal));
  g_breakpoint.stops_at_asserts = HasDebugger();
  child.Run(body);
}

std::optional<std::string> FindDivergence(RunOptions options, const RunBody& body,
                                          std::vector<Warning>* warnings) {
  options.verbose = true;
  options.print_lines = true;
  options.print_hashes = true;
  std::vector<std::string> lines[2];
  for (std::vector<std::string>& run : lines) {
    const int fd = memfd_create("raftlab-lines", MFD_CLOEXEC);
    std::fflush(stdout);
    const int kept = dup(STDOUT_FILENO);
    dup2(fd, STDOUT_FILENO);
    const RunResult result = ChildRun::Start(options, body).Collect();
    if (warnings != nullptr)
      warnings->insert(warnings->end(), result.warnings.begin(), result.warnings.end());
    dup2(kept, STDOUT_FILENO);
    close(kept);
    run = absl::StrSplit(ReadAll(fd, std::string::npos / 2), '\n', absl::SkipEmpty());
    close(fd);
  }
  const auto [first, second] =
      std::mismatch(lines[0].begin(), lines[0].end(), lines[1].begin(), lines[1].end());
  if (first == lines[0].end() && second == lines[1].end()) return std::nullopt;
  const std::string ended = "(the run has ended)";
  return absl::StrCat("the last event that both runs share:\n    ",
                      first == lines[0].begin() ? "(none)" : *(first - 1),
                      "\n  then the first run has\n    ", first == lines[0].end() ? ended : *first,
                      "\n  and the second\n    ", second == lines[1].end() ? ended : *second, "\n");
}

void MakeRepeatable(char** argv) {
  if (std::getenv("RAFTLAB_REEXEC") == nullptr) {
    setenv("RAFTLAB_REEXEC", "1", 1);
    for (const auto& [name, value] : kRunEnvironment) setenv(name, value, 1);
    personality(static_cast<unsigned long>(personality(kAskPersonality)) | ADDR_NO_RANDOMIZE);
    execv("/proc/self/exe", argv);
  }
  const int persona = personality(kAskPersonality);
  if (persona != -1 && (persona & ADDR_NO_RANDOMIZE) != 0) return;
  // ./lab says this once for all programs that it starts (tools/launcher/environment.py).
  if (std::getenv("RAFTLAB_TOLD_OF_ADDRESSES") != nullptr) return;
  std::fprintf(stderr,
               "note: this system does not let a program switch off address-space randomisation; "
               "code that depends on addresses (hash maps) may run differently each time\n");
}

}  // namespace sim
