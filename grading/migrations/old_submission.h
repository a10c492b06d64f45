// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns what an earlier release has stored about one submission into today's records and runs (old_store.h).

#ifndef RAFTLAB_GRADING_MIGRATIONS_OLD_SUBMISSION_H_
#define RAFTLAB_GRADING_MIGRATIONS_OLD_SUBMISSION_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/gradebook/store/log_records.h"
#include "grading/migrations/old_results.h"

namespace grading {

// Replaying the records gives exactly the receipts that counted in the old documents.
struct OldSubmission {
  std::string name;
  GradingLog entries;  // only those of this submission, with numbers of their own
  LogRecords records;
  std::vector<StoredResult> runs;  // one for each version
};

// `in_report` are the results that the student's report has.
absl::StatusOr<OldSubmission> ReadOldSubmission(const std::string& out_dir, const std::string& name,
                                                const std::vector<OldResult>& in_report);

}  // namespace grading

#endif  // RAFTLAB_GRADING_MIGRATIONS_OLD_SUBMISSION_H_
