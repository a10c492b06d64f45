// Part of Raftlab, under the MIT License (see LICENSE).
//
// Adapts the messages of g++ and clang for a student. The launcher colours them.

#ifndef RAFTLAB_RUNNER_SOLUTION_DIAGNOSTICS_H_
#define RAFTLAB_RUNNER_SOLUTION_DIAGNOSTICS_H_

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "runner/solution/plan.h"

namespace runner {

// Makes each path one that opens. It drops `unit_file`, which only includes the sources, and completes the
// paths of the precompiled header, which are relative to `framework`.
std::string ForStudent(const std::string& output, const std::string& unit_file,
                       const std::string& framework);

// The sections of cmake/machine_faults.ini.
enum class MachineTrouble { kKilled, kMemory, kDisk, kSystem };

// Does the output of a tool report one of these troubles?
bool ReportsTrouble(std::string_view output, std::initializer_list<MachineTrouble> troubles);

// The line of the first error.
std::optional<std::string> FirstError(const std::string& output);

// Cuts the output after its first error, and the code that the error quotes.
std::string UpToFirstError(const std::string& output);

// If the first error is labgob's about an incomplete description, returns one line that points to it.
std::optional<std::string> MissingFieldError(const Compilation& compiled, const Texts& texts,
                                             const DiskTree& tree);

// Returns lines such as "raft/raft.cc:70: unused variable 'x' [-Wunused-variable]", each once. `own_path`
// turns a file of the output into the student's name for it, or into "" if it is not the student's.
std::vector<std::string> WarningLines(const std::string& output,
                                      absl::FunctionRef<std::string(const std::string&)> own_path);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_DIAGNOSTICS_H_
