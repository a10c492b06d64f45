// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tells the archive of a whole class from that of one student, and unpacks the first kind.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_UNPACK_H_
#define RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_UNPACK_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/tables/text.h"

namespace grading {

// If `path` is an archive that a course platform has made (downloads.h), unpacks it below `folder`
// and returns the new folder. Each entry that stays out gets a remark. For a student's archive, and
// for any other path, returns `path`. `editable` lists the files that students edit.
//
// An error is a sentence: the download is damaged, or the archive has the work of several students
// in an unknown form.
absl::StatusOr<std::string> UnpackDownload(const std::string& path, const std::string& folder,
                                           const std::vector<std::string>& editable,
                                           Remarks* remarks);

// Is the file a zip that a platform has made of several students' work?
bool IsZippedDownload(const std::string& path);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_ENTRIES_UNPACK_H_
