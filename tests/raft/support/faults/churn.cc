// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/churn.h"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/fiber.h"
#include "sim/sim.h"
#include "tests/oracles/rules.h"
#include "tests/raft/support/faults/workload.h"

namespace tests {
namespace {

class Churn {
 public:
  explicit Churn(Cluster& cluster) : cluster_(cluster), chance_(cluster.chance()) {}

  void Run(int64_t long_log) {
    // Each save holds the whole log, so a long log has short commands.
    const bool is_long = chance_.Chance(1, 2, "long-log");
    most_bytes_ = is_long ? 0 : 16 << chance_.Choose(5, "most-bytes");
    const uint64_t longest_pause = uint64_t{150} << chance_.Choose(3, "longest-pause");
    for (uint64_t left = 1 + chance_.Choose(4, "clients"); left > 0; --left) {
      Go([this, longest_pause] { RunClient(longest_pause); });
    }
    const uint64_t flood_round = chance_.Choose(kRounds - 4, "flood-round");
    for (uint64_t round = 0; round < kRounds; ++round) {
      // A shorter flood still leaves an absent follower more entries than fit into most requests.
      if (round == flood_round) Go([=, this] { Flood(is_long ? long_log : 200); });
      Disturb();
      // Some elections take longer than this, so some leaders survive and some do not.
      SleepMillis(700);
    }
    SleepMillis(1000);
    cluster_.network().SetReliable(true);
    for (int server = 0; server < cluster_.size(); ++server) BringBack(server);
    stop_ = true;
    while (running_ > 0) ended_.Wait(sim::WaitKind::kJudge, {__FILE__, __LINE__});
    SleepMillis(1000);
    cluster_.CheckCatchUpInSilence();
    CheckLog();
    cluster_.AwaitProgressOfMajority();
  }

 private:
  static constexpr uint64_t kRounds = 20;

  void Go(std::function<void()> client) {
    ++running_;
    sim::Go("client", [this, client = std::move(client)] {
      client();
      --running_;
      ended_.WakeAll();
    });
  }

  // Gives the command to all servers. True if the client sees it committed.
  bool Submit(const std::string& command) {
    std::optional<int64_t> index;
    for (int server = 0; server < cluster_.size(); ++server) {
      const auto reply = cluster_.Offer(server, command);
      if (reply.has_value() && reply->is_leader) index = reply->index;
    }
    if (!index.has_value()) return false;
    for (const int64_t pause : {10, 20, 50, 100, 200}) {
      std::string applied;
      if (cluster_.CountApplied(*index, &applied) > 0) {
        if (applied == command) committed_.push_back(command);
        return applied == command;
      }
      SleepMillis(pause);
    }
    return false;
  }

  void RunClient(uint64_t longest_pause) {
    while (!stop_) {
      Submit(most_bytes_ > 0 ? DrawCommand(cluster_, most_bytes_) : cluster_.NewCommand());
      SleepMillis(1 + static_cast<int64_t>(chance_.Choose(longest_pause, "think")));
    }
  }

  // Submits commands at the same moment, so that few messages carry them all.
  void Burst(uint64_t commands) {
    for (; commands > 0; --commands) Go([this] { Submit(cluster_.NewCommand()); });
  }

  // Goes on only while commands are committed, so that no server collects a long backlog.
  void Flood(int64_t commands) {
    constexpr int64_t kBurst = 20;
    while (commands > 0 && !stop_) {
      if (Submit(cluster_.NewCommand())) {
        Burst(kBurst);
        commands -= kBurst;
      }
      SleepMillis(1);
    }
  }

  // The faults come while the messages of some commands are under way.
  void Disturb() {
    Burst(chance_.Choose(4, "burst"));
    const uint64_t round_trip = cluster_.network().reliable() ? 1'000 : 30'000;
    sim::SleepFor(absl::Microseconds(chance_.Choose(round_trip, "under-way")));
    if (chance_.Chance(200, 1000, "churn-cut")) cluster_.Disconnect(AnyServer());
    if (chance_.Chance(500, 1000, "churn-connect")) BringBack(AnyServer());
    if (chance_.Chance(200, 1000, "churn-crash")) cluster_.Crash(AnyServer());
  }

  int AnyServer() {
    return static_cast<int>(chance_.Choose(static_cast<uint64_t>(cluster_.size()), "server"));
  }

  void BringBack(int server) {
    if (!cluster_.up(server)) cluster_.Restart(server);
    cluster_.Connect(server);
  }

  void CheckLog() {
    const int all = cluster_.size();
    const int64_t last =
        cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = all, .retry = true});
    std::set<std::string> log;
    for (int64_t index = 1; index <= last; ++index) {
      if (const auto command = cluster_.AwaitApplied(index, all)) log.insert(*command);
    }
    for (const std::string& command : committed_) {
      if (log.contains(command)) continue;
      cluster_.Fail(
          raft_rules::kLeaderCompleteness,
          absl::StrFormat("%s was committed, and a client saw it", Cluster::Shown(command)),
          {.advice = "Now it is in no log.",
           .citation = "Leader Completeness (Figure 3): a committed entry is in the logs of all "
                       "later leaders."});
    }
  }

  Cluster& cluster_;
  sim::Choices& chance_;
  int64_t most_bytes_ = 0;  // of a command; 0: plain commands
  bool stop_ = false;
  int running_ = 0;
  sim::WaitQueue ended_;
  std::vector<std::string> committed_;
};

}  // namespace

void RunChurn(Cluster& cluster, int64_t long_log) { Churn(cluster).Run(long_log); }

}  // namespace tests
