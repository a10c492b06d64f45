// Part of Raftlab, under the MIT License (see LICENSE).
//
// Files that one of several concurrent processes creates for all of them. A file appears complete or not at all,
// and if its creator dies, another process takes over.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILE_SHARED_FILES_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILE_SHARED_FILES_H_

#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

namespace grading {

// Calls `create`, unless the file exists or another process is creating it. Never waits. If `create` forks,
// the child keeps the claim until it ends.
absl::Status ClaimSharedFile(const std::string& path, absl::FunctionRef<absl::Status()> create);

// REQUIRES: this process has claimed the file.
absl::Status PublishSharedFile(const std::string& path, std::string_view content);

// Returns when `copy` exists, whichever process has made it. All users may read it.
absl::Status CopyOnce(const std::string& original, const std::string& copy);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILE_SHARED_FILES_H_
