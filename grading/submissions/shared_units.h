// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides which given sources compile to the same object with and without a submission's files.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_SHARED_UNITS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_SHARED_UNITS_H_

#include <map>

#include "runner/solution/plan.h"

namespace grading {

// A unit that is compiled once for all submissions, in a folder that has only our own files.
struct SharedUnit {
  Texts files;                // all that its compiler sees
  bool is_reference = false;  // its sources are not among the submission's
};

// The sources of `input.sdk` that read no file of the submission. `given` has the texts of GivenFiles().
std::map<Unit, SharedUnit> FindSharedUnits(const PlanInput& input, const Texts& given);

// The given headers are the same in each lab, so a unit that sees only these is shared between labs, too.
Texts WithGivenHeaders(Texts files, const Texts& given);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_SHARED_UNITS_H_
