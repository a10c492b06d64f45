// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/run.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/check.h"
#include "sim/clock.h"
#include "sim/memory.h"
#include "sim/rules.h"
#include "sim/world/diagnoser.h"
#include "sim/world/fiber_lists.h"
#include "sim/world/impossible_values.h"
#include "sim/world/overtime.h"
#include "sim/world/processor.h"
#include "sim/world/report.h"
#include "sim/world/signals.h"
#include "sim/world/situation.h"
#include "sim/world/symbolize.h"
#include "viewer/story.h"

// Only programs for `./lab test --coverage` have this function of the compiler's library.
extern "C" [[gnu::weak]] void SaveLineCounts() asm("__gcov_dump");

namespace sim {
namespace {

constexpr size_t kShownOutputBytes = size_t{64} << 10;
constexpr unsigned long kAskPersonality = 0xffffffff;

// The child sends its result to the parent as records `name size\nbytes\n`.
void AddRecord(std::string* out, std::string_view name, std::string_view bytes) {
  absl::StrAppend(out, absl::string_view(name.data(), name.size()), " ", bytes.size(), "\n",
                  absl::string_view(bytes.data(), bytes.size()), "\n");
}

std::vector<std::pair<std::string, std::string>> ReadRecords(std::string_view bytes) {
  std::vector<std::pair<std::string, std::string>> records;
  while (!bytes.empty()) {
    const size_t line_end = bytes.find('\n');
    const size_t blank = bytes.find(' ');
    size_t size = 0;
    if (line_end == bytes.npos || blank > line_end ||
        !absl::SimpleAtoi(absl::string_view(bytes.data() + blank + 1, line_end - blank - 1),
                          &size) ||
        line_end + size + 2 > bytes.size()) {
      return {};
    }
    records.emplace_back(bytes.substr(0, blank), bytes.substr(line_end + 1, size));
    bytes.remove_prefix(line_end + size + 2);
  }
  return records;
}

int64_t RealMicros() {
  timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * int64_t{1'000'000} + now.tv_nsec / 1000;
}

// Returns the time that this process was ready to run while others had the processor.
int64_t QueuedMicros() {
  std::ifstream figures("/proc/self/schedstat");
  int64_t ran = 0;
  int64_t queued = 0;
  figures >> ran >> queued;  // in nanoseconds
  return queued / 1000;
}

// Assumes that the servers waited for the processor as often as this process.
int64_t WaitedMicros(const RunResult& result) {
  const int64_t ready = result.cpu_micros + result.queued_micros;
  const int64_t waited = std::max<int64_t>(result.real_micros - ready, 0);
  return ready > 0 ? waited * result.cpu_micros / ready : waited;
}

std::string ReadAll(int fd, size_t most) {
  std::string bytes;
  const off_t end = lseek(fd, 0, SEEK_END);
  if (end <= 0) return bytes;
  bytes.resize(std::min(static_cast<size_t>(end), most));
  const ssize_t got = pread(fd, bytes.data(), bytes.size(), 0);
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

void AddRule(const Rule& rule, std::string* out) {
  const BrokenRule broken = rule.Broken();
  AddRecord(out, "rule", broken.id);
  AddRecord(out, "sentence", broken.sentence);
  AddRecord(out, "source", broken.source);
  if (rule.subject == Rule::kAboutSaves) AddRecord(out, "is_about_saves", "");
}

void AddDiagnosis(const Diagnosis& diagnosis, std::string* out) {
  for (const std::string& sentence : diagnosis.seen) AddRecord(out, "evidence", sentence);
  AddRecord(out, "step", diagnosis.step);
  for (const NodeId node : diagnosis.servers) AddRecord(out, "server", absl::StrCat(node));
}

// The child's side of a run: runs the body and writes the result.
class Child {
 public:
  // `at_end` is called after the result has been written, and returns the exit code.
  Child(
      const RunOptions& options, int result_fd, std::function<int()> at_end = [] { return 0; })
      : options_(options), result_fd_(result_fd), at_end_(std::move(at_end)) {}

  [[noreturn]] void Run(const RunBody& body) {
    World::Options world_options{
        .seed = options_.seed,
        .strategy = options_.strategy,
        .verbose = options_.verbose,
        .variation = options_.variation,
    };
    if (options_.record_tape) world_options.record = &recorded_;
    if (!options_.replay_tape.empty()) {
      absl::StatusOr<Tape> tape = Tape::FromText(options_.replay_tape);
      if (!tape.ok()) Finish({.message = std::string(tape.status().message())});
      replayed_ = *std::move(tape);
      world_options.replay = &replayed_;
    }
    SetFailureHandler([this](const Failure& failure) {
      TryOvertime(failure);
      Finish(failure);
    });
    World world(world_options);
    if (options_.record_run) world.trace().BeginRecording();
    PrintLinesOf(world);
    body(world);
    Finish({.verdict = Verdict::kPass});
  }

 private:
  // Prints each line as it happens, if the options ask for it.
  void PrintLinesOf(World& world) {
    if (!options_.print_lines) return;
    world.trace().SetLineSink(
        [this, &world](Nanos at, NodeId node, Topic topic, const std::string& line) {
          if (options_.line_filter && !options_.line_filter(at, node, topic)) return;
          std::fwrite(line.data(), 1, line.size(), stdout);
          if (options_.print_hashes) {
            std::fputs(absl::StrFormat("  (%d ns, hash %016x)", at, world.trace().hash()).c_str(),
                       stdout);
          }
          std::fputc('\n', stdout);
        });
  }

  [[noreturn]] void Finish(const Failure& failure) {
    // A second failure, during the report, must not start another report.
    SetFailureHandler({});
    const std::string record = Describe(failure);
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

  std::string Describe(const Failure& failure) {
    std::string out;
    World* world = World::CurrentOrNull();
    if (world != nullptr && failure.verdict != Verdict::kPass) {
      world->trace().Line(world->now(), kJudge, Topic::kFail, failure.message);
    }
    AddRecord(&out, "verdict", VerdictName(failure.verdict));
    AddRecord(&out, "message", failure.message);
    if (failure.rule != nullptr) AddRule(*failure.rule, &out);
    AddRecord(&out, "context", failure.context);
    if (failure.by_real_clock) AddRecord(&out, "by_real_clock", "");
    if (failure.may_be_memory_error) AddRecord(&out, "may_be_memory_error", "");
    if (failure.verdict != Verdict::kPass && failure.verdict != Verdict::kSkip) {
      const Diagnosis diagnosis = Diagnoser::Of(failure);
      AddDiagnosis(diagnosis, &out);
      if (world != nullptr && failure.verdict == Verdict::kLiveness && failure.detail.empty()) {
        for (const std::string& line : FibersToBlame(*world, diagnosis)) {
          AddRecord(&out, "fiber", line);
        }
      }
    }
    AddRecord(&out, "queued", absl::StrCat(QueuedMicros()));
    for (const std::string& line : failure.detail) AddRecord(&out, "detail", line);
    if (world != nullptr && failure.verdict != Verdict::kPass) {
      for (const std::string& line : world->notes()) AddRecord(&out, "detail", line);
      for (const std::string& line : world->DescribeStates()) AddRecord(&out, "state", line);
    }
    for (const Frame& frame : failure.backtrace) {
      AddRecord(&out, "frame", absl::StrCat(frame.offset, " ", frame.module));
    }
    if (world != nullptr) {
      if (failure.verdict != Verdict::kPass && failure.verdict != Verdict::kDeadlock) {
        for (const std::string& line : LongLockWaits(*world)) AddRecord(&out, "detail", line);
      }
      for (const std::string& line : world->trace().LastLines()) AddRecord(&out, "last", line);
      for (const std::string& line : world->warnings()) AddRecord(&out, "warning", line);
      for (const std::string& line : world->remarks()) AddRecord(&out, "remark", line);
      for (const auto& [name, value] : world->stats()) {
        AddRecord(&out, "stat", absl::StrCat(value, " ", name));
      }
      AddRecord(&out, "hash", absl::StrCat(world->trace().hash()));
      AddRecord(&out, "events", absl::StrCat(world->trace().events()));
      AddRecord(&out, "virtual", absl::StrCat(world->now()));
    }
    for (const Situation* situation : Situation::All()) {
      if (situation->reached()) AddRecord(&out, "situation", situation->id);
    }
    if (options_.record_tape) AddRecord(&out, "tape", recorded_.ToText());
    AddRecord(&out, "index", absl::StrCat(failure.index));
    if (failure.is_about_operation) AddRecord(&out, "is_about_operation", "");
    if (!failure.lines.empty()) AddRecord(&out, "is_contradiction", "");
    if (world != nullptr && world->trace().whole_recording() != nullptr) {
      AddStory(*world, failure.lines, &out);
    }
    return out;
  }

  void AddStory(World& world, std::vector<int64_t> marks, std::string* out) const {
    marks.insert(marks.begin(), options_.marks.begin(), options_.marks.end());
    std::erase_if(marks, [](int64_t line) { return line < 0; });  // nobody saw the event
    std::ranges::sort(marks);
    marks.erase(std::unique(marks.begin(), marks.end()), marks.end());
    viewer::Recording& recording = *world.trace().whole_recording();
    world.AddLastRows();
    const viewer::Story story = viewer::FindStory(recording, marks, options_.also_tell);
    viewer::AddStory(story, marks, &recording);
    const auto add = [&](const char* record, int64_t line, const std::string& sentence) {
      const bool is_mark = std::ranges::count(marks, line) > 0;
      AddRecord(out, record,
                absl::StrCat(line, " ", recording.line(line).at_ns, " ", is_mark, " ", sentence));
    };
    for (const auto& [line, sentence] : story.told) add("told", line, sentence);
    for (const auto& [line, sentence] :
         viewer::EventsBetween(recording, options_.look_from, options_.look_until)) {
      add("seen", line, sentence);
    }
    AddRecord(out, "recording", recording.Take());
  }

  const RunOptions& options_;
  const int result_fd_;
  const std::function<int()> at_end_;
  Tape recorded_;
  Tape replayed_;
};

[[noreturn]] void RunChildProcess(const RunOptions& options, const RunBody& body, int result_fd,
                                  int output_fd) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  const int nothing = open("/dev/null", O_RDONLY);
  dup2(nothing, STDIN_FILENO);
  if (output_fd >= 0) {
    dup2(output_fd, STDOUT_FILENO);
    dup2(output_fd, STDERR_FILENO);
    SetLimit(RLIMIT_FSIZE, static_cast<rlim_t>(kOutputLimitBytes));
  }
  if (options.cpu >= 0) KeepOnProcessor(options.cpu);
  SetLimit(RLIMIT_CORE, 0);
  SetLimit(RLIMIT_CPU, kCpuLimitSeconds);
  // The end of the process frees a run's memory. Freeing it earlier costs more than it saves.
  mallopt(M_TRIM_THRESHOLD, 1 << 30);
  mallopt(M_MMAP_THRESHOLD, 1 << 30);
  mallopt(M_TOP_PAD, 1 << 20);
  InstallSignalHandlers();
  Child child(options, result_fd);
  child.Run(body);
}

// Reads "line time is_mark sentence".
ToldEvent ReadEvent(const std::string& text) {
  const std::vector<std::string> words = absl::StrSplit(text, absl::MaxSplits(' ', 3));
  ToldEvent event{.is_mark = words[2] == "1", .sentence = words[3]};
  if (absl::SimpleAtoi(words[0], &event.line) && absl::SimpleAtoi(words[1], &event.at))
    return event;
  return {};
}

// Extends the message of a failure if it, or one of the last events, has an impossible value.
void PointToMemoryError(RunResult* result) {
  if (result->verdict == Verdict::kPass || result->verdict == Verdict::kSkip) return;
  const std::string hint = ExplainImpossibleValue(
      absl::StrCat(result->message, " ", absl::StrJoin(result->last_lines, " ")));
  if (hint.empty()) return;
  result->may_be_memory_error = true;
  result->diagnosis.step.clear();  // the step only passed the value on
  absl::StrAppend(&result->message, result->message.ends_with('?') ? " " : ". ", hint);
}

void ReadResultInto(RunResult* result, std::string_view bytes) {
  std::vector<Frame> frames;
  for (auto& [name, value] : ReadRecords(bytes)) {
    const auto number_and_rest = [&value = value]() -> std::pair<uint64_t, std::string> {
      const size_t blank = value.find(' ');
      uint64_t number = 0;
      int64_t negative = 0;
      if (!absl::SimpleAtoi(value.substr(0, blank), &number) &&
          absl::SimpleAtoi(value.substr(0, blank), &negative)) {
        number = static_cast<uint64_t>(negative);
      }
      return {number, blank == value.npos ? "" : value.substr(blank + 1)};
    };
    if (name == "verdict")
      result->verdict = VerdictFromName(value).value_or(Verdict::kFrameworkFault);
    if (name == "message") result->message = value;
    if (name == "rule") result->rule.id = value;
    if (name == "sentence") result->rule.sentence = value;
    if (name == "source") result->rule.source = value;
    if (name == "is_about_saves") result->is_about_saves = true;
    if (name == "may_be_memory_error") result->may_be_memory_error = true;
    if (name == "evidence") result->diagnosis.seen.push_back(value);
    if (name == "step") result->diagnosis.step = value;
    if (name == "server") {
      result->diagnosis.servers.push_back(static_cast<NodeId>(number_and_rest().first));
    }
    if (name == "context") result->context = value;
    if (name == "by_real_clock") result->by_real_clock = true;
    if (name == "queued") result->queued_micros = static_cast<int64_t>(number_and_rest().first);
    if (name == "detail") result->detail.push_back(value);
    if (name == "fiber") result->fibers.push_back(value);
    if (name == "state") result->states.push_back(value);
    if (name == "last") result->last_lines.push_back(value);
    if (name == "warning") result->warnings.push_back(value);
    if (name == "remark") result->remarks.push_back(value);
    if (name == "situation") result->situations.push_back(value);
    if (name == "tape") result->tape = value;
    if (name == "index") result->index = static_cast<int64_t>(number_and_rest().first);
    if (name == "is_contradiction") result->is_contradiction = true;
    if (name == "is_about_operation") result->is_about_operation = true;
    if (name == "told") result->story.push_back(ReadEvent(value));
    if (name == "seen") result->seen.push_back(ReadEvent(value));
    if (name == "recording") result->recording = std::move(value);
    if (name == "hash") result->hash = number_and_rest().first;
    if (name == "events") result->events = number_and_rest().first;
    if (name == "virtual") result->virtual_time = static_cast<Nanos>(number_and_rest().first);
    if (name == "stat") {
      const auto [number, stat] = number_and_rest();
      result->stats[stat] = static_cast<int64_t>(number);
    }
    if (name == "frame") {
      const auto [offset, module] = number_and_rest();
      frames.push_back({module, offset});
    }
  }
  result->backtrace = Symbolize(frames, result->verdict == Verdict::kFrameworkFault);
  PointToMemoryError(result);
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
      absl::StrAppend(&result->message, ". ", kMayBeMemoryError,
                      ": does a fiber or a handler use an object that is gone, such as a local "
                      "variable of a constructor?");
    }
  } else {
    SetBroken(run_rules::kInterface, result);
    result->message = absl::StrFormat(
        "the program ended itself with status %d in the middle of the test; a server must not exit",
        WEXITSTATUS(status));
  }
}

}  // namespace

void SetBroken(const Rule& rule, RunResult* result) {
  result->verdict = rule.verdict;
  result->rule = rule.Broken();
  result->is_about_saves = rule.subject == Rule::kAboutSaves;
}

ChildRun ChildRun::Start(const RunOptions& options, const RunBody& body) {
  ChildRun run;
  run.result_fd_ = memfd_create("raftlab-result", MFD_CLOEXEC);
  run.output_fd_ = options.print_lines ? -1 : memfd_create("raftlab-output", MFD_CLOEXEC);
  run.started_micros_ = RealMicros();
  std::fflush(stdout);
  run.pid_ = fork();
  SIM_CHECK(run.pid_ >= 0, "cannot fork");
  if (run.pid_ == 0) RunChildProcess(options, body, run.result_fd_, run.output_fd_);
  return run;
}

RunResult ChildRun::Collect() {
  RunResult result;
  int status = 0;
  rusage usage{};
  while (wait4(pid_, &status, 0, &usage) < 0 && errno == EINTR) {
  }
  result.real_micros = RealMicros() - started_micros_;
  result.cpu_micros = (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * int64_t{1'000'000} +
                      usage.ru_utime.tv_usec + usage.ru_stime.tv_usec;
  result.peak_kilobytes = usage.ru_maxrss;
  const std::string bytes = ReadAll(result_fd_, std::string::npos / 2);
  if (bytes.empty()) {
    ExplainSilentEnd(&result, status);
  } else {
    ReadResultInto(&result, bytes);
  }
  result.waited_micros = WaitedMicros(result);
  if (output_fd_ >= 0) result.output = ReadAll(output_fd_, kShownOutputBytes);
  close(result_fd_);
  if (output_fd_ >= 0) close(output_fd_);
  return result;
}

RunResult RunInChild(const RunOptions& options, const RunBody& body) {
  return ChildRun::Start(options, body).Collect();
}

void RunHere(const RunOptions& options, const RunBody& body) {
  const int fd = memfd_create("raftlab-result", MFD_CLOEXEC);
  Child child(options, fd, [fd, &options] {
    RunResult result;
    ReadResultInto(&result, ReadAll(fd, std::string::npos / 2));
    result.last_lines.clear();  // already printed
    if (result.verdict == Verdict::kPass) return 0;
    std::fputs(FormatReport(result, "this run", options, "as you did").c_str(), stdout);
    return 1;
  });
  child.Run(body);
}

std::optional<std::string> FindDivergence(RunOptions options, const RunBody& body) {
  options.verbose = true;
  options.print_lines = true;
  options.print_hashes = true;
  std::vector<std::string> lines[2];
  for (std::vector<std::string>& run : lines) {
    const int fd = memfd_create("raftlab-lines", MFD_CLOEXEC);
    std::fflush(stdout);
    const int kept = dup(STDOUT_FILENO);
    dup2(fd, STDOUT_FILENO);
    ChildRun::Start(options, body).Collect();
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
  std::fprintf(stderr,
               "note: this system does not let a program switch off address-space randomisation; "
               "code that depends on addresses (hash maps) may run differently each time\n");
}

}  // namespace sim
