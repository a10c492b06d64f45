// Part of Raftlab, under the MIT License (see LICENSE).
//
// The log of a grades folder, received/log.json, has one numbered entry for each `./lab grade`. What
// an entry has brought is recorded in the folder of each submission (log_records.h).
//
// Only a command that has the folder to itself writes this file. The parts of a plan read it.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_GRADING_LOG_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_GRADING_LOG_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/tables/remarks.h"

namespace grading {

// What a download contains apart from submissions. A later grading of that download replaces them.
struct DownloadRemarks {
  std::string download;
  std::vector<std::string> remarks;
};
BOOST_DESCRIBE_STRUCT(DownloadRemarks, (), (download, remarks))

struct LogEntry {
  int number = 0;  // from 1
  // When the command began, as Unix time. It is raised above all earlier times if necessary, so it
  // orders the gradings whatever the clock says.
  int64_t time = 0;
  std::string arguments;  // for a shell, without --out; earlier releases did not record them
  std::string download;   // the name of its first path
  std::vector<std::string> stages;
  int64_t submissions = 0;
  // These two and the stages identify a repeated command.
  std::string paths_digest;
  std::string options_digest;
  std::vector<DownloadRemarks> remarks;
  std::string converted_from;  // identifies a grading of an earlier release; otherwise empty
  bool is_plan = false;
  bool is_finished = false;
  bool is_withdrawn = false;
  std::vector<std::string> withdrawn_submissions;  // of an entry that counts for all others

  bool CountsFor(const std::string& submission) const;
};
BOOST_DESCRIBE_STRUCT(LogEntry, (),
                      (number, time, arguments, download, stages, submissions, paths_digest,
                       options_digest, remarks, converted_from, is_plan, is_finished, is_withdrawn,
                       withdrawn_submissions))

using GradingLog = std::vector<LogEntry>;  // entry N has the index N - 1

// Empty if the folder has none.
absl::StatusOr<GradingLog> ReadLog(const std::string& out_dir);
// One atomic and durable write.
absl::Status WriteLog(const std::string& out_dir, const GradingLog& log);

// The entry's command, or what is known about it.
std::string CommandOf(const LogEntry& entry, const std::string& out_dir);
// `number` may be a placeholder.
std::string WithdrawalCommand(const std::string& number, const std::string& out_dir);

// About the downloads and the unfinished entries. A withdrawn entry leaves none.
Remarks RemarksOfLog(const GradingLog& log, const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_GRADING_LOG_H_
