// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reports can be written again, but received work must survive a kill and a power cut.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_DURABLE_FILES_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_DURABLE_FILES_H_

#include <filesystem>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"

namespace grading {

// Replaces the file atomically. REQUIRES: `path` begins with `out_dir`.
absl::Status WriteDurably(const std::string& out_dir, const std::filesystem::path& path,
                          std::string_view text);

// The error for a stored file that is damaged or has an unknown format.
absl::Status UnreadableFile(const std::string& path, absl::string_view why);

// Removes the temporary files that killed commands have left in a grades folder. They are harmless,
// so a failure is no error. REQUIRES: the caller has the folder to itself.
void RemoveTemporaryFiles(const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_DURABLE_FILES_H_
