// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/kv_server.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace kvraft {

KvServer::KvServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
                   int64_t max_raft_state)
    : raft_(raft),
      persister_(persister),
      apply_channel_(apply_channel),
      max_raft_state_(max_raft_state) {
  labrpc::Service service("KvServer");
  service.Handle("Get", this, &KvServer::Get);
  service.Handle("PutAppend", this, &KvServer::PutAppend);
  labrpc::Serve(service);
  // LAB_GUIDE begin
  sim::Go("apply", [this] { ApplyCommitted(); });
  // LAB_GUIDE end
}

// ---- The RPCs for clerks. ----

GetReply KvServer::Get(const GetArgs& args) {
  // Your code here (3A). Give the command to Raft, wait until it has been executed, then reply.
  return {};
}

PutAppendReply KvServer::PutAppend(const PutAppendArgs& args) {
  // Your code here (3A).
  return {};
}

// LAB_GUIDE begin
// ---- Committed entries. ----

void KvServer::ApplyCommitted() {
  while (std::optional<raft::ApplyMsg> msg = apply_channel_->Receive()) {
    sim::MutexLock lock(&mu_);
    Apply(*msg);
  }
}

void KvServer::Apply(const raft::ApplyMsg& msg) {
  // Your code here (3A). Execute the command, and wake the request that waits for it.
}

// ---- [3B] Snapshots. ----

void KvServer::MaybeSnapshot(int64_t index) {
  // Your code here (3B). Call it from Apply().
}

void KvServer::Restore(const std::string& snapshot) {
  // Your code here (3B). Call it from the constructor and from Apply().
}
// LAB_GUIDE end

}  // namespace kvraft
