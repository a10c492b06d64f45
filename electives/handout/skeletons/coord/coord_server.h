// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server of the service. Raft gives every server the same log, and each server has a copy of the
// tree (tree.h). In lab 3, only the leader answers. Here every server answers from its own copy:
//
//   - reads at once, without the log
//   - writes as soon as their entry has been executed here. A server that does not lead gives them
//     to the leader first.
// LAB_GUIDE begin
//
// Fibers: each request has its own fiber. One more fiber executes the entries that Raft has
// committed. `mu_` guards the state that they share.
// LAB_GUIDE end

#ifndef RAFTLAB_COORD_COORD_SERVER_H_
#define RAFTLAB_COORD_COORD_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/base/thread_annotations.h"
#include "coord/messages.h"
#include "coord/tree.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "sim/mutex.h"

namespace coord {

class CoordServer {
 public:
  // Creates the service above this server's Raft and loads the persister's snapshot, if any.
  // Compacts Raft's log when the state that Raft saves reaches `max_raft_state` bytes; 0 means
  // never. `servers` are all servers, and this one is servers[self]. The constructor must return at
  // once. All pointers outlive the server.
  // [5D] For an observer, `raft` is null, `self` is the number of `servers`, and nobody else sends
  // anything on the channel.
  CoordServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
              int64_t max_raft_state, std::vector<labrpc::ClientEnd> servers, size_t self);
  CoordServer(const CoordServer&) = delete;
  CoordServer& operator=(const CoordServer&) = delete;

 private:
  // The RPC for clerks. Only your own clerk calls it, so you may change its argument.
  Reply Do(const Request& request) ABSL_LOCKS_EXCLUDED(mu_);

  // LAB_GUIDE begin
  // The applier's fiber. Executes the entries that Raft has committed. Never returns.
  void ApplyCommitted() ABSL_LOCKS_EXCLUDED(mu_);
  // Handles one step from Raft.
  void Apply(const raft::ApplyMsg& msg) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Replaces the state with the state in a snapshot.
  void Restore(const std::string& snapshot) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // LAB_GUIDE end

  raft::Raft* const raft_;
  raft::Persister* const persister_;
  raft::ApplyChannel* const apply_channel_;
  const int64_t max_raft_state_;
  const std::vector<labrpc::ClientEnd> servers_;
  const size_t self_;

  sim::Mutex mu_;
  // Your fields here (5A), each with ABSL_GUARDED_BY(mu_).
};

}  // namespace coord

#endif  // RAFTLAB_COORD_COORD_SERVER_H_
