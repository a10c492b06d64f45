// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_BATCH_BATCHER_H_
#define RAFTLAB_BATCH_BATCHER_H_

#include <functional>
#include <string>

#include "raft/apply.h"
#include "raft/raft.h"

namespace batch {

// Puts many commands into one entry of Raft's log, and takes them out again on every server.
class Batcher {
 public:
  using Execute = std::function<void(const std::string& command)>;

  // Calls `execute` for each committed command, in the order of the log. The constructor must
  // return at once. Both pointers outlive the batcher.
  Batcher(raft::Raft* raft, raft::ApplyChannel* apply_channel, Execute execute);

  // Returns at once. The command is lost unless this server is the leader, and stays the leader.
  void Submit(const std::string& command);

 private:
  // Your code here (6A).
};

}  // namespace batch

#endif  // RAFTLAB_BATCH_BATCHER_H_
