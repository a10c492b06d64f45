// Part of Raftlab, under the MIT License (see LICENSE).
//
// Three servers with a Batcher each. The Raft cluster below them checks the rules of lab 2.

#ifndef RAFTLAB_TESTS_BATCH_BATCH_CLUSTER_H_
#define RAFTLAB_TESTS_BATCH_BATCH_CLUSTER_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "sim/failure.h"
#include "sim/sim.h"
#include "tests/batch/rules.h"
#include "tests/raft/cluster.h"

namespace tests {

class BatchCluster {
 public:
  explicit BatchCluster(sim::World& world)
      : raft_(world, {.servers = kServers,
                      .service_config = "",
                      .service_event = std::bind_front(&BatchCluster::HandleEvent, this)}) {}

  Cluster& raft() { return raft_; }

  // Gives a new command to a server, and returns the command.
  std::string Submit(int server) {
    std::string command = raft_.NewCommand();
    raft_.network().Tell(raft_.NodeOf(server), "Batch.Submit", labgob::Encode(command));
    return command;
  }

  // Gives commands to the leader, a millisecond apart, and waits until each connected server has
  // executed them. Returns false if the leader has changed, which may lose commands.
  bool TryCommands(int64_t count) {
    const int leader = raft_.AwaitOneLeader();
    const int64_t term = TermOf(leader);
    std::vector<std::string> commands;
    for (int64_t i = 0; i < count; ++i) {
      commands.push_back(Submit(leader));
      SleepMillis(1);
    }
    const absl::Time deadline = sim::Now() + batch_rules::kExecutes.time();
    for (int server = 0; server < kServers; ++server) {
      for (const std::string& command : commands) {
        while (raft_.connected(server) && !HasExecuted(server, command)) {
          if (TermOf(leader) != term || !raft_.Leads(leader)) return false;
          if (sim::Now() > deadline) {
            raft_.Fail(batch_rules::kExecutes,
                       absl::StrFormat("n%d has not executed %s, which the leader n%d got", server,
                                       Cluster::Shown(command), leader));
          }
          SleepMillis(10);
        }
      }
    }
    return true;
  }

  // The same, until one leader has stayed long enough. Returns the number of new entries in the log.
  int64_t AwaitCommands(int64_t count) {
    constexpr int kAttempts = 5;
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
      const int64_t before = raft_.last_committed();
      if (TryCommands(count)) return raft_.last_committed() - before;
    }
    raft_.Fail(batch_rules::kExecutes, "the leader keeps changing, although no message is lost");
  }

 private:
  static constexpr int kServers = 3;

  int64_t TermOf(int server) { return raft_.GetState(server).value_or(raft::GetStateReply{}).term; }

  bool HasExecuted(int server, const std::string& command) const {
    return std::ranges::find(order_, command) - order_.begin() < executed_.at(server);
  }

  // The oracle of batch.same-order.
  void HandleEvent(int server, const std::string& event, const std::string& bytes) {
    if (event != "execute") return;
    const std::string command = labgob::Decode<std::string>(bytes).value_or("");
    const ptrdiff_t place = executed_.at(server)++;
    if (place == std::ssize(order_) && std::ranges::count(order_, command) == 0) {
      order_.push_back(command);
    }
    if (place < std::ssize(order_) && order_.at(place) == command) return;
    const std::string expected =
        place < std::ssize(order_) ? "where another server has " + Cluster::Shown(order_.at(place))
                                   : "for the second time";
    sim::Fail(batch_rules::kSameOrder,
              absl::StrFormat("n%d executes %s %s", server, Cluster::Shown(command), expected));
  }

  // The servers boot in the constructor of `raft_`, so it comes last.
  std::vector<std::string> order_;                 // all commands that some server has executed
  std::array<ptrdiff_t, kServers> executed_ = {};  // how many of them, by server
  Cluster raft_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_BATCH_BATCH_CLUSTER_H_
