// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/similarity.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/csv_row.h"
#include "grading/reports/export.h"
#include "grading/tables/folders.h"
#include "runner/sdk.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kSkeletonFolder[] = "skeleton";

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
  const auto present = ListNames(to);
  if (!present.ok()) return present.status();
  if (!present->empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("--out ", request.to, ": the folder has files; name a new one."));
  }
  std::set<std::string> folders;  // of labs
  std::set<std::string> written;  // the members of a team have one submission
  for (const Grade& grade : grades.grades) {
    const auto origin = std::ranges::find(grade.origins, request.stage, &Origin::stage);
    if (origin == grade.origins.end() || !written.insert(origin->submission).second) continue;
    fs::path files = FolderOf(request.out_dir, *origin) + "/files";
    auto paths = ListFilesBelow(files);
    // A folder of format 3 has them only in the student's folder.
    if (paths.ok() && paths->empty()) {
      files = fs::path(FolderOf(request.out_dir, origin->submission)) / "files" / request.stage;
      paths = ListFilesBelow(files);
    }
    if (!paths.ok()) return paths.status();
    for (const std::string& path : *paths) {
      status = CopyWholeFile(files / path, to / "submissions" / grade.submission / path);
      if (!status.ok()) return status;
      folders.insert(fs::path(path).parent_path());
    }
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
  const auto paths = ListFilesBelow(folder);
  if (!paths.ok()) return paths.status();
  for (const std::string& path : *paths) {
    const auto text = ReadTextFile(folder / path);
    if (!text.ok()) return text.status();
    absl::StrAppend(&joined, "// ", path, "\n", *text, "\n");
  }
  const absl::Status status = RemoveTree(folder);
  return status.ok() ? WriteReport(file, joined) : status;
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
  const auto names = ListFolders(to / "submissions");
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    const std::string file = absl::StrCat("submissions/", name, ".cc");
    if (status.ok()) status = Join(to / "submissions" / name, to / file);
    info += CsvRow().Text(file).Text(name).Text("").str();
  }
  status.Update(WriteReport(to / "info.csv", info));
  if (!status.ok()) return status;
  return absl::StrCat("dolos run -l cpp -f web ", request.to, "/info.csv");
}

}  // namespace grading
