// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/log_entries.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "command_line/shell_word.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/file_names.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Leaves out the options that cannot change a grade.
std::string ArgumentsOf(const GradeOptions& typed) {
  using command_line::ForShell;
  std::vector<std::string> words;
  for (const std::string& path : typed.submissions) words.push_back(ForShell(path));
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) words.push_back(absl::StrCat(name, " ", ForShell(value)));
  };
  add("--stages", typed.stages);
  add("--branch", typed.branch);
  add("--tag", typed.tag);
  add("--collected", typed.collected);
  add("--raft", typed.raft);
  add("--counting", typed.counting);
  add("--seeds", typed.campaign.seeds);
  add("--key", typed.key);
  add("--strategy", typed.campaign.strategy);
  if (typed.plan) words.emplace_back("--plan");
  return absl::StrJoin(words, " ");
}

}  // namespace

absl::StatusOr<LogEntry> EntryOf(const GradeOptions& typed, const Course& course,
                                 const std::vector<Stage>& stages) {
  LogEntry entry = {.arguments = ArgumentsOf(typed), .is_plan = typed.plan};
  for (const Stage& stage : stages) entry.stages.push_back(stage.name);
  std::set<std::string> paths;
  for (const std::string& path : typed.submissions) {
    std::error_code error;
    const std::string whole = std::filesystem::weakly_canonical(path, error);
    if (error) return FileError("read", path, error.value());
    if (paths.empty()) entry.download = WithoutArchiveSuffix(LastPart(whole));
    paths.insert(whole);
  }
  // Converted entries have these two digests too, so their recipes must stay.
  entry.paths_digest = Sha256Hex(absl::StrJoin(paths, "\n"));
  std::string seeds = typed.campaign.seeds;
  if (seeds.empty() && course.grading.seeds > 0) seeds = absl::StrCat(course.grading.seeds);
  const std::vector<std::string> options = {
      typed.branch,   typed.tag, typed.collected,        typed.raft,
      typed.counting, seeds,     typed.campaign.strategy};
  entry.options_digest = Sha256Hex(absl::StrJoin(options, "\n"));
  return entry;
}

bool HaveSameCommand(const LogEntry& a, const LogEntry& b) {
  return std::tie(a.paths_digest, a.options_digest, a.stages) ==
         std::tie(b.paths_digest, b.options_digest, b.stages);
}

absl::StatusOr<int> BeginEntry(LogEntry entry, const Store& store, const std::string& out_dir) {
  GradingLog log = store.log;
  entry.time = absl::ToUnixSeconds(absl::Now());
  for (const LogEntry& it : log) entry.time = std::max(entry.time, it.time + 1);
  for (const StoredResult& it : store.results)
    entry.time = std::max(entry.time, it.graded.value_or(0) + 1);
  entry.number = static_cast<int>(log.size()) + 1;
  for (LogEntry& it : log) {
    if (it.is_finished || it.is_withdrawn || !HaveSameCommand(it, entry)) continue;
    it.is_finished = true;  // the new entry takes over its work
    const bool is_plain = it.converted_from.empty() && it.withdrawn_submissions.empty();
    if (is_plain) entry.number = it.number;
  }
  if (entry.number > std::ssize(log)) log.emplace_back();
  log[entry.number - 1] = entry;
  RETURN_IF_ERROR(WriteLog(out_dir, log));
  return entry.number;
}

}  // namespace grading
