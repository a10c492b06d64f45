// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/tool_runs.h"

#include <cstdio>
#include <cstdlib>
#include <list>
#include <sched.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

struct RunningTool {
  size_t index;
  Child child;
  std::string output = {};
};

absl::StatusOr<Child> StartTool(const ToolCommand& command) {
  return Child::Start([&command] {
    dup2(STDOUT_FILENO, STDERR_FILENO);
    UsePlainLocale();  // the build looks for the word "error" in the output
    const absl::Status failure = Exec(command);
    dprintf(STDERR_FILENO, "%s\n", std::string(failure.message()).c_str());
    return 127;
  });
}

}  // namespace

absl::Status RunTools(const std::vector<ToolCommand>& commands, int jobs,
                      absl::FunctionRef<void(size_t)> on_start,
                      absl::FunctionRef<absl::Status(size_t, ToolRun)> on_end) {
  constexpr absl::Duration kRound = absl::Milliseconds(40);  // for one look at each tool
  std::list<RunningTool> running;
  size_t next = 0;
  while (next < commands.size() || !running.empty()) {
    if (InterruptSignal() != 0) return absl::CancelledError("was interrupted");
    if (next < commands.size() && std::ssize(running) < jobs) {
      on_start(next);
      ASSIGN_OR_RETURN(Child child, StartTool(commands[next]));
      running.push_back({next++, std::move(child)});
      continue;
    }
    RunningTool& tool = running.front();
    if (tool.child.Wait(kRound / running.size(), false, &tool.output) != Child::Event::kEnd) {
      running.splice(running.end(), running, running.begin());
      continue;
    }
    ToolRun run = {.failure = tool.child.Reap(), .output = std::move(tool.output)};
    run.was_killed = tool.child.was_killed();
    if (!run.failure.empty()) next = commands.size();
    RETURN_IF_ERROR(on_end(tool.index, std::move(run)));
    running.pop_front();
  }
  return absl::OkStatus();
}

absl::StatusOr<ToolRun> RunTool(const ToolCommand& command) {
  ToolRun result;
  const auto keep = [&result](size_t /*index*/, ToolRun run) {
    result = std::move(run);
    return absl::OkStatus();
  };
  RETURN_IF_ERROR(RunTools(
      {command}, 1, [](size_t /*index*/) {}, keep));
  return result;
}

absl::StatusOr<std::string> OutputOfTool(const ToolCommand& command) {
  ASSIGN_OR_RETURN(ToolRun run, RunTool(command));
  if (run.failure.empty()) return std::move(run.output);
  return absl::InternalError(absl::StrCat(command[0], " ", run.failure, ": ", run.output));
}

int CompilerJobs() {
  int jobs = 0;
  const char* const wish = std::getenv("CMAKE_BUILD_PARALLEL_LEVEL");
  if (wish != nullptr && absl::SimpleAtoi(wish, &jobs) && jobs > 0) return jobs;
  cpu_set_t cores;
  return sched_getaffinity(0, sizeof(cores), &cores) == 0 ? CPU_COUNT(&cores) : 1;
}

}  // namespace runner
