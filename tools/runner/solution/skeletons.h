// Part of Raftlab, under the MIT License (see LICENSE).
//
// Recognises a file that the student has not touched. Its stubs lose against the student's own
// definitions in another file (runner/solution/linking.h).

#ifndef RAFTLAB_RUNNER_SOLUTION_SKELETONS_H_
#define RAFTLAB_RUNNER_SOLUTION_SKELETONS_H_

#include <set>
#include <string>
#include <vector>

#include "runner/solution/source_tree.h"

namespace runner {

// Returns those of the `listed` sources that are a part of their skeleton in `tree`.
std::set<std::string> FindUntouched(const Texts& texts, const std::vector<std::string>& listed,
                                    const std::string& tree);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_SKELETONS_H_
