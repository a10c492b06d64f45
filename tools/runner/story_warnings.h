// Part of Raftlab, under the MIT License (see LICENSE).
//
// The compiler's warnings that may explain a failure, because they are inside a function of its story.

#ifndef RAFTLAB_RUNNER_STORY_WARNINGS_H_
#define RAFTLAB_RUNNER_STORY_WARNINGS_H_

#include <string>
#include <vector>

#include "runner/solution/source_tree.h"

namespace grading {

// Returns a row for each of the first few such warnings. `warnings` are from WarningsAtHome(). A function
// belongs to the story if the reader sees its name or one of its lines there.
std::string WarningRowsFor(const std::string& story, const std::vector<std::string>& warnings,
                           const Texts& files);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_STORY_WARNINGS_H_
