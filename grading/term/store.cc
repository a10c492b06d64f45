// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/store.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <set>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/migrations/any_format.h"
#include "grading/migrations/old_results.h"
#include "grading/migrations/unrecorded_reports.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_json.h"
#include "grading/tables/folders.h"
#include "grading/term/decisions_document.h"
#include "grading/term/result_document.h"
#include "grading/term/stored_reports.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kRemarksSchema[] = "raftlab-remarks-1";

struct DownloadRemarks {
  std::string download;
  std::vector<std::string> remarks;
};
BOOST_DESCRIBE_STRUCT(DownloadRemarks, (), (download, remarks))

struct StoredRemarks {
  std::vector<DownloadRemarks> downloads;
};
BOOST_DESCRIBE_STRUCT(StoredRemarks, (), (downloads))

constexpr char kDecisionsFile[] = "received/decisions.json";

// Some file systems cannot sync a folder.
absl::Status SyncPath(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return FileError("open", path, errno);
  const int error = fsync(file) == 0 || errno == EINVAL ? 0 : errno;
  close(file);
  return error == 0 ? absl::OkStatus() : FileError("write", path, error);
}

std::vector<StoredResult> ResultsOfReport(const Grade& report) {
  std::vector<StoredResult> results;
  for (const Grade& document : ResultsInside(report)) {
    if (auto result = ResultIn(document)) results.push_back(*std::move(result));
  }
  return results;
}

// REQUIRES: the store has its students.
absl::Status ReadDecisions(const std::string& out_dir, Store* store) {
  const std::string path = absl::StrCat(out_dir, "/", kDecisionsFile);
  const auto text = ReadTextFile(path);
  if (absl::IsNotFound(text.status())) return absl::OkStatus();
  RETURN_IF_ERROR(text.status());
  absl::StatusOr<Decisions> decisions = DecisionsFromJson(*text, store->students);
  if (!decisions.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat(path, " cannot be read: ", decisions.status().message(),
                     "; restore it, or use the Raftlab that wrote it."));
  }
  store->decisions = *std::move(decisions);
  return absl::OkStatus();
}

std::string RemarksPath(const std::string& out_dir) { return out_dir + "/received/remarks.json"; }

absl::StatusOr<StoredRemarks> ReadRemarks(const std::string& out_dir) {
  const auto text = ReadTextFile(RemarksPath(out_dir));
  if (absl::IsNotFound(text.status())) return StoredRemarks();
  RETURN_IF_ERROR(text.status());
  auto stored = labgob::ReadDocument<StoredRemarks>(kRemarksSchema, *text);
  if (stored.ok()) return stored;
  return absl::InvalidArgumentError(absl::StrCat(
      RemarksPath(out_dir), " cannot be read: ", stored.status().message(), "; remove it."));
}

// zip and `cp -L` turn a team's link into a copy of a member's folder.
bool IsCopyOfTeamLink(const std::string& out_dir, const std::string& name) {
  const absl::StatusOr<Grade> grade = ReadGradeFile(FolderOf(out_dir, name) + "/grade.json", "");
  return grade.ok() && grade->submission.starts_with(name + "-");
}

absl::Status ReadStudents(const std::string& out_dir, Store* store) {
  std::set<std::string> stored;
  for (const StoredResult& result : store->results) stored.insert(FolderOf(out_dir, result));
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
    const std::vector<StoredResult> own = ResultsOfReport(*grade);
    if (!own.empty()) store->unconverted.push_back(name);
    for (const StoredResult& result : own) {
      if (!stored.contains(FolderOf(out_dir, result))) store->results.push_back(result);
    }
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

void LeaveOutWithdrawn(Store* store) {
  std::map<std::string, std::set<std::string>> submissions;  // by stage
  for (StoredResult& result : store->results) {
    if (std::erase_if(result.receipts, [](const Receipt& it) { return it.is_withdrawn; }) > 0)
      submissions[result.stage()].insert(result.submission);
    if (result.receipts.empty())
      store->withdrawn.emplace(result.submission, result.stage(), result.digest);
  }
  std::erase_if(store->results, [](const StoredResult& it) { return it.receipts.empty(); });
  for (const auto& [stage, names] : submissions) {
    store->remarks.push_back(
        NeverPrinted(absl::StrCat("Uploads of these submissions are withdrawn from ", stage, ": ",
                                  SomeOf({names.begin(), names.end()}, 10), ".")));
  }
}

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
      RETURN_IF_ERROR(MakeFolder("--out", fs::path(copy).parent_path()));
      return WriteReport(copy, *text);
    }
    if (!earlier.ok() || *earlier == *text) return earlier.status();
  }
}

// The student's own document changes last. Until then, the next command finds the results in it.
absl::Status ConvertStudent(const std::string& out_dir, const std::string& name) {
  ASSIGN_OR_RETURN(Grade grade, ReadGrade(out_dir, name));
  std::vector<Origin> origins;
  for (const StoredResult& result : ResultsOfReport(grade)) {
    origins.push_back(DocumentOf(result).origins.front());
    origins.back().arrivals.clear();
    const std::string home = FolderOf(out_dir, result);
    ASSIGN_OR_RETURN(const bool is_stored, PathExists(home + "/grade.json"));
    if (is_stored) continue;
    const std::string files = absl::StrCat(FolderOf(out_dir, name), "/files/", result.stage());
    RETURN_IF_ERROR(LinkFiles(files, home + "/files"));
    RETURN_IF_ERROR(WriteResult(out_dir, result, ""));
  }
  grade.origins = origins;
  return WriteReport(FolderOf(out_dir, name) + "/grade.json", GradeJson(grade));
}

}  // namespace

absl::Status WriteDurably(const std::string& out_dir, const std::filesystem::path& path,
                          std::string_view text) {
  const std::string unsynced = absl::StrCat(path.string(), ".", getpid(), ".tmp");
  RETURN_IF_ERROR(MakeFolder("--out", path.parent_path()));
  RETURN_IF_ERROR(WriteReport(unsynced, text));
  absl::Status status = SyncPath(unsynced);
  if (status.ok() && std::rename(unsynced.c_str(), path.c_str()) != 0)
    status = FileError("write", path, errno);
  if (!status.ok()) unlink(unsynced.c_str());
  for (fs::path below = path; status.ok() && below.native().size() > out_dir.size();
       below = below.parent_path()) {
    status = SyncPath(below.parent_path());
  }
  return status;
}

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
  ASSIGN_OR_RETURN(const auto submissions, StoredNames(out_dir));
  for (const std::string& submission : submissions) {
    ASSIGN_OR_RETURN(std::vector<StoredResult> results, ReadResults(out_dir, submission));
    std::ranges::move(results, std::back_inserter(store.results));
  }
  RETURN_IF_ERROR(ReadStudents(out_dir, &store));
  RETURN_IF_ERROR(ReadDecisions(out_dir, &store));
  ASSIGN_OR_RETURN(store.free_days_order, ReadFreeDaysOrder(out_dir, store));
  ASSIGN_OR_RETURN(const StoredRemarks remarks, ReadRemarks(out_dir));
  for (const DownloadRemarks& about : remarks.downloads) {
    const bool needs_action = about.download.starts_with(kUnfinished);
    for (const std::string& text : about.remarks)
      store.remarks.push_back(needs_action ? text : PrintedOnce(text));
  }
  LeaveOutWithdrawn(&store);
  return store;
}

absl::Status ConvertStore(const std::string& out_dir, const Store& store) {
  RETURN_IF_ERROR(KeepUnrecordedReports(out_dir));
  ASSIGN_OR_RETURN(const bool is_converted, HasTodaysFormat(out_dir));
  if (!is_converted) RETURN_IF_ERROR(KeepOriginal(out_dir, "grades.json"));
  RETURN_IF_ERROR(KeepOriginal(out_dir, kDecisionsFile));
  // The conversion of the decisions needs the reports, which the command will soon replace.
  RETURN_IF_ERROR(WriteDecisions(out_dir, store.decisions));
  for (const auto& [name, student] : store.students) {
    if (is_converted && !student.cells.empty()) continue;  // format 7 has no cells
    RETURN_IF_ERROR(KeepOriginal(out_dir, absl::StrCat("submissions/", name, "/grade.json")));
  }
  for (const std::string& name : store.unconverted) RETURN_IF_ERROR(ConvertStudent(out_dir, name));
  return absl::OkStatus();
}

absl::StatusOr<std::vector<StoredResult>> ReadResults(const std::string& out_dir,
                                                      const std::string& submission) {
  const std::string folder = absl::StrCat(ReceivedFolder(out_dir), "/", submission);
  std::vector<Grade> documents;
  ASSIGN_OR_RETURN(const auto names, ListFolders(folder));
  for (const std::string& name : names) {
    const std::string home = absl::StrCat(folder, "/", name);
    absl::StatusOr<Grade> document =
        ReadGradeFile(home + "/grade.json", "remove its folder, and grade that submission again.");
    if (absl::IsNotFound(document.status())) continue;  // its grading was interrupted
    RETURN_IF_ERROR(document.status());
    const bool has_one_stage = document->origins.size() == 1 && document->sheet.stages.size() == 1;
    if (!has_one_stage || FolderOf(out_dir, document->origins.front()) != home) {
      return absl::InvalidArgumentError(absl::StrCat(
          home, " has the results of another submission or stage; restore its original name."));
    }
    documents.push_back(*std::move(document));
  }
  RestoreReceipts(&documents);
  std::vector<StoredResult> results;
  for (const Grade& document : documents) {
    if (auto result = ResultIn(document)) results.push_back(*std::move(result));
  }
  return results;
}

absl::Status WriteResult(const std::string& out_dir, const StoredResult& result,
                         const std::string& files) {
  const fs::path home = FolderOf(out_dir, result);
  for (const TakenFile& file : files.empty() ? std::vector<TakenFile>() : result.files) {
    ASSIGN_OR_RETURN(const std::string text, ReadTextFile(fs::path(files) / file.path));
    RETURN_IF_ERROR(WriteDurably(out_dir, home / "files" / file.path, text));
  }
  return WriteDurably(out_dir, home / "grade.json", GradeJson(DocumentOf(result)));
}

absl::Status RemoveResult(const std::string& out_dir, const StoredResult& result) {
  // The document goes first, so that no result is ever left without its files.
  const std::string home = FolderOf(out_dir, result);
  RETURN_IF_ERROR(RemoveTree(home + "/grade.json"));
  return RemoveTree(home);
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

absl::Status WriteRemarks(const std::string& out_dir, const std::string& download,
                          const Remarks& remarks) {
  ASSIGN_OR_RETURN(StoredRemarks stored, ReadRemarks(out_dir));
  const size_t removed = std::erase_if(
      stored.downloads, [&](const DownloadRemarks& it) { return it.download == download; });
  if (removed == 0 && remarks.empty()) return absl::OkStatus();
  if (!remarks.empty()) stored.downloads.push_back({download, TextsOf(remarks)});
  RETURN_IF_ERROR(MakeFolder("--out", ReceivedFolder(out_dir)));
  return WriteReport(RemarksPath(out_dir), labgob::WriteDocument(kRemarksSchema, stored));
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
