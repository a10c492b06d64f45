// Part of Raftlab, under the MIT License (see LICENSE).
//
//   raftlab_solution BUILD LAB [--covered]
//
// The step of each build that makes a lab's servers from the student's files (local_build.h).

#include <string>
#include <vector>

#include "command_line/last_resort.h"
#include "runner/results/terminal.h"
#include "runner/solution/local_build.h"
#include "runner/system/process.h"

int main(int argc, char** argv) {
  command_line::InstallLastResort();
  const std::vector<std::string> words(argv + 1, argv + argc);
  const bool is_covered = words.size() == 3 && words[2] == "--covered";
  if (words.size() != 2 && !is_covered) {
    return runner::Complain(
        absl::InvalidArgumentError("type raftlab_solution BUILD LAB [--covered]."));
  }
  runner::CatchInterrupts();  // so that the compilers end, too
  const runner::LocalLab local = {.build = words[0], .lab = words[1]};
  const absl::StatusOr<bool> is_built =
      is_covered ? runner::BuildCoveredLocally(local) : runner::BuildLocally(local);
  if (runner::InterruptSignal() != 0) return runner::kInterrupted + runner::InterruptSignal();
  if (!is_built.ok()) return runner::Complain(is_built.status());
  return *is_built ? runner::kPassed : runner::kFailed;
}
