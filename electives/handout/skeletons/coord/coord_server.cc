// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/coord_server.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace coord {

CoordServer::CoordServer(raft::Raft* raft, raft::Persister* persister,
                         raft::ApplyChannel* apply_channel, int64_t max_raft_state,
                         std::vector<labrpc::ClientEnd> servers, size_t self)
    : raft_(raft),
      persister_(persister),
      apply_channel_(apply_channel),
      max_raft_state_(max_raft_state),
      servers_(std::move(servers)),
      self_(self) {
  // Use servers_ here: the parameter `servers` is empty after the move.
  // Your code here (5A). Load the snapshot, if there is one.
  labrpc::Service service("CoordServer");
  service.Handle("Do", this, &CoordServer::Do);
  labrpc::Serve(service);
  // LAB_GUIDE begin
  sim::Go("apply", [this] { ApplyCommitted(); });
  // LAB_GUIDE end
}

// ---- The RPC for clerks. ----

Reply CoordServer::Do(const Request& request) {
  // Your code here (5A). Answer reads from this copy, and give writes to the leader.
  return {};
}

// LAB_GUIDE begin
// ---- Committed entries. ----

void CoordServer::ApplyCommitted() {
  while (std::optional<raft::ApplyMsg> msg = apply_channel_->Receive()) {
    sim::MutexLock lock(&mu_);
    Apply(*msg);
  }
}

void CoordServer::Apply(const raft::ApplyMsg& msg) {
  // Your code here (5A). A step is a command, a no-op or a snapshot.
}

void CoordServer::Restore(const std::string& snapshot) {
  // Your code here (5A).
}
// LAB_GUIDE end

}  // namespace coord
