// Part of Raftlab, under the MIT License (see LICENSE).
//
// Files whose names Raftlab chooses, in a folder where the user may have files too. Raftlab replaces
// such a file only if a record has the digest of its content. Any other file is the user's: it gets
// a free name such as grades.kept.csv first, and a notice on standard error says so.
//
// The record gets the new digest before the file changes, and keeps the present one. So it fits the
// file wherever a command is killed. A lost or damaged record only causes a needless copy.
//
// Only one thread or process at a time may use a record.

#ifndef RAFTLAB_RUNNER_SYSTEM_GENERATED_FILES_H_
#define RAFTLAB_RUNNER_SYSTEM_GENERATED_FILES_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace runner {

// The usual record of a file, which is a hidden file in the same folder.
std::string RecordBeside(const std::string& path);

// WriteReport(), with the usual record.
absl::Status WriteGenerated(const std::string& path, std::string_view text);

// Removes the file, unless it is the user's.
absl::Status RemoveGenerated(const std::string& path);

// For a file that the caller will replace by `text`.
absl::Status PrepareToReplace(const std::string& record, const std::string& path,
                              std::string_view text);

// Records the file's present content as Raftlab's. The file may be absent.
absl::Status AdoptFile(const std::string& record, const std::string& path);

// Does the usual record have any digest for this file?
absl::StatusOr<bool> IsRecorded(const std::string& path);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_GENERATED_FILES_H_
