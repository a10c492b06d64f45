// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the saves of a Raft into entries of a log, and back.
//
// A Raft saves its whole state each time, in a format of its own. An entry has only the difference
// from the save before it. Save number n is entry n. From time to time, a snapshot of the log
// replaces the entries.

#ifndef RAFTLAB_TESTS_STORAGE_SAVE_ENTRIES_H_
#define RAFTLAB_TESTS_STORAGE_SAVE_ENTRIES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "sim/border.h"
#include "sim/world/world.h"
#include "storage/program.h"

namespace tests {

class SaveEntries {
 public:
  // Before the first save.
  SaveEntries() = default;
  // After save number `saves`. REQUIRES: the contents have this save.
  SaveEntries(const storage::Contents& contents, int64_t saves);

  // Returns the calls that make the next save durable.
  std::vector<storage::LogCall> CallsFor(const sim::Output& save);
  // The data of the last save.
  const sim::Disk& saved() const { return saved_; }

 private:
  sim::Disk saved_;
  int64_t saves_ = 0;
  size_t entry_bytes_ = 0;      // since the log's last snapshot
  bool compacts_next_ = false;  // the last entry has a snapshot of Raft
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_SAVE_ENTRIES_H_
