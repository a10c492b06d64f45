// Part of Raftlab, under the MIT License (see LICENSE).
//
// The attempts of one student at one stage, in their order: each receipt of each result, and each
// commit in the history of a repository. They depend on no order of gradings.

#ifndef RAFTLAB_GRADING_GRADEBOOK_ATTEMPTS_H_
#define RAFTLAB_GRADING_GRADEBOOK_ATTEMPTS_H_

#include <optional>
#include <vector>

#include "grading/gradebook/policy/late_policy.h"
#include "grading/gradebook/policy/policy_rows.h"
#include "grading/gradebook/store/stored_result.h"

namespace grading {

struct Attempt {
  const StoredResult* result = nullptr;  // for a commit that is not graded, that of the last commit
  Receipt receipt;
  bool is_graded = true;
  std::optional<UnixTime> time;        // of the receipt, or as written
  const PolicyRow* written = nullptr;  // the row that has `time`
  size_t place = 0;                    // of the receipt's assignment, in the order of the semester
  bool is_for_later = false;           // it was made for a later assignment than the first attempt
  Commit dates = {};                   // from the newest history, if this is a commit

  bool is_commit() const { return !receipt.ref.empty(); }
};

// Returns the attempts from the first to the last. Those in an unknown order ascend by their points.
// They refer to `results`. REQUIRES: `results` is not empty, and all are of one stage.
std::vector<Attempt> AttemptsOf(const std::vector<StoredResult>& results,
                                const LatePolicyOfStudent& terms);

// The policy that all receipts of the results have. If they differ, today's policy holds.
LatePolicy PolicyOf(const std::vector<StoredResult>& results);

// Are both uploads to one assignment at Gradescope, where only one can be active?
bool AreInOneExport(const Attempt& a, const Attempt& b);

// Do the facts show that `later` came after `earlier`? REQUIRES: AttemptsOf() has this order.
bool IsKnownToFollow(const Attempt& later, const Attempt& earlier);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_ATTEMPTS_H_
