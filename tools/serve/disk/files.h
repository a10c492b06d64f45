// Part of Raftlab, under the MIT License (see LICENSE).
//
// The only way from this folder to the file system. A test can put another one in its place.
//
// A power cut keeps the bytes of a file that were written before its last Sync(). It keeps the names
// that a folder had at its last SyncFolder(). Any part of a later change may be lost, but a rename
// happens completely or not at all. A write never harms bytes outside its own range.

#ifndef RAFTLAB_SERVE_DISK_FILES_H_
#define RAFTLAB_SERVE_DISK_FILES_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace serve {

class File {
 public:
  virtual ~File() = default;
  virtual absl::Status Write(uint64_t at, std::string_view bytes) = 0;
  virtual absl::Status Sync() = 0;
};

// An error is a sentence that names the path. Its code is NotFound if the path does not exist.
class Files {
 public:
  virtual ~Files() = default;

  virtual absl::StatusOr<std::string> Read(const std::string& path) = 0;
  // Makes an empty file, or empties the existing one.
  virtual absl::StatusOr<std::unique_ptr<File>> Create(const std::string& path) = 0;
  virtual absl::Status Rename(const std::string& from, const std::string& to) = 0;
  // Removes a file or an empty folder.
  virtual absl::Status Remove(const std::string& path) = 0;

  // The names in a folder, sorted.
  virtual absl::StatusOr<std::vector<std::string>> List(const std::string& folder) = 0;
  // Its parent must exist. The folder itself may exist.
  virtual absl::Status MakeFolder(const std::string& folder) = 0;
  // The code of an error is PermissionDenied if this user can never sync the folder.
  virtual absl::Status SyncFolder(const std::string& folder) = 0;
};

// The files of this machine.
Files* RealFiles();

// Makes a folder and its missing parents, so that they survive a power cut.
absl::Status MakeFolders(Files* files, const std::string& folder);

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_FILES_H_
