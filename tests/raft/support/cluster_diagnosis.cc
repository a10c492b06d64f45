// Part of Raftlab, under the MIT License (see LICENSE).
//
// A Cluster adds two parts to a report: the table of its servers, and a diagnosis.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/oracles/diagnosis/failure_state.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

std::string RaftCells(const std::string& term, const std::string& vote, const std::string& end,
                      const std::string& commit) {
  return absl::StrFormat("%5s %6s %14s %10s", term, vote, end, commit);
}

std::string PaxosCells(const std::string& ballot, const std::string& accepted) {
  return absl::StrFormat("%7s %14s", ballot, accepted);
}

// The middle of a server's row in the table of a report.
std::string CellsOf(const Standing& standing, int servers, int64_t applied, bool is_term_known) {
  const Position& end = standing.log_end;
  if (!standing.ballot.empty()) {
    return PaxosCells(standing.ballot, end.index > 0 ? absl::StrCat("slot ", end.index) : "-");
  }
  const bool knows_commit = standing.most_commit.has_value() && servers > 1;
  std::string log = end.index > 0 ? absl::StrFormat("%d (term %d)", end.index, end.term) : "-";
  // The log has grown since the server's last message about it, as with a snapshot.
  if (end.index > 0 && end.index < applied) log = absl::StrCat(">= ", applied);
  return RaftCells(standing.term > 0 || is_term_known ? absl::StrCat(standing.term) : "-",
                   standing.vote.has_value() ? absl::StrCat("n", *standing.vote) : "-", log,
                   knows_commit ? absl::StrCat(*standing.most_commit) : "-");
}

// The oracles know the state that a server should have. The recent history has the server's own last word.
Standing AsLastShown(Standing standing, const diagnosis::RecentHistory& recent, sim::NodeId node,
                     sim::Nanos now) {
  const diagnosis::Life& life = recent[node];
  const diagnosis::LastMessage& traced = recent.last_message();
  const bool is_replying = traced.is_reply && traced.node == node && traced.at == now;
  if (is_replying && life.unread == diagnosis::kNotYet && life.term > 0) standing.term = life.term;
  const auto stood = std::ranges::find_if(recent.rounds(), [&](const diagnosis::Round& round) {
    return round.candidate == node && round.term == standing.term &&
           round.rpc != diagnosis::Rpc::kPreVote && round.began >= life.booted;
  });
  const bool has_stood = stood != recent.rounds().end();
  if (has_stood && std::max(life.heard.term, life.office.term) < standing.term) {
    standing.role = "candidate";
    standing.vote = node;
    standing.log_end = stood->log_end;
  }
  // The oracles know only the first leader of a term, and only if its first message breaks no rule.
  const std::string_view role = standing.role;
  const bool has_called = life.office.last_call != diagnosis::kNotYet;
  if (standing.term > 0 && life.office.term == standing.term &&
      (role == "follower" || (role == "candidate" && has_called))) {
    standing.role = "leader";
  }
  return standing;
}

// The machine with the most calls, if it has made very many.
diagnosis::Found FindBusiestCaller(const labrpc::Network& network, int nodes) {
  constexpr int64_t kManyCalls = 10'000;
  int64_t all = 0;
  sim::NodeId busiest = 0;
  for (sim::NodeId node = 0; node < nodes; ++node) {
    all += network.sent(node);
    if (network.sent(node) > network.sent(busiest)) busiest = node;
  }
  if (network.sent(busiest) < kManyCalls) return std::nullopt;
  return sim::Diagnosis{.seen = {absl::StrFormat("n%d made %d of the %d calls.", busiest,
                                                 network.sent(busiest), all)},
                        .servers = {busiest}};
}

}  // namespace

diagnosis::FailureState Cluster::FailureStateNow() const {
  return {
      .recent = *recent_,
      .servers = servers_,
      .now = world().now(),
      .calm_since = calm_since(),
      .steady = options_.steady,
      .is_reliable = network().reliable(),
      .has_service = options_.service_config.has_value(),
      .members = options_.founders.has_value() ? std::optional(LatestMembers()) : std::nullopt,
      .runs = [this](sim::NodeId node) { return world().up(node) && !paused(node - NodeOf(0)); },
      .link = [this](sim::NodeId from, sim::NodeId to) { return network().LinkUp(from, to); },
  };
}

std::vector<std::string> Cluster::DescribeServers() const {
  if (options_.service_states) return options_.service_states();
  const auto standing_of = [this](int server) {
    return messages_.StandingOf(NodeOf(server), newest_term_[Index(server)]);
  };
  const bool has_ballots = !standing_of(0).ballot.empty();
  std::vector<std::string> lines = {
      absl::StrFormat("%-6s %-10s %-10s %s %8s", options_.name.empty() ? "server" : "", "", "role",
                      has_ballots ? PaxosCells("ballot", "last accepted")
                                  : RaftCells("term", "vote", "log ends", "may commit"),
                      "applied")};
  if (!options_.name.empty()) lines.insert(lines.begin(), options_.name + ":");
  for (int server = 0; server < size(); ++server) {
    if (!up(server)) {
      lines.push_back(absl::StrFormat("%-6s down", NameOf(server)));
      continue;
    }
    Standing standing = standing_of(server);
    if (recent_ != nullptr) {
      standing = AsLastShown(standing, *recent_, NodeOf(server), world().now());
    }
    const int64_t applied = applies_.last_applied(NodeOf(server));
    const diagnosis::Life* const life = recent_ != nullptr ? &(*recent_)[NodeOf(server)] : nullptr;
    const bool is_term_known = life != nullptr && life->has_shown_term;
    // A server may have been a candidate all along, without sending anything.
    if (life != nullptr && !is_term_known && standing.term == 0 && !has_ballots)
      standing.role = "unknown";
    const bool is_applied_known = applied > 0 || life == nullptr || life->is_applied_known();
    lines.push_back(
        absl::StrFormat("%-6s %-10s %-10s %s %8s%s", NameOf(server), DescribeLinks(server),
                        standing.role, CellsOf(standing, size(), applied, is_term_known),
                        is_applied_known ? absl::StrCat(applied) : "-", DescribeReach(server)));
  }
  return lines;
}

RaftHealth Cluster::Health() const {
  const OtherRules* const other = messages_.other_rules();
  if (other == nullptr && !options_.service_states) return diagnosis::HealthOf(FailureStateNow());
  RaftHealth health{.committed = last_committed()};
  for (int server = 0; server < size(); ++server) {
    health.applied.push_back(applies_.last_applied(NodeOf(server)));
  }
  health.summary =
      absl::StrFormat("The last index that any server has applied is %d.", health.committed);
  return health;
}

void Cluster::AddFacts(bool is_late, sim::Diagnosis* diagnosis) const {
  if (is_late) {
    const std::string context = name().empty() ? "" : absl::StrCat("In ", name(), ": ");
    const RaftHealth health = Health();
    // A single server sends no messages, so without a guess its log may only seem to be blocked.
    const bool is_blocked =
        health.blocked.has_value() && (size() > 1 || !health.blocked->step.empty());
    if (is_blocked) {
      *diagnosis = *health.blocked;
      diagnosis::AddRestart(FailureStateNow(), &raft_rules::kAgreement, diagnosis);
      if (!diagnosis->seen.empty()) diagnosis->seen.front().insert(0, context);
    } else if (health.needs_own_entry) {
      diagnosis->step = raft_guesses::kNoEntryOfOwnTerm.Text();
      diagnosis->summary =
          context + "The leader has uncommitted entries, but none from its own term.";
    }
    diagnosis->seen.push_back(context + health.summary);
    if (is_blocked || health.needs_own_entry) return;
  }
  for (int server = 0; server < size(); ++server) {
    if (std::ranges::count(diagnosis->servers, NodeOf(server)) == 0) continue;
    const std::vector<sim::TracedOutput> whole_past = {
        {.node = NodeOf(server)}, {.at = diagnosis->until, .node = NodeOf(server)}};
    for (std::string& turn : world().evidence().DescribeTurnsBetween(whole_past))
      diagnosis->seen.push_back(std::move(turn));
  }
}

std::optional<sim::Diagnosis> Cluster::Diagnose(const sim::Failure& failure,
                                                std::optional<sim::NodeId> in_step) const {
  const bool is_of_another = !failure.context.empty() && failure.context != Context();
  if (recent_ == nullptr || is_of_another) return std::nullopt;
  if (const OtherRules* const other = messages_.other_rules();
      other != nullptr || options_.service_states) {
    sim::Diagnosis found;
    if (in_step.has_value()) found = DescribeOpenRequests(calls_, *in_step);
    if (!in_step.has_value()) AddRecentCalls(calls_, NodeOf(0), NodeOf(size() - 1), &found);
    if (other != nullptr && failure.rule != nullptr) found.step = other->WhereToLook(*failure.rule);
    return found;
  }
  diagnosis::Found found = diagnosis::DiagnosisOf(FailureStateNow(), failure, in_step);
  if (found.has_value() || failure.rule != &sim::run_rules::kRealTime) {
    return found;
  }
  return FindBusiestCaller(network(), world().node_count());
}

}  // namespace tests
