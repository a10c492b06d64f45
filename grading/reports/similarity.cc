// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/similarity.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/csv_row.h"
#include "grading/reports/export.h"
#include "runner/sdk.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kSkeletonFolder[] = "skeleton";

// The files below the folder, as paths in it.
std::vector<std::string> FilesBelow(const fs::path& folder) {
  std::vector<std::string> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file()) files.push_back(fs::relative(entry.path(), folder));
  }
  std::ranges::sort(files);
  return files;
}

// Writes the whole skeleton of each lab in `folders`, because students may move its code to any file.
absl::Status WriteSkeletons(const std::set<std::string>& folders, const std::string& tree,
                            const fs::path& to) {
  const absl::StatusOr<std::vector<Lab>> labs = LoadLabs(tree);
  if (!labs.ok()) return labs.status();
  for (const Lab& lab : *labs) {
    if (!folders.contains(lab.folder)) continue;
    absl::Status status = MakeFolder("--out", to / lab.folder);
    for (const std::string& path : lab.EditedPaths()) {
      const absl::StatusOr<std::string> text = ReadSkeleton(tree, path);
      status.Update(text.ok() ? WriteReport(to / path, *text) : text.status());
    }
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

// Writes submissions/NAME/ for each submission with files of the stage, and skeleton/.
absl::Status WriteFolders(const ClassGrades& grades, const SimilarityRequest& request) {
  const fs::path to = request.to;
  absl::Status status = MakeFolder("--out", to);
  if (!status.ok()) return status;
  if (!fs::is_empty(to)) {
    return absl::InvalidArgumentError(
        absl::StrCat("--out ", request.to, ": the folder has files; name a new one."));
  }
  std::set<std::string> folders;  // of labs
  std::set<std::string> written;  // the members of a team have one submission
  for (const Grade& grade : grades.grades) {
    const auto origin = std::ranges::find(grade.origins, request.stage, &Origin::stage);
    if (origin == grade.origins.end() || !written.insert(origin->submission).second) continue;
    fs::path files = FolderOf(request.out_dir, *origin) + "/files";
    // A folder of format 3 has them only in the student's folder.
    if (!fs::exists(files)) {
      files = fs::path(FolderOf(request.out_dir, origin->submission)) / "files" / request.stage;
    }
    if (!fs::exists(files)) continue;
    std::error_code error;
    const fs::path copy = to / "submissions" / grade.submission;
    fs::create_directories(copy, error);
    if (!error) fs::copy(files, copy, fs::copy_options::recursive, error);
    if (error) {
      return absl::UnavailableError(
          absl::StrCat("cannot write ", copy.string(), ": ", error.message(), "."));
    }
    for (const std::string& path : FilesBelow(files)) folders.insert(fs::path(path).parent_path());
  }
  if (folders.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat(request.out_dir, " has no submission with files of ", request.stage, "."));
  }
  return WriteSkeletons(folders, request.tree, to / kSkeletonFolder);
}

// Joins the files below the folder, and removes it.
absl::Status Join(const fs::path& folder, const fs::path& file) {
  std::string joined;
  for (const std::string& path : FilesBelow(folder)) {
    const auto text = ReadTextFile(folder / path);
    if (!text.ok()) return text.status();
    absl::StrAppend(&joined, "// ", path, "\n", *text, "\n");
  }
  std::error_code error;
  fs::remove_all(folder, error);
  return WriteReport(file, joined);
}

}  // namespace

absl::StatusOr<std::string> WriteForJplag(const ClassGrades& grades,
                                          const SimilarityRequest& request) {
  const absl::Status status = WriteFolders(grades, request);
  if (!status.ok()) return status;
  return absl::StrCat("java -jar jplag.jar -l cpp -bc ", request.to, "/skeleton ", request.to,
                      "/submissions");
}

absl::StatusOr<std::string> WriteForDolos(const ClassGrades& grades,
                                          const SimilarityRequest& request) {
  absl::Status status = WriteFolders(grades, request);
  if (!status.ok()) return status;
  const fs::path to = request.to;
  status = Join(to / kSkeletonFolder, to / "skeleton.cc");
  std::string info = CsvHeader({"filename", "full_name", "ignored"}) +
                     CsvRow().Text("skeleton.cc").Text(kSkeletonFolder).Text("true").str();
  for (const Grade& grade : grades.grades) {
    const fs::path folder = to / "submissions" / grade.submission;
    if (!status.ok() || !fs::exists(folder)) continue;
    const std::string file = absl::StrCat("submissions/", grade.submission, ".cc");
    status = Join(folder, to / file);
    info += CsvRow().Text(file).Text(grade.submission).Text("").str();
  }
  status.Update(WriteReport(to / "info.csv", info));
  if (!status.ok()) return status;
  return absl::StrCat("dolos run -l cpp -f web ", request.to, "/info.csv");
}

}  // namespace grading
