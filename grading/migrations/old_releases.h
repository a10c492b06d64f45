// Part of Raftlab, under the MIT License (see LICENSE).
//
// Facts that a grades folder does not record, and that follow from the release which wrote it.

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_RELEASES_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_RELEASES_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/term/stored_result.h"

namespace grading {

// Is a Grade::framework of this version or a later one? The first releases stored no version.
bool IsReleaseSince(const std::string& framework, int major, int minor);

// Up to 0.13, the grader always guessed, and took no file outside of the lab's folder. So the same upload may
// have other files today. `guessed_digest` is the digest that those releases give it before the build.
bool IsUploadOfOldIntake(const StoredResult& stored, const StoredResult& result,
                         const std::string& guessed_digest);

// Up to 0.17.0, each release had one order of free days. Returns its name, or "" if only a recount can tell.
// `releases` have run the folder's tests.
absl::StatusOr<std::string> UnrecordedFreeDaysOrder(const std::string& out_dir,
                                                    const std::vector<std::string>& releases);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_RELEASES_H_
