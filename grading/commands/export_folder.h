// Part of Raftlab, under the MIT License (see LICENSE).
//
// The formats of `./lab export` that are folders: all, jplag, dolos, and marks (export_marks.h).

#ifndef RAFTLAB_GRADING_COMMANDS_EXPORT_FOLDER_H_
#define RAFTLAB_GRADING_COMMANDS_EXPORT_FOLDER_H_

#include <string>

#include "absl/status/status.h"
#include "grading/commands.h"
#include "grading/gradebook/semester.h"
#include "grading/reports/exports/columns.h"

namespace grading {

bool IsFolderFormat(const std::string& format);

// `grades` were counted from `store`. They may get more remarks.
absl::Status ExportFolder(const ExportOptions& options, const Site& site, const Course& course,
                          const Store& store, const ColumnWishes& wishes, Semester* semester);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_EXPORT_FOLDER_H_
