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
    return grading::Complain(
        absl::InvalidArgumentError("type raftlab_solution BUILD LAB [--covered]."));
  }
  grading::CatchInterrupts();  // so that the compilers end, too
  const grading::LocalLab local = {.build = words[0], .lab = words[1]};
  const absl::StatusOr<bool> is_built =
      is_covered ? grading::BuildCoveredLocally(local) : grading::BuildLocally(local);
  if (grading::InterruptSignal() != 0) return grading::kInterrupted + grading::InterruptSignal();
  if (!is_built.ok()) return grading::Complain(is_built.status());
  return *is_built ? grading::kPassed : grading::kFailed;
}
