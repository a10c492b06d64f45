// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks the shard controller's configurations. A published configuration never changes, is
// balanced, and moves no more shards than necessary. Every server adopts them one by one.

#ifndef RAFTLAB_TESTS_SHARDKV_CONFIG_ORACLE_H_
#define RAFTLAB_TESTS_SHARDKV_CONFIG_ORACLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shardkv/config.h"
#include "sim/border.h"
#include "sim/failure.h"
#include "sim/rule.h"

namespace tests {

// Configuration 0: it has no groups, and each shard is at kNobody.
shardkv::Config FirstConfig(int64_t shards);

// "configuration 3: groups 100 101, shards at 100 100 101"
std::string Shown(const shardkv::Config& config);
// The same as a sentence of its own.
std::string SentenceOf(const shardkv::Config& config);

// Describes an imbalance; nothing if there is none. Every shard must be at an existing group, and
// the shard counts of two groups may differ by at most one.
std::optional<sim::Failure> FindImbalance(const shardkv::Config& config);
// Describes a wrong result `after` of a Join or Leave on `before`: an imbalance, or more moved
// shards than necessary. Returns nothing if the result is right.
std::optional<sim::Failure> FindWrongMoves(const shardkv::Config& before,
                                           const shardkv::Config& after);

class ConfigOracle {
 public:
  // Each function fails the run if a rule is broken.

  // A Query has returned this configuration.
  void Published(const shardkv::Config& config);
  // A group's server boots, loads a snapshot that it was sent, or reports that it adopts a
  // configuration (shardkv::ReportAdopted).
  void Booted(sim::NodeId server, bool has_snapshot);
  void LoadedSnapshot(sim::NodeId server);
  void Adopted(sim::NodeId server, const shardkv::Config& config);
  // Checks all configurations, sorted by number, at the end of the run.
  void CheckAll(const std::vector<shardkv::Config>& configs);

 private:
  struct Server {
    int64_t last = 0;
    bool goes_on_anywhere = false;       // only the student can read where its snapshot ends
    bool has_received_snapshot = false;  // since its boot
  };
  struct Known {
    shardkv::Config config;
    std::string from;  // "a Query", "n4"
  };
  void Compare(const shardkv::Config& config, const std::string& from);

  std::map<int64_t, Known> known_;  // by number
  std::map<sim::NodeId, Server> servers_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_CONFIG_ORACLE_H_
