// Part of Raftlab, under the MIT License (see LICENSE).
//
// A replicated table of strings. Raft gives every server the same log of commands, and every server
// executes them in the order of the log. See section 8 of the Raft paper, and chapter 6 of
// "Consensus: Bridging Theory and Practice", Ongaro, 2014 (the dissertation).
//
// Fibers: each request has its own fiber, which waits until the command has been executed. One more
// fiber executes the commands that Raft has committed. `mu_` guards the state that they share.
//
// Reads go through the log, like writes. Each read costs a round of messages and a log entry, but
// it needs no extra rule. All entries committed before the read began come first in the log.
// Section 6.4 of the dissertation describes cheaper ways (ReadIndex, leases) and the waits that
// they need.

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

// The command in a log entry.
struct Command {
  enum class Kind : uint8_t { kGet, kPut, kAppend };
  Kind kind = Kind::kGet;
  std::string key;
  std::string value;      // for kPut and kAppend
  int64_t client_id = 0;  // for writes only: a read may be executed twice
  int64_t sequence = 0;
};
BOOST_DESCRIBE_STRUCT(Command, (), (kind, key, value, client_id, sequence))

// The state machine, equal on all servers after the same entries.
// [3B] A snapshot contains all of it: a duplicate may come after the snapshot.
struct Table {
  std::map<std::string, std::string> values;
  // The number of each client's last executed write. A clerk sends one write at a time, so all
  // writes with smaller numbers are done too.
  std::map<int64_t, int64_t> last_sequence;

  // Executes the command, except for a write that was executed before. Returns the result of a Get.
  std::string Apply(const Command& command);
};
BOOST_DESCRIBE_STRUCT(Table, (), (values, last_sequence))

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
  // A request that waits for its log entry. The index and the term from Raft::Start() identify the
  // entry: no other entry has both (Log Matching).
  struct Waiting {
    int64_t term = 0;
    bool done = false;
    std::optional<std::string> result;  // empty if the command fails
    sim::CondVar changed = {};
  };

  // Gives the command to Raft, waits until it has been executed, and returns its result. Returns
  // nullopt if this server is not the leader, if the entry is lost, or after a timeout. Without a
  // result, the command may or may not be executed.
  std::optional<std::string> Execute(const Command& command) ABSL_LOCKS_EXCLUDED(mu_);
  // Ends the wait of all requests for entries of terms before `term`, and for entries through
  // `index`. Requests that have no result by then fail.
  void GiveUpWaiting(int64_t term, int64_t index) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The applier's fiber. Executes the commands that Raft has committed. Never returns.
  void ApplyCommitted() ABSL_LOCKS_EXCLUDED(mu_);
  // Handles one step from Raft.
  void Apply(const raft::ApplyMsg& msg) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  raft::Raft* const raft_;
  raft::Persister* const persister_;
  raft::ApplyChannel* const apply_channel_;
  const int64_t max_raft_state_;

  sim::Mutex mu_;
  Table table_ ABSL_GUARDED_BY(mu_);
  std::map<int64_t, Waiting*> waiting_ ABSL_GUARDED_BY(mu_);  // by index; on their fibers' stacks

  // ---- [3B] Snapshots. ----

  // Makes a snapshot and compacts Raft's log through `index`, if the log is too large.
  void MaybeSnapshot(int64_t index) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Replaces the state with the state in a snapshot.
  void Restore(const std::string& snapshot) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_KV_SERVER_H_
