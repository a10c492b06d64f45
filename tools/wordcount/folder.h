// Part of Raftlab, under the MIT License (see LICENSE).
//
// The shared files of a job (mapreduce/files.h), as real files in a temporary folder.

#ifndef RAFTLAB_WORDCOUNT_FOLDER_H_
#define RAFTLAB_WORDCOUNT_FOLDER_H_

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

namespace wordcount {

// Reads a file to its end. It may be a pipe.
absl::StatusOr<std::string> ReadWholeFile(const std::string& path);

// A name may have any bytes, and never leads out of the folder. A missing file is no error.
class Folder {
 public:
  explicit Folder(std::filesystem::path path) : path_(std::move(path)) {}

  absl::StatusOr<std::optional<std::string>> Read(const std::string& name) const;
  absl::StatusOr<std::vector<std::string>> List(const std::string& prefix) const;
  // Both create a missing file.
  absl::Status Write(const std::string& name, std::string_view bytes) const;
  absl::Status Append(const std::string& name, std::string_view bytes) const;
  // Both return false if the file is missing.
  absl::StatusOr<bool> Rename(const std::string& from, const std::string& to) const;
  absl::StatusOr<bool> Remove(const std::string& name) const;

 private:
  std::string PathOf(const std::string& name) const;

  const std::filesystem::path path_;
};

}  // namespace wordcount

#endif  // RAFTLAB_WORDCOUNT_FOLDER_H_
