// Part of Raftlab, under the MIT License (see LICENSE).
//
// Query, Move, Join and Leave for the situations of tests/kvraft/similar_requests.h. Each change must create
// one configuration, so the number of the newest one shows a lost or repeated change.

#ifndef RAFTLAB_TESTS_SHARDKV_CONTROL_REQUESTS_H_
#define RAFTLAB_TESTS_SHARDKV_CONTROL_REQUESTS_H_

#include <cstdint>
#include <set>
#include <string_view>

#include "shardkv/program.h"
#include "tests/kvraft/similar_requests.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {

class ControlRequests : public ChosenRequests {
 public:
  // REQUIRES: the cluster has no groups and kClients clients of the controller, which do nothing else meanwhile.
  explicit ControlRequests(ShardCluster& cluster);

  int kinds() const override;
  sim::NodeId NodeOf(int client) const override;
  void NewClerk(int client) override { cluster_.NewControl(client); }
  void Choose(int kind) override;
  void Begin(int client) override;
  bool HasReturned(int client) const override { return !busy_.contains(client); }
  void Await(int client, std::string_view because) override;
  void Undo() override;
  void Check(int client) override;

 private:
  void JoinNow(Gid gid);

  ShardCluster& cluster_;
  int64_t changes_;  // that have begun
  shardkv::ControlArgs chosen_;
  Gid last_gid_;
  int64_t moves_ = 0;
  std::set<int> busy_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_CONTROL_REQUESTS_H_
