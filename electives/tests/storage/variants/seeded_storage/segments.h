// Part of Raftlab, under the MIT License (see LICENSE).
//
// The entries, in files that are named after their first index. A new segment begins only when all
// earlier ones are synced.

#ifndef RAFTLAB_STORAGE_SEGMENTS_H_
#define RAFTLAB_STORAGE_SEGMENTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "storage/store.h"

namespace storage {

class Segments {
 public:
  explicit Segments(Store* store) : store_(store) {}

  // Returns the entries behind the snapshot, and makes them durable. A missing entry through the
  // index `mark` is damage.
  std::vector<std::string> Load(int64_t snapshot_index, int64_t mark);

  int64_t next_index() const { return next_; }
  void Add(const std::string& entry);
  void Sync();
  // These leave everything synced. REQUIRES: everything is synced.
  void DropFrom(int64_t index);
  void DropThrough(int64_t index);

 private:
  struct Segment {
    std::string bytes;
    std::vector<int64_t> begins;  // of the records
  };

  static std::string NameOf(int64_t first);
  static std::string RecordOf(int64_t index, const std::string& entry);
  // Takes the whole records at the beginning of the bytes, and cuts off the rest.
  static std::vector<std::string> Parse(int64_t first, Segment* segment);
  void Repair();
  void WriteRest();

  Store* const store_;
  std::map<int64_t, Segment> segments_;  // by first index
  int64_t next_ = 1;
  int64_t written_ = 0;  // bytes of the last segment
  bool is_synced_ = true;
  bool has_new_name_ = false;
};

}  // namespace storage

#endif  // RAFTLAB_STORAGE_SEGMENTS_H_
