// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/isolation/node_process.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <dlfcn.h>
#include <poll.h>
#include <sys/prctl.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/check.h"
#include "sim/clock.h"
#include "sim/failed_asserts.h"
#include "sim/isolation/frames.h"
#include "sim/isolation/node_control.h"
#include "sim/machine.h"
#include "sim/races/misuse.h"
#include "sim/rules.h"
#include "sim/system_random.h"
#include "sim/warning_outputs.h"
#include "sim/world/signals.h"

namespace sim {
namespace {

using ProgramFunction = void(const BootImage&);

bool g_waiting = false;  // for the judge to send or to read a frame

// Waits until the judge ends this process.
[[noreturn]] void WaitForTheEnd() {
  g_waiting = true;
  while (true) ppoll(nullptr, 0, nullptr, nullptr);
}

void SendFrame(std::string_view bytes) {
  g_waiting = true;  // until the next frame has arrived
  while (!bytes.empty()) {
    const ssize_t sent = write(kFramesOut, bytes.data(), bytes.size());
    if (sent < 0 && errno == EINTR) continue;
    if (sent <= 0) WaitForTheEnd();
    bytes.remove_prefix(static_cast<size_t>(sent));
  }
}

[[noreturn]] void SendFailure(Failure failure) {
  SetFailureHandler([](const Failure&) { WaitForTheEnd(); });
  std::fflush(stdout);
  std::string frame;
  failure.misuse = races::ToldMisuse();
  failure.warnings = FailedAsserts();
  // A program seldom expects a refusal. So a failure in the same step is most likely its result.
  const std::vector<Warning> refusals = TakeRefusalWarnings();
  for (const Warning& refusal : refusals) AddWarningOnce(refusal, &failure.warnings);
  if (!refusals.empty()) failure.explanation.Advise("Just before, " + refusals.back().text);
  WriteFailed(failure, &frame);
  SendFrame(frame);
  WaitForTheEnd();
}

// Reads the judge's frames one by one.
class FrameReader {
 public:
  // Returns the frame's kind. `*frame` is its body, valid until the next call.
  FrameKind Next(std::string_view* frame) {
    received_ = 0;
    ReceiveUpTo(kFrameHeaderBytes);
    const FrameHeader header = ReadFrameHeader(buffer_);
    ReceiveUpTo(kFrameHeaderBytes + header.bytes);
    *frame = std::string_view(buffer_).substr(kFrameHeaderBytes, header.bytes);
    return header.kind;
  }

 private:
  // May read more than `bytes`. The judge sends one frame and waits, so all bytes belong to it.
  void ReceiveUpTo(size_t bytes) {
    if (buffer_.size() < bytes) buffer_.resize(bytes);
    g_waiting = true;
    while (received_ < bytes) {
      const ssize_t got = read(kFramesIn, &buffer_[received_], buffer_.size() - received_);
      if (got == 0 || (got < 0 && errno != EINTR)) WaitForTheEnd();
      if (got > 0) received_ += static_cast<size_t>(got);
    }
    g_waiting = false;
  }

  std::string buffer_ = std::string(1 << 12, '\0');  // never shrinks, because growing clears memory
  size_t received_ = 0;
};

ProgramFunction* LoadProgram(const std::string& library) {
  void* handle = dlopen(library.c_str(), RTLD_NOW | RTLD_LOCAL);
  void* program = handle != nullptr ? dlsym(handle, kProgramName) : nullptr;
  if (program == nullptr) {
    const char* why = dlerror();
    Fail(run_rules::kInterface, absl::StrCat("the server's program cannot be loaded: ",
                                             why != nullptr ? why : "it is empty"));
  }
  return reinterpret_cast<ProgramFunction*>(program);
}

// One life of one node.
class Node {
 public:
  Node(const BootFrame& boot, ProgramFunction* program)
      : machine_(boot.image.node, Strategy(boot.strategy, Choices(boot.schedule)),
                 Choices(boot.random)) {
    machine_.set_logging(boot.logging);
    machine_.set_finds_races(boot.finds_races);
    races::SetRefill(boot.refill);
    machine_.Boot(program, boot.image);
  }

  void Answer(FrameKind kind, std::string_view frame) {
    out_.clear();
    if (kind == FrameKind::kDescribe) {
      WriteWaits(machine_.Waits(), &out_);
    } else {
      Nanos now = 0;
      std::vector<Input> inputs;
      Check(kind == FrameKind::kStep ? ReadStep(frame, &now, &inputs)
                                     : absl::InvalidArgumentError("no such frame"));
      SetWorldTime(now);
      StepResult result = machine_.Step(now, std::move(inputs));
      for (const Warning& refusal : TakeRefusalWarnings()) {
        result.outputs.push_back(OutputOfWarning(refusal, result.clock));
      }
      std::fflush(stdout);
      WriteDone(result, &out_);
    }
    SendFrame(out_);
  }

  static void Check(const absl::Status& status) {
    SIM_CHECK(status.ok(), std::string(status.message()));
  }

 private:
  Machine machine_;
  std::string out_;
};

}  // namespace

void LiveAsNode(const std::string& library, const Lockdown& lockdown) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  LimitProcess();
  InstallSignalHandlers();
  SetNodeProcess(&g_waiting);
  SetFailureHandler(SendFailure);
  EnterWorld();
  FrameReader frames;
  std::string_view frame;
  BootFrame boot;
  const FrameKind kind = frames.Next(&frame);
  Node::Check(kind == FrameKind::kBoot ? ReadBoot(frame, &boot)
                                       : absl::InvalidArgumentError("the first frame boots"));

  // A report shows the last lines, so stdout must not fall behind the unbuffered stderr.
  static char line[BUFSIZ];
  if (boot.logging) setvbuf(stdout, line, _IOLBF, sizeof(line));

  PutInForce(lockdown.loading);
  BeginLoading(boot.random);
  ProgramFunction* program = LoadProgram(library);
  EndLoading();
  // The library may have opened files that reveal the system's clocks or counters.
  for (int file = kFramesOut + 1; file < kMostFiles; ++file) close(file);
  PutInForce(lockdown.running);

  Node node(boot, program);
  std::string done;
  WriteDone({}, &done);
  SendFrame(done);
  while (true) {
    const FrameKind next = frames.Next(&frame);
    node.Answer(next, frame);
  }
}

}  // namespace sim
