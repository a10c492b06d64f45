// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides which sources compile to the same object without the other files of a submission.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILE_SHARED_UNITS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILE_SHARED_UNITS_H_

#include <map>
#include <string>

#include "grading/model/runner_names.h"
#include "runner/solution/plan.h"

namespace grading {

// A unit that is compiled in a folder of its own, and only once for all builds with these files.
struct SharedUnit {
  Texts files;                // all that its compiler sees
  bool is_reference = false;  // its sources are not among the submission's
  std::string lab = {};       // its folder, if the files are a student's
};

// The sources of `input.source_set` that read no file of the submission. `given` has the texts of GivenFiles().
std::map<Unit, SharedUnit> FindSharedUnits(const PlanInput& input, const Texts& given);

// By the folder of each student's lab below the one that is built, such as raft/: what its units see. An unchanged Raft
// is thus compiled once for all later stages.
std::map<std::string, SharedUnit> FindLabsBelow(const PlanInput& input, const Texts& given);

// The given headers are the same in each lab, so a unit that sees only these is shared between labs, too.
Texts WithGivenHeaders(Texts files, const Texts& given);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILE_SHARED_UNITS_H_
