// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/crossings.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "sim/world/situation.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

using labrpc::Call;

// The pairs. Each row has a kind of input, and each column the thing that it meets.
enum Row : uint8_t { kVoteRow, kEntriesRow, kSnapshotRow, kClientRow, kReplyRow, kRows };
enum Column : uint8_t { kInWindow, kAfterSnapshot, kAfterRestart, kAfterElection, kColumns };

struct Cell {
  Row row;
  Column column;
  sim::Situation situation;
};

// clang-format off
const std::array<Cell, 16> kCells = {{
    {kVoteRow, kInWindow, {"pair.vote-in-window", "2A", "A RequestVote arrives between two critical sections."}},
    {kEntriesRow, kInWindow, {"pair.entries-in-window", "2B", "An AppendEntries arrives between two critical sections."}},
    {kSnapshotRow, kInWindow, {"pair.snapshot-in-window", "2D", "A snapshot arrives between two critical sections."}},
    {kReplyRow, kInWindow, {"pair.reply-in-window", "2A", "A reply arrives between two critical sections."}},
    {kClientRow, kInWindow, {"pair.operation-in-window", "2B", "A command arrives between two critical sections."}},
    {kVoteRow, kAfterSnapshot, {"pair.old-vote-after-snapshot", "2D", "An old RequestVote arrives again after a snapshot."}},
    {kVoteRow, kAfterRestart, {"pair.old-vote-after-restart", "2C", "An old RequestVote arrives again after a restart."}},
    {kVoteRow, kAfterElection, {"pair.old-vote-after-election", "2A", "An old RequestVote arrives again after an election."}},
    {kEntriesRow, kAfterSnapshot, {"pair.old-entries-after-snapshot", "2D", "An old AppendEntries arrives again after a snapshot."}},
    {kEntriesRow, kAfterRestart, {"pair.old-entries-after-restart", "2C", "An old AppendEntries arrives again after a restart."}},
    {kEntriesRow, kAfterElection, {"pair.old-entries-after-election", "2B", "An old AppendEntries arrives again after an election."}},
    {kSnapshotRow, kAfterSnapshot, {"pair.old-snapshot-after-snapshot", "2D", "An old snapshot arrives again after a newer one."}},
    {kSnapshotRow, kAfterRestart, {"pair.old-snapshot-after-restart", "2D", "An old snapshot arrives again after a restart."}},
    {kSnapshotRow, kAfterElection, {"pair.old-snapshot-after-election", "2D", "An old snapshot arrives again after an election."}},
    {kClientRow, kAfterSnapshot, {"pair.old-operation-after-snapshot", "3B", "Old reads and writes arrive again after a snapshot."}},
    {kClientRow, kAfterRestart, {"pair.old-operation-after-restart", "3A", "Old reads and writes arrive again after a restart."}},
}};
const sim::Situation kRestartAfterWindow{"pair.restart-after-window", "2C", "A server restarts right after an input between two critical sections."};
// clang-format on

Row RowOf(const Call& call) {
  if (!IsRequest(call)) return kReplyRow;
  if (IsOfService(call)) return kClientRow;
  if (call.method == kAppendEntries) return kEntriesRow;
  return call.method == kInstallSnapshot ? kSnapshotRow : kVoteRow;
}

void ReachPair(Row row, int column) {
  for (const Cell& cell : kCells) cell.situation.ReachIf(cell.row == row && cell.column == column);
}

// Enough commands for a snapshot of lab 2's service.
constexpr int kCommandsToSnapshot = 12;

}  // namespace

Crossings::Crossings(Cluster& cluster, Work work, const Options& options)
    : cluster_(cluster),
      work_(std::move(work)),
      options_(options),
      scenarios_(cluster, work_, options.crashes) {
  cluster.network().Hold([this](const Call& call) {
    if (IsRequest(call)) Remember(call);
    const sim::NodeId receiver = IsRequest(call) ? call.to : call.from;
    return receiver == cluster_.NodeOf(focus_) && holds_ && holds_(call);
  });
}

void Crossings::Run(int plays) {
  if (cluster_.world().options().variation.deviations.empty()) CrossOldRequests();
  std::vector<Scenario> scenarios;
  // The other scenarios overlap the commands of one client, which a service's clerk does not allow.
  if (cluster_.size() == 1 || cluster_.has_service()) {
    scenarios.push_back(ScenarioOf("two operations reach a server", [this] {
      focus_ = scenarios_.AwaitLeader();
      backlog_.resize(2);
    }));
  } else {
    scenarios.push_back(
        options_.snapshots
            ? ScenarioOf("entries and snapshots wait for a follower", [this] { BackUpAtLaggard(); })
            : ScenarioOf("a candidate and the leader call a follower",
                         [this] { BackUpAtVoter(); }));
    scenarios.push_back(
        ScenarioOf("a leader hears of two candidates", [this] { BackUpAtLeader(); }));
  }
  Sweep(cluster_).Run(scenarios, plays);
}

// ---- Windows. ----

bool Crossings::HasHeldRequest(int from) const {
  return std::ranges::any_of(cluster_.network().Held(), [&](const Call& call) {
    return IsRequest(call) && call.from == cluster_.NodeOf(from);
  });
}

void Crossings::BackUpAtVoter() {
  const int leader = scenarios_.AwaitLeader();
  const int candidate = cluster_.After(leader, 2);
  focus_ = cluster_.After(leader);
  cluster_.CutPair(leader, candidate);
  holds_ = [this, candidate](const Call& call) { return call.from == cluster_.NodeOf(candidate); };
  WaitForStep([&] { return HasHeldRequest(candidate); });
  holds_ = [](const Call&) { return true; };
  work_.begin(0, leader);
  WaitForStep([&] { return HasHeldRequest(leader); });
  SortBacklog(/*with_operation=*/false);
}

// The two others hear nobody, so they often stand in the same term. Then they refuse a heartbeat.
void Crossings::BackUpAtLeader() {
  focus_ = scenarios_.AwaitLeader();
  const int one = cluster_.After(focus_);
  const int other = cluster_.After(focus_, 2);
  cluster_.CutPair(one, other);
  for (const int server : {one, other}) cluster_.CutOneWay(focus_, server);
  holds_ = [](const Call& call) { return IsRequest(call); };
  WaitForStep([&] { return HasHeldRequest(one) && HasHeldRequest(other); });
  holds_ = [](const Call&) { return true; };
  for (const int server : {one, other}) cluster_.MendOneWay(focus_, server);
  work_.begin(0, focus_);
  const auto has_reply = [this] {
    return !std::ranges::all_of(cluster_.network().Held(),
                                [](const Call& it) { return IsRequest(it); });
  };
  for (int look = 0; look < 50 && !has_reply(); ++look) SleepMillis(5);
  SortBacklog(/*with_operation=*/true);
}

void Crossings::BackUpAtLaggard() {
  const int leader = scenarios_.AwaitLeader();
  focus_ = cluster_.After(leader);
  holds_ = [](const Call&) { return true; };
  for (int command = 0; command < options_.lag; ++command) work_.begin(0, leader);
  for (int command = 0; command < kCommandsToSnapshot; ++command) {
    work_.begin(0, leader);
    SleepMillis(command % 3 == 2 ? 30 : 0);
  }
  SortBacklog(/*with_operation=*/false);
}

void Crossings::SortBacklog(bool with_operation) {
  std::map<std::pair<std::string, bool>, Kind> kinds;
  for (const Call& call : cluster_.network().Held())
    kinds[{call.method, IsRequest(call)}].push_back(call);
  if (with_operation) kinds[{}];
  for (auto& [name, calls] : kinds) {
    const uint64_t place = cluster_.chance().Choose(backlog_.size() + 1, "kind-order");
    backlog_.insert(backlog_.begin() + static_cast<ptrdiff_t>(place), std::move(calls));
  }
}

void Crossings::DeliverNextKind(bool is_in_window) {
  if (backlog_.empty()) return;
  const Kind kind = std::move(backlog_.front());
  backlog_.pop_front();
  if (is_in_window) ReachPair(kind.empty() ? kClientRow : RowOf(kind.front()), kInWindow);
  if (kind.empty()) work_.begin(clients_++, focus_);
  for (const Call& call : kind) cluster_.network().Release(call.id);
}

Scenario Crossings::ScenarioOf(std::string about, std::function<void()> back_up) {
  const auto play = [this] {
    while (!backlog_.empty()) {
      DeliverNextKind(/*is_in_window=*/false);
      SleepMillis(10);  // a fiber that polls passes its windows, too
    }
    SleepMillis(25);  // longer than a fiber stops
  };
  return {.about = std::move(about),
          .before = std::move(back_up),
          .play = play,
          .supply = [this](int /*server*/) { DeliverNextKind(/*is_in_window=*/true); },
          .after = [this] { EndPlay(); },
          .focus = [this] { return focus_; },
          .allows = OnlyStops};
}

void Crossings::EndPlay() {
  holds_ = {};
  clients_ = 0;
  if (options_.crashes && (cluster_.size() == 1 || cluster_.chance().Chance(1, 2, "restart"))) {
    kRestartAfterWindow.Reach();
    cluster_.RestartAndConnect(focus_);
  }
  for (const Call& call : cluster_.network().Held()) cluster_.network().Release(call.id);
  cluster_.HealAll();
  work_.finish();
}

// ---- Old requests. ----

// Keeps the first and the last different requests of each method to each server.
void Crossings::Remember(const Call& request) {
  constexpr size_t kEach = 3;
  if (request.to < cluster_.NodeOf(0) || request.to >= cluster_.NodeOf(cluster_.size())) return;
  std::vector<size_t> alike;
  for (size_t i = 0; i < old_requests_.size(); ++i) {
    const Call& old = old_requests_[i];
    if (old.to != request.to || old.method != request.method) continue;
    if (old.args == request.args) return;
    alike.push_back(i);
  }
  if (alike.size() == 2 * kEach)
    old_requests_.erase(old_requests_.begin() + static_cast<ptrdiff_t>(alike[kEach]));
  old_requests_.push_back(request);
}

void Crossings::RepeatOldRequests(int event) {
  const std::vector<Call> requests = old_requests_;
  sim::Log(sim::Topic::kTest, "copies of %d old requests arrive", requests.size());
  for (const Call& request : requests) {
    ReachPair(RowOf(request), event);
    cluster_.network().RepeatAfterRestart(request);
    SleepMillis(2);
  }
  cluster_.HealAll();
  work_.finish();
}

void Crossings::Operate(int times) {
  const int leader = scenarios_.AwaitLeader();
  for (int i = 0; i < times; ++i) {
    work_.begin(0, leader);
    if (cluster_.has_service()) work_.finish();
  }
  SleepMillis(250);  // until the followers know the commit index
}

void Crossings::CrossOldRequests() {
  const bool is_alone = cluster_.size() == 1;
  if (!is_alone && options_.snapshots) {  // only a follower that was away gets a snapshot
    cluster_.Disconnect(cluster_.After(scenarios_.AwaitLeader()));
    Operate(kCommandsToSnapshot + options_.lag);
    cluster_.HealAll();
    work_.finish();
  }
  Operate(options_.snapshots && !is_alone ? kCommandsToSnapshot : 3);
  RepeatOldRequests(options_.snapshots ? kAfterSnapshot : kColumns);
  if (options_.crashes) {
    // The servers stay apart, so no new message comes before the old ones.
    for (int server = 0; server < cluster_.size(); ++server) cluster_.Restart(server);
    if (is_alone) cluster_.Connect(0);
    if (is_alone) scenarios_.AwaitLeader();
    RepeatOldRequests(kAfterRestart);
  }
  if (is_alone) return;
  cluster_.Disconnect(scenarios_.AwaitLeader());
  scenarios_.AwaitLeader();
  RepeatOldRequests(kAfterElection);
}

void CrossFirstEntries(Cluster& cluster) {
  if (!cluster.runs_raft()) return;
  labrpc::Network& network = cluster.network();
  network.Hold({});
  network.SetLongDelays(false);
  cluster.StartOver();
  cluster.HealAll();
  std::map<sim::NodeId, Call> first_requests;  // by follower
  network.Hold([&first_requests](const Call& call) {
    if (IsRequest(call, kAppendEntries) && !ReadAppendRequest(call).entries.empty()) {
      first_requests.try_emplace(call.to, call);
    }
    return false;
  });
  const auto commit = [&cluster](int servers) {
    return cluster.AwaitAgreement(cluster.NewCommand(), {.expected = servers, .retry = true});
  };
  const int64_t first_snapshot = raft_rules::kLogSize.count(1) - 1;
  while (commit(cluster.size()) < first_snapshot) {
  }
  network.Hold({});
  const int follower = cluster.After(cluster.AwaitOneLeader());
  const auto first = first_requests.find(cluster.NodeOf(follower));
  if (first == first_requests.end()) return;
  sim::Log(sim::Topic::kTest, "a copy of the first entries reaches n%d", first->first);
  network.Repeat(first->second);
  SleepMillis(5);
  // Two entries arrive together. A follower that takes the first one for known still saves the
  // second one. So the mistake shows as a wrong entry, and not as a missing save.
  cluster.Disconnect(follower);
  for (int entry = 0; entry < 2; ++entry) commit(cluster.size() - 1);
  cluster.Connect(follower);
  commit(cluster.size());
}

// ---- Lost proposals. ----

int ForceLeader(Cluster& servers, int server, const WriteAt& write) {
  const int helper = servers.After(server);
  const int behind = servers.After(server, 2);
  servers.Partition({server, helper});
  write({server, helper});
  // A crash ends the calls to the helper. In a partition, they could wait there for ever.
  servers.Crash(helper);
  servers.Partition({});
  write({server, behind});
  return helper;
}

int LoseProposal(Cluster& servers, const std::function<void(int leader)>& propose,
                 const WriteAt& write) {
  const int leader = servers.AwaitOneLeader();
  servers.Partition({leader});
  propose(leader);
  write({servers.After(leader), servers.After(leader, 2)});
  return ForceLeader(servers, leader, write);
}

}  // namespace tests
