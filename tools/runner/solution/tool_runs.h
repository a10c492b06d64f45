// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs compilers and binutils without a sandbox, for a student's own files.

#ifndef RAFTLAB_RUNNER_SOLUTION_TOOL_RUNS_H_
#define RAFTLAB_RUNNER_SOLUTION_TOOL_RUNS_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

namespace runner {

using ToolCommand = std::vector<std::string>;

struct ToolRun {
  std::string failure;      // "ended with exit code 1"; empty after a success
  std::string output;       // with the errors
  bool was_killed = false;  // by a signal
};

// Runs the commands in their order, `jobs` at a time. `on_start` and `on_end` get a command's index. After
// the first failure, no further command starts. An error is an interrupt, or a process that cannot start.
absl::Status RunTools(const std::vector<ToolCommand>& commands, int jobs,
                      absl::FunctionRef<void(size_t)> on_start,
                      absl::FunctionRef<absl::Status(size_t, ToolRun)> on_end);

absl::StatusOr<ToolRun> RunTool(const ToolCommand& command);

// For a command that can only fail through a fault of the machine.
absl::StatusOr<std::string> OutputOfTool(const ToolCommand& command);

// The number of compilers that may run at once. The launcher decides it.
int CompilerJobs();

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_TOOL_RUNS_H_
