// Part of Raftlab, under the MIT License (see LICENSE).
//
// received/SUBMISSION/gradings.json lists the commands that have graded a submission, and the receipts that each one
// brought. A result merges its receipts, so only this log can tell what would be left without one command.
// No grade depends on the log: only withdraw.h reads it.
//
// A receipt enters the log before it enters its result. So a receipt that the log lacks is from a release up to 0.21.0.

#ifndef RAFTLAB_GRADING_GRADING_LOG_H_
#define RAFTLAB_GRADING_GRADING_LOG_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/commands.h"
#include "grading/submissions/intake.h"
#include "grading/term/stored_result.h"

namespace grading {

// What one command has added to one result.
struct LoggedResult {
  std::string stage;
  std::string digest;
  std::string tests;  // TestsOf() the result
  std::string source;
  std::vector<std::string> owners;
  bool has_namesake = false;
  std::vector<Arrival> receipts;

  bool IsAbout(const StoredResult& it) const { return stage == it.stage() && digest == it.digest; }
  bool operator==(const LoggedResult&) const = default;
};
BOOST_DESCRIBE_STRUCT(LoggedResult, (),
                      (stage, digest, tests, source, owners, has_namesake, receipts))

// One run of `./lab grade`, as one of its submissions has seen it.
struct LoggedGrading {
  // The same in the logs of all its submissions.
  int64_t started = 0;  // in microseconds of Unix time; 0 for the receipts of earlier releases
  std::vector<std::string> stages;
  // A digest of its paths, a space, and a digest of the options that can change a grade.
  std::string command;
  int64_t submissions = 0;  // their number

  std::string source;  // the digest of the path of this submission
  int64_t handed_in = 0;
  std::string upload;  // UploadKey(); empty until the files have been read
  std::vector<LoggedResult> results;
  bool is_withdrawn = false;

  bool is_of_earlier_release() const { return started == 0; }
};
BOOST_DESCRIBE_STRUCT(LoggedGrading, (),
                      (started, stages, command, submissions, source, handed_in, upload, results,
                       is_withdrawn))

using GradingLog = std::vector<LoggedGrading>;  // the oldest first

// Equal for two results if their files were run with the same tests and seeds.
std::string TestsOf(const StoredResult& result);

// Equal for two readings of a submission if they have found the same upload.
std::string UploadKey(const SubmissionPath& from, const Submission& taken);

// For each submission, the entry of a command that begins now and has read no files yet.
absl::StatusOr<std::vector<LoggedGrading>> NewGradings(
    const GradeOptions& options, const std::vector<Stage>& stages,
    const std::vector<SubmissionPath>& submissions);

// The log of a submission with these stored results. It also has their receipts from earlier releases.
absl::StatusOr<GradingLog> ReadLog(const std::string& out_dir, const std::string& submission,
                                   const std::vector<StoredResult>& results);
absl::Status WriteLog(const std::string& out_dir, const std::string& submission,
                      const GradingLog& log);

// Adds the command to the log of each submission, except the stored ones, which bring no receipt.
absl::Status LogCommand(const GradeOptions& options, const std::vector<Stage>& stages,
                        const std::vector<SubmissionPath>& submissions);

// Adds a result to the last command that has named `from`. `upload` is empty if the files could not be read.
// REQUIRES: the result has only the receipt and the senders that this command has found.
absl::Status LogResult(const std::string& out_dir, const SubmissionPath& from,
                       const std::string& upload, const StoredResult& result);

// The receipts of `old` now belong to the result with this digest.
absl::Status LogMove(const std::string& out_dir, const StoredResult& old,
                     const std::string& digest);

// Gives the result the receipts and the senders of the commands that are not withdrawn, and marks its other receipts.
void ReplayLog(const GradingLog& log, StoredResult* result);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADING_LOG_H_
