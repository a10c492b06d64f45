// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the entries of the log (grading_log.h) have brought for one submission. It is all in the folder
// received/SUBMISSION, so the parts of a plan never write the same file:
//
//   receipts.json             the records, in the order in which they were written
//   STAGE-DIGEST/files/       the files of one version
//   STAGE-DIGEST/run-K.json   a build and the runs of these files; it never changes
//
// A run is written before the record that names it, and exists only through that record. So a kill at
// any write leaves a valid folder. The results follow from the records whose entries count.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_LOG_RECORDS_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_LOG_RECORDS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/gradebook/store/grading_log.h"
#include "grading/gradebook/store/stored_result.h"

namespace grading {

// Says that a version counts with this run from here on, and adds receipts to it.
struct LogRecord {
  std::vector<int> entries;  // that have found exactly this; one that counts is enough
  std::string stage;
  std::string digest;
  int run = 0;
  bool is_fault = false;  // it counts only until the next upload of its stage is graded
  // Other digests of the same upload, as under another --raft. Their receipts move to this version.
  std::vector<std::string> replaces;
  // As in a StoredResult. A regrade of stored files has none of them.
  std::string source;
  std::vector<std::string> owners;
  bool has_namesake = false;
  std::vector<Receipt> receipts;

  bool operator==(const LogRecord&) const = default;
};
using LogRecords = std::vector<LogRecord>;

LogRecord RecordOf(const StoredResult& result, int entry);

// A version that counts. It points into the log and the records.
struct LoggedVersion {
  const LogRecord* record = nullptr;  // that has brought its present run
  const LogEntry* entry = nullptr;    // of that record
  StoredResult senders;  // only the submission, its senders, all receipts, and `arrived`
};

// The versions that the entries which count have left.
std::vector<LoggedVersion> Replay(const GradingLog& log, const std::string& submission,
                                  const LogRecords& records);
StoredResult ResultOf(LoggedVersion version, StoredResult run);

// Empty if there are none. A record of an entry that the log lacks is an error.
absl::StatusOr<LogRecords> ReadRecords(const std::string& out_dir, const std::string& submission,
                                       const GradingLog& log);
absl::Status WriteRecords(const std::string& out_dir, const std::string& submission,
                          const LogRecords& records);

// A run is a result without senders and receipts.
absl::StatusOr<StoredResult> ReadRun(const std::string& out_dir, const std::string& submission,
                                     const LogRecord& record);
absl::Status WriteRun(const std::string& out_dir, const StoredResult& result);

// The results of one submission that count.
absl::StatusOr<std::vector<StoredResult>> ReadResults(const std::string& out_dir,
                                                      const std::string& submission);
// All its runs but the faults, the latest first, even those that count no longer. A grading may reuse any.
absl::StatusOr<std::vector<StoredResult>> ReadRuns(const std::string& out_dir,
                                                   const std::string& submission);

// Records the result for this entry. Its run is stored too, unless it has a number already. `files` is
// the folder that has its files; if that is empty, the stored files stay.
// REQUIRES: the result has only the receipt and the senders that this entry has found, if any.
absl::Status RecordResult(const std::string& out_dir, int entry, StoredResult result,
                          const std::vector<std::string>& replaces, const std::string& files);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_LOG_RECORDS_H_
