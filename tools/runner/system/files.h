// Part of Raftlab, under the MIT License (see LICENSE).
//
// File access, mostly for paths that somebody else chose.

#ifndef RAFTLAB_RUNNER_SYSTEM_FILES_H_
#define RAFTLAB_RUNNER_SYSTEM_FILES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <sys/types.h>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace runner {

// The content of the regular file `name` in the open folder (or AT_FDCWD). Nothing if the file is
// larger than `most` bytes, is not a regular file (a symbolic link, for example), or cannot be
// read. errno then has the reason.
std::optional<std::string> ReadRegularFile(int folder, const std::string& name, int64_t most);

// The same for a path of several parts below the folder `root`. REQUIRES: as for WriteNewFile().
std::optional<std::string> ReadFileBelow(const std::string& root, const std::string& path,
                                         int64_t most);

// The content of a trusted file: it follows links. Only a file that is not there gives NotFound:
// "cannot read PATH". A file above the limit gives InvalidArgument, and any other error is
// Unavailable, both with a whole sentence.
absl::StatusOr<std::string> ReadTextFile(const std::string& path,
                                         std::optional<size_t> most_mib = std::nullopt);

// The Unavailable error "cannot VERB PATH: REASON.", for the value of errno.
absl::Status FileError(const char* verb, const std::string& path, int error);

// False only for "no such file". A link that leads nowhere is an error, because its target may lie
// on a disk that is not mounted.
absl::StatusOr<bool> PathExists(const std::string& path);

// Creates a new file and its folders below the folder `root`. REQUIRES: `path` is relative and has
// no "..". Other programs that can write below `root` cannot redirect the file to another place.
// The modes ignore the umask, so that kSandboxUser can read the file. Use it in a ScratchFolder.
absl::Status WriteNewFile(const std::string& root, const std::string& path,
                          std::string_view content);

// The user and group for sandboxed programs if the tool runs as root. The system has no such account.
inline constexpr uid_t kSandboxUser = 65533;

// A temporary folder that only this user may enter, and under root also kSandboxUser. The destructor
// deletes it.
class ScratchFolder {
 public:
  static absl::StatusOr<ScratchFolder> Make();

  ScratchFolder(ScratchFolder&& other) noexcept : path_(std::move(other.path_)) {
    other.path_.clear();
  }
  ScratchFolder& operator=(ScratchFolder&&) = delete;
  ~ScratchFolder();

  const std::string& path() const { return path_; }

 private:
  explicit ScratchFolder(std::string path) : path_(std::move(path)) {}

  std::string path_;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_FILES_H_
