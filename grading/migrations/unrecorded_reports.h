// Part of Raftlab, under the MIT License (see LICENSE).
//
// Releases up to 0.22.0 kept no digests of their reports (runner/system/generated_files.h), so nothing
// shows whether somebody has edited one.

#ifndef RAFTLAB_GRADING_MIGRATIONS_UNRECORDED_REPORTS_H_
#define RAFTLAB_GRADING_MIGRATIONS_UNRECORDED_REPORTS_H_

#include <string>

#include "absl/status/status.h"

namespace grading {

// Copies such reports to originals/reports/, and then lets Raftlab replace them. It may be repeated
// after an interruption, and does nothing in a new folder or in one of this release.
absl::Status KeepUnrecordedReports(const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_UNRECORDED_REPORTS_H_
