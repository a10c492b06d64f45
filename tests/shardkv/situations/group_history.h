// Part of Raftlab, under the MIT License (see LICENSE).
//
// The committed entries, restarts and configurations of the groups of a run. The situations (course.h)
// and the reports read them.

#ifndef RAFTLAB_TESTS_SHARDKV_SITUATIONS_GROUP_HISTORY_H_
#define RAFTLAB_TESTS_SHARDKV_SITUATIONS_GROUP_HISTORY_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "raft/apply.h"
#include "shardkv/config.h"
#include "sim/border.h"
#include "tests/cluster/call_diagnosis.h"

namespace tests {

// The owner of a machine: a group by its id, or one of these.
using Party = shardkv::Gid;
inline constexpr Party kClients = 0;
inline constexpr Party kControllers = -1;
inline constexpr Party kOtherControllers = -2;

struct ShardMove {
  size_t shard = 0;
  int64_t number = 0;  // of the configuration
  Party from = shardkv::kNobody;
  Party to = shardkv::kNobody;
};
// All moves, also from nobody. The list ends before the first configuration that is not known.
std::vector<ShardMove> MovesOf(const std::map<int64_t, shardkv::Config>& configs, size_t shards);

class GroupHistory {
 public:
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

  GroupHistory(sim::World& world, size_t shards)
      : shards_(shards), calls_(world, /*is_always_kept=*/true) {}

  // --- Recording. ---

  void SetParty(sim::NodeId node, Party party) { parties_[node] = party; }
  void Observe(const labrpc::Call& call) { calls_.Observe(call); }
  void Applied(sim::NodeId node, raft::ApplyMsg step, sim::Nanos now);
  void Add(const Event& event) { events_.push_back(event); }
  void Learn(const shardkv::Config& config);

  // --- Reading. All lists are in the order of time. ---

  size_t shards() const { return shards_; }
  Party PartyOf(sim::NodeId node) const;
  int64_t SizeOf(Party party) const;
  const CallJournal& calls() const { return calls_; }
  // Of the last command in the party's log.
  int64_t last_index(Party party) const;
  std::vector<const Entry*> EntriesOf(Party party, sim::Nanos since,
                                      sim::Nanos until = sim::kNever) const;
  const std::vector<Event>& events() const { return events_; }
  // The newest configuration that was adopted or returned.
  const shardkv::Config& newest() const { return newest_; }
  // All such configurations, by number.
  const std::map<int64_t, shardkv::Config>& configs() const { return configs_; }

 private:
  const size_t shards_;
  std::map<sim::NodeId, Party> parties_;
  CallJournal calls_;
  std::map<Party, std::deque<Entry>> logs_;
  std::vector<Event> events_;
  shardkv::Config newest_;
  std::map<int64_t, shardkv::Config> configs_;
  size_t bytes_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SITUATIONS_GROUP_HISTORY_H_
