// Part of Raftlab, under the MIT License (see LICENSE).
//
// Keeps a server's saves in one file (format.h). Each save appends only its change. From time to time
// the file is written anew, so it stays short and is quick to read.

#ifndef RAFTLAB_SERVE_DISK_DISK_H_
#define RAFTLAB_SERVE_DISK_DISK_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "serve/disk/delta.h"
#include "serve/disk/files.h"
#include "serve/disk/format.h"
#include "serve/disk/identity.h"

namespace serve {

// The names in a server's folder.
inline constexpr char kDiskFile[] = "saved";
inline constexpr char kNewDiskFile[] = "saved.new";

// Reads the file in a server's folder, as ParseDisk(). An error is a sentence.
absl::StatusOr<Contents> ReadDisk(Files* files, const std::string& folder,
                                  bool only_identity = false);

class Disk {
 public:
  // Replaces the file in an existing folder, in one step. REQUIRES: the contents have an identity.
  static absl::StatusOr<Disk> Write(Files* files, std::string folder, Contents contents);

  const std::string& folder() const { return folder_; }
  const Identity& identity() const { return *contents_.identity; }
  const std::string& state() const { return contents_.state; }
  const std::string& snapshot() const { return contents_.snapshot; }

  // Each of these is safe after the next Sync(). REQUIRES: the change fits state() and snapshot().
  void Save(const DiskChange& change);
  void SetIdentity(Identity identity);
  // An error is a sentence. Nobody knows then what the file has, so each later call fails, too.
  absl::Status Sync();

 private:
  Disk(Files* files, std::string folder, Contents contents);

  absl::Status Append();
  absl::Status WriteAnew();
  absl::Status Seal();

  Files* files_;
  std::string folder_;
  Contents contents_;
  std::unique_ptr<File> file_;
  DiskWriter writer_;
  uint64_t size_ = 0;  // of the file, without the zeros at its end
  uint64_t padded_size_ = 0;
  uint64_t moved_ = 0;  // a reader of the file moves up to so many bytes in its memory
  absl::Status status_;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_DISK_H_
