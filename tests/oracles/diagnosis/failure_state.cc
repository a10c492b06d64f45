// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/failure_state.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace tests::diagnosis {
namespace {

// The committed members, and all later ones that a leader has sent.
std::vector<raft::Members> MembersThatMayCount(const FailureState& failure_state) {
  raft::Members everyone;
  for (int server = 0; server < failure_state.servers.count; ++server)
    everyone.voters.insert(server);
  std::vector<raft::Members> all = {failure_state.members.value_or(everyone)};
  if (!failure_state.members.has_value()) return all;
  const int64_t applied = failure_state.LastApplied();
  for (const auto& [index, members] : failure_state.recent.members()) {
    if (index > applied) all.push_back(members);
  }
  return all;
}

}  // namespace

std::vector<NodeId> FailureState::Running() const {
  std::vector<NodeId> running;
  for (NodeId node = servers.first; node < servers.end(); ++node) {
    if (runs(node)) running.push_back(node);
  }
  return running;
}

std::vector<NodeId> FailureState::PeersOf(NodeId node) const {
  const std::vector<raft::Members> all = MembersThatMayCount(*this);
  std::vector<NodeId> peers = Running();
  std::erase_if(peers, [&](NodeId peer) {
    const int server = peer - servers.first;
    const bool is_member = std::ranges::all_of(all, [server](const raft::Members& members) {
      return members.voters.contains(server) || members.learners.contains(server) ||
             members.old_voters.contains(server);
    });
    const bool is_new = all.back().learners.contains(server);
    return peer == node || !(is_member || is_new) || !link(node, peer) || !link(peer, node);
  });
  return peers;
}

bool FailureState::IsMajority(const std::set<NodeId>& some) const {
  const auto has_most_of = [&](const std::set<int>& voters) {
    const auto is_voter = [&](NodeId node) { return voters.contains(node - servers.first); };
    return std::ranges::count_if(some, is_voter) > std::ssize(voters) / 2;
  };
  return std::ranges::all_of(MembersThatMayCount(*this), [&](const raft::Members& one) {
    return has_most_of(one.voters) && (one.old_voters.empty() || has_most_of(one.old_voters));
  });
}

bool FailureState::ReachesMajority(NodeId node) const {
  const std::vector<NodeId> peers = PeersOf(node);
  std::set<NodeId> reached(peers.begin(), peers.end());
  reached.insert(node);
  return runs(node) && IsMajority(reached);
}

bool FailureState::IsVoter(NodeId node) const {
  return std::ranges::all_of(MembersThatMayCount(*this), [&](const raft::Members& one) {
    return one.voters.contains(node - servers.first);
  });
}

std::optional<raft::Members> FailureState::LatestMembers() const {
  return members.has_value() ? std::optional(MembersThatMayCount(*this).back()) : std::nullopt;
}

int64_t FailureState::LastApplied() const {
  int64_t last = 0;
  for (NodeId node = servers.first; node < servers.end(); ++node) {
    last = std::max(last, recent[node].applied.value());
  }
  return last;
}

std::optional<NodeId> FailureState::Leader() const {
  std::optional<NodeId> leader;
  for (const NodeId node : Running()) {
    const Life& life = recent[node];
    const bool has_office = life.office.term == life.term && life.office.since != kNotYet;
    const bool calls =
        has_office && life.office.last_call != kNotYet && now - life.office.last_call < kOverdue;
    const bool claims = life.claimed != kNotYet && now - life.claimed < kLongOverdue;
    if (!(calls || claims) || !ReachesMajority(node)) continue;
    if (!leader.has_value() || life.term > recent[*leader].term) leader = node;
  }
  return leader;
}

std::string At(Nanos moment) { return absl::StrFormat("%.3f s", Seconds(moment)); }

std::string For(Nanos duration) {
  return duration < 1000 * kMilli ? absl::StrCat(duration / kMilli, " ms")
                                  : absl::StrFormat("%.1f s", Seconds(duration));
}

std::string Names(const std::vector<NodeId>& nodes) {
  std::string names;
  for (size_t i = 0; i < nodes.size(); ++i) {
    absl::StrAppend(&names, i == 0 ? "" : i + 1 == nodes.size() ? " and " : ", ", "n", nodes[i]);
  }
  return names;
}

}  // namespace tests::diagnosis
