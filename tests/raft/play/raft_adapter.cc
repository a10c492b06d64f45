// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/play/raft_adapter.h"

#include <algorithm>
#include <functional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/play/common_steps.h"
#include "tests/raft/wire.h"

namespace tests::play {
namespace {

// A candidate may need a round for old messages, and one to learn the term. If the voters refuse the
// third round, too, they may be waiting for their last leader.
constexpr int kRoundsOfCampaign = 3;

// Besides RequestVote, a solution may have its own calls for pre-votes.
bool IsOfElection(const Call& call) {
  const bool is_of_leader = call.method == kAppendEntries || call.method == kInstallSnapshot;
  return !is_of_leader && !IsOfService(call);
}

}  // namespace

RaftAdapter::RaftAdapter(Driver& driver, Cluster& cluster) : driver_(driver), cluster_(cluster) {
  driver_.Observe([this](const Call& message) { Observe(message); });
}

void RaftAdapter::StopTest() {
  cluster_.PauseAtSnapshot(-1);
  cluster_.EndPausesAtSnapshots();
  cluster_.EndStall();
}

void RaftAdapter::AddWords(Vocabulary* vocabulary) {
  const auto own = [this](auto method) { return std::bind_front(method, this); };
  const auto leads = [this](const Arguments& it) {
    return Finding{StateOf(it.subject).is_leader, DescribeState(it.subject)};
  };
  const auto has_term = [this](const Arguments& it) {
    const bool runs = driver_.CheckRuns(it.subject).ok();
    return Finding{runs && StateOf(it.subject).term == it.number, DescribeState(it.subject)};
  };
  vocabulary->conditions = {
      {"leader SERVER", "the server considers itself leader", leads},
      {"term SERVER TERM", "the server reports this term", has_term},
      {"snapshot SERVER", "its disk has a snapshot", own(&RaftAdapter::CheckSnapshot)},
  };
  vocabulary->steps.push_back({"heartbeat SERVER",
                               "advances only this leader's clock, until it sends an RPC",
                               own(&RaftAdapter::Heartbeat)});
  if (!cluster_.has_service()) {
    vocabulary->steps.push_back(
        {"submit SERVER COMMAND...", "calls Start() of a leader", own(&RaftAdapter::Submit)});
    vocabulary->conditions.push_back(
        {"applied COMMAND [on SERVER...]",
         "all listed servers have applied the command (any server, if none is listed)",
         own(&RaftAdapter::CheckApplied), /*is_about_given_value=*/true});
  }
  if (!cluster_.runs_raft()) return;
  vocabulary->goals = {
      {"stand SERVER [asking SERVER...]",
       "the server becomes a candidate; its vote requests stay pending", own(&RaftAdapter::Stand)},
      {"elect SERVER [by SERVER...]",
       "these voters elect the server; its first AppendEntries stay pending",
       own(&RaftAdapter::Elect)},
      {"replicate SERVER [to SERVER...]", "these followers get its whole log and its commit index",
       own(&RaftAdapter::Replicate)},
  };
}

// The oracles check the answers, and the picture shows them.
void RaftAdapter::AfterStep() {
  for (const NodeId server : driver_.roster().servers) StateOf(server);
  cluster_.world().stats()["commits"] = cluster_.last_committed();
}

// ---- What the servers show. ----

void RaftAdapter::Observe(const Call& message) {
  if (IsRequest(message, kRequestVote)) {
    const VoteRequest request = ReadVoteRequest(message);
    candidacies_[message.from] = std::max(candidacies_[message.from], request.term);
    ExtendLog(message.from, request.term, request.last_log_index);
  }
  if (message.method != kAppendEntries) return;
  const AppendRequest request = ReadAppendRequest(message);
  ExtendLog(message.from, request.term, request.last_index());
  if (!IsReply(message) || !ReadAppendReply(message).success) return;
  auto& acknowledged = leaderships_[{message.from, request.term}].followers[message.to];
  if (request.last_index() >= acknowledged.index) acknowledged = {request.last_index(), message.id};
}

void RaftAdapter::ExtendLog(NodeId server, int64_t term, int64_t index) {
  int64_t& end = leaderships_[{server, term}].log_end;
  end = std::max(end, index);
}

raft::GetStateReply RaftAdapter::StateOf(NodeId server) {
  raft::GetStateReply state{};
  driver_.WithClock(server, [&] { state = cluster_.GetState(server).value_or(state); });
  return state;
}

std::string RaftAdapter::DescribeState(NodeId server) {
  if (absl::Status runs = driver_.CheckRuns(server); !runs.ok()) return std::string(runs.message());
  const raft::GetStateReply state = StateOf(server);
  return absl::StrFormat("n%d is in term %d, and %s", server, state.term,
                         state.is_leader ? "leads" : "does not lead");
}

// ---- Elections. ----

absl::Status RaftAdapter::Stand(const Arguments& goal) {
  const NodeId candidate = goal.subject;
  const raft::GetStateReply before = StateOf(candidate);
  if (before.is_leader) return Misfit(DescribeState(candidate));
  const auto is_pre_vote = [](const Call& it) {
    return IsOfElection(it) && it.method != kRequestVote;
  };
  const auto stands = [&] {
    return candidacies_[candidate] > before.term || StateOf(candidate).is_leader;
  };
  return Campaign(candidate, driver_.PartnersOf(goal), is_pre_vote, stands);
}

absl::Status RaftAdapter::Elect(const Arguments& goal) {
  const NodeId candidate = goal.subject;
  const Nodes voters = driver_.PartnersOf(goal);
  for (const NodeId voter : voters) Depose(candidate, voter);
  return Campaign(candidate, voters, IsOfElection, [&] { return StateOf(candidate).is_leader; });
}

void RaftAdapter::Depose(NodeId leader, NodeId witness) {
  if (StateOf(witness).term <= StateOf(leader).term) return;
  driver_.Pursue({.delivers = [&](const Call& it) { return IsBetween(it, leader, witness); },
                  .clocks = {leader},
                  .is_reached = [&] { return !StateOf(leader).is_leader; }});
}

absl::Status RaftAdapter::Campaign(NodeId candidate, const Nodes& voters,
                                   const Driver::Filter& is_ballot,
                                   const Driver::Predicate& is_reached) {
  if (absl::Status status = driver_.CheckReaches(candidate, voters); !status.ok()) return status;
  const auto is_own = [&](const Call& it) { return it.from == candidate && is_ballot(it); };
  const auto is_with_voter = [&](const Call& it) { return is_own(it) && voters.contains(it.to); };
  const auto has_acted = [&] { return !driver_.Movable(is_with_voter).empty() || is_reached(); };
  for (int round = 1; round <= 2 * kRoundsOfCampaign; ++round) {
    if (!driver_.RunClocks({candidate}, kPatience, has_acted)) {
      if (voters.empty()) return Misfit(absl::StrFormat("n%d cannot reach any voter", candidate));
      return Misfit(absl::StrFormat("n%d did not ask %s for a vote in %s of its own time",
                                    candidate, driver_.roster().NamesOf(voters),
                                    absl::FormatDuration(kPatience)));
    }
    driver_.Pursue({.delivers = is_with_voter});
    driver_.DropAll([&](const Call& it) { return is_own(it) && !is_with_voter(it); });
    if (is_reached()) return absl::OkStatus();
    if (round != kRoundsOfCampaign) continue;
    for (const NodeId voter : voters) {
      Depose(voter, candidate);
      ForgetLeader(voter);
    }
  }
  const bool are_enough = 2 * (std::ssize(voters) + 1) > cluster_.size();
  return Misfit(absl::StrFormat("n%d asked %s %d times, but did not win. %s", candidate,
                                driver_.roster().NamesOf(voters), 2 * kRoundsOfCampaign,
                                are_enough ? "Is its log as up to date as theirs (section 5.4.1)?"
                                           : "Together they are not a majority"));
}

// A server may ignore candidates while it believes in a leader (section 6). A follower's belief ends
// with its own timeout, and a leader's when it misses its majority.
void RaftAdapter::ForgetLeader(NodeId voter) {
  const uint64_t before = driver_.last_call();
  driver_.RunClocks({voter}, kPatience, [&] { return !StateOf(voter).is_leader; });
  driver_.Timeout(voter);
  driver_.DropAll([&](const Call& it) { return it.from == voter && it.id > before; });
}

// ---- The log. ----

// On any other server, the same timeout would begin an election.
absl::Status RaftAdapter::Heartbeat(const Arguments& step) {
  if (!StateOf(step.subject).is_leader) return Misfit(DescribeState(step.subject));
  return Timeout(driver_, step);
}

absl::Status RaftAdapter::Submit(const Arguments& step) {
  for (const std::string& command : step.values) {
    std::optional<raft::StartReply> reply;
    driver_.WithClock(step.subject, [&] { reply = cluster_.Start(step.subject, command); });
    if (!reply.has_value()) return driver_.CheckRuns(step.subject);
    if (!reply->is_leader)
      return Misfit("Start() rejected the command: " + DescribeState(step.subject));
    ExtendLog(step.subject, reply->term, reply->index);
  }
  return absl::OkStatus();
}

absl::Status RaftAdapter::Replicate(const Arguments& goal) {
  const NodeId leader = goal.subject;
  const Nodes followers = driver_.PartnersOf(goal);
  if (absl::Status status = driver_.CheckReaches(leader, followers); !status.ok()) return status;
  const raft::GetStateReply state = StateOf(leader);
  if (!state.is_leader) return Misfit(DescribeState(leader));
  if (followers.empty() && cluster_.size() > 1)
    return Misfit(absl::StrFormat("n%d cannot reach any follower", leader));
  Leadership& leadership = leaderships_[{leader, state.term}];
  const auto is_with_follower = [&](const Call& it) {
    return it.from == leader && followers.contains(it.to);
  };
  // Returns the followers that do not acknowledge the whole log in a call after this one.
  const auto exchange_after = [&](uint64_t call) {
    Nodes behind;
    const auto is_over = [&] {
      behind = followers;
      std::erase_if(behind, [&](NodeId follower) {
        const auto& acknowledged = leadership.followers[follower];
        return acknowledged.index >= leadership.log_end && acknowledged.call > call;
      });
      if (!driver_.Movable(is_with_follower).empty()) return false;
      return behind.empty() || !StateOf(leader).is_leader;
    };
    driver_.Pursue({.delivers = is_with_follower, .clocks = {leader}, .is_reached = is_over});
    return behind;
  };
  if (const Nodes behind = exchange_after(0); !behind.empty()) {
    return Misfit(absl::StrFormat("no acknowledgement of index %d arrived from %s; %s",
                                  leadership.log_end, driver_.roster().NamesOf(behind),
                                  DescribeState(leader)));
  }
  // The next heartbeat carries the commit index. Then the servers get the time to apply entries.
  exchange_after(driver_.last_call());
  Nodes all = followers;
  all.insert(leader);
  driver_.RunClocks(all, kReactionTime);
  return absl::OkStatus();
}

Finding RaftAdapter::CheckApplied(const Arguments& condition) {
  const std::string& wanted = condition.values.front();
  const auto has_applied = [&](NodeId server) {
    for (int64_t index = 1; index <= cluster_.last_committed(); ++index) {
      std::string command;
      cluster_.CountApplied(index, &command);
      if (command == wanted && cluster_.HasApplied(server, index)) return true;
    }
    return false;
  };
  return CheckOnServers(driver_, condition, Cluster::Shown(wanted) + " is applied", has_applied);
}

Finding RaftAdapter::CheckSnapshot(const Arguments& condition) {
  const auto has_snapshot = [this](NodeId server) {
    return !cluster_.world().disk(server).snapshot.empty();
  };
  return CheckOnServers(driver_, {.nodes = {condition.subject}}, "a snapshot is saved",
                        has_snapshot);
}

void BootLog(sim::World& world, const Script& script) {
  new Cluster(world, {.servers = script.servers,
                      .snapshots = script.options.contains("snapshots"),
                      .steady = script.options.contains("steady")});
}

std::unique_ptr<Adapter> AdaptLog(Driver& driver) {
  return std::make_unique<RaftAdapter>(driver, dynamic_cast<Cluster&>(driver.cluster()));
}

}  // namespace tests::play
