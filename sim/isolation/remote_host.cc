// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/isolation/remote_host.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <new>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/check.h"
#include "sim/isolation/host_process.h"
#include "sim/isolation/memory_watch.h"
#include "sim/isolation/node_control.h"
#include "sim/rules.h"
#include "sim/scheduler.h"
#include "sim/world/processor.h"
#include "sim/world/signals.h"

namespace sim {
namespace {

// Limit on the FairClock for the answer to a frame. A node's own watchdogs act much earlier.
constexpr int kSilenceSeconds = run_rules::kRealTime.count(2);
// The same for a whole run. It applies only while the judge waits for a node.
constexpr int kMostRunSeconds = run_rules::kRealTime.count(1);
// This does not divide the period of a node's own alarm, so a node cannot sleep between the ticks.
constexpr absl::Duration kTick = absl::Milliseconds(730);
static_assert(kTick < FairClock::kLongestInterval);
constexpr int64_t kEndMillis = 10'000;
constexpr int kPipeBytes = 1 << 19;
constexpr size_t kMostPrintedBytes = size_t{64} << 10;
constexpr rlim_t kMostMemoryBytes = rlim_t{2} << 30;

// Only the verdict of a failure crosses the border, so a server cannot choose the rule.
const Rule& RuleOfProcess(Verdict verdict) {
  for (const Rule* rule : {&run_rules::kNoCrash, &run_rules::kNoHang, &run_rules::kNoDeadlock,
                           &run_rules::kResources}) {
    if (rule->verdict == verdict) return *rule;
  }
  return run_rules::kInterface;
}

void CloseFile(int* file) {
  if (*file >= 0) close(*file);
  *file = -1;
}

// Returns the last `most` bytes behind `*position`, and moves the position to the end of the file.
std::string ReadNewEnd(int file, off_t* position, off_t most) {
  struct stat about {};
  if (fstat(file, &about) != 0 || about.st_size <= *position) return "";
  const off_t from = std::max(*position, about.st_size - most);
  *position = about.st_size;
  std::string bytes(static_cast<size_t>(about.st_size - from), '\0');
  const ssize_t got = pread(file, bytes.data(), bytes.size(), from);
  bytes.resize(got > 0 ? static_cast<size_t>(got) : 0);
  return bytes;
}

// A node may name only the modules of the node host.
bool IsForeign(const Frame& frame) {
  return std::ranges::count(NodeHostModules(), frame.module) == 0;
}

void DropForeign(std::vector<Origin>* origins) {
  for (Origin& origin : *origins) {
    std::erase_if(origin.frames, IsForeign);
    if (IsForeign(origin.start)) origin.start = {};
  }
}

// Interrupts waits regularly, so that the judge can give up. This replaces the watchdog for blocked
// processes, because this process may wait for others.
void TickWhileWaiting() {
  struct sigaction action {};
  action.sa_handler = [](int) {};
  sigaction(SIGALRM, &action, nullptr);
  const itimerval timer{.it_interval = absl::ToTimeval(kTick), .it_value = absl::ToTimeval(kTick)};
  setitimer(ITIMER_REAL, &timer, nullptr);
  signal(SIGPIPE, SIG_IGN);
}

// The outputs of servers may need more memory than there is, which is not a framework fault.
// The hard limit leaves some memory for the report.
void LimitMemory() {
#if !defined(__SANITIZE_ADDRESS__)  // AddressSanitizer reserves terabytes of addresses
  rlimit limit{};
  getrlimit(RLIMIT_AS, &limit);
  limit.rlim_cur = std::min(kMostMemoryBytes, limit.rlim_max);
  setrlimit(RLIMIT_AS, &limit);
  std::set_new_handler([] {
    std::set_new_handler(nullptr);
    rlimit more{};
    getrlimit(RLIMIT_AS, &more);
    more.rlim_cur = more.rlim_max;
    setrlimit(RLIMIT_AS, &more);
    Fail(run_rules::kResources,
         absl::StrFormat("the judge needs more than %d MiB to hold the servers' output",
                         kMostMemoryBytes >> 20));
  });
#endif
}

// A run that already has a single processor (RunOptions::cpu) must not claim a second one.
int KeepOnOneProcessor() {
  const std::vector<int> usable = UsableProcessors();
  return usable.size() == 1 ? usable.front() : KeepOnFreeProcessor();
}

// Most processes of nodes use less than the 10 ms that ActivityOf can resolve. Their CPU clock is
// exact, and cheaper to read.
absl::Duration CpuOfHosted(int output_file) {
  const pid_t process = HostedProcess(output_file);
  clockid_t clock = 0;
  if (process == 0 || clock_getcpuclockid(process, &clock) != 0) return absl::ZeroDuration();
  return ReadKernelClock(clock);
}

}  // namespace

RemoteHost::RemoteHost(const HostOptions& options)
    : options_(options), cpu_(KeepOnOneProcessor()), ended_for_memory_(EndedForMemory()) {
  g_time_of_servers = [this] { return CpuOfNodes() + clock_.slept(); };
  RestCycleCounter();
  TickWhileWaiting();
  LimitMemory();
}

RemoteHost::~RemoteHost() {
  for (auto& [node, process] : processes_) PowerOff(node);
  g_time_of_servers = nullptr;
}

void RemoteHost::Boot(const BootImage& image) {
  Process& process = processes_[image.node];
  // Each life gets its own file. Otherwise it could read or measure the text of an earlier life.
  process.printed_file = memfd_create("raftlab-printed", MFD_CLOEXEC);
  int to[2];
  int from[2];
  int life[2];
  SIM_CHECK(pipe2(to, O_CLOEXEC) == 0 && pipe2(from, O_CLOEXEC) == 0 && pipe2(life, O_CLOEXEC) == 0,
            "no descriptors for another node");
  fcntl(from[1], F_SETPIPE_SZ, kPipeBytes);  // if refused, a frame takes more turns
  const int files[] = {to[0], from[1], process.printed_file, life[1]};
  SIM_CHECK(
      SendRequest(NodeHostSocket(), {.kind = NodeRequest::Kind::kNode, .cpu = cpu_}, files, 4),
      "the node host is gone");
  for (const int file : {to[0], from[1], life[1]}) close(file);
  process.to = to[1];
  process.from = from[0];
  process.life = life[0];
  out_.clear();
  WriteBoot({.image = image,
             .strategy = options_.strategy,
             .schedule = SeedOfStream(options_.source.seed, LifeStream(image, "schedule")),
             .random = SeedOfStream(options_.source.seed, LifeStream(image, "random")),
             .logging = options_.logging,
             .finds_races = options_.finds_races,
             .refill = races::CurrentRefill()},
            &out_);
  StepResult nothing;
  if (auto failure = Exchange(image.node, FrameKind::kDone)) {
    if (failure->rule == &run_rules::kInterface || failure->rule == &run_rules::kNoCrash)
      failure->rule = &run_rules::kLoads;
    Fail(*std::move(failure));
  }
  const absl::Status status = ReadDone(frame_, 0, &nothing);
  if (!status.ok()) FailForForgery(image.node, status);
}

void RemoteHost::PowerOff(NodeId node) {
  cpu_of_ended_ += CpuOfHosted(process(node).printed_file);
  CloseFile(&process(node).to);
  CloseFile(&process(node).from);
  CloseFile(&process(node).life);
  KeepPrinted(&process(node));
  CloseFile(&process(node).printed_file);
  process(node).printed_read = 0;
}

void RemoteHost::KeepPrinted(Process* process) {
  if (process->printed_file < 0) return;
  printed_ += ReadNewEnd(process->printed_file, &process->printed_read, kMostPrintedBytes);
  // Cutting only at twice the limit saves a copy in most steps.
  if (printed_.size() > 2 * kMostPrintedBytes)
    printed_.erase(0, printed_.size() - kMostPrintedBytes);
}

StepResult RemoteHost::Step(NodeId node, Nanos now, std::vector<Input> inputs) {
  out_.clear();
  WriteStep(now, inputs, &out_);
  CountAsSwitch();
  if (auto failure = Exchange(node, FrameKind::kDone)) Fail(*std::move(failure));
  // A report shows the last lines of all servers, so it needs their order. Other runs save the system call.
  if (options_.logging) KeepPrinted(&process(node));
  StepResult result;
  const absl::Status status = ReadDone(frame_, now, &result);
  if (!status.ok()) FailForForgery(node, status);
  for (Output& output : result.outputs) DropForeign(&output.origins);
  return result;
}

std::vector<FiberWait> RemoteHost::Waits(NodeId node) {
  // This is for a report. A node that does not answer is left out.
  if (process(node).to < 0) return {};
  out_.clear();
  WriteDescribe(&out_);
  std::vector<FiberWait> waits;
  if (Exchange(node, FrameKind::kWaits) || !ReadWaits(frame_, &waits).ok()) return {};
  for (FiberWait& wait : waits) wait.node = node;
  return waits;
}

std::string RemoteHost::TakePrinted() {
  for (auto& [node, process] : processes_) KeepPrinted(&process);
  return std::exchange(printed_, {});
}

std::optional<Failure> RemoteHost::Exchange(NodeId node, FrameKind kind) {
  silent_since_.reset();
  std::optional<Failure> failure = Send(node);
  if (!failure.has_value()) failure = Receive(node, kind);
  if (failure.has_value()) PowerOff(node);
  return failure;
}

std::optional<Failure> RemoteHost::Send(NodeId node) {
  std::string_view rest = out_;
  while (!rest.empty()) {
    const ssize_t sent = write(process(node).to, rest.data(), rest.size());
    if (sent < 0 && errno == EINTR) {
      if (auto failure = Silence(node, {process(node).to, POLLOUT, 0})) return failure;
      continue;
    }
    if (sent < 0) break;  // the node has ended or failed: its last frame is still to be read
    rest.remove_prefix(static_cast<size_t>(sent));
  }
  return std::nullopt;
}

std::optional<Failure> RemoteHost::ReceiveBytes(NodeId node, size_t bytes) {
  if (in_.size() < bytes) in_.resize(bytes);
  while (received_ < bytes) {
    const ssize_t got = read(process(node).from, &in_[received_], in_.size() - received_);
    if (got > 0) {
      received_ += static_cast<size_t>(got);
    } else if (got == 0 || errno != EINTR) {
      return End(node);
    } else if (auto failure = Silence(node, {process(node).from, POLLIN, 0})) {
      return failure;
    }
  }
  return std::nullopt;
}

std::optional<Failure> RemoteHost::Receive(NodeId node, FrameKind kind) {
  received_ = 0;
  if (auto failure = ReceiveBytes(node, kFrameHeaderBytes)) return failure;
  const FrameHeader header = ReadFrameHeader(in_);
  if (header.bytes > kMostFrameBytes) {
    return Forgery(node, absl::StrFormat("a frame of %d bytes is larger than %d", header.bytes,
                                         kMostFrameBytes));
  }
  const size_t whole = kFrameHeaderBytes + header.bytes;
  if (auto failure = ReceiveBytes(node, whole)) return failure;
  if (received_ > whole) {
    return Forgery(node, "more than one frame came where one was asked for");
  }
  frame_ = std::string_view(in_).substr(kFrameHeaderBytes, header.bytes);
  if (header.kind == FrameKind::kFailed) return WhatNodeSays(node);
  if (header.kind != kind) return Forgery(node, "a frame of another kind was expected");
  return std::nullopt;
}

Failure RemoteHost::WhatNodeSays(NodeId node) {
  Failure failure;
  const absl::Status status = ReadFailed(frame_, &failure);
  if (!status.ok()) return Forgery(node, std::string(status.message()));
  for (FiberWait& wait : failure.waits) wait.node = node;
  std::erase_if(failure.backtrace, IsForeign);
  DropForeign(&failure.misuse);
  // The process runs the student's code. It may only report a failure of its own.
  if (failure.verdict == Verdict::kPass || failure.verdict == Verdict::kSkip ||
      failure.verdict == Verdict::kFrameworkFault) {
    failure.message = absl::StrFormat("n%d's process ended the run: %s", node, failure.message);
    failure.verdict = run_rules::kInterface.verdict;
  }
  failure.rule = &RuleOfProcess(failure.verdict);
  return failure;
}

absl::Duration RemoteHost::CpuOfNodes() const {
  absl::Duration cpu = cpu_of_ended_;
  for (const auto& [node, process] : processes_) cpu += CpuOfHosted(process.printed_file);
  return cpu;
}

std::optional<Failure> RemoteHost::Silence(NodeId node, pollfd pipe) {
  Activity activity = ActivityOfHosted(process(node).printed_file);
  // A node that has answered since the tick sleeps only because it is the judge's turn. So the pipe
  // must be checked after the node's state.
  if (poll(&pipe, 1, 0) != 0) activity.is_runnable = true;
  activity.cpu = ReadKernelClock(CLOCK_PROCESS_CPUTIME_ID) + CpuOfNodes();
  const absl::Duration now = clock_.Advance(activity);
  if (!silent_since_.has_value()) silent_since_ = now;
  if (now > absl::Seconds(kMostRunSeconds)) {
    return FailureOf(
        run_rules::kRealTime,
        absl::StrFormat("the run has taken %d s of real time, and is now waiting for n%d's process",
                        kMostRunSeconds, node));
  }
  if (now - *silent_since_ < absl::Seconds(kSilenceSeconds)) return std::nullopt;
  return FailureOf(run_rules::kRealTime,
                   absl::StrFormat("n%d has not responded for %d s of real time: its process is "
                                   "blocked or in an infinite loop",
                                   node, kSilenceSeconds));
}

// The node's pipe is closed: the process has ended, or has closed the pipe itself.
Failure RemoteHost::End(NodeId node) {
  const auto sample = [&] { return ActivityOfHosted(process(node).printed_file); };
  if (!WaitFor(process(node).life, kEndMillis, sample)) {
    return Forgery(node, "it closed the descriptor and kept running");
  }
  int status = 0;
  if (read(process(node).life, &status, sizeof(status)) != sizeof(status)) {
    return {.verdict = Verdict::kFrameworkFault,
            .message = absl::StrFormat(
                "the node host has ended, or could not start a process for n%d", node)};
  }
  // The system call filter keeps the student's code from ending the process in this way.
  if (WIFEXITED(status)) {
    return {.verdict = Verdict::kFrameworkFault,
            .message =
                absl::StrFormat("n%d's process could not be locked down, and ended with status %d",
                                node, WEXITSTATUS(status)),
            .explanation = {.advice = "Its output says why."}};
  }
  // The filter also keeps a server from sending signals, and no fault raises these.
  for (const int from_outside : {SIGKILL, SIGTERM, SIGHUP, SIGINT, SIGQUIT}) {
    if (WTERMSIG(status) == from_outside) return Killed(node);
  }
  return FailureOf(
      run_rules::kNoCrash,
      absl::StrFormat(
          "n%d's process ended in the middle of the test: it was killed by signal %d, %s", node,
          WTERMSIG(status), strsignal(WTERMSIG(status))),
      {.advice = "A server must not exit."});
}

// A server can cause this end only by using too much memory.
Failure RemoteHost::Killed(NodeId node) const {
  if (EndedForMemory() > ended_for_memory_) {
    Failure failure =
        FailureOf(run_rules::kResources,
                  absl::StrFormat("the servers used more than %d MiB of memory in total",
                                  kMostServersBytes >> 20),
                  {.advice = absl::StrFormat("n%d's process used the most.", node)});
    failure.by_real_clock = true;
    return failure;
  }
  return {
      .verdict = Verdict::kFrameworkFault,
      .message = absl::StrFormat(
          "n%d's process was killed from outside: by the system (out of memory?) or by a person",
          node)};
}

Failure RemoteHost::Forgery(NodeId node, const std::string& why) {
  return FailureOf(run_rules::kInterface,
                   absl::StrFormat("n%d's process violates the judge's protocol: %s", node, why),
                   {.advice = absl::StrFormat(
                        "Only the given framework may write to its descriptor %d.", kFramesOut)});
}

// The node is off first, so that the report does not ask it anything.
void RemoteHost::FailForForgery(NodeId node, const absl::Status& why) {
  PowerOff(node);
  Fail(Forgery(node, std::string(why.message())));
}

}  // namespace sim
