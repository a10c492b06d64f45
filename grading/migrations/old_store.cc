// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/old_store.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/gradebook/policy/decisions_document.h"
#include "grading/gradebook/store/durable_files.h"
#include "grading/gradebook/store/settings.h"
#include "grading/gradebook/store/stored_reports.h"
#include "grading/migrations/any_format.h"
#include "grading/migrations/old_submission.h"
#include "grading/migrations/unrecorded_reports.h"
#include "grading/reports/export.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/submissions/crypto.h"
#include "grading/tables/folders.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// ---- received/remarks.json, which also named the unfinished commands. ----

constexpr char kRemarksFile[] = "received/remarks.json";

struct StoredRemarks {
  std::vector<DownloadRemarks> downloads;
};
BOOST_DESCRIBE_STRUCT(StoredRemarks, (), (downloads))

// `key` is the option --stages, a space and the paths. Adds an entry if none has that command.
LogEntry* EntryOfKey(absl::string_view key, GradingLog* log) {
  const std::pair<std::string, std::string> words = absl::StrSplit(key, absl::MaxSplits(' ', 1));
  const auto& [stages, paths] = words;
  for (auto it = log->rbegin(); it != log->rend(); ++it) {
    const bool has_stages = stages.empty() || absl::StrJoin(it->stages, ",") == stages;
    if (!it->is_withdrawn && has_stages && it->paths_digest == Sha256Hex(paths)) return &*it;
  }
  log->push_back({.number = static_cast<int>(log->size()) + 1,
                  .download = paths.empty() ? "a plan" : paths,
                  .stages = absl::StrSplit(stages, ',', absl::SkipEmpty()),
                  .paths_digest = Sha256Hex(paths),
                  .converted_from = absl::StrCat("remarks ", key),
                  .is_finished = true});
  return &log->back();
}

absl::Status AddRemarksToLog(const std::string& out_dir, GradingLog* log) {
  const std::string path = absl::StrCat(out_dir, "/", kRemarksFile);
  const auto text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) return absl::OkStatus();
  RETURN_IF_ERROR(text.status());
  const auto stored = labgob::ReadDocument<StoredRemarks>("raftlab-remarks-1", *text);
  if (!stored.ok()) return UnreadableFile(path, stored.status().message());
  for (const DownloadRemarks& about : stored->downloads) {
    absl::string_view key = about.download;
    const bool is_unfinished = absl::ConsumePrefix(&key, "unfinished ");
    LogEntry* const entry = EntryOfKey(key, log);
    if (is_unfinished) {
      entry->is_finished = false;
    } else {
      entry->remarks.push_back(about);
    }
  }
  return absl::OkStatus();
}

// ---- The log. ----

// Adds the entries that the log lacks, the oldest first. After an interrupted conversion it lacks none.
void AddEntries(const std::vector<OldSubmission>& submissions, GradingLog* log) {
  std::map<std::string, LogEntry> added;
  for (const OldSubmission& old : submissions) {
    for (const LogEntry& entry : old.entries) {
      LogEntry& joined = added.try_emplace(entry.converted_from, entry).first->second;
      if (joined.download.empty()) joined.download = entry.download;
      ++joined.submissions;
    }
  }
  for (const LogEntry& entry : *log) added.erase(entry.converted_from);
  GradingLog entries;
  for (auto& [key, entry] : added) entries.push_back(std::move(entry));
  Sort(entries, {}, [](const LogEntry& it) { return std::tie(it.time, it.converted_from); });
  for (LogEntry& entry : entries) {
    entry.number = static_cast<int>(log->size()) + 1;
    log->push_back(std::move(entry));
  }
}

// REQUIRES: the log has the submission's entries.
LogRecords RecordsInLog(const OldSubmission& old, const GradingLog& log) {
  LogRecords records = old.records;
  for (LogRecord& record : records) {
    const std::string& key = old.entries[record.entries.front() - 1].converted_from;
    record.entries = {std::ranges::find(log, key, &LogEntry::converted_from)->number};
  }
  return records;
}

absl::StatusOr<OldSubmission> ReadWithReport(const std::string& out_dir, const std::string& name,
                                             const Store& store) {
  if (!store.reports_with_results.contains(name)) return ReadOldSubmission(out_dir, name, {});
  ASSIGN_OR_RETURN(const Grade report, ReadGrade(out_dir, name));
  return ReadOldSubmission(out_dir, name, ResultsInside(report));
}

// ---- The conversion. ----

// Each command writes grades.json after the reports of all students, so its format stands for theirs.
absl::StatusOr<bool> HasTodaysFormat(const std::string& out_dir) {
  const auto text = ReadTextFile(out_dir + "/grades.json");
  if (absl::IsNotFound(text.status())) return false;
  RETURN_IF_ERROR(text.status());
  return EarlierFormatOf(*text).empty();
}

// Copies a document of an earlier format to originals/FORMAT/. An earlier copy stays.
absl::Status KeepOriginal(const std::string& out_dir, const std::string& path) {
  const auto text = ReadTextFile(absl::StrCat(out_dir, "/", path));
  if (absl::IsNotFound(text.status())) return absl::OkStatus();
  RETURN_IF_ERROR(text.status());
  const std::string format = EarlierFormatOf(*text);
  if (format.empty() || format == kDecisionsSchema) return absl::OkStatus();
  for (std::string copy = absl::StrCat(out_dir, "/originals/", format, "/", path);; copy += "+") {
    const auto earlier = ReadTextFile(copy);
    if (absl::IsNotFound(earlier.status())) {
      RETURN_IF_ERROR(MakeFolder("--out", std::filesystem::path(copy).parent_path()));
      return WriteReport(copy, *text);
    }
    if (!earlier.ok() || *earlier == *text) return earlier.status();
  }
}

absl::Status MoveToOriginals(const std::string& out_dir, const std::string& path) {
  RETURN_IF_ERROR(KeepOriginal(out_dir, path));
  return RemoveTree(absl::StrCat(out_dir, "/", path));
}

// The records come last. Until they are there, the next command reads the old documents.
absl::Status ConvertSubmission(const std::string& out_dir, const std::string& name,
                               const Store& store) {
  ASSIGN_OR_RETURN(const OldSubmission old, ReadWithReport(out_dir, name, store));
  for (const StoredResult& run : old.runs) {
    const std::string home = FolderOf(out_dir, run);
    ASSIGN_OR_RETURN(const bool has_document, PathExists(home + "/grade.json"));
    const std::string in_report = absl::StrCat(FolderOf(out_dir, name), "/files/", run.stage());
    if (!has_document) RETURN_IF_ERROR(LinkFiles(in_report, home + "/files"));
    RETURN_IF_ERROR(WriteRun(out_dir, run));
  }
  if (old.records.empty()) return absl::OkStatus();
  return WriteRecords(out_dir, name, RecordsInLog(old, store.log));
}

absl::Status MoveOldDocuments(const std::string& out_dir, const std::string& name) {
  const std::string folder = "received/" + name;
  ASSIGN_OR_RETURN(const auto versions, ListFolders(absl::StrCat(out_dir, "/", folder)));
  for (const std::string& version : versions)
    RETURN_IF_ERROR(MoveToOriginals(out_dir, absl::StrCat(folder, "/", version, "/grade.json")));
  return MoveToOriginals(out_dir, folder + "/gradings.json");
}

// From now on, the report only names its results.
absl::Status ConvertReport(const std::string& out_dir, const std::string& name) {
  ASSIGN_OR_RETURN(Grade report, ReadGrade(out_dir, name));
  const std::vector<OldResult> results = ResultsInside(report);
  report.origins.clear();
  for (const OldResult& it : results) report.origins.push_back(it.document.origins.front());
  return WriteReport(FolderOf(out_dir, name) + "/grade.json", GradeJson(report));
}

}  // namespace

absl::Status ReadUnconverted(const std::string& out_dir, Store* store) {
  std::vector<OldSubmission> submissions;
  for (const std::string& name : store->unconverted) {
    ASSIGN_OR_RETURN(submissions.emplace_back(), ReadWithReport(out_dir, name, *store));
  }
  const bool has_log = !store->log.empty();
  AddEntries(submissions, &store->log);
  if (!has_log) RETURN_IF_ERROR(AddRemarksToLog(out_dir, &store->log));
  for (OldSubmission& old : submissions) {
    const auto take_run = [&](const LogRecord& record) -> absl::StatusOr<StoredResult> {
      return std::move(*std::ranges::find_if(old.runs, [&](const StoredResult& it) {
        return it.stage() == record.stage && it.digest == record.digest;
      }));
    };
    RETURN_IF_ERROR(AddResults(old.name, RecordsInLog(old, store->log), take_run, store));
    old = {};
  }
  return absl::OkStatus();
}

absl::Status ConvertStore(const std::string& out_dir, const Store& store) {
  RETURN_IF_ERROR(KeepUnrecordedReports(out_dir));
  ASSIGN_OR_RETURN(const bool is_converted, HasTodaysFormat(out_dir));
  if (!is_converted) RETURN_IF_ERROR(KeepOriginal(out_dir, "grades.json"));
  RETURN_IF_ERROR(KeepOriginal(out_dir, "received/decisions.json"));
  // The conversion of the decisions needs the reports, which the command will soon replace.
  RETURN_IF_ERROR(WriteDecisions(out_dir, store.decisions));
  for (const auto& [name, student] : store.students) {
    if (is_converted && !student.cells.empty()) continue;  // format 7 has no cells
    RETURN_IF_ERROR(KeepOriginal(out_dir, absl::StrCat("submissions/", name, "/grade.json")));
  }
  if (is_converted && store.unconverted.empty() && store.reports_with_results.empty())
    return absl::OkStatus();
  // Releases from 0.18.0 on refuse today's settings, so they cannot take a converted submission for an empty one.
  RETURN_IF_ERROR(ChangeSettings(out_dir, [](FolderSettings*) {}));
  if (!store.log.empty()) RETURN_IF_ERROR(WriteLog(out_dir, store.log));
  RETURN_IF_ERROR(MoveToOriginals(out_dir, kRemarksFile));
  for (const std::string& name : store.unconverted)
    RETURN_IF_ERROR(ConvertSubmission(out_dir, name, store));
  ASSIGN_OR_RETURN(const auto names, StoredNames(out_dir));
  for (const std::string& name : names) RETURN_IF_ERROR(MoveOldDocuments(out_dir, name));
  for (const std::string& name : store.reports_with_results)
    RETURN_IF_ERROR(ConvertReport(out_dir, name));
  return absl::OkStatus();
}

}  // namespace grading
