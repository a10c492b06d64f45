// Part of Raftlab, under the MIT License (see LICENSE).
//
// Work for the clients of lab 4. Client 0 is the test's own client.

#ifndef RAFTLAB_TESTS_SHARDKV_SHARD_WORKLOAD_H_
#define RAFTLAB_TESTS_SHARDKV_SHARD_WORKLOAD_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "tests/kvraft/kv_mix.h"
#include "tests/kvraft/rules.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {

inline constexpr int kMain = 0;  // the test's own client
inline constexpr int kKeys = 10;

// Keys 0 to kKeys-1 are in different shards. Further keys share these shards.
std::string KeyOf(int number);
// The key's shard, 0 to 9.
int64_t ShardOf(const std::string& key);
// The number of the group that has the key's shard in the newest configuration. Fails the run if
// the cluster has no such group.
int OwnerOf(ShardCluster& cluster, const std::string& key);
// The keys in the group's shards, out of keys 0 to kKeys-1. Fails the run if there are none.
std::vector<std::string> KeysOf(ShardCluster& cluster, int group);
// Moves the key's shard to that group.
void MoveKey(ShardCluster& cluster, const std::string& key, int group);
// Sleeps far longer than moves take, even with lost messages and elections. Call it before an old
// owner goes away for ever.
inline void SleepUntilMoved() { sim::SleepFor(shardkv_rules::kMoveEnds.time()); }
// Ends a test about moves, which must not pass if no shard ever moves. If the run has shown no move,
// all faults end, and all groups but one leave and are switched off. That one must then serve a key
// of the others, without the controller.
// REQUIRES: several groups, and the main client has no open operation.
void CheckShardsMove(ShardCluster& cluster, const sim::Rule& rule = shardkv_rules::kMovesShards);
// Sleeps for a random time.
void SleepUpTo(ShardCluster& cluster, uint64_t millis);
// Draws a limit for the size of Raft's state; 0 means no limit.
int64_t SomeLimit(sim::World& world);

// Writes to keys and reads them back, as the main client.
class Keys {
 public:
  Keys(ShardCluster& cluster, int count, size_t value_size = 0);
  void Check(int count = -1);
  void CheckAndAppend();
  void Check(const std::string& key) { CheckOne(NumberOf(key)); }
  void Append(const std::string& key) { AppendOne(NumberOf(key)); }
  // Call this after an append that was not made by this class.
  void Appended(const std::string& key, const std::string& text) {
    values_[static_cast<size_t>(NumberOf(key))] += text;
  }
  int size() const { return static_cast<int>(values_.size()); }

 private:
  static int NumberOf(const std::string& key);
  void CheckOne(int key);
  void AppendOne(int key);

  ShardCluster& cluster_;
  std::vector<std::string> values_;
};

// Clients 1 to kKeys work until they are stopped, each on its own key or all on shared keys. The
// seed draws their operations (kv_mix.h).
class Workers {
 public:
  struct Options {
    absl::Duration pause = absl::ZeroDuration();  // the shortest time between two bursts
    bool shared_keys = false;
  };
  Workers(ShardCluster& cluster, const Options& options);
  // Waits until all operations have returned, and reads every key once more.
  void Stop(const sim::Rule& rule = kvraft_rules::kProgress) { Stop(rule.time(), rule); }
  // The same with a limit of the test's own.
  void Stop(absl::Duration limit, const sim::Rule& rule = kvraft_rules::kProgress);

 private:
  void Work(int client);

  ShardCluster& cluster_;
  const Options options_;
  MixedWork work_;
  bool stopped_ = false;
  int working_ = 0;
};

// Calls a function again and again, concurrently with the test, until this object is destroyed.
class Meanwhile {
 public:
  explicit Meanwhile(std::function<void()> what);
  Meanwhile(const Meanwhile&) = delete;
  Meanwhile& operator=(const Meanwhile&) = delete;
  ~Meanwhile();

 private:
  bool stopped_ = false;
  bool ended_ = false;
};

// Again and again the leader of the controller crashes or is cut off. The other servers are a
// majority. A controller loses all state that it keeps only in the memory of one server.
class ControllerTrouble {
 public:
  explicit ControllerTrouble(ShardCluster& cluster);

 private:
  Meanwhile trouble_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_SHARD_WORKLOAD_H_
