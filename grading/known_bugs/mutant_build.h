// Part of Raftlab, under the MIT License (see LICENSE).
//
// Builds the shared object of a mutant or control, as CMake builds that of the lab (raftlab_lab()
// in cmake/raftlab.cmake). Compiles the changed files, and links them with the lab's other objects.
// The result stays under BUILD/mutants/ until one of its inputs changes.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_MUTANT_BUILD_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_MUTANT_BUILD_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/known_bugs/mutant.h"
#include "runner/catalog.h"

namespace grading {

struct MutantBuild {
  std::string library;        // empty if there is none
  std::string digest;         // of all inputs of the library
  std::string changed_lines;  // one in each line: "raft/election.cc:54 + return;"
  std::string problem;        // if there is none: "does not apply", "does not compile"
  std::string output;         // of the edits or the compiler, if there is a problem
  bool sanitized = false;     // sanitizers need unlimited address space
};

// An error is ours: a full disk, a build that lacks the target, or an interrupt (Cancelled).
absl::StatusOr<MutantBuild> BuildMutant(const Mutant& mutant, const Lab& lab, const Site& site);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_MUTANT_BUILD_H_
