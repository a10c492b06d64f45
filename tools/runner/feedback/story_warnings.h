// Part of Raftlab, under the MIT License (see LICENSE).
//
// The compiler's warnings that may explain a failure, because they are inside a function of its story.

#ifndef RAFTLAB_RUNNER_FEEDBACK_STORY_WARNINGS_H_
#define RAFTLAB_RUNNER_FEEDBACK_STORY_WARNINGS_H_

#include <string>
#include <vector>

#include "runner/results/results.h"
#include "runner/solution/source_tree.h"

namespace runner {

// Returns a row for each of the first few such warnings. `warnings` are from LocalWarnings(). A function
// belongs to the story if it handles one of its events, or has a line of an event or of the run's findings.
std::string WarningRowsFor(const Run& run, const std::vector<sim::StoryEvent>& story,
                           const std::vector<std::string>& warnings, const Texts& files);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_FEEDBACK_STORY_WARNINGS_H_
