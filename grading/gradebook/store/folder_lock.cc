// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/store/folder_lock.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "grading/model/runner_names.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"

namespace grading {

namespace {

// Returns false if the file is read-only, and NFS therefore refuses an exclusive lock. A file system
// without any locks is no error.
bool AwaitLock(int file, int operation, const std::string& folder) {
  if (flock(file, operation | LOCK_NB) == 0) return true;
  if (errno != EWOULDBLOCK) return errno != EBADF;
  std::fprintf(stderr, "lab: another command is using %s; waiting for it.\n",
               PlainText(folder).c_str());
  while (flock(file, operation) != 0 && errno == EINTR) {
  }
  return true;
}

}  // namespace

FolderLock::FolderLock(const std::string& folder, Use use) {
  const auto lock = [&](const std::string& path, int flags) {
    int file = open(path.c_str(), flags | O_CLOEXEC, 0666);
    // Another grader's file may be read-only. A local disk locks it all the same.
    if (file < 0 && (errno == EACCES || errno == EROFS))
      file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (file >= 0) {
      files_.push_back(file);
      const bool is_locked = AwaitLock(file, use == Use::kShared ? LOCK_SH : LOCK_EX, folder);
      if (!is_locked && path != folder) status_.Update(OutputError("lock", path, EACCES));
    } else if (errno != ENOENT && errno != ENOTDIR) {
      status_.Update(OutputError("open", path, errno));
    }
  };
  lock(folder, O_RDONLY | O_DIRECTORY);  // for readers of a folder without .lock
  const std::string path = folder + "/.lock";
  // The previous holder may have removed the file during the wait.
  for (bool needs_lock = !files_.empty(); needs_lock;) {
    const size_t held = files_.size();
    created_ = use == Use::kAlone && access(path.c_str(), F_OK) != 0 && errno == ENOENT ? path : "";
    lock(path, use == Use::kShared ? O_RDONLY : O_RDWR | O_CREAT);
    struct stat file = {};
    needs_lock = files_.size() > held && fstat(files_.back(), &file) == 0 && file.st_nlink == 0;
  }
}

FolderLock::~FolderLock() {
  if (!created_.empty()) unlink(created_.c_str());
  for (const int file : files_) close(file);
}

}  // namespace grading
