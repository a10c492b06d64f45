// Part of Raftlab, under the MIT License (see LICENSE).
//
// Replicates any state machine with Raft, as KvServer of lab 3 does for its table.
// LAB_GUIDE begin
//
// Fibers: each request waits on its own fiber. One more fiber executes the commands that Raft has
// committed. One mutex guards the state that they share, and also the state machine.
// LAB_GUIDE end

#ifndef RAFTLAB_SHARDKV_REPLICA_H_
#define RAFTLAB_SHARDKV_REPLICA_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "sim/mutex.h"

namespace shardkv {

// Your code here (4A). Begin with a copy of your KvServer, and remove the table.

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_REPLICA_H_
