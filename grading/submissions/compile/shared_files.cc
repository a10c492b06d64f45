// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/compile/shared_files.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <system_error>
#include <unistd.h>

#include "absl/cleanup/cleanup.h"
#include "grading/model/runner_names.h"
#include "runner/system/files.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

absl::Status CreateUnderLock(const std::string& path, int lock_mode,
                             absl::FunctionRef<absl::Status()> create) {
  const int lock = open((path + ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (lock < 0) return FileError("lock", path, errno);
  // A lock of flock(2) lasts until the last copy of its descriptor is closed.
  const absl::Cleanup closer = [lock] { close(lock); };
  // Some network file systems have no locks. Work is then repeated, but each process writes its own draft.
  if (flock(lock, lock_mode) != 0 && errno == EWOULDBLOCK) return absl::OkStatus();
  return access(path.c_str(), F_OK) == 0 ? absl::OkStatus() : create();
}

absl::Status WriteThroughDraft(const std::string& path,
                               absl::FunctionRef<absl::Status(const fs::path&)> write) {
  const fs::path draft = path + "." + std::to_string(getpid());
  absl::Status status = write(draft);
  if (status.ok() && std::rename(draft.c_str(), path.c_str()) != 0)
    status = FileError("write", path, errno);
  if (!status.ok()) unlink(draft.c_str());
  return status;
}

}  // namespace

absl::Status ClaimSharedFile(const std::string& path, absl::FunctionRef<absl::Status()> create) {
  return CreateUnderLock(path, LOCK_EX | LOCK_NB, create);
}

absl::Status PublishSharedFile(const std::string& path, std::string_view content) {
  return WriteThroughDraft(path, [&](const fs::path& draft) {
    return WriteNewFile(draft.parent_path(), draft.filename(), content);
  });
}

absl::Status CopyOnce(const std::string& original, const std::string& copy) {
  const auto write = [&](const fs::path& draft) {
    std::error_code error;
    fs::copy_file(original, draft, error);
    if (!error) fs::permissions(draft, fs::perms::others_read, fs::perm_options::add, error);
    return error ? FileError("copy", original, error.value()) : absl::OkStatus();
  };
  return CreateUnderLock(copy, LOCK_EX, [&] { return WriteThroughDraft(copy, write); });
}

}  // namespace grading
