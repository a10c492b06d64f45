// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_BATCH_BATCHER_H_
#define RAFTLAB_BATCH_BATCHER_H_

#include <functional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "raft/apply.h"
#include "raft/raft.h"
#include "sim/mutex.h"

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
  void ProposeAfterWindow() ABSL_LOCKS_EXCLUDED(mu_);
  void ExecuteBatches(raft::ApplyChannel* apply_channel);

  raft::Raft* const raft_;
  const Execute execute_;

  sim::Mutex mu_;
  std::vector<std::string> open_batch_ ABSL_GUARDED_BY(mu_);
};

}  // namespace batch

#endif  // RAFTLAB_BATCH_BATCHER_H_
