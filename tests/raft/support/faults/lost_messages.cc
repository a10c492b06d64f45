// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/lost_messages.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/oracles/rules.h"
#include "tests/raft/recovery.h"
#include "tests/raft/scenarios.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

// As long as it lives, it loses the first message of one kind on each link, and notes all kinds.
class LossOfKind {
 public:
  // An empty `kind` loses nothing. With `only`, the links of the other servers are spared.
  LossOfKind(Cluster& cluster, ContentReader read, std::string kind, std::optional<int> only)
      : cluster_(cluster), read_(read), kind_(std::move(kind)), only_(only) {}

  const std::set<std::string>& seen_kinds() const { return seen_kinds_; }

  // Such as "the first Raft.RequestVote in the calls from n0 to n2". Empty if nothing was lost.
  std::string InWords() const {
    if (hit_links_.empty()) return "";
    const auto name = [](std::string* text, const Link& link) {
      absl::StrAppendFormat(text, "from n%d to n%d", link.first, link.second);
    };
    return absl::StrFormat("the first %s in the calls %s", kind_,
                           absl::StrJoin(hit_links_, " and ", name));
  }

 private:
  using Link = std::pair<sim::NodeId, sim::NodeId>;  // caller and callee

  bool IsLost(const labrpc::Call& call) {
    const bool is_spared = only_.has_value() && call.from != *only_ && call.to != *only_;
    if (is_spared || !cluster_.connected(call.from) || !cluster_.connected(call.to)) return false;
    if (IsRequest(call)) requests_[call.id] = KindOfRequest(call);
    const auto request = requests_.find(call.id);
    if (request == requests_.end()) return false;  // it left before the play
    std::string kind = request->second;
    if (IsReply(call)) kind.insert(0, read_(call).is_rejected ? "rejection of " : "reply to ");
    seen_kinds_.insert(kind);
    return kind == kind_ && hit_links_.emplace(call.from, call.to).second;
  }

  std::string KindOfRequest(const labrpc::Call& call) const {
    const CallContent content = read_(call);
    if (content.has_snapshot) return call.method + " with a snapshot";
    if (content.has_entries) return call.method + " with entries";
    const bool is_news =
        content.commit_index > 0 && !cluster_.HasApplied(call.to, content.commit_index);
    return is_news ? call.method + " with news of a commit" : call.method;
  }

  Cluster& cluster_;
  const ContentReader read_;
  const std::string kind_;
  const std::optional<int> only_;
  std::map<uint64_t, std::string> requests_;  // the kinds, by call
  std::set<std::string> seen_kinds_;
  std::set<Link> hit_links_;
  const MessageLoss loss_{cluster_, [this](const labrpc::Call& call) { return IsLost(call); }};
};

class QuietScenarios {
 public:
  // A loss at one follower leaves the leader its majority. A loss at both holds up the commit.
  enum Name : uint8_t { kCommandForOne, kCommandForBoth, kReturnToLeader, kReturnToNewLeader };

  // A returning follower has missed `missed` commands.
  QuietScenarios(Cluster& cluster, ContentReader read, int64_t missed)
      : cluster_(cluster), read_(read), missed_(missed) {}

  // Loses the messages of this kind, and returns all kinds that were sent.
  std::set<std::string> Play(Name name, const std::string& kind) {
    const int leader = scenarios_.AwaitLeader();
    const int follower = cluster_.After(leader);
    sim::Log(sim::Topic::kTest, "the next scenario loses %s",
             kind.empty() ? "nothing" : "the first " + kind);
    if (name == kCommandForOne) return GiveCommand(leader, kind, follower);
    if (name == kCommandForBoth) return GiveCommand(leader, kind, std::nullopt);
    return LetReturn(leader, follower, kind, /*has_new_leader=*/name == kReturnToNewLeader);
  }

 private:
  std::set<std::string> GiveCommand(int leader, const std::string& kind, std::optional<int> only) {
    LossOfKind loss(cluster_, read_, kind, only);
    const auto started = cluster_.Start(leader, cluster_.NewCommand());
    if (started.has_value() && started->is_leader) AwaitAll(started->index, started->term, loss);
    return loss.seen_kinds();
  }

  std::set<std::string> LetReturn(int leader, int follower, const std::string& kind,
                                  bool has_new_leader) {
    cluster_.Disconnect(follower);
    for (int64_t i = 1; i < missed_; ++i) cluster_.Start(leader, cluster_.NewCommand());
    // Both others apply the entry. So a new leader needs no command to know that it is committed.
    const int64_t index =
        cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 2, .retry = true});
    if (has_new_leader) cluster_.Disconnect(leader);
    cluster_.Connect(follower);
    LossOfKind loss(cluster_, read_, kind, std::nullopt);
    AwaitAll(index, std::nullopt, loss);
    if (has_new_leader) {
      cluster_.Connect(leader);
      SleepMillis(250);  // a heartbeat deposes the old leader, which would swallow the next command
    }
    return loss.seen_kinds();
  }

  // Waits until all connected servers have applied `index`. If the entry is not committed yet, `term` is
  // that of its leader. A later leader may drop the entry, or commit it only with the next command.
  void AwaitAll(int64_t index, std::optional<int64_t> term, const LossOfKind& loss) {
    const absl::Time began = sim::Now();
    while (const std::optional<int> behind = FindBehind(index)) {
      const absl::Duration waited = sim::Now() - began;
      const bool is_slow = waited > absl::Milliseconds(500);  // spares most plays the queries
      if (is_slow && term.has_value() && HasEnded(*term)) return;
      if (waited > raft_rules::kCatchUp.time()) FailFor(*behind, index, loss);
      sim::SleepFor(std::max(absl::Milliseconds(10), waited / 8));
    }
  }

  std::optional<int> FindBehind(int64_t index) const {
    for (int server = 0; server < cluster_.size(); ++server) {
      if (cluster_.connected(server) && !cluster_.HasApplied(server, index)) return server;
    }
    return std::nullopt;
  }

  bool HasEnded(int64_t term) {
    for (int server = 0; server < cluster_.size(); ++server) {
      if (cluster_.GetState(server).value_or(raft::GetStateReply{}).term > term) return true;
    }
    return false;
  }

  [[noreturn]] void FailFor(int behind, int64_t index, const LossOfKind& loss) {
    cluster_.AwaitOneLeader();  // a missing leader violates a rule of its own
    const std::string lost = loss.InWords();
    const bool is_committed = cluster_.last_committed() >= index;
    cluster_.Fail(
        is_committed ? raft_rules::kCatchUp : raft_rules::kAgreement,
        absl::StrFormat("%s applied index %d after %s without a new command%s",
                        is_committed ? absl::StrFormat("n%d has not", behind) : "no server has",
                        index, raft_rules::kCatchUp.Shown(),
                        lost.empty() ? "" : ", though the test lost only " + lost),
        {.advice =
             "A leader must bring its followers up to date without waiting for another command."});
  }

  Cluster& cluster_;
  const ContentReader read_;
  const int64_t missed_;
  Scenarios scenarios_{cluster_, Commands(cluster_), /*crashes=*/false};
};

}  // namespace

CallContent ReadRaftContent(const labrpc::Call& call) {
  if (call.method == kInstallSnapshot) return {.has_snapshot = true};
  if (call.method != kAppendEntries) return {};
  const AppendRequest request = ReadAppendRequest(call);
  return {.has_entries = !request.entries.empty(),
          .commit_index = request.leader_commit,
          .is_rejected = IsReply(call) && !ReadAppendReply(call).success};
}

void LoseEachKindOfMessage(Cluster& cluster, bool snapshots, ContentReader read) {
  using enum QuietScenarios::Name;
  // The last play must have time for its setup and for raft_rules::kCatchUp.
  constexpr sim::Nanos kLastPlay = 70'000'000'000;
  const auto has_time = [&cluster] { return cluster.world().now() < kLastPlay; };
  if (!has_time()) return;
  const int64_t missed = 2 + (snapshots ? raft_rules::kLogSize.count(1) + MeasureLag(cluster) : 0);
  cluster.StartOverWithLeader();
  QuietScenarios scenarios(cluster, read, missed);

  std::vector<std::pair<QuietScenarios::Name, std::string>> plays;
  for (const auto name : {kCommandForOne, kCommandForBoth, kReturnToLeader, kReturnToNewLeader}) {
    if (!has_time()) return;
    for (const std::string& kind : scenarios.Play(name, "")) plays.emplace_back(name, kind);
  }
  // Servers with slow timers have no time for all plays, so the order is random.
  while (!plays.empty() && has_time()) {
    std::swap(plays[cluster.chance().Choose(plays.size(), "lost-kind")], plays.back());
    scenarios.Play(plays.back().first, plays.back().second);
    plays.pop_back();
  }
}

}  // namespace tests
