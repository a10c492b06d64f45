// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs a command to its end under limits. No process of the command outlives it, and only a limited
// part of its output is kept.

#ifndef RAFTLAB_RUNNER_SYSTEM_RUN_LIMITED_H_
#define RAFTLAB_RUNNER_SYSTEM_RUN_LIMITED_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/system/sandbox.h"

namespace runner {

struct LimitedRun {
  std::string end;    // "", "ended with exit code 1", "was killed by signal 11 (...)"
  std::string limit;  // "", "used up its 60 s of CPU time"; `end` then only tells how it died
  std::string output;
  bool output_cut = false;
  double cpu_seconds = 0;  // of all its processes

  bool ok() const { return end.empty() && limit.empty(); }
  const std::string& Why() const { return limit.empty() ? end : limit; }
};

enum class Streams { kOutputAndErrors, kOutput };  // the streams to keep; others are dropped

// Runs `command`, found in PATH, with an empty standard input and no other descriptor of this
// process. Enforces the limits on output and on wall-clock time, which excludes waiting for a
// processor (sim::FairClock). The command itself sets the other limits (Sandbox::Command). An error
// means that no process could start, or an interrupt (Cancelled).
absl::StatusOr<LimitedRun> RunLimited(const std::vector<std::string>& command,
                                      const SandboxLimits& limits,
                                      Streams streams = Streams::kOutputAndErrors);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_RUN_LIMITED_H_
