// Part of Raftlab, under the MIT License (see LICENSE).
//
// Shortens the warnings of g++ and clang to one line each.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_SOLUTION_COMPILER_WARNINGS_H_
#define RAFTLAB_RUNNER_SOLUTION_COMPILER_WARNINGS_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

namespace grading {

// Returns lines such as "raft/raft.cc:70: unused variable 'x' [-Wunused-variable]", each once. `own_path`
// turns a file of the output into the student's name for it, or into "" if it is not the student's.
std::vector<std::string> WarningLines(const std::string& output,
                                      absl::FunctionRef<std::string(const std::string&)> own_path);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_SOLUTION_COMPILER_WARNINGS_H_
