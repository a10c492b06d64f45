// Part of Raftlab, under the MIT License (see LICENSE).
//
// A folder that remembers its first error, and does nothing after it. It also keeps small files with
// a checksum.

#ifndef RAFTLAB_STORAGE_STORE_H_
#define RAFTLAB_STORAGE_STORE_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "storage/folder.h"

namespace storage {

std::string Fixed(uint64_t number);
// REQUIRES: the bytes have a number at this place.
int64_t FixedAt(std::string_view bytes, size_t place);

class Store {
 public:
  explicit Store(Folder* folder) : folder_(folder) {}

  const absl::Status& status() const { return status_; }
  void ReportDamage(const std::string& name);

  std::vector<std::string> List() const { return folder_->List(); }
  // Returns nothing for a missing file, and after an error.
  std::optional<std::string> Read(const std::string& name);
  void Create(const std::string& name);
  void Write(const std::string& name, int64_t offset, std::string_view bytes);
  void Truncate(const std::string& name, int64_t length);
  void Sync(const std::string& name);
  void Remove(const std::string& name);
  void SyncFolder();

  // The text with a checksum before it; and back.
  static std::string Wrap(const std::string& text);
  static std::optional<std::string> Unwrap(std::string_view bytes);
  // Replaces a file durably, in one step.
  void Replace(const std::string& name, const std::string& bytes);

 private:
  // For operations that may be repeated after an error.
  void Try(const std::function<absl::Status()>& operation);

  Folder* const folder_;
  absl::Status status_;
};

}  // namespace storage

#endif  // RAFTLAB_STORAGE_STORE_H_
