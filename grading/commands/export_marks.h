// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab export marks` writes the sheets that graders fill in (docs/marks.md). It never changes a sheet,
// because a grader may have it open. Work that has no row yet gets one in a new sheet.

#ifndef RAFTLAB_GRADING_COMMANDS_EXPORT_MARKS_H_
#define RAFTLAB_GRADING_COMMANDS_EXPORT_MARKS_H_

#include <vector>

#include "absl/status/status.h"
#include "grading/commands.h"
#include "grading/gradebook/marks/mark_sheets.h"
#include "grading/gradebook/semester.h"

namespace grading {

// `rows` are those of the sheets that are there.
absl::Status ExportMarks(const ExportOptions& options, const Semester& semester,
                         const std::vector<MarkRow>& rows);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_EXPORT_MARKS_H_
