// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: from the commit of an entry to its delivery. Figure 2, Rules for All Servers, rule 1.

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/deviations.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/recovery.h"
#include "tests/raft/support/faults/workload.h"
#include "tests/raft/support/services/later_labs.h"

namespace tests {
namespace {

using labrpc::Call;
using sim::Nanos;

// Measures how long each server knows that an entry is committed before the service gets the entry.
// All commands go to one leader. A measurement fails if the leader changes.
class ApplyDelays {
 public:
  ApplyDelays(Cluster& cluster, int leader) : cluster_(cluster), leader_(leader) {}

  // A rule for the director. It notes when a message leaves that tells a server of index_'s commit.
  Fate See(const Call& call) {
    if (call.from != leader_ || call.method != kAppendEntries || index_ == 0) return Fate::kDeliver;
    const bool commits = IsReply(call) && ReadAppendReply(call).success &&
                         ReadAppendRequest(call).last_index() >= index_;
    const bool tells = IsRequest(call) && ReadAppendRequest(call).leader_commit >= index_ &&
                       ReadAppendRequest(call).last_index() >= index_;
    if (commits) knows_.try_emplace(leader_, cluster_.world().now());
    if (tells) knows_.try_emplace(call.to, cluster_.world().now());
    return Fate::kDeliver;
  }

  // Gives the leader a command. Returns false if not all servers apply it in time.
  bool Measure(Director& director) {
    knows_.clear();
    index_ = cluster_.last_committed() + 1;
    const auto taken = director.Give(leader_);
    if (!taken.has_value() || taken->index != index_)
      return director.TryAgain("the command got the next index");
    std::map<int, bool> applied;
    return director.TryAwait(
        [&] {
          for (int server = 0; server < cluster_.size(); ++server) {
            if (applied[server] || !cluster_.HasApplied(server, index_)) continue;
            applied[server] = true;
            if (!knows_.contains(server)) continue;
            total_[server] += cluster_.world().now() - knows_[server];
            ++count_[server];
          }
          return cluster_.CountApplied(index_) == cluster_.size();
        },
        absl::Seconds(2), "all servers applied the leader's entries");
  }

  Nanos MeanOf(int server) { return count_[server] > 0 ? total_[server] / count_[server] : 0; }

 private:
  Cluster& cluster_;
  const int leader_;
  int64_t index_ = 0;
  std::map<int, Nanos> knows_;  // by server: when it learned of the commit
  std::map<int, Nanos> total_;
  std::map<int, int> count_;
};

LAB_TEST(Raft2B, AppliesSoon, 3, "Committed entries are applied at once") {
  constexpr int kCommands = 20;
  const absl::Duration longest = raft_rules::kApplySoon.time();
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "one leader commits many commands, one after another");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int leader = cluster.AwaitOneLeader();
    ApplyDelays delays(cluster, leader);
    director.SetRule([&](const Call& call) { return delays.See(call); });
    for (int i = 0; i < kCommands; ++i) {
      if (!delays.Measure(director)) return false;
      SleepMillis(static_cast<int64_t>(cluster.chance().Choose(100, "gap")));
    }
    for (int server = 0; server < cluster.size(); ++server) {
      const Nanos mean = delays.MeanOf(server);
      if (absl::Nanoseconds(mean) <= longest) continue;
      cluster.Accuse(
          server, raft_rules::kApplySoon,
          absl::StrFormat("n%d applied entries %.0f ms after it knew that they were committed, on "
                          "average over %d",
                          server, static_cast<double>(mean) / 1e6, kCommands),
          {.advice = absl::StrFormat("Expected less than %d.", absl::ToInt64Milliseconds(longest)),
           .citation = "Wake the fiber that applies entries whenever the commit index advances "
                       "(Figure 2, Rules for All Servers, rule 1)."});
    }
    WarnOfSlowCommands(cluster);
    return true;
  });
}

LAB_TEST(Raft2B, AppliesSoonAfterFaults, 1, "Entries are still applied at once after a fault") {
  constexpr int kFewest = 3;  // commands; a slow server gets more, which evens out single delays
  constexpr int kMost = 20;
  const sim::Rule& rule = raft_rules::kApplySoon;
  std::optional<ApplyDelays> delays;
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  director.SetRule([&](const Call& call) { return delays ? delays->See(call) : Fate::kDeliver; });
  const auto measure = [&]() -> std::optional<Overrun> {
    delays.emplace(cluster, cluster.AwaitOneLeader());
    absl::Duration slowest;
    for (int done = 1; done <= kMost; ++done) {
      if (!delays->Measure(director)) return std::nullopt;  // the leader has changed
      slowest =
          absl::Nanoseconds(std::max({delays->MeanOf(0), delays->MeanOf(1), delays->MeanOf(2)}));
      if (done >= kFewest && slowest <= rule.time()) return std::nullopt;
      SleepMillis(static_cast<int64_t>(cluster.chance().Choose(100, "gap")));
    }
    return Overrun{
        &rule,
        absl::StrFormat(
            "a server applies entries %.0f ms after it learns that they are committed, on average",
            absl::ToDoubleMilliseconds(slowest)),
        {.advice = absl::StrFormat("Expected at most %s.", rule.Shown())}};
  };
  CheckRecovery(cluster,
                {.most_faults = 3, .operate = CommitOneCommand(cluster), .measure = measure});
}

// The largest index that `server` knows to be committed, from the replies since message number `from`.
// REQUIRES: three servers, and all messages arrive.
int64_t KnownCommit(const Director& director, size_t from, int leader, int server) {
  int64_t known = 0;
  for (const Call& call : std::span(director.sent()).subspan(from)) {
    if (call.from != leader || !IsReply(call, kAppendEntries)) continue;
    const AppendRequest request = ReadAppendRequest(call);
    if (!ReadAppendReply(call).success || request.last_term() != request.term) continue;
    if (server == leader) known = std::max(known, request.last_index());
    if (server == call.to) {
      known = std::max(known, std::min(request.leader_commit, request.last_index()));
    }
  }
  return known;
}

[[noreturn]] void FailUnapplied(Cluster& cluster, int server, bool leads, int64_t index,
                                double known_at) {
  sim::Failure failure = sim::FailureOf(
      raft_rules::kApplyEach,
      absl::StrFormat("n%d knew at %.3f s that index %d is committed, but has not applied it",
                      server, known_at, index),
      {.advice = leads ? ""
                       : "It accepted an AppendEntries that commits this index, and a success "
                         "promises the whole request.",
       .citation = "Before each wait, the fiber that applies entries must check the commit index "
                   "again, under the same lock. lastApplied must not skip entries (Figure 2, Rules "
                   "for All Servers, rule 1)."});
  // A follower's handler may have ignored the commit index.
  if (!leads) {
    failure.diagnosis = {.step = raft_guesses::kFollowerAppliesNothing.Text(), .servers = {server}};
  }
  failure.diagnosis.marks = {
      {.node = server,
       .on = leads ? sim::EventMark::On::kReply : sim::EventMark::On::kRequest,
       .method = "AppendEntries",
       .until = static_cast<sim::Nanos>(known_at * 1e9)}};
  cluster.Fail(std::move(failure));
}

// Gives a leader commands, and checks that a server applies those that it knows to be committed. A round returns false
// if the leader has changed.
class CommitRounds {
 public:
  CommitRounds(Cluster& cluster, Director& director)
      : cluster_(cluster),
        director_(director),
        leader_(cluster.AwaitOneLeader()),
        term_(cluster.GetState(leader_)->term) {}

  // A paused server gets several messages at once, so its commit index moves while it applies.
  bool PauseEachServer() {
    constexpr int kRounds = 40;
    for (int round = 0; round < kRounds; ++round) {
      const int server = cluster_.After(leader_, round);
      const size_t from = director_.sent().size();
      CommitDuringPause(server);
      if (!HasApplied(server, from)) return false;
    }
    return true;
  }

  // Chance seldom lets the commit index move between two critical sections of the fiber that applies. So a follower's
  // pause begins at each of its windows in turn.
  bool PauseAtEachWindow() {
    constexpr size_t kMostWindows = 16;
    const int follower = cluster_.After(leader_);
    std::vector<Deviation> stops = CommitTwo({});
    std::erase_if(stops, [&](const Deviation& it) {
      return it.kind != Deviation::Kind::kStop || it.node != cluster_.NodeOf(follower) ||
             it.count > 1;
    });
    std::vector<std::string>& notes = cluster_.world().notes();
    for (const Deviation& stop : std::span(stops).last(std::min(stops.size(), kMostWindows))) {
      const size_t from = director_.sent().size();
      const size_t other_notes = notes.size();
      CommitTwo({stop});
      if (!HasApplied(follower, from)) return false;
      notes.resize(other_notes);
    }
    return true;
  }

 private:
  void CommitDuringPause(int server) {
    constexpr int kCommands = 3;
    if (server != leader_) cluster_.Pause(server);
    for (int i = 0; i < kCommands; ++i) {
      director_.Give(leader_);
      if (server != leader_) SleepMillis(2);
    }
    if (server == leader_) cluster_.Pause(server);
    SleepMillis(2);
    cluster_.Resume(server);
  }

  // Returns the deviations that were possible.
  std::vector<Deviation> CommitTwo(std::vector<Deviation> stops) {
    const Deviator deviator(
        cluster_.world(), {&cluster_.network(), cluster_.NodeOf(0), cluster_.size()},
        std::move(stops), [this](int server) { CommitDuringPause(server); }, /*sees_windows=*/true);
    for (int i = 0; i < 2; ++i) {
      director_.Give(leader_);
      SleepMillis(2);
    }
    return deviator.possible();
  }

  // `from` is the number of the round's first message.
  bool HasApplied(int server, size_t from) {
    // For each entry. A Raft that polls, and passes AppliesSoon, needs less.
    const absl::Duration longest = raft_rules::kApplyEach.time();
    SleepMillis(5);
    const int64_t known = KnownCommit(director_, from, leader_, server);
    const double known_at = Seconds(cluster_.world().now());
    for (int64_t index = 1; index <= known; ++index) {
      if (director_.TryAwait([&] { return cluster_.HasApplied(server, index); }, longest)) continue;
      const auto state = cluster_.GetState(leader_);
      if (!state->is_leader || state->term != term_) return false;
      FailUnapplied(cluster_, server, server == leader_, index, known_at);
    }
    return true;
  }

  Cluster& cluster_;
  Director& director_;
  const int leader_;
  const int64_t term_;
};

LAB_TEST(Raft2B, NoLostWakeUp, 2, "A commit during the delivery of another entry") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a server learns of several commits at once");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    CommitRounds rounds(cluster, director);
    return (rounds.PauseEachServer() && rounds.PauseAtEachWindow()) ||
           director.TryAgain("the leader kept its term");
  });
}

// If a Raft holds a lock during ApplyChannel::Send, the Raft and the service may wait forever. If
// GetState() needs no lock, Start() still waits for the slow service.
LAB_TEST(Raft2B, ServiceAsks, 3, "The service calls Raft between two entries") {
  Cluster cluster(world, {.servers = 3, .service_asks = true});
  for (int burst = 0; burst < 10; ++burst) {
    const int leader = cluster.AwaitOneLeader();
    for (int i = 0; i < 10; ++i) cluster.Start(leader, cluster.NewCommand());
    for (int i = 0; i < 12; ++i) {
      SleepMillis(25);
      cluster.Start(cluster.After(leader, i), cluster.NewCommand());
    }
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  }
}

void CheckEqualCommands(Cluster& cluster) {
  const std::string command = cluster.NewCommand().append(kUnusualBytes);
  const int64_t before = cluster.AwaitAgreement(command, {.expected = 3, .retry = true});
  const int64_t again = cluster.AwaitAgreement(command, {.expected = 3, .retry = true});
  if (again > before) return;
  cluster.Fail(
      raft_rules::kStartAppends,
      absl::StrFormat("Start() received the same command twice, and returned index %d after %d",
                      again, before),
      {.citation = "Each call must append a new entry: Raft does not look inside a command (Figure "
                   "2, Rules for Leaders, rule 2)."});
}

// A service may give the same command twice, and a command may have any size and any bytes.
LAB_TEST(Raft2B, AnyCommands, 2, "Identical commands, and commands with arbitrary bytes") {
  constexpr int64_t kMostBytes = raft_rules::kAnyCommand.count();
  Cluster cluster(world, {.servers = 3});
  CheckEqualCommands(cluster);

  const int leader = cluster.AwaitOneLeader();
  StartAtOnce(cluster, leader, kMostBytes / 8);
  const int64_t bytes = kMostBytes >> VariantOfSeed(world, 4);
  // Code that reads a command as a C string takes this one for an empty no-op.
  const std::string command = '\0' + CommandOfSize(cluster, bytes - 1);
  cluster.AwaitAgreement(command, {.expected = 3, .retry = true});
}

LAB_TEST(Raft2B, AppliedTerms, 1, "The service gets each entry with the entry's own term") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower gets entries of an earlier term");
  director.Retry([&] { return director.CheckAppliedTerms(/*entries=*/2); });
}

}  // namespace
}  // namespace tests
