// Part of Raftlab, under the MIT License (see LICENSE).
//
// Locks keep two clusters away from the same disks. Each lock lasts until its process ends.

#ifndef RAFTLAB_SERVE_COMMAND_LOCKS_H_
#define RAFTLAB_SERVE_COMMAND_LOCKS_H_

#include <optional>
#include <set>
#include <string>
#include <sys/types.h>

#include "absl/status/status.h"

namespace serve {

// An error of this class is a sentence. Its code is FailedPrecondition if the lock is taken.
class Locks {
 public:
  // Several machines may share the data folder, so each has its own lock for it.
  static absl::Status LockData(const std::string& data);
  // The first process of the cluster that has this lock.
  static std::optional<pid_t> HolderOf(const std::string& data);

  // Locks a server's folder, if it exists. The lock needs no file, and children share it. So it also
  // holds against another host name, another path, and a deleted lock file.
  absl::Status LockDisk(const std::string& folder);

 private:
  std::set<std::string> locked_;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_COMMAND_LOCKS_H_
