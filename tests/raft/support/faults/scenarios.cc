// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/scenarios.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "tests/cluster/calls.h"

namespace tests {
namespace {

// A scenario goes on after this time, even if its situation has not come.
constexpr absl::Duration kStepPatience = absl::Seconds(3);
constexpr int64_t kSettleMillis = 30;  // longer than a fiber stops

}  // namespace

void WaitForStep(const std::function<bool()>& has_happened, int64_t pause_millis) {
  const absl::Time end = sim::Now() + kStepPatience;
  while (!has_happened() && sim::Now() < end) SleepMillis(pause_millis);
}

Work Questions(Cluster& cluster) {
  return {.begin = [&cluster](int /*client*/, int server) { cluster.GetState(server); },
          .finish = [] {}};
}

Work Commands(Cluster& cluster) {
  const auto begin = [&cluster](int /*client*/, int server) {
    cluster.Start(server, cluster.NewCommand());
  };
  const auto finish = [&cluster] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
  };
  return {begin, finish};
}

Scenarios::Scenarios(Cluster& cluster, Work work, bool crashes)
    : cluster_(cluster), work_(std::move(work)), crashes_(crashes) {
  cluster.network().SetLongDelays(false);
}

int Scenarios::FindLeader() {
  int leader = -1;
  int64_t calls = -1;
  const auto has_leader = [&] {
    // A new leader makes calls, unless it is alone.
    const bool is_quiet =
        std::exchange(calls, cluster_.network().rpcs()) == cluster_.network().rpcs();
    if (is_quiet && cluster_.size() > 1) return false;
    int64_t term = -1;
    for (int server = 0; server < cluster_.size(); ++server) {
      const auto state = cluster_.connected(server) ? cluster_.GetState(server) : std::nullopt;
      if (!state.has_value() || state->term < term) continue;
      if (state->term > term) leader = -1;
      if (state->is_leader) leader = server;
      term = state->term;
    }
    return leader >= 0;
  };
  WaitForStep(has_leader, 25);
  return leader;
}

int Scenarios::AwaitLeader() {
  const int leader = FindLeader();
  return leader >= 0 ? leader : cluster_.AwaitOneLeader();
}

void Scenarios::Hold(labrpc::Network::Filter filter) {
  is_holding_ = true;
  has_called_ = was_asked_ = has_answered_ = false;
  cluster_.network().Hold([this, filter = std::move(filter)](const labrpc::Call& call) {
    const sim::NodeId focus = cluster_.NodeOf(focus_);
    if (call.from != focus && call.to != focus) return false;
    const int other = call.from + call.to - focus - cluster_.NodeOf(0);
    if (other < 0 || other >= cluster_.size()) {
      if (call.to == focus) (IsRequest(call) ? was_asked_ : has_answered_) = true;
      return false;
    }
    has_called_ = has_called_ || (call.from == focus && IsRequest(call));
    return is_holding_ && filter(call);
  });
}

void Scenarios::Release(int one_by_one) {
  labrpc::Network& network = cluster_.network();
  for (const labrpc::Call& call : network.Held()) {
    if (!is_holding_ || one_by_one == 0) break;
    if ((IsRequest(call) ? call.to : call.from) != cluster_.NodeOf(focus_)) continue;
    network.Release(call.id);
    --one_by_one;
    SleepMillis(1);
  }
  if (!std::exchange(is_holding_, false)) return;
  for (const labrpc::Call& call : network.Held()) network.Release(call.id);
}

void Scenarios::BeginWork() {
  work_.begin(0, focus_);
  if (cluster_.has_service()) WaitForStep([this] { return was_asked_; });
  SleepMillis(1);
}

Scenario Scenarios::Around(std::string about, std::function<void()> before,
                           std::function<void()> play) {
  const auto play_and_settle = [this, play = std::move(play)] {
    play();
    Release(8);
    SleepMillis(kSettleMillis);
  };
  const auto supply = [this](int server) {
    if (server == focus_) Release(0);
  };
  const auto after = [this] {
    cluster_.network().Hold({});
    cluster_.HealAll();
    work_.finish();
  };
  return {.about = std::move(about),
          .before = std::move(before),
          .play = play_and_settle,
          .supply = supply,
          .after = after,
          .focus = [this] { return focus_; },
          .allows = crashes_ ? AllKinds : NoCrashes};
}

Scenario Scenarios::Election() {
  Scenario scenario = Around(
      "new servers elect a leader", [this] { cluster_.StartOver(); }, [this] { FindLeader(); });
  scenario.supply = [this](int server) { work_.begin(0, server); };
  scenario.focus = {};
  return scenario;
}

// In each pair of servers, only the one with the better log can be elected.
Scenario Scenarios::ReturningLeader() {
  const auto leave_out = [this](int server) {
    cluster_.Disconnect(server);
    for (const int steps : {1, 2}) cluster_.Connect(cluster_.After(server, steps));
  };
  const auto before = [this, leave_out] {
    focus_ = AwaitLeader();
    leave_out(focus_);
    for (int command = 0; command < 5; ++command) work_.begin(0, focus_);
    const int rival = AwaitLeader();
    const int third = 3 - focus_ - rival;
    cluster_.Disconnect(third);
    work_.begin(0, rival);
    for (const int away : {rival, focus_}) {
      leave_out(away);
      FindLeader();
      SleepMillis(kSettleMillis);
    }
    leave_out(third);
    work_.begin(0, rival);
    const int64_t committed = cluster_.last_committed();
    WaitForStep([&] { return cluster_.HasApplied(focus_, committed + 1); }, 25);
    leave_out(rival);
  };
  Scenario scenario = Around("a former leader is elected again", before, [this] { FindLeader(); });
  scenario.supply = [this](int server) { work_.begin(0, server); };
  return scenario;
}

Scenario Scenarios::OvertakenCandidate() {
  const auto before = [this] {
    const int leader = AwaitLeader();
    const int rival = cluster_.After(leader);
    focus_ = cluster_.After(leader, 2);
    cluster_.CutPair(leader, rival);
    Hold([=](const labrpc::Call& call) { return call.from == rival; });
    const auto term_of = [this](int server) { return cluster_.GetState(server)->term; };
    WaitForStep([&] { return term_of(rival) > term_of(leader) + 1; }, 50);
    // The leader's heartbeats no longer arrive, but it still answers a candidate.
    Hold([=, this](const labrpc::Call& call) { return call.from != focus_ || call.to == rival; });
  };
  const auto play = [this] {
    WaitForStep([this] { return has_called_; });
    SleepMillis(kSettleMillis);
  };
  Scenario scenario =
      Around("a candidate gets the deciding vote, and then hears of a newer term", before, play);
  // A stopped fiber goes on after a single input, so that input must be the rival's newest request.
  scenario.supply = [this](int server) {
    const int rival = cluster_.After(focus_, 2);
    const std::vector<labrpc::Call> held = cluster_.network().Held();
    const auto newest = std::ranges::find(held.rbegin(), held.rend(), rival, &labrpc::Call::from);
    if (server == focus_ && newest != held.rend()) cluster_.network().Release(newest->id);
  };
  return scenario;
}

Scenario Scenarios::DeposedLeader() {
  const auto before = [this] {
    focus_ = AwaitLeader();
    cluster_.Disconnect(focus_);
    const int64_t committed = cluster_.last_committed();
    work_.begin(1, AwaitLeader());
    if (cluster_.has_service() || cluster_.has_commands()) {
      WaitForStep([&] { return cluster_.last_committed() > committed; });
    }
    Hold([](const labrpc::Call&) { return true; });
    cluster_.Connect(focus_);
    WaitForStep([this] {
      return std::ranges::count(cluster_.network().Held(), cluster_.NodeOf(focus_),
                                &labrpc::Call::to) > 0;
    });
  };
  const auto play = [this] {
    BeginWork();
    // Without an operation, the next heartbeat is the old leader's work.
    has_called_ = has_called_ && (cluster_.has_service() || cluster_.has_commands());
    for (int look = 0; look < 30 && is_holding_ && !has_called_; ++look) SleepMillis(5);
  };
  return Around("a leader goes on, and then hears of its successor", before, play);
}

Scenario Scenarios::StalledLeader() {
  const auto before = [this] {
    focus_ = AwaitLeader();
    Hold([this](const labrpc::Call& call) {
      return call.from == cluster_.NodeOf(focus_) && !IsRequest(call);
    });
  };
  const auto play = [this] {
    BeginWork();
    if (cluster_.has_service()) WaitForStep([this] { return has_answered_ || !is_holding_; });
  };
  return Around("a leader gets an operation, and the replies of its followers are late", before,
                play);
}

Scenario Scenarios::LateFollower(int commands) {
  const auto before = [this, commands] {
    const int leader = AwaitLeader();
    focus_ = cluster_.After(leader);
    Hold([](const labrpc::Call&) { return true; });
    for (int command = 0; command < commands; ++command) {
      work_.begin(0, leader);
      if (command % 3 == 2) SleepMillis(5);
    }
  };
  const auto play = [this, commands] {
    if (commands == 0) WaitForStep([this] { return has_called_ || !is_holding_; });
  };
  return Around(commands == 0 ? "a follower begins an election, and then hears its leader"
                              : "a follower gets many late messages",
                before, play);
}

Scenario Scenarios::AtLeader(std::string about, const std::function<void(int leader)>& play) {
  Scenario scenario = Around(
      std::move(about), [this] { focus_ = AwaitLeader(); }, [this, play] { play(focus_); });
  scenario.supply = [this](int server) { work_.begin(0, server); };
  return scenario;
}

void SweepService(Cluster& servers, Work work, int plays) {
  Scenarios scenarios(servers, std::move(work), /*crashes=*/true);
  Sweep(servers).Run({scenarios.DeposedLeader(), scenarios.StalledLeader()}, plays);
}

}  // namespace tests
