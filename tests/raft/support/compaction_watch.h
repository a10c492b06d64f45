// Part of Raftlab, under the MIT License (see LICENSE).
//
// Counts the occasions to compact a log (sim/world/occasions.h), from the sizes of the saved states.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_COMPACTION_WATCH_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_COMPACTION_WATCH_H_

#include <cstdint>
#include <map>

#include "sim/border.h"
#include "sim/rule.h"

namespace tests {

// An occasion is a stretch of time in which the cluster applies many entries. It is done once some
// server has removed at least half as many bytes as the logs have grown. It is missed if, before that,
// the state of every server that keeps up outgrows `most_bytes`. So neither a lazy compaction nor a
// bulky format counts as missing.
//
// The cluster is judged as a whole, because all servers run the same code. Code that compacts in one
// role only has done the task, however often an InstallSnapshot happens to shorten the other logs.
class CompactionWatch {
 public:
  CompactionWatch(const sim::Rule& task, int64_t most_bytes)
      : task_(task), most_bytes_(most_bytes) {}

  void Saved(int server, int64_t state_bytes);
  void Applied(int server, sim::Nanos now);
  // All disks are empty again.
  void StartOver() { stretches_.clear(); }

 private:
  struct Stretch {
    int64_t state_bytes = 0;
    int64_t added = 0;
    int64_t removed = 0;
    int64_t entries = 0;
    sim::Nanos began = 0;  // the time of its first entry
  };

  bool HasCompacted() const;
  // Ignores the servers that have applied fewer entries in this stretch, since their logs may lag.
  bool AreAllTooLarge(int64_t fewest_entries) const;

  const sim::Rule& task_;
  const int64_t most_bytes_;
  std::map<int, Stretch> stretches_;  // by server
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_COMPACTION_WATCH_H_
