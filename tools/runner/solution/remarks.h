// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a student should know about a plan. Each remark is one line of whole sentences.

#ifndef RAFTLAB_RUNNER_SOLUTION_REMARKS_H_
#define RAFTLAB_RUNNER_SOLUTION_REMARKS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/solution/local_compiler.h"
#include "runner/solution/plan.h"

namespace runner {

// A plan with all that it was made from.
struct LocalBuild {
  const PlanInput& input;
  const Plan& plan;
  LocalCompiler* compiler;
};

// The sources that the servers do without.
struct UnlinkedSources {
  std::vector<Unit> usable;  // they fit beside the linked ones, so an own test may call them
  // Names each function with two definitions, and each source that does not compile.
  std::vector<std::string> remarks;
  // The same for rivals that only their file names tell apart. A command prints these last.
  std::vector<std::string> ties;
};
absl::StatusOr<UnlinkedSources> LookAtUnlinked(const LocalBuild& build);

// Says why the plan has no library. It names the lines of rival definitions.
std::string WhyNotBuilt(const LocalBuild& build);

// Names the sources of the tree that no plan compiles. One of them may have a missing function.
std::vector<std::string> UncompiledSources(SourceTree* tree, const PlanInput& input);

// Names each file that the compiler has read here, but that a grader will not have. `framework` is the tree
// with the given files, and `our_folders` are all other places of Raftlab's own headers.
absl::StatusOr<std::vector<std::string>> MissingAtGrader(
    const LocalBuild& build, const DiskTree& tree, const std::string& framework,
    const std::vector<std::string>& our_folders);

// Names those of the solution's files that only the zip of `./lab submit` has, and no commit.
std::vector<std::string> MissingInGit(const std::string& top,
                                      const std::vector<std::string>& files);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_REMARKS_H_
