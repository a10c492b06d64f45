// Part of Raftlab, under the MIT License (see LICENSE).
//
// The judge's notes on a run of lab 3: the committed entries, the snapshots that servers have
// loaded, and the calls of each operation. No verdict depends on them. Reports use them to find the
// step that went wrong (wrong_answer.h, late_answer.h).

#ifndef RAFTLAB_TESTS_KVRAFT_KV_TRAIL_H_
#define RAFTLAB_TESTS_KVRAFT_KV_TRAIL_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "labrpc/network.h"
#include "linearizability/kv_model.h"
#include "raft/apply.h"
#include "sim/border.h"

namespace tests {

class KvTrail {
 public:
  struct Entry {
    std::string command;
    sim::Nanos applied_at = 0;  // by the first server
  };
  // A server has got a snapshot, from its disk or from its Raft.
  struct Load {
    sim::NodeId server = 0;
    bool at_boot = false;
    sim::Nanos at = 0;
    int64_t index = 0;  // after a boot, 0 until the first entry shows it
    std::string snapshot;
  };
  // The progress of a service in its present life.
  struct Progress {
    int64_t applied = 0;
    sim::Nanos applied_at = 0;
    std::optional<size_t> load;  // the latest, in loads()
  };
  struct Reply {
    sim::NodeId server = 0;
    std::string request;
    std::string bytes;
    sim::Nanos asked_at = 0;     // at the server
    sim::Nanos received_at = 0;  // at the clerk
    Progress progress;           // of the server, when the reply left
  };
  // The calls of one operation.
  struct Calls {
    sim::Nanos began_at = 0;
    int64_t count = 0;
    std::string first_request;
    std::string first_method;
    std::string changed_request;           // a later request to that method with other bytes
    std::map<sim::NodeId, Reply> replies;  // the last one of each server
    sim::Nanos until_apply = 0;            // time in servers, before the last apply or without any
    sim::Nanos after_apply = 0;
  };

  // --- Events of the run. Operations are numbered as in the history. ---

  void Boots(sim::NodeId server, const std::string& snapshot, sim::Nanos now);
  void Applies(sim::NodeId server, raft::ApplyMsg step, sim::Nanos now);
  void Begins(sim::NodeId client, sim::Nanos now);
  void Returns(sim::NodeId client) { open_.erase(client); }
  void Observe(const labrpc::Call& call, sim::Nanos now);

  // --- Queries. ---

  const std::map<int64_t, Entry>& log() const { return log_; }
  const std::vector<Load>& loads() const { return loads_; }
  const std::vector<Calls>& calls() const { return calls_; }
  Progress ProgressOf(sim::NodeId server) const;
  // The reply that has probably ended the operation, or null.
  const Reply* LastReplyTo(size_t operation) const;
  // The indices of the first `most` entries that were applied since the operation began, and have
  // its mark.
  std::vector<int64_t> EntriesOf(const linearizability::KvOperation& operation, size_t most) const;
  // Such as `entry 7, Command{...}`.
  std::string ShowEntry(int64_t index) const;

 private:
  std::map<int64_t, Entry> log_;
  std::vector<Load> loads_;
  std::vector<Calls> calls_;
  std::map<sim::NodeId, Progress> progress_;
  std::map<sim::NodeId, size_t> open_;  // the operation of each client
  std::map<std::pair<sim::NodeId, sim::NodeId>, Progress> answered_with_;  // by client and server
};

// The bytes that each request and entry of an operation must have: the text of a write, or else the
// key. They end before a zero, because an entry may have another form for unusual bytes.
std::string MarkOf(const linearizability::KvInput& input);
// Such as `client 2's Get("k")`.
std::string ShowOperation(const linearizability::KvOperation& operation);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_TRAIL_H_
