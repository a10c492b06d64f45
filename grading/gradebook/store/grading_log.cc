// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/grading_log.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "command_line/shell_word.h"
#include "grading/gradebook/store/durable_files.h"
#include "grading/model/runner_names.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr char kLogSchema[] = "raftlab-log-1";

struct StoredLog {
  GradingLog entries;
};
BOOST_DESCRIBE_STRUCT(StoredLog, (), (entries))

std::string LogPath(const std::string& out_dir) { return out_dir + "/received/log.json"; }

}  // namespace

bool LogEntry::CountsFor(const std::string& submission) const {
  return !is_withdrawn && std::ranges::count(withdrawn_submissions, submission) == 0;
}

absl::StatusOr<GradingLog> ReadLog(const std::string& out_dir) {
  const auto text = ReadTextFile(LogPath(out_dir));
  if (absl::IsNotFound(text.status())) return GradingLog();
  RETURN_IF_ERROR(text.status());
  auto stored = labgob::ReadDocument<StoredLog>(kLogSchema, *text);
  if (!stored.ok()) return UnreadableFile(LogPath(out_dir), stored.status().message());
  for (int number = 0; const LogEntry& entry : stored->entries) {
    if (entry.number != ++number)
      return UnreadableFile(LogPath(out_dir), absl::StrCat("entry ", number, " is missing"));
  }
  return std::move(stored->entries);
}

absl::Status WriteLog(const std::string& out_dir, const GradingLog& log) {
  return WriteDurably(out_dir, LogPath(out_dir), labgob::WriteDocument(kLogSchema, StoredLog{log}));
}

std::string CommandOf(const LogEntry& entry, const std::string& out_dir) {
  if (entry.arguments.empty())
    return absl::StrCat(entry.download, entry.download.empty() ? "" : ", ",
                        "by an earlier release");
  return absl::StrCat("./lab grade ", entry.arguments, " --out ", command_line::ForShell(out_dir));
}

std::string WithdrawalCommand(const std::string& number, const std::string& out_dir) {
  return absl::StrCat("./lab grade --withdraw ", number, " --out ",
                      command_line::ForShell(out_dir));
}

Remarks RemarksOfLog(const GradingLog& log, const std::string& out_dir) {
  Remarks remarks;
  std::map<std::string, const DownloadRemarks*> latest;
  for (const LogEntry& entry : log) {
    if (entry.is_withdrawn) continue;
    for (const DownloadRemarks& about : entry.remarks) latest[about.download] = &about;
    if (entry.is_finished) continue;
    // A folder has the parts of only one plan.
    const auto replaces_it = [&](const LogEntry& it) { return it.is_plan && it.time > entry.time; };
    const bool has_parts = entry.is_plan && std::ranges::none_of(log, replaces_it);
    remarks.push_back(absl::StrCat(
        "Entry ", entry.number, " (", CommandOf(entry, out_dir),
        ") is not finished, so grades may be missing or old: ",
        has_parts ? "grade its parts and merge them" : "run its command again",
        ", or take it back with `", WithdrawalCommand(absl::StrCat(entry.number), out_dir), "`."));
  }
  for (const auto& [download, about] : latest) {
    for (const std::string& text : about->remarks) remarks.push_back(PrintedOnce(text));
  }
  return remarks;
}

}  // namespace grading
