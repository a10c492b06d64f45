// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/folders.h"

#include <cerrno>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Says for each name whether it is a folder, or a link to one. std::filesystem's iterators would
// throw, or take an entry of an unreadable type for a file. With `aliases`, these go there instead.
absl::StatusOr<std::map<std::string, bool>> ListEntriesOf(
    const std::string& folder, std::map<std::string, std::string>* aliases = nullptr) {
  std::map<std::string, bool> entries;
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
    entries[name] = entry->d_type == DT_DIR;
    if (entry->d_type != DT_LNK && entry->d_type != DT_UNKNOWN) continue;
    const std::string path = absl::StrCat(folder, "/", name);
    std::error_code is_no_link;
    const std::string target =
        aliases != nullptr ? std::filesystem::read_symlink(path, is_no_link) : "";
    if (!target.empty() && target.find('/') == target.npos) {
      entries.erase(name);
      (*aliases)[name] = target;
      continue;
    }
    struct stat found = {};
    if (stat(path.c_str(), &found) != 0) return FileError("read", path, errno);
    entries[name] = S_ISDIR(found.st_mode);
  }
}

}  // namespace

absl::StatusOr<std::set<std::string>> ListNames(const std::string& folder) {
  ASSIGN_OR_RETURN(const auto entries, ListEntriesOf(folder));
  std::set<std::string> names;
  for (const auto& [name, is_folder] : entries) names.insert(name);
  return names;
}

absl::StatusOr<std::set<std::string>> ListFolders(const std::string& folder) {
  ASSIGN_OR_RETURN(const auto entries, ListEntriesOf(folder));
  std::set<std::string> names;
  for (const auto& [name, is_folder] : entries) {
    if (is_folder) names.insert(name);
  }
  return names;
}

absl::StatusOr<FolderEntries> ListByKind(const std::string& folder) {
  FolderEntries found;
  ASSIGN_OR_RETURN(const auto entries, ListEntriesOf(folder, &found.aliases));
  for (const auto& [name, is_folder] : entries)
    (is_folder ? found.folders : found.files).insert(name);
  return found;
}

absl::StatusOr<std::set<std::string>> ListFilesBelow(const std::string& folder) {
  ASSIGN_OR_RETURN(const auto entries, ListEntriesOf(folder));
  std::set<std::string> paths;
  for (const auto& [name, is_folder] : entries) {
    if (!is_folder) {
      paths.insert(name);
      continue;
    }
    ASSIGN_OR_RETURN(const auto inner, ListFilesBelow(absl::StrCat(folder, "/", name)));
    for (const std::string& path : inner) paths.insert(absl::StrCat(name, "/", path));
  }
  return paths;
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
