// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/durable_files.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <unistd.h>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "grading/model/runner_names.h"
#include "grading/tables/folders.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

// Some file systems cannot sync a folder.
absl::Status SyncPath(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return FileError("open", path, errno);
  const int error = fsync(file) == 0 || errno == EINVAL ? 0 : errno;
  close(file);
  return error == 0 ? absl::OkStatus() : FileError("write", path, error);
}

// A temporary file is called NAME.PID.tmp. An export opens its output before it waits for the folder,
// so the file of a living process stays.
bool IsAbandoned(const fs::path& path) {
  const std::string suffix = path.stem().extension();
  pid_t writer = 0;
  if (path.extension() != ".tmp" || suffix.empty()) return false;
  if (!absl::SimpleAtoi(suffix.substr(1), &writer) || writer <= 0) return false;
  return kill(writer, 0) != 0 && errno == ESRCH;
}

// Also looks into `depth` levels of inner folders.
void RemoveAbandoned(const fs::path& folder, int depth) {
  const FolderEntries entries = ListByKind(folder).value_or(FolderEntries());
  for (const std::string& name : entries.files) {
    if (IsAbandoned(name)) unlink((folder / name).c_str());
  }
  if (depth == 0) return;
  for (const std::string& name : entries.folders) RemoveAbandoned(folder / name, depth - 1);
}

}  // namespace

absl::Status WriteDurably(const std::string& out_dir, const fs::path& path, std::string_view text) {
  const auto is_inside = [&](const fs::path& it) { return it.native().size() > out_dir.size(); };
  // The temporary file lies no deeper than received/SUBMISSION, so it is never among a student's files.
  fs::path folder = path.parent_path();
  while (is_inside(folder.parent_path().parent_path())) folder = folder.parent_path();
  const std::string unsynced = folder / absl::StrCat("unsynced.", getpid(), ".tmp");
  RETURN_IF_ERROR(MakeFolder("--out", path.parent_path()));
  RETURN_IF_ERROR(WriteReport(unsynced, text));
  absl::Status status = SyncPath(unsynced);
  if (status.ok() && std::rename(unsynced.c_str(), path.c_str()) != 0)
    status = FileError("write", path, errno);
  if (!status.ok()) unlink(unsynced.c_str());
  for (fs::path below = path; status.ok() && is_inside(below); below = below.parent_path())
    status = SyncPath(below.parent_path());
  return status;
}

absl::Status UnreadableFile(const std::string& path, absl::string_view why) {
  return absl::InvalidArgumentError(absl::StrCat(
      path, " cannot be read: ", why, "; restore it, or use the Raftlab that wrote it."));
}

void RemoveTemporaryFiles(const std::string& out_dir) {
  constexpr int kDepthOfOriginals = 4;  // FORMAT/received/SUBMISSION/STAGE-DIGEST
  RemoveAbandoned(out_dir, 0);
  for (const char* name : {"/received", "/submissions", "/marks", "/parts", "/keys"})
    RemoveAbandoned(out_dir + name, 1);
  RemoveAbandoned(out_dir + "/originals", kDepthOfOriginals);
  // LinkFiles() builds a stage's folder under this name.
  const FolderEntries students = ListByKind(out_dir + "/submissions").value_or(FolderEntries());
  for (const std::string& student : students.folders) {
    const fs::path files = fs::path(out_dir) / "submissions" / student / "files";
    for (const std::string& name : ListFolders(files).value_or(std::set<std::string>())) {
      if (name.ends_with(".tmp")) RemoveTree(files / name).IgnoreError();
    }
  }
}

}  // namespace grading
