// Part of Raftlab, under the MIT License (see LICENSE).
//
// Replicates any state machine with Raft, as KvServer of lab 3 does for its table.
//
// Fibers: each caller of Execute() waits on its own fiber. One more fiber executes the commands
// that Raft has committed. `mu` guards the state that they share, and also the state machine.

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

// The state must depend only on the executed commands. Replica calls all methods with `mu` held.
class StateMachine {
 public:
  virtual ~StateMachine() = default;
  // Executes a command and returns the result for the client.
  virtual std::string Apply(const std::string& command) = 0;
  // Save() returns the whole state as a snapshot. Load() replaces the state with a snapshot.
  virtual std::string Save() const = 0;
  virtual void Load(const std::string& snapshot) = 0;
};

class Replica {
 public:
  // Loads the persister's snapshot, if there is one. All pointers outlive the replica.
  Replica(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
          int64_t max_raft_state, StateMachine* machine);
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  // Gives the command to Raft, waits until it has been executed, and returns its result. Returns
  // nullopt if this server is not the leader, if the entry is lost, or after a timeout. Without a
  // result, the command may or may not be executed.
  std::optional<std::string> Execute(const std::string& command) ABSL_LOCKS_EXCLUDED(mu);

  // [4B] True if this server believes that it leads, and has executed an entry of its own term.
  // Then it has also executed all entries that were committed before (section 8).
  bool LeadsUpToDate() ABSL_LOCKS_EXCLUDED(mu);

  sim::Mutex mu;

 private:
  // A command that waits for its log entry. The index and the term from Raft::Start() identify the
  // entry: no other entry has both (Log Matching).
  struct Waiting {
    int64_t term = 0;
    bool done = false;
    std::optional<std::string> result;  // empty if the command fails
    sim::CondVar changed = {};
  };

  // The applier's fiber. Never returns.
  void ApplyCommitted() ABSL_LOCKS_EXCLUDED(mu);
  void Apply(const raft::ApplyMsg& msg) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu);
  // Ends the wait for all entries of terms before `term`, and for all entries through `index`.
  void GiveUpWaiting(int64_t term, int64_t index) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu);

  raft::Raft* const raft_;
  raft::Persister* const persister_;
  raft::ApplyChannel* const apply_channel_;
  const int64_t max_raft_state_;  // bytes; 0: no snapshots
  StateMachine* const machine_;

  int64_t applied_term_ ABSL_GUARDED_BY(mu) = 0;             // [4B] of the last executed entry
  std::map<int64_t, Waiting*> waiting_ ABSL_GUARDED_BY(mu);  // by index; on their fibers' stacks
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_REPLICA_H_
