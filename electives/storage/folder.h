// Part of Raftlab, under the MIT License (see LICENSE).
//
// One folder on a simulated disk. It has files, and no folders inside.
//
// As on a real machine, a change first goes to a cache in memory. Each read sees the change at
// once, but a power cut may undo it. Sync() makes the bytes and the length of one file durable.
// SyncFolder() makes the names of all files durable. The page of stage SA has the exact fault model.
//
// No function waits. A missing file gives an error with the code NotFound. From stage SB on, the
// disk has errors of its own, with other codes. Then a Write() may have reached its first sectors,
// and a Sync() may have dropped sectors for ever. Any other failed call has no effect.

#ifndef RAFTLAB_STORAGE_FOLDER_H_
#define RAFTLAB_STORAGE_FOLDER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "storage/operation.h"

namespace storage {

// storage/operation.h has kSectorBytes, which is 64. A disk writes a sector completely or not at all.
inline constexpr int64_t kLargestFile = 16 << 20;
inline constexpr size_t kLongestName = 100;

class Folder {
 public:
  explicit Folder(FolderImage image) : image_(std::move(image)) {}
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  // The names of all files, in the order of std::string.
  std::vector<std::string> List() const;
  // Returns the whole file.
  absl::StatusOr<std::string> Read(const std::string& name);

  // Makes an empty file. If the file exists, this is Truncate(name, 0).
  absl::Status Create(const std::string& name);
  // Replaces the bytes from `offset` on. The file grows as needed, and a gap is filled with zeros.
  absl::Status Write(const std::string& name, int64_t offset, std::string_view bytes);
  // Sets the length of the file. New bytes are zeros.
  absl::Status Truncate(const std::string& name, int64_t length);
  // Makes the bytes and the length of the file durable, but not its name.
  absl::Status Sync(const std::string& name);

  // Gives a file another name. It replaces a file with that name, in one step.
  absl::Status Rename(const std::string& from, const std::string& to);
  absl::Status Remove(const std::string& name);
  // Makes each Create(), Rename() and Remove() durable, but not the bytes of any file.
  absl::Status SyncFolder();

  // Only for program.cc: returns the operations since the last call.
  std::vector<Operation> TakeOperations() { return std::exchange(operations_, {}); }
  // Only for program.cc: this function gets each further operation at once, and decides its result.
  void set_disk(std::function<Receipt(const Operation&)> disk) { disk_ = std::move(disk); }

 private:
  // Tells the judge. Returns the disk's error, if this operation has one. Then a write keeps only
  // the bytes that have arrived.
  absl::Status Begin(Operation operation, std::string_view* written = nullptr);

  FolderImage image_;  // with all changes since the start
  int64_t begun_ = 0;
  std::vector<Operation> operations_;
  std::function<Receipt(const Operation&)> disk_;
};

}  // namespace storage

#endif  // RAFTLAB_STORAGE_FOLDER_H_
