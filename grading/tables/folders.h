// Part of Raftlab, under the MIT License (see LICENSE).
//
// The folders in which the staff keep tables and grades. Only "no such file" means that something is
// absent. Any other failure is an Unavailable error that names the path, so a caller cannot take an
// unreadable folder for an empty one.

#ifndef RAFTLAB_GRADING_TABLES_FOLDERS_H_
#define RAFTLAB_GRADING_TABLES_FOLDERS_H_

#include <map>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace grading {

// The names of all entries, or only those of the folders. An absent folder has none.
absl::StatusOr<std::set<std::string>> ListNames(const std::string& folder);
absl::StatusOr<std::set<std::string>> ListFolders(const std::string& folder);

// An alias is a symbolic link to a name in the same folder.
struct FolderEntries {
  std::set<std::string> folders;
  std::set<std::string> files;
  std::map<std::string, std::string> aliases;  // their targets, which need not be there
};
absl::StatusOr<FolderEntries> ListByKind(const std::string& folder);

// The files at any depth, as paths in the folder.
absl::StatusOr<std::set<std::string>> ListFilesBelow(const std::string& folder);

// False if one of the two paths leads to no file.
absl::StatusOr<bool> AreSameFile(const std::string& a, const std::string& b);

// Reads the file to its end. So a caller can tell a damaged file from a disk that fails.
absl::Status CheckReadable(const std::string& path);

// Makes the folders above `to`. The copy appears only when it is complete, and follows the umask.
absl::Status CopyWholeFile(const std::string& from, const std::string& to);

// Removes a file, or a folder with its content. It may be absent.
absl::Status RemoveTree(const std::string& path);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TABLES_FOLDERS_H_
