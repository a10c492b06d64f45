// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/election_oracle.h"

#include <iterator>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/check.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/oracles/rules.h"

namespace tests {

using sim::NodeId;

void ElectionOracle::Campaigned(NodeId candidate, int64_t term, Moment now) {
  CheckVotesOnce(term, candidate, candidate, now);
}

void ElectionOracle::Asked(NodeId voter, NodeId candidate, int64_t term, Moment now) {
  asked_at_.try_emplace({voter, term, candidate}, now);
}

// votedFor is persistent state, saved before a vote leaves. The server decides for a candidate only
// after the candidate's first request, so the save must come after that request, too. But a candidate
// has voted for itself before it asks.
Moment ElectionOracle::Granted(NodeId voter, NodeId candidate, int64_t term, Moment now,
                               bool is_old_term) {
  CheckVotesOnce(term, voter, candidate, now, is_old_term);
  const auto asked = asked_at_.find({voter, term, candidate});
  SIM_CHECK(asked != asked_at_.end(), "a server sent a vote without a request");
  if (voter == candidate || !saves_.NothingSince(voter, asked->second.event)) return asked->second;
  FailForMessage(
      raft_rules::kSaveVote, {asked->second},
      absl::StrFormat(
          "n%d granted n%d its vote in term %d at %.3f s, and has saved nothing since it was asked "
          "at %.3f s: after a crash it could vote again in that term. votedFor and currentTerm are "
          "persistent state, saved before replying (Figure 2; section 5.1)",
          voter, candidate, term, Seconds(now), Seconds(asked->second)));
  return asked->second;
}

void ElectionOracle::CheckVotesOnce(int64_t term, NodeId voter, NodeId candidate, Moment now,
                                    bool is_old_term) {
  const int life = world_.incarnation(voter);
  const auto [it, inserted] = ballots_.try_emplace({voter, term}, Ballot{candidate, life, now});
  const Ballot& first = it->second;
  if (inserted || first.candidate == candidate) return;
  further_votes_.insert({voter, term, candidate});
  // No server remembers its votes of earlier terms. So the mistake is neither in votedFor nor on the disk.
  if (is_old_term) {
    return FailForMessage(
        raft_rules::kOldTerm, {first.at},
        absl::StrFormat("n%d voted for n%d in term %d at %.3f s", voter, first.candidate, term,
                        Seconds(first.at)),
        {.advice = absl::StrFormat("Now, at %.3f s, it is in a later term, but grants n%d a vote "
                                   "in that old term (Figure 2, RequestVote, rule 1).",
                                   Seconds(now), candidate)});
  }
  const bool restarted = first.life != life;
  // The winner's majority still stands, so this vote cannot make a second leader.
  const bool is_harmless = LeaderOf(term).value_or(first.candidate) != first.candidate;
  const sim::Rule& rule = is_harmless ? raft_rules::kVoteAfterElection : raft_rules::kOneVote;
  FailForMessage(restarted ? raft_rules::kSaveVote : rule, {first.at},
                 absl::StrFormat(
                     "n%d voted twice in term %d: for n%d at %.3f s, and %snow, at %.3f s, for n%d",
                     voter, term, first.candidate, Seconds(first.at),
                     restarted ? "after a restart " : "", Seconds(now), candidate),
                 {.citation = absl::StrCat(
                      "Each server votes for at most one candidate in a given term (section 5.2); ",
                      restarted ? "votedFor is persistent state, saved before replying (Figure 2)."
                                : "votedFor is reset only in a new term.")});
}

bool ElectionOracle::Led(const labrpc::Call& call, int64_t term, Moment now) {
  const NodeId leader = call.from;
  const auto [it, inserted] = leaders_.try_emplace(term, leader, now);
  const auto& [first, since] = it->second;
  if (!IsCandidateOf(term, leader) && !members_.MayBeAlone(leader)) {
    const auto ballot = ballots_.find({leader, term});
    if (ballot != ballots_.end() && ballot->second.candidate == leader) {
      FailForMessage(raft_rules::kSaveTerm, {ballot->second.at},
                     absl::StrFormat("n%d started an election in term %d at %.3f s, and leads the "
                                     "same term after its restart, at %.3f s",
                                     leader, term, Seconds(ballot->second.at), Seconds(now)),
                     {.citation = "A server restarts as a follower, with the currentTerm that it "
                                  "saved (Figure 2, persistent state)."});
    } else if (!further_votes_.contains({leader, term, leader})) {
      FailForMessage(
          raft_rules::kLeadOwnTerm, {news_[leader].term == term ? news_[leader].at : Moment()},
          absl::StrFormat("n%d sent %s #%d as leader of term %d at %.3f s, but it never requested "
                          "votes in that term%s (section 5.1)",
                          leader, call.method, call.id, term, Seconds(now), HeardOf(leader, term)));
    }
  }
  if (first != leader) {
    FailForMessage(
        raft_rules::kOneLeader, {since},
        absl::StrFormat("two leaders in term %d: n%d since %.3f s, and now, at %.3f s, n%d", term,
                        first, Seconds(since), Seconds(now), leader),
        {.citation =
             "Election Safety (Figure 3): at most one leader can be elected in a given term."});
  }
  if (inserted) CheckElected(term, leader, "acts as leader of", now);
  return inserted;
}

// A vote counts here when it leaves the voter, so always before the candidate can count it.
void ElectionOracle::CheckElected(int64_t term, NodeId node, const char* what, Moment now) const {
  std::vector<NodeId> votes = {node};
  std::string others;
  std::vector<Moment> other_votes;
  for (NodeId voter = servers_.first; voter < servers_.end(); ++voter) {
    const auto ballot = ballots_.find({voter, term});
    if (voter == node || ballot == ballots_.end()) continue;
    if (HasVoted(voter, term, node)) {
      votes.push_back(voter);
    } else {
      others += absl::StrFormat(", and n%d voted for n%d at %.3f s", voter,
                                ballot->second.candidate, Seconds(ballot->second.at));
      other_votes.push_back(ballot->second.at);
    }
  }
  const MembersOracle::Share share = members_.ShareOf(votes, term, node);
  // A server that gets its majority alone needs no election.
  const bool is_occasion = !share.is_majority() || votes.size() > 1;
  if (is_occasion) sim::CountOccasion(raft_rules::kHoldsElections, /*is_done=*/!ballots_.empty());
  if (share.is_majority()) return;
  // Without any election, no test can go on to its own subject.
  sim::Enforce(raft_rules::kHoldsElections);
  FailForMessage(
      ballots_.empty() ? raft_rules::kHoldsElections : raft_rules::kMajorityVote, other_votes,
      absl::StrFormat("n%d %s term %d, but at most %d of the %d %s, itself included, had voted for "
                      "it in that term by %.3f s%s",
                      node, what, term, share.present, share.all, share.noun, Seconds(now), others),
      {.citation = "A candidate becomes leader with the votes of a majority (section 5.2)."});
}

void ElectionOracle::Heard(const labrpc::Call& call, int64_t term, const char* what, Moment now) {
  News& news = news_[call.to];
  if (term > news.term) news = {term, call.from, what, call.id, now};
}

std::string ElectionOracle::HeardOf(NodeId node, int64_t term) const {
  const News& news = news_[node];
  if (news.term != term) return "";
  return absl::StrFormat(": it learned of that term from n%d's %s #%d at %.3f s", news.from,
                         news.what, news.call, Seconds(news.at));
}

bool ElectionOracle::MayHaveWon(int64_t term, NodeId node) const {
  if (LeaderOf(term) == node) return true;
  std::vector<NodeId> votes;
  for (NodeId voter = servers_.first; voter < servers_.end(); ++voter) {
    if (HasVoted(voter, term, node)) votes.push_back(voter);
  }
  return members_.ShareOf(votes, term, node).is_majority();
}

bool ElectionOracle::HasVoted(NodeId voter, int64_t term, NodeId candidate) const {
  return VoteOf(term, voter) == candidate || further_votes_.contains({voter, term, candidate});
}

bool ElectionOracle::MayHaveLed(int64_t term, NodeId node) const {
  if (LeaderOf(term) == node) return true;
  if (HasVoted(node, term, node)) return MayHaveWon(term, node);
  return members_.MayBeAlone(node) && !LeaderOf(term).has_value();
}

std::optional<NodeId> ElectionOracle::LeaderOf(int64_t term) const {
  const auto known = leaders_.find(term);
  if (known == leaders_.end()) return std::nullopt;
  return known->second.first;
}

int64_t ElectionOracle::VotedIn(NodeId node) const {
  const auto behind = ballots_.lower_bound({node + 1, 0});
  return behind != ballots_.begin() && std::prev(behind)->first.first == node
             ? std::prev(behind)->first.second
             : 0;
}

std::optional<NodeId> ElectionOracle::VoteOf(int64_t term, NodeId node) const {
  const auto ballot = ballots_.find({node, term});
  if (ballot == ballots_.end()) return std::nullopt;
  return ballot->second.candidate;
}

bool ElectionOracle::IsCandidateOf(int64_t term, NodeId node) const {
  const auto ballot = ballots_.find({node, term});
  return ballot != ballots_.end() && ballot->second.candidate == node &&
         ballot->second.life == world_.incarnation(node);
}

}  // namespace tests
