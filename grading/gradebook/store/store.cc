// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/store.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <set>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/gradebook/policy/decisions_document.h"
#include "grading/gradebook/store/durable_files.h"
#include "grading/gradebook/store/settings.h"
#include "grading/gradebook/store/stored_reports.h"
#include "grading/migrations/old_releases.h"
#include "grading/migrations/old_results.h"
#include "grading/migrations/old_store.h"
#include "grading/reports/export.h"
#include "grading/tables/folders.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kDecisionsFile[] = "received/decisions.json";

// REQUIRES: the store has its students.
absl::Status ReadDecisions(const std::string& out_dir, Store* store) {
  const std::string path = absl::StrCat(out_dir, "/", kDecisionsFile);
  const auto text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) return absl::OkStatus();
  RETURN_IF_ERROR(text.status());
  absl::StatusOr<Decisions> decisions = DecisionsFromJson(*text, store->students);
  if (!decisions.ok()) return UnreadableFile(path, decisions.status().message());
  store->decisions = *std::move(decisions);
  return absl::OkStatus();
}

// zip and `cp -L` turn a team's link into a copy of a member's folder.
bool IsCopyOfTeamLink(const std::string& out_dir, const std::string& name) {
  const absl::StatusOr<Grade> grade = ReadGradeFile(FolderOf(out_dir, name) + "/grade.json", "");
  return grade.ok() && grade->submission.starts_with(name + "-");
}

absl::Status ReadStudents(const std::string& out_dir, Store* store) {
  ASSIGN_OR_RETURN(const auto names, ListByKind(out_dir + "/submissions"));
  store->team_links = names.aliases;
  for (const std::string& name : names.folders) {
    absl::StatusOr<Grade> grade = ReadGrade(out_dir, name);
    if (absl::IsNotFound(grade.status())) continue;
    if (absl::IsInvalidArgument(grade.status()) && IsCopyOfTeamLink(out_dir, name)) {
      store->team_links[name] = "";
      continue;
    }
    RETURN_IF_ERROR(grade.status());
    if (!ResultsInside(*grade).empty()) store->reports_with_results.insert(name);
    store->students[name] = {.origins = grade->origins,
                             .findings = grade->findings,
                             .sheet = grade->sheet,
                             .settled = grade->settled,
                             .history = grade->history,
                             .cells = grade->cells,
                             .marked = grade->marked};
  }
  return absl::OkStatus();
}

// REQUIRES: the store has its students.
absl::Status ReadReceived(const std::string& out_dir, Store* store) {
  ASSIGN_OR_RETURN(store->log, ReadLog(out_dir));
  ASSIGN_OR_RETURN(std::set<std::string> names, StoredNames(out_dir));
  names.insert(store->reports_with_results.begin(), store->reports_with_results.end());
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const LogRecords records, ReadRecords(out_dir, name, store->log));
    if (records.empty()) store->unconverted.insert(name);
    const auto read_run = [&](const LogRecord& it) { return ReadRun(out_dir, name, it); };
    RETURN_IF_ERROR(AddResults(name, records, read_run, store));
  }
  RETURN_IF_ERROR(ReadUnconverted(out_dir, store));
  store->remarks = RemarksOfLog(store->log, out_dir);
  return absl::OkStatus();
}

}  // namespace

std::string ReceivedFolder(const std::string& out_dir) { return out_dir + "/received"; }

std::string FolderOf(const std::string& out_dir, const StoredResult& result) {
  return FolderOf(
      out_dir,
      Origin{.stage = result.stage(), .files = result.digest, .submission = result.submission});
}

absl::StatusOr<std::set<std::string>> StoredNames(const std::string& out_dir) {
  return ListFolders(ReceivedFolder(out_dir));
}

absl::StatusOr<Store> ReadStore(const std::string& out_dir) {
  Store store;
  ASSIGN_OR_RETURN(const bool has_settings, PathExists(out_dir + "/grades.json"));
  if (has_settings) {
    ASSIGN_OR_RETURN(store.settings, ReadClass(out_dir));
    store.gradebook = std::exchange(store.settings.grades, {});
    for (Grade& grade : store.gradebook) grade.results.tests.clear();  // received/ has the runs
  }
  RETURN_IF_ERROR(ReadStudents(out_dir, &store));
  RETURN_IF_ERROR(ReadReceived(out_dir, &store));
  RETURN_IF_ERROR(ReadDecisions(out_dir, &store));
  ASSIGN_OR_RETURN(const FolderSettings recorded, ReadSettings(out_dir));
  if (recorded.free_days_order.empty()) {
    ASSIGN_OR_RETURN(store.free_days_order, UnrecordedFreeDaysOrder(out_dir, store));
  } else {
    ASSIGN_OR_RETURN(store.free_days_order, ParseFreeDaysOrder(recorded.free_days_order));
  }
  return store;
}

absl::Status AddResults(const std::string& submission, const LogRecords& records,
                        absl::FunctionRef<absl::StatusOr<StoredResult>(const LogRecord&)> run_of,
                        Store* store) {
  for (const LogRecord& record : records) {
    const auto counts = [&](int entry) { return store->log[entry - 1].CountsFor(submission); };
    if (std::ranges::none_of(record.entries, counts))
      store->withdrawn.emplace(submission, record.stage, record.digest);
  }
  for (LoggedVersion& version : Replay(store->log, submission, records)) {
    store->withdrawn.erase({submission, version.record->stage, version.record->digest});
    ASSIGN_OR_RETURN(StoredResult run, run_of(*version.record));
    store->results.push_back(ResultOf(std::move(version), std::move(run)));
  }
  return absl::OkStatus();
}

absl::Status WriteDocuments(const std::string& out_dir, const std::string& submission,
                            const std::vector<FoundDocument>& documents) {
  for (const auto& [file, chosen, stages] : documents) {
    if (file.sha256.empty()) continue;
    const fs::path path = fs::path(out_dir) / PathOfDocument(submission, file);
    RETURN_IF_ERROR(WriteDurably(out_dir, path, chosen.content));
    // reports/graded_source.cc reads the pictures from DOCUMENT.pictures/POSITION-LINE.
    const std::string folder = path.string() + ".pictures";
    for (int position = 0; const ChosenPicture& it : chosen.pictures) {
      const std::string name = absl::StrCat(absl::Dec(++position, absl::kZeroPad2), "-", it.line);
      RETURN_IF_ERROR(WriteDurably(out_dir, fs::path(folder) / name, it.content));
    }
  }
  return absl::OkStatus();
}

absl::Status WriteDecisions(const std::string& out_dir, const Decisions& decisions) {
  if (decisions.empty()) return absl::OkStatus();
  return WriteDurably(out_dir, absl::StrCat(out_dir, "/", kDecisionsFile),
                      DecisionsJson(decisions));
}

absl::Status LinkFiles(const std::string& from, const std::string& to) {
  ASSIGN_OR_RETURN(const auto paths, ListFilesBelow(from));
  const fs::path unfinished = to + ".tmp";
  RETURN_IF_ERROR(RemoveTree(unfinished));
  for (const std::string& path : paths) {
    const fs::path original = fs::path(from) / path, copy = unfinished / path;
    RETURN_IF_ERROR(MakeFolder("--out", copy.parent_path()));
    // Some disks have no hard links, and Linux may refuse a link to the file of another user.
    if (link(original.c_str(), copy.c_str()) != 0) RETURN_IF_ERROR(CopyWholeFile(original, copy));
  }
  RETURN_IF_ERROR(RemoveTree(to));
  if (paths.empty()) return absl::OkStatus();
  if (std::rename(unfinished.c_str(), to.c_str()) != 0) return FileError("write", to, errno);
  return absl::OkStatus();
}

}  // namespace grading
