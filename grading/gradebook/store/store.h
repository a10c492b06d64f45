// Part of Raftlab, under the MIT License (see LICENSE).
//
// The facts that a folder of grades keeps for the whole semester:
//
//   received/log.json                             an entry for each `./lab grade` (grading_log.h)
//   received/SUBMISSION/                          its receipts, files and runs (log_records.h)
//   received/SUBMISSION/documents/                the documents of all its hand-ins
//   received/exports.json                         the columns and values that platforms have got
//   received/decisions.json                       what each row of a table was written for
//   received/settings.json                        the choices that no result shows (settings.h)
//   submissions/STUDENT/grade.json                the last report, with its history
//   submissions/TEAM                              a link to the folder of one member
//   grades.json                                   the seeds, the strategy and the last gradebook
//   originals/FORMAT/                             documents of earlier formats, as they were
//   originals/reports/                            reports of releases that kept no digests of them

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_STORE_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_STORE_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/gradebook/policy/decisions.h"
#include "grading/gradebook/policy/free_days_order.h"
#include "grading/gradebook/store/log_records.h"
#include "grading/gradebook/store/stored_result.h"
#include "grading/model/grade.h"
#include "grading/submissions/intake.h"
#include "grading/tables/text.h"

namespace grading {

struct Store {
  ClassGrades settings;  // without grades
  GradingLog log;
  std::vector<StoredResult> results;      // of the entries that count
  std::map<std::string, Grade> students;  // their last reports, without the runs
  std::vector<Grade> gradebook;  // as in grades.json, which outlasts a student's deleted folder
  // The targets of the teams' links. It is empty where a copy of the folder has resolved the link.
  std::map<std::string, std::string> team_links;
  Decisions decisions;
  // The submission, stage and digest of each version whose uploads are all withdrawn.
  std::set<std::tuple<std::string, std::string, std::string>> withdrawn;
  Remarks remarks;  // about the log
  // For migrations/old_store.h: the submissions without records, and the reports that contain results.
  std::set<std::string> unconverted;
  std::set<std::string> reports_with_results;
  // Empty if only a recount can tell; see KeptOrder() in semester.h.
  std::optional<FreeDaysOrder> free_days_order = kDefaultFreeDaysOrder;
};

// The folder with the results of all submissions, and the folder of one result.
std::string ReceivedFolder(const std::string& out_dir);
std::string FolderOf(const std::string& out_dir, const StoredResult& result);

// Reads everything and changes nothing. An empty store if the folder does not exist. A document of
// an unknown format is an error, and so is any file or folder that cannot be read.
absl::StatusOr<Store> ReadStore(const std::string& out_dir);

// Replays the records of one submission. REQUIRES: the store has its log.
absl::Status AddResults(const std::string& submission, const LogRecords& records,
                        absl::FunctionRef<absl::StatusOr<StoredResult>(const LogRecord&)> run_of,
                        Store* store);

// The names of the submissions that have results.
absl::StatusOr<std::set<std::string>> StoredNames(const std::string& out_dir);

// A document is named by its digest, so a new one never replaces an earlier one.
absl::Status WriteDocuments(const std::string& out_dir, const std::string& submission,
                            const std::vector<FoundDocument>& documents);

absl::Status WriteDecisions(const std::string& out_dir, const Decisions& decisions);

// Replaces the folder `to` by a copy of the folder `from`. On the disk they share their files. The
// copy appears only when it is complete. If `from` is absent or empty, `to` is only removed.
absl::Status LinkFiles(const std::string& from, const std::string& to);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_STORE_H_
