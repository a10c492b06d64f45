// Part of Raftlab, under the MIT License (see LICENSE).
//
// Makes the commands on one folder of grades wait for each other.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_FOLDER_LOCK_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_FOLDER_LOCK_H_

#include <string>
#include <vector>

#include "absl/status/status.h"

namespace grading {

// Holds the lock until it is destroyed, or the process ends. A folder that does not exist, or lies
// on a disk without locks, is not locked.
class FolderLock {
 public:
  // Commands that only read, and the parts of a plan, can share the folder.
  enum class Use { kShared, kAlone };

  // Waits, and says so on standard error.
  FolderLock(const std::string& folder, Use use);
  FolderLock(const FolderLock&) = delete;
  FolderLock& operator=(const FolderLock&) = delete;
  ~FolderLock();

  // An error if the folder is there, but cannot be opened.
  const absl::Status& status() const { return status_; }

  // NFS shares only the locks of regular files among machines, so a writer creates .lock in the folder. Without this call it is
  // removed again, so that a refused command changes nothing.
  void KeepFile() { created_.clear(); }

 private:
  std::string created_;
  absl::Status status_;
  std::vector<int> files_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_FOLDER_LOCK_H_
