// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/folder_lock.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"

namespace grading {

FolderLock::FolderLock(const std::string& folder, Use use)
    : file_(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  const bool is_absent = file_ < 0 && (errno == ENOENT || errno == ENOTDIR);
  if (file_ < 0 && !is_absent) status_ = OutputError("open", folder, errno);
  const int operation = use == Use::kShared ? LOCK_SH : LOCK_EX;
  if (file_ < 0 || flock(file_, operation | LOCK_NB) == 0 || errno != EWOULDBLOCK) return;
  std::fprintf(stderr, "lab: another command is using %s; waiting for it.\n",
               PlainText(folder).c_str());
  while (flock(file_, operation) != 0 && errno == EINTR) {
  }
}

FolderLock::~FolderLock() {
  if (file_ >= 0) close(file_);
}

}  // namespace grading
