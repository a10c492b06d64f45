// Part of Raftlab, under the MIT License (see LICENSE).
//
// A student edits the same few sources again and again. Each of these gets an object of its own, so that
// the next edit compiles nothing else.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_SOLUTION_RECENT_EDITS_H_
#define RAFTLAB_RUNNER_SOLUTION_RECENT_EDITS_H_

#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "runner/solution/source_tree.h"

namespace grading {

// Compares the sources of the lab with those in the file `record`, and updates that file. Returns the
// sources that are new or have changed, and those of the last edits before.
absl::StatusOr<std::set<std::string>> NoteEdits(const std::string& record, const std::string& lab,
                                                const Texts& texts);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_SOLUTION_RECENT_EDITS_H_
