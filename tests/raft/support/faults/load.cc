// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/load.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

struct Load {
  int64_t commands = 0;
  int64_t interval_millis = 0;  // 0: one right after the other

  std::string InWords() const {
    if (interval_millis == 0) return absl::StrFormat("%d commands in a row", commands);
    return absl::StrFormat("a command every %d ms", interval_millis);
  }
};

// Both limits are included.
int64_t DrawBetween(Cluster& cluster, uint64_t low, uint64_t high) {
  return static_cast<int64_t>(low + cluster.chance().Choose(high - low + 1, "load"));
}

// The slowest streams have less than one command in the longest heartbeat interval.
std::vector<Load> DrawLoads(Cluster& cluster) {
  std::vector<Load> loads = {{.commands = 50, .interval_millis = DrawBetween(cluster, 1, 4)},
                             {.commands = 30, .interval_millis = DrawBetween(cluster, 5, 50)},
                             {.commands = 12, .interval_millis = DrawBetween(cluster, 51, 250)},
                             {.commands = DrawBetween(cluster, 2, 20)},
                             {.commands = DrawBetween(cluster, 150, 300)}};
  for (size_t left = loads.size(); left > 1; --left) {
    std::swap(loads[left - 1], loads[cluster.chance().Choose(left, "load-order")]);
  }
  return loads;
}

// One load, for one leader in one term.
class LoadedLeader {
 public:
  LoadedLeader(Cluster& cluster, int leader, const Load& load)
      : cluster_(cluster), leader_(leader), term_(cluster.CheckTerms()), load_(load) {}

  void Run() {
    sim::Log(sim::Topic::kTest, "n%d receives %s", leader_, load_.InWords());
    const absl::Duration interval = absl::Milliseconds(load_.interval_millis);
    GiveAfter(interval);
    const int64_t first_index = last_index_;
    for (int64_t i = 1; i < load_.commands; ++i) GiveAfter(interval);
    if (load_.interval_millis > 0) KeepUpUntilProgress(interval, first_index);
    sim::Log(sim::Topic::kTest, "no more commands follow");
    AwaitAppliedInSilence();
    if (!cluster_.AwaitApplied(last_index_, cluster_.size(), term_).has_value()) FailForLostTerm();
  }

 private:
  void GiveAfter(absl::Duration pause) {
    sim::SleepFor(pause);
    const auto started = cluster_.Start(leader_, cluster_.NewCommand());
    const bool still_leads = started.has_value() && started->is_leader && started->term == term_;
    if (!still_leads) FailForStart(started.value_or(raft::StartReply()));
    last_index_ = started->index;
  }

  // A leader that waits for a pause would pass if the stream ended first. An applier may be slower
  // than the stream, so it only has to begin: waiting for its backlog would add an ever larger one.
  void KeepUpUntilProgress(absl::Duration interval, int64_t first_index) {
    const int64_t index = last_index_;
    const int majority = cluster_.size() / 2 + 1;
    const absl::Time end = sim::Now() + raft_rules::kAgreement.time(1);
    while (cluster_.MayBeCommittedThrough() < index) {
      if (sim::Now() > end) FailForStarvation("acknowledged", index);
      GiveAfter(interval);
    }
    while (cluster_.CountApplied(first_index) < majority) {
      if (sim::Now() > end) FailForStarvation("applied", first_index);
      GiveAfter(interval);
    }
  }

  void AwaitAppliedInSilence() {
    const absl::Time end = sim::Now() + raft_rules::kAgreement.time();
    while (cluster_.last_committed() < last_index_ && sim::Now() < end) SleepMillis(10);
    if (cluster_.last_committed() >= last_index_) return;
    if (cluster_.CheckTerms() != term_) FailForLostTerm();
    cluster_.Accuse(
        leader_, raft_rules::kAgreement,
        absl::StrFormat("n%d received %s up to index %d. %s later, a majority has acknowledged "
                        "index %d, and no server has applied more than %d",
                        leader_, load_.InWords(), last_index_, raft_rules::kAgreement.Shown(),
                        cluster_.MayBeCommittedThrough(), cluster_.last_committed()),
        {.advice = "The last commands must be applied without waiting for another command."});
  }

  [[noreturn]] void FailForStarvation(const char* step, int64_t index) {
    sim::Failure failure = sim::FailureOf(
        raft_rules::kAgreement,
        absl::StrFormat("n%d is receiving %s, but no majority has %s index %d after %s", leader_,
                        load_.InWords(), step, index, raft_rules::kAgreement.Shown(1)),
        {.advice = "Commands must be replicated and applied while more keep arriving."});
    failure.diagnosis.step = raft_guesses::kStarvation.Text();
    cluster_.Fail(std::move(failure));
  }

  [[noreturn]] void FailForStart(const raft::StartReply& reply) {
    const auto state = cluster_.GetState(leader_);
    if (!state.has_value() || !state->is_leader || state->term != term_) FailForLostTerm();
    cluster_.Accuse(
        leader_, raft_rules::kStartAppends,
        absl::StrFormat("n%d received %s and still claims to lead term %d, but its Start() %s",
                        leader_, load_.InWords(), term_,
                        reply.is_leader ? absl::StrFormat("returned term %d", reply.term)
                                        : "rejected a command"));
  }

  [[noreturn]] void FailForLostTerm() {
    sim::Failure failure = sim::FailureOf(
        raft_rules::kLeaderStays,
        absl::StrFormat(
            "n%d led term %d, received %s, and lost its leadership, though nothing failed", leader_,
            term_, load_.InWords()),
        {.citation = "Under any load, each follower must hear from its leader within each election "
                     "timeout (section 5.6)."});
    failure.diagnosis.step = raft_guesses::kSilentUnderLoad.Text();
    cluster_.Fail(std::move(failure));
  }

  Cluster& cluster_;
  const int leader_;
  const int64_t term_;
  const Load load_;
  int64_t last_index_ = 0;
};

// Returns the follower that has missed the entries. It is still away.
int LeaveFollowerBehind(Cluster& cluster, bool crashes) {
  const int leader = cluster.AwaitOneLeader();
  const int follower = cluster.After(leader);
  if (crashes) {
    cluster.Crash(follower);
  } else {
    cluster.Disconnect(follower);
  }
  for (int64_t left = DrawBetween(cluster, 130, 200); left > 0; --left) {
    cluster.Start(leader, cluster.NewCommand());
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size() - 1, .retry = true});
  return follower;
}

}  // namespace

void CheckUnderLoad(Cluster& cluster) {
  // Once all servers have applied a command, all have heard the leader, and no candidate is left.
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
  const int leader = cluster.AwaitOneLeader();
  for (const Load& load : DrawLoads(cluster)) {
    LoadedLeader(cluster, leader, load).Run();
    SleepMillis(DrawBetween(cluster, 0, 800));
  }
}

void CheckBacklogsInSilence(Cluster& cluster, bool crashes) {
  for (const bool has_new_leader : {false, true}) {
    const int follower = LeaveFollowerBehind(cluster, crashes);
    if (has_new_leader) cluster.Disconnect(cluster.AwaitOneLeader());
    if (crashes) cluster.Restart(follower);
    cluster.Connect(follower);
    cluster.CheckCatchUpInSilence();
    cluster.HealAll();
  }
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
}

}  // namespace tests
