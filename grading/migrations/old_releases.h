// Part of Raftlab, under the MIT License (see LICENSE).
//
// Facts that a grades folder does not record, and that follow from the release which wrote it.

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_RELEASES_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_RELEASES_H_

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "grading/gradebook/store/settings.h"
#include "grading/gradebook/store/store.h"

namespace grading {

// Up to 0.13, the grader always guessed, and took no file outside of the lab's folder. So the same upload may
// have other files today. `guessed_digest` is the digest that those releases give it before the build.
bool IsUploadOfOldIntake(const StoredResult& stored, const StoredResult& result,
                         const std::string& guessed_digest);

// Up to 0.17.0, each release had one order of free days. Returns that of the release which wrote the gradebook, or
// nothing if only a recount can tell. REQUIRES: the store has its results and its gradebook.
absl::StatusOr<std::optional<FreeDaysOrder>> UnrecordedFreeDaysOrder(const std::string& out_dir,
                                                                     const Store& store);

// The order that reproduces the stored free days of the most students.
FreeDaysOrder RecountedFreeDaysOrder(const Store& store,
                                     absl::FunctionRef<ClassGrades(FreeDaysOrder)> count);

// Reads raftlab-settings-1. Returns nothing for any other text.
std::optional<FolderSettings> ReadFirstSettings(const std::string& text);

// Up to 0.22.0, a folder recorded only the offsets of its zone. They identify it unless it has summer time.
// Returns "" if the machine's zone will do.
absl::StatusOr<std::string> ZoneOfOffsets(const std::string& offsets, bool has_dates);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_RELEASES_H_
