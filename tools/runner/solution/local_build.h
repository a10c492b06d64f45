// Part of Raftlab, under the MIT License (see LICENSE).
//
// Builds a lab's solution in the student's own build folder. CMake writes the file BUILD/LAB/request.json
// with the compiler and the places (cmake/solution.cmake), and each build then calls BuildLocally().

#ifndef RAFTLAB_RUNNER_SOLUTION_LOCAL_BUILD_H_
#define RAFTLAB_RUNNER_SOLUTION_LOCAL_BUILD_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace runner {

// A lab in a build folder.
struct LocalLab {
  std::string build;
  std::string lab;  // "raft"

  std::string PathOf(const std::string& name) const { return build + "/" + lab + "/" + name; }
};

// Both print the compiler's messages, and return false if the solution does not build, here or at a
// grader. They write files into BUILD/LAB/, and leave a file alone if it would not change.
//
// The first one writes the servers' library, and all that the test programs link (local_outputs.h).
absl::StatusOr<bool> BuildLocally(const LocalLab& local);
// The second one writes covered.o, which counts its lines for `./lab test --coverage`.
absl::StatusOr<bool> BuildCoveredLocally(const LocalLab& local);

// By each given source of the lab that the installed package has compiled, its archive.
std::map<std::string, std::string> ReadySources(const LocalLab& local);

// What the student should know about the last build, such as a file that no commit would have.
std::vector<std::string> RemarksOnLastBuild(const LocalLab& local);

// Names each pair of rival sources of which nothing identifies the real one, and says which one was used.
std::vector<std::string> LocalTies(const LocalLab& local);

// The compiler's warnings about the files of the last build, also if it has compiled nothing:
// "raft/raft.cc:70: declaration of 'log' shadows a member [-Wshadow]".
std::vector<std::string> LocalWarnings(const LocalLab& local);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_LOCAL_BUILD_H_
