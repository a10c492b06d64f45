// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the submissions that consist mostly of our reference solution. The result is only for the staff:
// it is not stored, and changes no grade and no student's report.

#ifndef RAFTLAB_GRADING_REFERENCE_COPIES_H_
#define RAFTLAB_GRADING_REFERENCE_COPIES_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/gradebook/store/store.h"
#include "grading/reports/class_summary.h"

namespace grading {

absl::StatusOr<ReferenceCopies> FindReferenceCopies(const ClassGrades& grades, const Store& store,
                                                    const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REFERENCE_COPIES_H_
