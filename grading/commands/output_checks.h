// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks, before anything is written, that an output does not take the place of the user's data.

#ifndef RAFTLAB_GRADING_COMMANDS_OUTPUT_CHECKS_H_
#define RAFTLAB_GRADING_COMMANDS_OUTPUT_CHECKS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"

namespace grading {

// Refuses a folder that has no grades yet, if it uses the name of one of their folders for other things.
absl::Status CheckFolderForGrades(const std::string& folder);

// The same for anonymous pages, which also must not replace real grades.
absl::Status CheckFolderForPages(const std::string& folder);

// Refuses an output file that would replace a table, a key or stored data of the grades, or one of the
// other inputs.
absl::Status CheckOutputFile(const std::string& option, const std::string& path,
                             const std::string& grades, std::vector<std::string> inputs);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_OUTPUT_CHECKS_H_
