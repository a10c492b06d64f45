// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/find_submissions.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <iterator>
#include <map>
#include <sys/stat.h>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/gradebook/store/store.h"
#include "grading/regrade.h"
#include "grading/submissions/downloads.h"
#include "grading/submissions/entries/entries.h"
#include "grading/submissions/entries/unpack.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/folders.h"
#include "grading/tables/times.h"
#include "runner/system/files.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

absl::Status AddPath(const std::string& path, const GradeOptions& options,
                     const std::vector<std::string>& editable,
                     std::vector<SubmissionPath>* submissions, Remarks* remarks) {
  const std::string& out = options.out;
  ASSIGN_OR_RETURN(const auto stored, StoredSubmissionsAt(path, out));
  if (!stored.empty()) {
    submissions->insert(submissions->end(), stored.begin(), stored.end());
    return absl::OkStatus();
  }
  // The parts of a plan need their files until the last one is graded.
  ASSIGN_OR_RETURN(const auto unpacked,
                   UnpackDownload(path, out + (options.plan ? "/downloads/.plan" : "/downloads"),
                                  editable, remarks));
  ASSIGN_OR_RETURN(const auto found, FindSubmissions(unpacked, editable));
  for (const SubmissionPath& one : found.submissions) {
    ASSIGN_OR_RETURN(const bool has_grades, AreSameFile(one.path, out));
    if (has_grades) {
      remarks->push_back(Quoted(one.name) + " is not graded, because it is the output folder.");
    } else {
      submissions->push_back(one);
    }
  }
  remarks->insert(remarks->end(), found.remarks.begin(), found.remarks.end());
  for (Remark& remark : *remarks) remark.text = absl::StrCat(path, ": ", remark.text);
  return absl::OkStatus();
}

// A grader who may not read a submission must learn this before any grade changes. The grading itself
// reports all other failures.
absl::Status CheckAccess(const SubmissionPath& from, const std::vector<std::string>& editable) {
  std::vector<std::string> paths;
  for (const LooseFile& file : from.loose) paths.push_back(file.path);
  if (paths.empty()) paths.push_back(from.path);
  for (const std::string& path : paths) {
    struct stat found = {};
    if (lstat(path.c_str(), &found) != 0) return FileError("read", path, errno);
    if (S_ISREG(found.st_mode) && access(path.c_str(), R_OK) != 0) {
      return FileError("read", path, errno);
    }
    if (!S_ISDIR(found.st_mode)) continue;
    const auto is_solution = [&](std::string_view file) {
      return ResemblesAny(LastPart(std::string(file)), editable);
    };
    RETURN_IF_ERROR(ReadFolder(path, is_solution).status());
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<SubmissionPath>> FindNamedSubmissions(
    const GradeOptions& options, const std::vector<Lab>& labs,
    std::vector<DownloadRemarks>* all_remarks) {
  std::vector<std::string> editable;
  for (const Lab& lab : labs) std::ranges::copy(lab.EditedPaths(), std::back_inserter(editable));
  const absl::StatusOr<TimeSpan> collected =
      options.collected.empty() ? TimeSpan() : ParseTime(options.collected);
  if (!collected.ok()) {
    return absl::InvalidArgumentError(absl::StrCat("--collected ", Quoted(options.collected), ": ",
                                                   collected.status().message(), "."));
  }
  std::vector<std::string> paths = options.submissions;
  std::stable_partition(paths.begin(), paths.end(), std::not_fn(IsTableName));
  std::vector<SubmissionPath> submissions;
  std::map<std::string, Remarks> remarks;  // by path
  for (const std::string& path : paths) {
    RETURN_IF_ERROR(IsTableName(path)
                        ? ApplyWorksheet(path, &submissions, &remarks[path])
                        : AddPath(path, options, editable, &submissions, &remarks[path]));
  }
  if (submissions.empty()) {
    return absl::InvalidArgumentError(
        "specify the submissions too, as in `./lab grade download.zip worksheet.csv`.");
  }
  ASSIGN_OR_RETURN(const auto stored_names, StoredNames(options.out));
  for (SubmissionPath& one : submissions) {
    // Our own files in received/ have this ending.
    if (absl::EndsWithIgnoreCase(one.name, ".json") && !stored_names.contains(one.name))
      one.name += "_";
    one.git = {.branch = options.branch, .tag = options.tag};
    if (one.handed_in == 0 && one.number == 0) one.handed_in = collected->last_second;
  }
  RETURN_IF_ERROR(CheckNames(submissions));
  for (const SubmissionPath& one : submissions) RETURN_IF_ERROR(CheckAccess(one, editable));
  for (const auto& [path, of_path] : remarks) {
    std::error_code error;
    const std::string whole = std::filesystem::weakly_canonical(path, error);
    if (error) return FileError("read", path, error.value());
    // Platforms give the downloads of all assignments the same name, so the stages count too.
    all_remarks->push_back({absl::StrCat(options.stages, " ", whole), TextsOf(of_path)});
  }
  return submissions;
}

}  // namespace grading
