// Part of Raftlab, under the MIT License (see LICENSE).

#include "batch/batcher.h"

namespace batch {

Batcher::Batcher(raft::Raft* raft, raft::ApplyChannel* apply_channel, Execute execute) {
  // Your code here (6A).
}

void Batcher::Submit(const std::string& command) {
  // Your code here (6A).
}

}  // namespace batch
