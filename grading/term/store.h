// Part of Raftlab, under the MIT License (see LICENSE).
//
// The facts that a folder of grades keeps for the whole term:
//
//   received/SUBMISSION/STAGE-DIGEST/grade.json   a result: the runs of these files in this stage
//   received/SUBMISSION/STAGE-DIGEST/files/       the files
//   received/SUBMISSION/documents/                the documents of all its hand-ins
//   received/SUBMISSION/gradings.json             the commands that have graded it (../grading_log.h)
//   received/exports.json                         the columns and values that platforms have got
//   received/remarks.json                         the entries of downloads that were not graded
//   received/decisions.json                       what each row of a table was written for
//   received/settings.json                        the order of free days
//   submissions/STUDENT/grade.json                the last report, with its history
//   submissions/TEAM                              a link to the folder of one member
//   grades.json                                   the seeds, the strategy and the last gradebook
//   originals/FORMAT/                             documents of earlier formats, as they were
//   originals/reports/                            reports of releases that kept no digests of them
//
// Earlier formats had no received/, and kept their results in submissions/.

#ifndef RAFTLAB_GRADING_TERM_STORE_H_
#define RAFTLAB_GRADING_TERM_STORE_H_

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/submissions/intake.h"
#include "grading/tables/text.h"
#include "grading/term/decisions.h"
#include "grading/term/free_days_order.h"
#include "grading/term/stored_result.h"
#include "runner/results/grade.h"

namespace grading {

struct Store {
  ClassGrades settings;                   // without grades
  std::vector<StoredResult> results;      // without their withdrawn receipts
  std::map<std::string, Grade> students;  // their last reports, without the runs
  std::vector<Grade> gradebook;  // as in grades.json, which outlasts a student's deleted folder
  // The targets of the teams' links. It is empty where a copy of the folder has resolved the link.
  std::map<std::string, std::string> team_links;
  Decisions decisions;
  // The submission, stage and digest of each result whose receipts are all withdrawn.
  std::set<std::tuple<std::string, std::string, std::string>> withdrawn;
  Remarks remarks;                       // about all downloads
  std::vector<std::string> unconverted;  // students whose results are still in submissions/
  // Empty if only a recount can tell; see KeptOrder() in term.h.
  std::optional<FreeDaysOrder> free_days_order = kDefaultFreeDaysOrder;
};

// The folder with the results of all submissions, and the folder of one result.
std::string ReceivedFolder(const std::string& out_dir);
std::string FolderOf(const std::string& out_dir, const StoredResult& result);

// Reads everything and changes nothing. An empty store if the folder does not exist. A document of
// an unknown format is an error, and so is any file or folder that cannot be read.
absl::StatusOr<Store> ReadStore(const std::string& out_dir);

// Brings a folder of an earlier format into today's, and keeps a copy of each original document.
// It may be repeated after an interruption.
absl::Status ConvertStore(const std::string& out_dir, const Store& store);

// The names of the submissions that have results.
absl::StatusOr<std::set<std::string>> StoredNames(const std::string& out_dir);

// The results of one submission, also the withdrawn ones.
absl::StatusOr<std::vector<StoredResult>> ReadResults(const std::string& out_dir,
                                                      const std::string& submission);

// Reports can be written again, but received work must survive a power cut. REQUIRES: `path` begins with `out_dir`.
absl::Status WriteDurably(const std::string& out_dir, const std::filesystem::path& path,
                          std::string_view text);

// `files` is the folder that has the result's files. If it is empty, the stored files stay.
absl::Status WriteResult(const std::string& out_dir, const StoredResult& result,
                         const std::string& files);
absl::Status RemoveResult(const std::string& out_dir, const StoredResult& result);

// A document is named by its digest, so a new one never replaces an earlier one.
absl::Status WriteDocuments(const std::string& out_dir, const std::string& submission,
                            const std::vector<FoundDocument>& documents);

// The name of a download begins with this if its remark says that its grading is not finished.
inline constexpr char kUnfinished[] = "unfinished ";

// Replaces the remarks about the download with this name.
absl::Status WriteRemarks(const std::string& out_dir, const std::string& download,
                          const Remarks& remarks);

absl::Status WriteDecisions(const std::string& out_dir, const Decisions& decisions);

// Replaces the folder `to` by a copy of the folder `from`. On the disk they share their files. The
// copy appears only when it is complete. If `from` is absent or empty, `to` is only removed.
absl::Status LinkFiles(const std::string& from, const std::string& to);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_STORE_H_
