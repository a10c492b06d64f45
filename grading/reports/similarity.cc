// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/similarity.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/reports/export.h"
#include "grading/reports/exports/csv_row.h"
#include "grading/tables/folders.h"
#include "runner/solution/source_set.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr char kSkeletonFolder[] = "skeleton";
constexpr char kReferenceName[] = "raftlab+reference";  // SafeName() gives no student a "+"

// Writes the whole skeleton of each lab in `folders`, because students may move its code to any file.
absl::Status WriteSkeletons(const std::set<std::string>& folders, const std::string& tree,
                            const fs::path& to) {
  ASSIGN_OR_RETURN(const std::vector<Lab> labs, LoadLabs(tree));
  for (const Lab& lab : labs) {
    if (!folders.contains(lab.folder)) continue;
    RETURN_IF_ERROR(MakeFolder("--out", to / lab.folder));
    for (const std::string& path : lab.EditedPaths()) {
      ASSIGN_OR_RETURN(const std::string text, ReadSkeleton(tree, path));
      RETURN_IF_ERROR(WriteReport(to / path, text));
    }
  }
  return absl::OkStatus();
}

// Writes submissions/NAME/ for each submission with files of the stage, and skeleton/.
absl::Status WriteFolders(const ClassGrades& grades, const SimilarityRequest& request) {
  const fs::path to = request.to;
  RETURN_IF_ERROR(MakeFolder("--out", to));
  ASSIGN_OR_RETURN(const auto present, ListNames(to));
  if (!present.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("--out ", request.to, ": the folder is not empty; name a new one."));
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
    RETURN_IF_ERROR(paths.status());
    for (const std::string& path : *paths) {
      RETURN_IF_ERROR(CopyWholeFile(files / path, to / "submissions" / grade.submission / path));
      folders.insert(fs::path(path).parent_path());
    }
  }
  if (folders.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat(request.out_dir, " has no submission with files of ", request.stage, "."));
  }
  for (const auto& [path, text] : request.reference) {
    const fs::path file = to / "submissions" / kReferenceName / path;
    RETURN_IF_ERROR(MakeFolder("--out", file.parent_path()));
    RETURN_IF_ERROR(WriteReport(file, text));
  }
  return WriteSkeletons(folders, request.tree, to / kSkeletonFolder);
}

// Joins the files below the folder, and removes it.
absl::Status Join(const fs::path& folder, const fs::path& file) {
  std::string joined;
  ASSIGN_OR_RETURN(const auto paths, ListFilesBelow(folder));
  for (const std::string& path : paths) {
    ASSIGN_OR_RETURN(const auto text, ReadTextFile(folder / path));
    absl::StrAppend(&joined, "// ", path, "\n", text, "\n");
  }
  RETURN_IF_ERROR(RemoveTree(folder));
  return WriteReport(file, joined);
}

}  // namespace

absl::StatusOr<std::string> WriteForJplag(const ClassGrades& grades,
                                          const SimilarityRequest& request) {
  RETURN_IF_ERROR(WriteFolders(grades, request));
  return absl::StrCat("java -jar jplag.jar -l cpp -bc ", request.to, "/skeleton ", request.to,
                      "/submissions");
}

absl::StatusOr<std::string> WriteForDolos(const ClassGrades& grades,
                                          const SimilarityRequest& request) {
  RETURN_IF_ERROR(WriteFolders(grades, request));
  const fs::path to = request.to;
  RETURN_IF_ERROR(Join(to / kSkeletonFolder, to / "skeleton.cc"));
  std::string info = CsvHeader({"filename", "full_name", "ignored"}) +
                     CsvRow().Text("skeleton.cc").Text(kSkeletonFolder).Text("true").str();
  ASSIGN_OR_RETURN(const auto names, ListFolders(to / "submissions"));
  for (const std::string& name : names) {
    const std::string file = absl::StrCat("submissions/", name, ".cc");
    RETURN_IF_ERROR(Join(to / "submissions" / name, to / file));
    info += CsvRow().Text(file).Text(name).Text("").str();
  }
  RETURN_IF_ERROR(WriteReport(to / "info.csv", info));
  return absl::StrCat("dolos run -l cpp -f web ", request.to, "/info.csv");
}

}  // namespace grading
