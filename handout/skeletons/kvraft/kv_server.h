// Part of Raftlab, under the MIT License (see LICENSE).
//
// A replicated table of strings. Raft gives every server the same log of commands, and every server
// executes them in the order of the log. See section 8 of the Raft paper, and chapter 6 of
// "Consensus: Bridging Theory and Practice", Ongaro, 2014 (the dissertation).
// LAB_GUIDE begin
//
// Fibers: each request has its own fiber, which waits until the command has been executed. One more
// fiber executes the commands that Raft has committed. `mu_` guards the state that they share.
// LAB_GUIDE end

#ifndef RAFTLAB_KVRAFT_KV_SERVER_H_
#define RAFTLAB_KVRAFT_KV_SERVER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <boost/describe.hpp>

#include "absl/base/thread_annotations.h"
#include "kvraft/kv_messages.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "sim/mutex.h"

namespace kvraft {

class KvServer {
 public:
  // Creates the service above this server's Raft and loads the persister's snapshot, if any.
  // Compacts Raft's log when the state that Raft saves reaches `max_raft_state` bytes; 0 means
  // never. The constructor must return at once. All pointers outlive the server.
  KvServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
           int64_t max_raft_state);
  KvServer(const KvServer&) = delete;
  KvServer& operator=(const KvServer&) = delete;

  // ---- The RPCs for clerks. ----

  GetReply Get(const GetArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  PutAppendReply PutAppend(const PutAppendArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // LAB_GUIDE begin
  // The applier's fiber. Executes the commands that Raft has committed. Never returns.
  void ApplyCommitted() ABSL_LOCKS_EXCLUDED(mu_);
  // Handles one step from Raft.
  void Apply(const raft::ApplyMsg& msg) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // [3B] Makes a snapshot and compacts Raft's log through `index`, if the log is too large.
  void MaybeSnapshot(int64_t index) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // [3B] Replaces the state with the state in a snapshot.
  void Restore(const std::string& snapshot) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // LAB_GUIDE end

  raft::Raft* const raft_;
  raft::Persister* const persister_;
  raft::ApplyChannel* const apply_channel_;
  const int64_t max_raft_state_;

  sim::Mutex mu_;
  // Your fields here (3A), each with ABSL_GUARDED_BY(mu_).
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_KV_SERVER_H_
