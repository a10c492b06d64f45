// Part of Raftlab, under the MIT License (see LICENSE).
//
// A write-ahead log: it keeps Raft's persistent state in files, across power cuts.

#ifndef RAFTLAB_STORAGE_WAL_H_
#define RAFTLAB_STORAGE_WAL_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "storage/contents.h"
#include "storage/folder.h"

namespace storage {

// Only one fiber at a time uses a log. No function may sleep or wait.
class Wal {
 public:
  // The log has the folder for itself. The folder outlives the log.
  explicit Wal(Folder* folder);
  Wal(const Wal&) = delete;
  Wal& operator=(const Wal&) = delete;

  // Recovers the log from the folder, or begins a new log. The result has each change before the
  // last successful Flush(), and perhaps the first few changes after it. The result is durable.
  // This is the first call after each start. After an error, no other call follows.
  // [SB] An error of the disk may be the result.
  // [SC] If synced bytes are damaged, the result is the right one or an error.
  absl::StatusOr<Contents> Open();

  // Adds an entry at the end. It may have any bytes, or none.
  void Append(std::string entry);
  // [SB] Replaces both values at once.
  void SaveTermAndVote(int64_t term, int voted_for);
  // [SB] Removes the entry at `index` and all later entries.
  // REQUIRES: the log has an entry at this index.
  void TruncateFrom(int64_t index);
  // [SB] Replaces the old snapshot and all entries through `index`, at once. Later entries stay. If
  // there are none, the next entry gets the index after `index`.
  // REQUIRES: `index` is larger than that of the old snapshot.
  void SaveSnapshot(int64_t index, std::string snapshot);

  // Makes all earlier changes durable.
  // [SB] Returns an error if it cannot promise this. More calls may follow after the error.
  absl::Status Flush();

 private:
  Folder* const folder_;
  // Your fields here (SA).
};

}  // namespace storage

#endif  // RAFTLAB_STORAGE_WAL_H_
