// Part of Raftlab, under the MIT License (see LICENSE).
//
// Cluster's checks. Each fails the run if the servers break its rule.

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/harness/plural.h"
#include "tests/oracles/diagnosis/failure_state.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

constexpr int64_t kEntriesOfSeveralSnapshots = 3 * raft_rules::kLogSize.count(1);

constexpr int kMostStuckCommands = 20;  // in a row, on a reliable network

// Waits for one step of the slowest applier that page 2B allows. Returns the time of the wait if a server
// has spent it on a backlog of committed entries before `index`, and zero otherwise. The test's own
// commands have caused that backlog, so this time does not count against the servers.
absl::Duration WaitForAppliers(const Servers& servers, const ApplyOracle& applies,
                               const MessageOracles& messages, int64_t index) {
  constexpr absl::Duration kStep = absl::Milliseconds(20);
  PerServer<int64_t> before(servers);
  for (sim::NodeId node = servers.first; node < servers.end(); ++node) {
    before[node] = applies.last_applied(node);
  }
  sim::SleepFor(kStep);
  for (sim::NodeId node = servers.first; node < servers.end(); ++node) {
    const int64_t applied = applies.last_applied(node);
    if (applied <= before[node] || applied >= index) continue;
    if (applied < messages.StandingOf(node, /*seen=*/0).most_commit.value_or(0)) return kStep;
  }
  return absl::ZeroDuration();
}

bool HasAppliedCommand(const ApplyOracle& applies, sim::NodeId node, const std::string& command) {
  for (int64_t index = applies.last_applied(node); index > 0; --index) {
    if (applies.At(node, index)->data == command) return true;
  }
  return false;
}

std::string DescribeAppliers(const std::vector<sim::NodeId>& have,
                             const std::vector<sim::NodeId>& lack, int expected) {
  if (have.empty()) return "no server applied it";
  const std::string names = diagnosis::Names(have);
  if (std::ssize(have) >= expected) return names + " applied it, but too late or at another index";
  if (lack.empty()) return absl::StrFormat("only %s applied it", names);
  return absl::StrFormat("only %s applied it, while %s did not", names, diagnosis::Names(lack));
}

}  // namespace

int Cluster::AwaitOneLeader() {
  for (int look = 0; look * absl::Milliseconds(500) < raft_rules::kElection.time(); ++look) {
    SleepMillis(450 + static_cast<int64_t>(chance().Choose(100, "look-for-leader")));
    std::map<int64_t, std::vector<int>> leaders;
    for (int server = 0; server < size(); ++server) {
      if (!connected(server)) continue;
      const auto state = AskState(server);
      if (state.has_value() && state->is_leader) leaders[state->term].push_back(server);
    }
    for (const auto& [term, servers] : leaders) {
      if (servers.size() > 1) {
        FailForLeaders(
            raft_rules::kOneLeader, servers,
            absl::StrFormat("%s %s claim to lead term %d",
                            absl::StrReplaceAll(NamesOf(servers), {{" ", " and "}}),
                            servers.size() == 2 ? "both" : "all", term),
            {.citation =
                 "Election Safety (Figure 3): at most one leader can be elected in a given term."});
      }
    }
    for (const auto& [term, servers] : leaders) CheckElected(servers.front(), term);
    if (!leaders.empty()) return leaders.rbegin()->second.front();
  }
  if (size() == 1) {
    Fail(raft_rules::kElection,
         absl::StrFormat("no leader in %s, though the only server's own vote is a majority",
                         raft_rules::kElection.Shown()));
  }
  Fail(raft_rules::kElection,
       absl::StrFormat("no leader in %s, though a majority of the servers is up and connected",
                       raft_rules::kElection.Shown()));
}

int64_t Cluster::CheckTerms() {
  int64_t term = -1;
  int first = -1;
  for (int server = 0; server < size(); ++server) {
    if (!connected(server)) continue;
    const auto state = GetState(server);
    if (!state.has_value()) continue;
    if (term == -1) {
      term = state->term;
      first = server;
    } else if (state->term != term) {
      Fail(raft_rules::kSameTerm,
           absl::StrFormat("n%d is in term %d, n%d in term %d", NodeOf(first), term, NodeOf(server),
                           state->term),
           {.citation = "A leader's heartbeats bring every server that they reach into its term "
                        "(section 5.1)."});
    }
  }
  return term;
}

void Cluster::CheckNoLeader() {
  for (int server = 0; server < size(); ++server) {
    if (!connected(server)) continue;
    const auto state = AskState(server);
    if (!state.has_value() || !state->is_leader) continue;
    // The votes may have been in flight when the links were cut. Before stage 2E, such a leader need
    // not step down.
    const bool may_stay = runs_raft() && !is_steady() && !has_founders();
    if (may_stay && messages_.MayHaveWon(state->term, NodeOf(server))) continue;
    FailForLeaders(
        raft_rules::kMajorityVote, {server},
        absl::StrFormat("n%d claims to lead term %d, but no majority can reach it: a candidate "
                        "needs votes from a majority of all %d servers (section 5.2)",
                        NodeOf(server), state->term, size()));
  }
}

void Cluster::CheckReplyTerms() {
  if (messages_.old_reply().has_value()) Fail(*messages_.old_reply());
}

void Cluster::CheckIdle(std::string_view advice) {
  const int64_t most = raft_rules::kIdleRpcs.count() * size();
  const int64_t before = TotalReceivedRpcs();
  SleepMillis(1000);
  const int64_t idle = TotalReceivedRpcs() - before;
  if (idle <= most) return;
  sim::Explanation explanation = {.advice = absl::StrFormat("Expected at most %d.", most)};
  explanation.Advise(advice);
  Fail(raft_rules::kIdleRpcs, absl::StrFormat("%d RPCs in 1 s without a command", idle),
       std::move(explanation));
}

void Cluster::CheckNothingAppliedFrom(int64_t index, std::string_view why, const sim::Rule& rule,
                                      const sim::Explanation& explanation) {
  if (last_committed() < index) return;
  std::string command;
  const int count = CountApplied(index, &command);
  sim::Failure failure = sim::FailureOf(
      rule, absl::StrFormat("%d server(s) applied %s at index %d", count, Shown(command), index),
      {.advice = absl::StrFormat("That is not allowed, because %s.", why),
       .citation = explanation.citation});
  failure.explanation.Advise(explanation.advice);
  Fail(std::move(failure));
}

std::optional<raft::StartReply> Cluster::Offer(int server, const std::string& command) {
  constexpr sim::Nanos kMoment = 200'000'000;  // a single server leads without any call
  const int64_t calls = network().sent(NodeOf(server));
  Spared& spared = spared_[Index(server)];
  if (world().now() < spared.until && calls == spared.calls) return std::nullopt;
  const auto reply = Start(server, command);
  if (reply.has_value() && !reply->is_leader) spared = {world().now() + kMoment, calls};
  return reply;
}

std::optional<raft::StartReply> Cluster::StartAnywhere(const std::string& command) {
  for (int tries = 0; tries < size(); ++tries) {
    const int server = next_to_ask_;
    next_to_ask_ = After(next_to_ask_);
    if (!connected(server)) continue;
    const auto started = Offer(server, command);
    if (started.has_value() && started->is_leader) return started;
  }
  return std::nullopt;
}

int64_t Cluster::AwaitAgreement(const std::string& command, const Agreement& agreement) {
  const absl::Time began = sim::Now();
  std::vector<int64_t> indices;  // that Start() returned
  absl::Duration limit = raft_rules::kAgreement.time();
  absl::Duration spent_on_backlog;
  while (sim::Now() - began < limit + spent_on_backlog) {
    const int64_t saves_before = saves_;
    const std::optional<raft::StartReply> accepted = StartAnywhere(command);
    if (!accepted.has_value()) {
      constexpr absl::Duration kPause = absl::Milliseconds(50);
      sim::SleepFor(kPause);
      // Lost messages can spoil many elections in a row. That is not the fault of the servers.
      if (!network().reliable() && limit < raft_rules::kAgreement.time(2)) limit += kPause;
      continue;
    }
    indices.push_back(accepted->index);
    absl::Time end = sim::Now() + raft_rules::kAgreement.time(1);
    while (sim::Now() < end) {
      std::string applied;
      if (CountApplied(accepted->index, &applied) >= agreement.expected && applied == command) {
        if (size() > 1) sim::CountOccasion(raft_rules::kSendsEntries, /*is_done=*/has_sent_entry_);
        sim::CountOccasion(raft_rules::kSavesState, /*is_done=*/saves_ > saves_before);
        if (indices.size() == 1) stuck_commands_ = 0;
        return accepted->index;
      }
      const absl::Duration excused =
          WaitForAppliers(servers_, applies_, messages_, accepted->index);
      end += excused;
      spent_on_backlog += excused;
    }
    // If every command needs a retry, the run must end by this rule, and not by its length.
    const bool is_stuck = network().reliable() && last_committed() < accepted->index;
    if (is_stuck && indices.size() == 1) ++stuck_commands_;
    const bool may_retry = agreement.retry && stuck_commands_ < kMostStuckCommands;
    // Even on a good network, a candidate may end the term of a leader that it has not heard of.
    if (!may_retry && !TermHasPassed(accepted->term)) {
      FailAgreement(command, agreement, sim::Now() - began, indices);
    }
  }
  FailAgreement(command, agreement, sim::Now() - began, indices);
}

bool Cluster::TermHasPassed(int64_t term) {
  for (int server = 0; server < size(); ++server) {
    const auto state = GetState(server);
    if (connected(server) && state.has_value() && state->term > term) return true;
  }
  return false;
}

void Cluster::FailAgreement(const std::string& command, const Agreement& agreement,
                            absl::Duration waited, const std::vector<int64_t>& indices) {
  std::vector<sim::NodeId> have;
  std::vector<sim::NodeId> lack;
  for (int server = 0; server < size(); ++server) {
    if (HasAppliedCommand(applies_, NodeOf(server), command)) {
      have.push_back(NodeOf(server));
    } else if (connected(server)) {
      lack.push_back(NodeOf(server));
    }
  }
  const bool has_followers = size() > 1 && runs_raft() && !has_founders();
  const bool has_sent_none = has_followers && !indices.empty() && !has_sent_entry_;
  const bool never_replicates = has_sent_none && !SendsEntriesUnderLoad();
  if (has_sent_none) sim::CountOccasion(raft_rules::kSendsEntries, /*is_done=*/!never_replicates);
  sim::Failure failure = sim::FailureOf(
      never_replicates ? raft_rules::kSendsEntries : std::as_const(raft_rules::kAgreement),
      absl::StrFormat("no agreement on %s after %.1f s: %s", Shown(command),
                      absl::ToDoubleSeconds(waited),
                      DescribeAppliers(have, lack, agreement.expected)));
  if (!have.empty() && lack.empty() && std::ssize(have) < agreement.expected)
    failure.explanation.Advise(absl::StrFormat("Expected %d servers.", agreement.expected));
  failure.explanation.Advise(indices.empty()
                                 ? "No connected server accepted it."
                                 : absl::StrCat("Start() returned index ", indices.back(), "."));
  if (options_.founders.has_value()) {
    failure.explanation.Advise("The committed members are " + raft::ToString(LatestMembers()) +
                               ".");
  }
  if (!indices.empty() && !have.empty() && std::ranges::count(indices, IndexOf(command)) == 0) {
    failure.diagnosis = {
        .seen = {absl::StrFormat(
            "The command was applied at index %d, which Start() never returned for it.",
            IndexOf(command))},
        .step = raft_guesses::kWrongIndex.Text()};
  }
  if (has_sent_none && !never_replicates) {
    failure.diagnosis = {
        .seen = {"No request carried an entry until the test gave the leader more commands."},
        .step = raft_guesses::kNoEntries.Text()};
  }
  Fail(std::move(failure));
}

std::optional<std::string> Cluster::AwaitApplied(int64_t index, int servers, int64_t start_term) {
  absl::Duration pause = absl::Milliseconds(10);
  for (absl::Duration waited; waited < raft_rules::kCatchUp.time();) {
    if (CountApplied(index) >= servers) break;
    sim::SleepFor(pause);
    waited += pause;
    if (pause < absl::Seconds(1)) pause *= 2;
    if (start_term < 0) continue;
    for (int server = 0; server < size(); ++server) {
      const auto state = GetState(server);
      if (state.has_value() && state->term > start_term) return std::nullopt;
    }
  }
  std::string command;
  const int count = CountApplied(index, &command);
  if (count < servers) {
    Fail(raft_rules::kCatchUp,
         absl::StrFormat("only %s had applied index %d after %s", Counted(count, "server"), index,
                         raft_rules::kCatchUp.Shown()),
         {.advice = absl::StrFormat("Expected %d.", servers)});
  }
  return command;
}

std::optional<int> Cluster::FindLeader() {
  std::optional<int> leader;
  int64_t newest = -1;
  for (int server = 0; server < size(); ++server) {
    const auto state = connected(server) ? GetState(server) : std::nullopt;
    if (!state.has_value() || state->term < newest) continue;
    if (state->term > newest) leader.reset();
    if (state->is_leader) leader = server;
    newest = state->term;
  }
  return leader;
}

// The entries that the leader has applied are the measure, and not all committed ones: a new leader may
// need a command before it knows that an entry of an earlier term is committed (section 5.4.2).
void Cluster::CheckCatchUpInSilence() {
  const sim::Rule& rule = raft_rules::kCatchUp;
  const bool is_plain_raft = runs_raft() && !has_founders() && !has_service();
  const absl::Duration time_left = absl::Nanoseconds(world().options().limit - world().now());
  if (!is_plain_raft || time_left < rule.time() + raft_rules::kAgreement.time()) return;
  const auto first_behind = [this](int64_t index) -> std::optional<int> {
    for (int server = 0; server < size(); ++server) {
      if (connected(server) && applies_.last_applied(NodeOf(server)) < index) return server;
    }
    return std::nullopt;
  };
  for (const absl::Time end = sim::Now() + rule.time(); first_behind(last_committed()).has_value();
       SleepMillis(50)) {
    const bool is_late = sim::Now() > end;
    const std::optional<int> leader = FindLeader();
    if (!leader.has_value()) {
      if (is_late) return;  // the next command reports that
      continue;
    }
    const int64_t index = last_entries_[Index(*leader)];
    const std::optional<int> behind = first_behind(index);
    if (!behind.has_value()) return;
    if (!is_late) continue;
    Fail(rule,
         absl::StrFormat("%s has applied only up to index %d, and its leader %s up to %d",
                         NameOf(*behind), applies_.last_applied(NodeOf(*behind)), NameOf(*leader),
                         index),
         {.advice = absl::StrFormat("No command has arrived for %s, and they are connected. A "
                                    "follower must catch up without a new command.",
                                    rule.Shown())});
  }
}

// The labs ask for tens of RPCs a second. Far more RPCs mean a loop without a pause.
void Cluster::CheckRpcBudget() {
  if (options_.service_config.has_value()) return;  // clients call as fast as they can
  const int64_t pairs = static_cast<int64_t>(size()) * (size() - 1);
  const sim::Rule& rule = raft_rules::kRpcBudget;
  const auto per_second = static_cast<double>(rule.count() * pairs);
  const int64_t allowed = static_cast<int64_t>(Seconds(world().now()) * per_second) +
                          rule.count(1) * size() * starts_ + rule.count(2);
  if (network().rpcs() <= allowed) return;
  FailUnlessExcused(
      rule,
      absl::StrFormat("%d RPCs in %.1f s of virtual time for %s", network().rpcs(),
                      Seconds(world().now()), Counted(starts_, "command")),
      {.advice = absl::StrFormat("More than %d means that something sends RPCs in a loop without a "
                                 "pause (the lab asks for tens of RPCs per second).",
                                 allowed)});
}

bool Cluster::HasSavedSnapshot() {
  for (int server = 0; server < size(); ++server) {
    if (!world().disk(NodeOf(server)).snapshot.empty()) return true;
  }
  return false;
}

// A Raft that ignores Snapshot() would avoid the subject of each test with snapshots.
void Cluster::CheckSnapshotIsSaved() {
  if (!options_.snapshots || last_committed() < kEntriesOfSeveralSnapshots) return;
  // A Raft may let some snapshots pass, as long as its state is within the budget.
  const auto is_fine = [this] {
    return HasSavedSnapshot() || LogSize() < raft_rules::kLogSize.count();
  };
  if (AwaitCompaction(is_fine)) return;
  Fail(raft_rules::kSavesSnapshots,
       absl::StrFormat("the services took a snapshot every %d entries, up to index %d, but no "
                       "server has saved one",
                       raft_rules::kLogSize.count(1), last_committed()),
       {.advice = "So the saved state grows without bound."});
}

void Cluster::AwaitSavedSnapshot() {
  while (options_.snapshots && last_committed() < kEntriesOfSeveralSnapshots) {
    AwaitAgreement(NewCommand(), {.expected = size(), .retry = true});
  }
  CheckSnapshotIsSaved();
}

void Cluster::CheckCompacts(int64_t max_raft_state, int cut_off) {
  const int64_t most = raft_rules::kServiceCompacts.count() * max_raft_state;
  const auto size_of = [this](int server) {
    return std::ssize(world().disk(NodeOf(server)).state);
  };
  std::vector<int> too_large;
  for (int server = 0; server < size(); ++server) {
    if (server != cut_off) too_large.push_back(server);
  }
  // The servers need not be within the bound at the same moment.
  const auto have_all_compacted = [&] {
    std::erase_if(too_large, [&](int server) { return size_of(server) <= most; });
    return too_large.empty();
  };
  if (AwaitCompaction(have_all_compacted)) return;
  const int64_t largest = size_of(std::ranges::max(too_large, {}, size_of));
  std::string message =
      absl::StrFormat("the log is not compacted on %s, where Raft has saved up to %d bytes",
                      NamesOf(too_large), largest);
  sim::Explanation explanation = {
      .advice =
          absl::StrFormat("With a limit of %d, the log must be compacted to at most %d within %s.",
                          max_raft_state, most, raft_rules::kServiceCompacts.Shown(1))};
  const std::optional<sim::NodeId> leader = Health().leader;
  const bool only_followers = leader.has_value() && size_of(*leader - NodeOf(0)) <= most;
  if (only_followers) {
    explanation.Advise(
        absl::StrFormat("The leader n%d is within that size, so only followers exceed it: every "
                        "server must take its own snapshots.",
                        *leader));
  }
  const sim::Rule& rule =
      HasSavedSnapshot() ? raft_rules::kServiceCompacts : raft_rules::kServiceSnapshots;
  if (only_followers || !HasSavedSnapshot() || !runs_raft())
    return FailUnlessExcused(rule, std::move(message), std::move(explanation));
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.diagnosis = {.seen = {"A snapshot is saved, so the service does call Snapshot()."}};
  const sim::FailureContext context(Context());
  sim::FailUnlessExcused(std::move(failure));
}

}  // namespace tests
