// Part of Raftlab, under the MIT License (see LICENSE).
//
// All students of a stage must get their points in the same way (docs/points.md). So a folder of
// grades remembers the way of each stage.

#ifndef RAFTLAB_GRADING_TERM_WAY_OF_COUNTING_H_
#define RAFTLAB_GRADING_TERM_WAY_OF_COUNTING_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/term/store.h"
#include "runner/catalog.h"

namespace grading {

// Returns the way of each stage of the catalog. It is the first of these: `asked`, the course's, the
// stored one, and counting by share.
absl::StatusOr<Countings> ChooseCountings(const Catalog& catalog, const std::string& asked,
                                          const Store& store);

void RememberCountings(const Countings& countings, ClassGrades* settings);

// Returns a remark for each stage that has grades of several ways.
Remarks RemarksOnMixedCounting(const ClassGrades& grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_WAY_OF_COUNTING_H_
