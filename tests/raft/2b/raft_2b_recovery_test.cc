// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: the traffic after a fault has ended.

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/recovery.h"
#include "tests/raft/support/traffic.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

LAB_TEST(Raft2B, TrafficAfterFaults, 1, "RPCs and bytes return to their budgets after a fault") {
  Cluster cluster(world, {.servers = 3});
  CheckRecovery(cluster,
                {.operate = CommitOneCommand(cluster), .measure = ReplicationTraffic(cluster)});
  cluster.CheckUsesNextIndex();
}

LAB_TEST(Raft2B, TrafficAfterLateReplies, 1, "A late reply causes no lasting traffic") {
  Cluster cluster(world, {.servers = 3});
  CheckTrafficAfterLateReplies(cluster);
  cluster.CheckUsesNextIndex();
}

// All logs begin with the same large commands. Counts the copies of them that follow a refusal.
class LogRepairs {
 public:
  enum class Difference : uint8_t { kShortLog, kCommonTerm, kLostTerm };

  explicit LogRepairs(Cluster& cluster) : cluster_(cluster) {
    for (int i = 0; i < raft_rules::kBytes.count(1); ++i) {
      std::string command = cluster.NewCommand();
      command.resize(command_bytes_, 'x');
      large_.insert(cluster.AwaitAgreement(command, {.expected = 3, .retry = true}));
    }
    cluster.CheckUsesNextIndex();
    // A leader may back up too far: by a whole term, to the commit index, or in large steps. Two terms
    // of committed entries keep all these designs away from the large commands.
    for (int term = 0; term < 2; ++term) {
      ReplaceLeaderByPartition(cluster);
      for (int burst = 0; burst < 3; ++burst) {
        Give(cluster.AwaitOneLeader(), 22);
        Agree(3);
      }
    }
    cluster.network().Hold([this](const labrpc::Call& call) {
      Count(call);
      return false;
    });
  }
  LogRepairs(const LogRepairs&) = delete;
  LogRepairs& operator=(const LogRepairs&) = delete;
  ~LogRepairs() { cluster_.network().Hold({}); }

  // Lets a new leader repair the end of a follower's log. True if it sent a large command again.
  bool Repair(Difference difference) {
    const int64_t before = copies_;
    if (difference == Difference::kLostTerm) ReplaceLeaderByPartition(cluster_);
    const int leader = cluster_.AwaitOneLeader();
    const int behind = difference == Difference::kShortLog ? cluster_.After(leader) : leader;
    cluster_.Disconnect(behind);
    if (behind == leader) Give(leader, 4);
    Agree(2);
    // Only the third server can win now, and it knows nothing about the log of `behind`.
    const int replaced = cluster_.AwaitOneLeader();
    cluster_.Disconnect(replaced);
    cluster_.Connect(behind);
    Agree(2);
    cluster_.Connect(replaced);
    Agree(3);
    return copies_ > before;
  }

  void CheckBytes() {
    const int64_t bytes = (2 * std::ssize(large_) + copies_) * command_bytes_;
    if (bytes <= raft_rules::kBytes.count()) return;
    sim::Failure failure = sim::FailureOf(
        raft_rules::kBytes,
        absl::StrFormat("at least %d bytes were sent for %d commands of %d bytes", bytes,
                        large_.size(), command_bytes_),
        {.advice = absl::StrFormat("Expected at most %d. All servers had applied them several "
                                   "terms ago, but leaders sent them again after rejections: %s.",
                                   raft_rules::kBytes.count(), last_copy_)});
    failure.diagnosis.step = raft_guesses::kTooFarBack.Text();
    cluster_.Fail(std::move(failure));
  }

 private:
  void Give(int leader, int commands) {
    for (int i = 0; i < commands; ++i) cluster_.Start(leader, cluster_.NewCommand());
  }
  void Agree(int servers) {
    cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = servers, .retry = true});
  }

  // Looks at replies, so that requests to an unreachable server do not count.
  void Count(const labrpc::Call& call) {
    if (!IsReply(call, kAppendEntries)) return;
    const AppendRequest request = ReadAppendRequest(call);
    const AppendReply reply = ReadAppendReply(call);
    if (reply.term != request.term) return;
    if (!reply.success) refusals_.emplace(call.to, request.term);
    if (!refusals_.contains({call.to, request.term})) return;
    const int64_t copies = std::ranges::count_if(large_, [&](int64_t index) {
      return request.prev_log_index < index && index <= request.last_index();
    });
    if (copies == 0) return;
    copies_ += copies;
    last_copy_ =
        absl::StrFormat("in term %d, n%d sent n%d entries %d to %d", request.term, call.from,
                        call.to, request.prev_log_index + 1, request.last_index());
  }

  const int64_t command_bytes_ = raft_rules::kBytes.count(2);
  Cluster& cluster_;
  std::set<int64_t> large_;                     // indices
  std::set<std::pair<int, int64_t>> refusals_;  // follower and term
  int64_t copies_ = 0;
  std::string last_copy_;
};

LAB_TEST(Raft2B, RPCBytesAfterRefusal, 1, "A leader does not send its whole log on a rejection") {
  using enum LogRepairs::Difference;
  constexpr sim::Nanos kLastRepair = 80'000'000'000;
  Cluster cluster(world, {.servers = 3});
  cluster.network().SetLongDelays(false);
  LogRepairs repairs(cluster);
  for (const auto difference : {kShortLog, kCommonTerm, kLostTerm}) {
    // The budget has room for a second copy, so only a leader that does this each time exceeds it.
    while (world.now() < kLastRepair && repairs.Repair(difference)) repairs.CheckBytes();
  }
}

}  // namespace
}  // namespace tests
