// Part of Raftlab, under the MIT License (see LICENSE).
//
// The skeletons that the students have got. Only handout/ can cut a skeleton to a stage, and that costs
// more than a whole export. So received/skeletons.json keeps them. They stay after an upgrade, as they do
// in the students' folders.

#ifndef RAFTLAB_GRADING_SKELETONS_H_
#define RAFTLAB_GRADING_SKELETONS_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/reports/graded_source.h"
#include "runner/catalog.h"

namespace grading {

// Returns the skeleton of the last stage of each assignment that has begun. It writes nothing.
absl::StatusOr<Skeletons> ReadSkeletons(const Site& site, const Course& course,
                                        const ClassGrades& grades, const std::string& out_dir);

absl::Status KeepSkeletons(const Skeletons& skeletons, const Course& course,
                           const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SKELETONS_H_
