// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/store.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_json.h"
#include "grading/term/decisions_document.h"
#include "grading/term/result_document.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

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

// REQUIRES: the store has its students.
absl::Status ReadDecisions(const std::string& out_dir, Store* store) {
  const std::string path = absl::StrCat(out_dir, "/", kDecisionsFile);
  const auto text = ReadTextFile(path);
  if (!text.ok()) return absl::OkStatus();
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
  if (!text.ok()) return StoredRemarks();
  auto stored = labgob::ReadDocument<StoredRemarks>(kRemarksSchema, *text);
  if (stored.ok()) return stored;
  return absl::InvalidArgumentError(absl::StrCat(
      RemarksPath(out_dir), " cannot be read: ", stored.status().message(), "; remove it."));
}

// The names of the folders in `folder`, in their order.
std::set<std::string> FoldersIn(const std::string& folder) {
  std::set<std::string> names;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    if (entry.is_directory(error)) names.insert(entry.path().filename());
  }
  return names;
}

absl::Status CannotWrite(const std::string& path, const std::error_code& error) {
  return absl::UnavailableError(absl::StrCat("cannot write ", path, ": ", error.message(), "."));
}

absl::Status ReadStudents(const std::string& out_dir, Store* store) {
  std::set<std::string> stored;
  for (const StoredResult& result : store->results) stored.insert(FolderOf(out_dir, result));
  for (const std::string& name : FoldersIn(out_dir + "/submissions")) {
    absl::StatusOr<Grade> grade = ReadGrade(out_dir, name);
    if (absl::IsNotFound(grade.status())) continue;
    if (!grade.ok()) return grade.status();
    const std::vector<StoredResult> own = ResultsInside(*grade);
    if (!own.empty()) store->unconverted.push_back(name);
    for (const StoredResult& result : own) {
      if (!stored.contains(FolderOf(out_dir, result))) store->results.push_back(result);
    }
    store->students[name] = {.origins = grade->origins,
                             .findings = grade->findings,
                             .sheet = grade->sheet,
                             .settled = grade->settled,
                             .history = grade->history};
  }
  return absl::OkStatus();
}

// Copies a document of an earlier format to originals/FORMAT/. An earlier copy stays.
absl::Status KeepOriginal(const std::string& out_dir, const std::string& path) {
  const auto text = ReadTextFile(absl::StrCat(out_dir, "/", path));
  const std::string format = text.ok() ? EarlierFormatOf(*text) : "";
  if (format.empty() || format == kDecisionsSchema) return absl::OkStatus();
  std::string copy = absl::StrCat(out_dir, "/originals/", format, "/", path);
  while (fs::exists(copy) && ReadTextFile(copy) != text) copy += "+";
  const absl::Status status = MakeFolder("--out", fs::path(copy).parent_path());
  return status.ok() ? WriteReport(copy, *text) : status;
}

// The student's own document changes last. Until then, the next command finds the results in it.
absl::Status ConvertStudent(const std::string& out_dir, const std::string& name) {
  absl::StatusOr<Grade> grade = ReadGrade(out_dir, name);
  if (!grade.ok()) return grade.status();
  absl::Status status;
  std::vector<Origin> origins;
  for (const StoredResult& result : ResultsInside(*grade)) {
    origins.push_back(DocumentOf(result).origins.front());
    origins.back().arrivals.clear();
    const std::string home = FolderOf(out_dir, result);
    if (!status.ok() || fs::exists(home + "/grade.json")) continue;
    const std::string files = absl::StrCat(FolderOf(out_dir, name), "/files/", result.stage());
    if (fs::exists(files)) status = LinkFiles(files, home + "/files");
    if (status.ok()) status = WriteResult(out_dir, result, "");
  }
  grade->origins = origins;
  return status.ok() ? WriteGrade(*grade, out_dir) : status;
}

}  // namespace

std::string ReceivedFolder(const std::string& out_dir) { return out_dir + "/received"; }

std::string FolderOf(const std::string& out_dir, const StoredResult& result) {
  return FolderOf(
      out_dir,
      Origin{.stage = result.stage(), .files = result.digest, .submission = result.submission});
}

std::set<std::string> StoredNames(const std::string& out_dir) {
  return FoldersIn(ReceivedFolder(out_dir));
}

absl::StatusOr<Store> ReadStore(const std::string& out_dir) {
  Store store;
  if (fs::exists(out_dir + "/grades.json")) {
    absl::StatusOr<ClassGrades> settings = ReadClass(out_dir);
    if (!settings.ok()) return settings.status();
    store.settings = *std::move(settings);
    store.settings.grades.clear();
  }
  for (const std::string& submission : StoredNames(out_dir)) {
    absl::StatusOr<std::vector<StoredResult>> results = ReadResults(out_dir, submission);
    if (!results.ok()) return results.status();
    std::ranges::move(*results, std::back_inserter(store.results));
  }
  if (absl::Status status = ReadStudents(out_dir, &store); !status.ok()) return status;
  if (absl::Status status = ReadDecisions(out_dir, &store); !status.ok()) return status;
  const absl::StatusOr<StoredRemarks> remarks = ReadRemarks(out_dir);
  if (!remarks.ok()) return remarks.status();
  for (const DownloadRemarks& about : remarks->downloads) {
    store.remarks.insert(store.remarks.end(), about.remarks.begin(), about.remarks.end());
  }
  return store;
}

absl::Status ConvertStore(const std::string& out_dir, const Store& store) {
  absl::Status status = KeepOriginal(out_dir, "grades.json");
  if (status.ok()) status = KeepOriginal(out_dir, kDecisionsFile);
  // The conversion of the decisions needs the reports, which the command will soon replace.
  if (status.ok()) status = WriteDecisions(out_dir, store.decisions);
  for (const auto& [name, student] : store.students) {
    if (status.ok())
      status = KeepOriginal(out_dir, absl::StrCat("submissions/", name, "/grade.json"));
  }
  for (const std::string& name : store.unconverted) {
    if (status.ok()) status = ConvertStudent(out_dir, name);
  }
  return status;
}

absl::StatusOr<std::vector<StoredResult>> ReadResults(const std::string& out_dir,
                                                      const std::string& submission) {
  const std::string folder = absl::StrCat(ReceivedFolder(out_dir), "/", submission);
  std::vector<StoredResult> results;
  for (const std::string& name : FoldersIn(folder)) {
    const std::string home = absl::StrCat(folder, "/", name);
    const absl::StatusOr<Grade> document =
        ReadGradeFile(home + "/grade.json", "remove its folder, and grade that submission again.");
    if (absl::IsNotFound(document.status())) continue;  // its grading was interrupted
    if (!document.ok()) return document.status();
    std::optional<StoredResult> result = ResultIn(*document);
    if (!result || FolderOf(out_dir, *result) != home) {
      return absl::InvalidArgumentError(absl::StrCat(
          home, " has the results of another submission or stage; give it its old name again."));
    }
    results.push_back(*std::move(result));
  }
  return results;
}

absl::Status WriteResult(const std::string& out_dir, const StoredResult& result,
                         const std::string& files) {
  const fs::path home = FolderOf(out_dir, result);
  if (absl::Status status = MakeFolder("--out", home); !status.ok()) return status;
  for (const TakenFile& file : files.empty() ? std::vector<TakenFile>() : result.files) {
    const fs::path to = home / "files" / file.path;
    std::error_code error;
    fs::create_directories(to.parent_path(), error);
    fs::copy_file(fs::path(files) / file.path, to, fs::copy_options::overwrite_existing, error);
    if (error) return CannotWrite(to, error);
  }
  return WriteReport(home / "grade.json", GradeJson(DocumentOf(result)));
}

void RemoveResult(const std::string& out_dir, const StoredResult& result) {
  std::error_code ignored;
  fs::remove_all(FolderOf(out_dir, result), ignored);
}

absl::Status WriteRemarks(const std::string& out_dir, const std::string& download,
                          const Remarks& remarks) {
  absl::StatusOr<StoredRemarks> stored = ReadRemarks(out_dir);
  if (!stored.ok()) return stored.status();
  const size_t removed = std::erase_if(
      stored->downloads, [&](const DownloadRemarks& it) { return it.download == download; });
  if (removed == 0 && remarks.empty()) return absl::OkStatus();
  if (!remarks.empty()) stored->downloads.push_back({download, remarks});
  const absl::Status status = MakeFolder("--out", ReceivedFolder(out_dir));
  if (!status.ok()) return status;
  return WriteReport(RemarksPath(out_dir), labgob::WriteDocument(kRemarksSchema, *stored));
}

absl::Status WriteDecisions(const std::string& out_dir, const Decisions& decisions) {
  if (decisions.empty()) return absl::OkStatus();
  const absl::Status status = MakeFolder("--out", ReceivedFolder(out_dir));
  if (!status.ok()) return status;
  return WriteReport(absl::StrCat(out_dir, "/", kDecisionsFile), DecisionsJson(decisions));
}

absl::Status LinkFiles(const std::string& from, const std::string& to) {
  std::error_code error;
  // Some disks have no hard links.
  for (const auto how : {fs::copy_options::create_hard_links, fs::copy_options::none}) {
    fs::remove_all(to, error);
    if (!error) fs::create_directories(to, error);
    if (!error) fs::copy(from, to, how | fs::copy_options::recursive, error);
    if (!error) return absl::OkStatus();
  }
  return CannotWrite(to, error);
}

}  // namespace grading
