// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 4B: the fiber that answers a Get stalls at a preemption point (sim/windows.h), while the other
// fibers of its server go on. The shard moves meanwhile, and the server deletes its own copy.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/windows.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/wire.h"
#include "tests/shardkv/shard_cluster.h"
#include "tests/shardkv/shard_workload.h"

namespace tests {
namespace {

// A Get of client 1, at whose server a fiber may stall.
class StalledGet {
 public:
  struct Point {
    std::string name;
    uint64_t count = 0;  // since the Get began
  };

  StalledGet(ShardCluster& cluster, int group, const std::string& key,
             const std::optional<Point>& stall)
      : cluster_(cluster),
        world_(cluster.group(group).world()),
        leader_(cluster.group(group).NodeOf(cluster.AwaitLeaderOf(group))) {
    // The stalled fiber may be Raft's, which could then not react to an election in time.
    cluster_.network().Hold([this, group](const labrpc::Call& call) {
      return !IsOfService(call) && cluster_.GroupOf(call.from) == group && call.from != leader_;
    });
    world_.SetOutputTap(std::bind_front(&StalledGet::SeeOutput, this));
    world_.Deliver(leader_, {.kind = sim::Input::Kind::kWindows, .id = 1});
    if (stall.has_value()) {
      // The count 0 makes the stop last until End() (sim/windows.cc).
      for (const uint64_t count : {stall->count, uint64_t{0}}) {
        world_.Deliver(leader_,
                       {.kind = sim::Input::Kind::kStop, .id = count, .method = stall->name});
      }
    }
    get_ = cluster_.Begin(1, OperationKind::kGet, key);
    WaitForStep([this] { return get_->done || has_stalled_; }, /*pause_millis=*/1);
  }
  StalledGet(const StalledGet&) = delete;
  StalledGet& operator=(const StalledGet&) = delete;

  // Ends the stall, and waits for the Get. Returns the leader's points before its last reply.
  std::vector<Point> End() {
    world_.SetOutputTap({});
    world_.Deliver(leader_, {.kind = sim::Input::Kind::kWindows, .id = 0});
    sim::SleepFor(2 * absl::Nanoseconds(sim::Windows::kLongestStop));
    cluster_.network().Hold({});
    for (const labrpc::Call& call : cluster_.network().Held()) cluster_.network().Lose(call.id);
    cluster_.AwaitDone(*get_, kvraft_rules::kProgress, "all servers are up and connected");
    points_.resize(points_before_reply_);
    return points_;
  }

 private:
  void SeeOutput(sim::NodeId node, const sim::Output& output) {
    if (node != leader_) return;
    if (output.kind == sim::Output::Kind::kReply) points_before_reply_ = points_.size();
    if (output.kind != sim::Output::Kind::kWindow) return;
    points_.push_back({output.method, output.id});
    if (!output.has_extra) return;
    has_stalled_ = true;
    world_.notes().push_back(absl::StrFormat(
        "injected fault: a fiber of n%d stalls at %s, while the shard moves", node, output.method));
    sim::Log(sim::Topic::kTest, "%s", world_.notes().back());
  }

  ShardCluster& cluster_;
  sim::World& world_;
  const sim::NodeId leader_;
  std::shared_ptr<const KvClients::Pending> get_;
  std::vector<Point> points_;
  size_t points_before_reply_ = 0;
  bool has_stalled_ = false;
};

// The last points before the reply are those at which the handler already has its result.
LAB_TEST(Shard4B, GetAcrossMove, 2, "A Get during the move of its shard") {
  constexpr size_t kMostPoints = 6;
  ShardCluster cluster(world, {.groups = 2, .sizes = {1, 1}, .clients = 2, .controllers = 1});
  cluster.Join({0, 1});
  const std::string key = KeyOf(0);
  int owner = OwnerOf(cluster, key);
  cluster.Append(kMain, key, cluster.NewText());
  for (size_t from_end = 1; from_end <= kMostPoints; ++from_end) {
    cluster.Get(1, key);  // this clerk knows the owner now
    SleepMillis(200);     // until the last move has ended
    const std::vector<StalledGet::Point> points = StalledGet(cluster, owner, key, {}).End();
    if (points.size() < from_end) continue;
    const size_t other_notes = world.notes().size();
    StalledGet get(cluster, owner, key, points[points.size() - from_end]);
    owner = 1 - owner;
    MoveKey(cluster, key, owner);
    // The move may need the stalled fiber, so nothing is demanded during the stall.
    const auto append = cluster.Begin(kMain, OperationKind::kAppend, key, cluster.NewText());
    for (int looks = 0; looks < 150 && !append->done; ++looks) SleepMillis(10);
    SleepMillis(500);  // long enough to delete the old copy
    get.End();
    cluster.AwaitDone(*append, kvraft_rules::kProgress, "all servers are up and connected");
    cluster.CheckHistory();
    world.notes().resize(other_notes);
  }
  cluster.RestartAndReadOnSomeSeeds(kMain);
  CheckShardsMove(cluster);
}

}  // namespace
}  // namespace tests
