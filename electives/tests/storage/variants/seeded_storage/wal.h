// Part of Raftlab, under the MIT License (see LICENSE).
//
// A change of another kind first syncs all entries, and is synced at once. So changes survive in order.

#ifndef RAFTLAB_STORAGE_WAL_H_
#define RAFTLAB_STORAGE_WAL_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "sim/mutex.h"
#include "storage/contents.h"
#include "storage/folder.h"
#include "storage/segments.h"
#include "storage/store.h"

namespace storage {

class Wal {
 public:
  explicit Wal(Folder* folder) : store_(folder), segments_(&store_) {}

  absl::StatusOr<Contents> Open();
  void Append(std::string entry);
  void SaveTermAndVote(int64_t term, int voted_for);
  void TruncateFrom(int64_t index);
  void SaveSnapshot(int64_t index, std::string snapshot);
  absl::Status Flush();

 private:
  void LoadState();
  // Saves term, vote and mark.
  void SaveState(bool may_overwrite = true);
  // Makes all entries durable.
  void Settle();

  sim::Mutex mu_;
  Store store_;
  Segments segments_;
  int64_t term_ = 0;
  int vote_ = -1;
  int64_t mark_ = 0;
  int64_t synced_ = 0;  // the last index
};

}  // namespace storage

#endif  // RAFTLAB_STORAGE_WAL_H_
