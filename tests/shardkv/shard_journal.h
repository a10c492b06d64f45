// Part of Raftlab, under the MIT License (see LICENSE).
//
// All that the judge has seen of a run of lab 4, above Raft: calls, committed entries, restarts and
// configurations. Recording only copies bytes. They are read when the run fails (diagnosis.h),
// and for its situations (situations/course.h).

#ifndef RAFTLAB_TESTS_SHARDKV_SHARD_JOURNAL_H_
#define RAFTLAB_TESTS_SHARDKV_SHARD_JOURNAL_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "raft/apply.h"
#include "shardkv/config.h"
#include "sim/border.h"

namespace tests {

// The owner of a machine: a group by its id, or one of these.
using Party = shardkv::Gid;
inline constexpr Party kClients = 0;
inline constexpr Party kControllers = -1;
inline constexpr Party kOtherControllers = -2;

class ShardJournal {
 public:
  struct Exchange {
    labrpc::Call call;
    Party from = kClients;
    Party to = kClients;
    sim::Nanos answered_at = sim::kNever;
    sim::Nanos heard_at = sim::kNever;  // when the answer reached the caller

    bool is_heard() const { return heard_at != sim::kNever; }
    bool is_answered() const { return answered_at != sim::kNever; }
    bool is_between_groups() const { return from > 0 && to > 0; }
  };
  using Exchanges = std::vector<const Exchange*>;
  struct Entry {
    raft::ApplyMsg step;
    sim::Nanos at = 0;  // when the first server applied it
  };
  struct Event {
    enum class Kind : uint8_t { kRestart, kRestartFromSnapshot, kSnapshot, kAdoption };
    Kind kind = Kind::kRestart;
    sim::NodeId node = 0;
    sim::Nanos at = 0;
    int64_t number = 0;  // of the adopted configuration

    bool is_restart() const { return kind == Kind::kRestart || kind == Kind::kRestartFromSnapshot; }
  };

  explicit ShardJournal(size_t shards) : shards_(shards) {}

  // --- Recording. ---

  void SetParty(sim::NodeId node, Party party) { parties_[node] = party; }
  // Takes every message of the run. Leaves out Raft's calls and the network's copies.
  void Observe(const labrpc::Call& call, sim::Nanos now);
  void Applied(sim::NodeId node, raft::ApplyMsg step, sim::Nanos now);
  void Add(const Event& event) { events_.push_back(event); }
  void Learn(const shardkv::Config& config);

  // --- Reading. All lists are in the order of time. ---

  size_t shards() const { return shards_; }
  Party PartyOf(sim::NodeId node) const;
  int64_t SizeOf(Party party) const;
  // False if the run had more bytes than the journal keeps. Then it lacks the end of the run.
  bool is_complete() const;
  // The calls that were sent at `since` or later, and match.
  Exchanges Find(sim::Nanos since, const std::function<bool(const Exchange&)>& matches) const;
  // Of the last command in the party's log.
  int64_t last_index(Party party) const;
  std::vector<const Entry*> EntriesOf(Party party, sim::Nanos since,
                                      sim::Nanos until = sim::kNever) const;
  const std::vector<Event>& events() const { return events_; }
  // The configurations that were adopted or returned, or that the controller's answers show.
  std::map<int64_t, shardkv::Config> Configs() const;

 private:
  // Returns false if there is no room for so many more bytes.
  bool Reserve(size_t bytes);

  const size_t shards_;
  std::map<sim::NodeId, Party> parties_;
  std::deque<Exchange> exchanges_;  // by the id of the call
  std::map<Party, std::deque<Entry>> logs_;
  std::vector<Event> events_;
  std::map<int64_t, shardkv::Config> configs_;
  size_t bytes_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SHARD_JOURNAL_H_
