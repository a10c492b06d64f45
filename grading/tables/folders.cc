// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/folders.h"

#include <cerrno>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "grading/model/runner_names.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// A link to a folder is a folder, unless it is an alias and `lists_aliases` is set. std::filesystem's
// iterators would throw, or take an entry of an unreadable type for a file.
absl::StatusOr<FolderEntries> ListEntriesOf(const std::string& folder, bool lists_aliases = false) {
  FolderEntries entries;
  DIR* const list = opendir(folder.c_str());
  if (list == nullptr) {
    if (errno != ENOENT) return FileError("read", folder, errno);
    RETURN_IF_ERROR(PathExists(folder).status());
    return entries;
  }
  const absl::Cleanup close_it = [list] { closedir(list); };
  while (true) {
    errno = 0;  // only errno tells an error from the end of the list
    const dirent* const entry = readdir(list);
    if (entry == nullptr && errno != 0) return FileError("read", folder, errno);
    if (entry == nullptr) return entries;
    const std::string name = entry->d_name;
    if (name == "." || name == "..") continue;
    bool is_folder = entry->d_type == DT_DIR;
    if (entry->d_type == DT_LNK || entry->d_type == DT_UNKNOWN) {
      const std::string path = absl::StrCat(folder, "/", name);
      std::error_code is_no_link;
      const std::string target = std::filesystem::read_symlink(path, is_no_link);
      if (lists_aliases && !target.empty() && target.find('/') == target.npos) {
        entries.aliases[name] = target;
        continue;
      }
      struct stat found = {};
      if (stat(path.c_str(), &found) != 0) return FileError("read", path, errno);
      is_folder = S_ISDIR(found.st_mode);
    }
    (is_folder ? entries.folders : entries.files).insert(name);
  }
}

}  // namespace

absl::StatusOr<std::set<std::string>> ListNames(const std::string& folder) {
  ASSIGN_OR_RETURN(FolderEntries entries, ListEntriesOf(folder));
  entries.files.merge(entries.folders);
  return entries.files;
}

absl::StatusOr<std::set<std::string>> ListFolders(const std::string& folder) {
  ASSIGN_OR_RETURN(const FolderEntries entries, ListEntriesOf(folder));
  return entries.folders;
}

absl::StatusOr<FolderEntries> ListByKind(const std::string& folder) {
  return ListEntriesOf(folder, /*lists_aliases=*/true);
}

absl::StatusOr<std::set<std::string>> ListFilesBelow(const std::string& folder) {
  ASSIGN_OR_RETURN(FolderEntries entries, ListEntriesOf(folder));
  for (const std::string& name : entries.folders) {
    ASSIGN_OR_RETURN(const auto inner, ListFilesBelow(absl::StrCat(folder, "/", name)));
    for (const std::string& path : inner) entries.files.insert(absl::StrCat(name, "/", path));
  }
  return entries.files;
}

absl::StatusOr<bool> AreSameFile(const std::string& a, const std::string& b) {
  struct stat of_a = {}, of_b = {};
  for (const auto& [path, found] : {std::pair(&a, &of_a), std::pair(&b, &of_b)}) {
    if (stat(path->c_str(), found) == 0) continue;
    if (errno == ENOENT || errno == ENOTDIR || errno == ELOOP) return false;
    return FileError("read", *path, errno);
  }
  return of_a.st_dev == of_b.st_dev && of_a.st_ino == of_b.st_ino;
}

absl::Status CheckReadable(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return FileError("read", path, errno);
  const absl::Cleanup close_it = [file] { close(file); };
  if (struct stat found = {}; fstat(file, &found) != 0) return FileError("read", path, errno);
  char block[1 << 16];
  while (const ssize_t got = read(file, block, sizeof block)) {
    if (got < 0 && errno != EINTR) return FileError("read", path, errno);
  }
  return absl::OkStatus();
}

absl::Status CopyWholeFile(const std::string& from, const std::string& to) {
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(from));
  RETURN_IF_ERROR(MakeFolder("--out", std::filesystem::path(to).parent_path()));
  return WriteReport(to, text);
}

absl::Status RemoveTree(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  return error ? OutputError("remove", path, error.value()) : absl::OkStatus();
}

}  // namespace grading
