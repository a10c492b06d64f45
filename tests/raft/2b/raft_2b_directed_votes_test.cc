// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: elections that put a committed entry at risk. Section 5.4.1: a server votes only for a
// candidate with a log that is at least as up-to-date as its own.

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

// True if the vote went to a candidate whose log is less up to date than one that ends with `entry`.
bool ElectsWorseLog(const Director::Ballot& ballot, const Director::Taken& entry) {
  const VoteRequest& request = ballot.request;
  return ballot.reply.vote_granted && std::pair(request.last_log_term, request.last_log_index) <
                                          std::pair(entry.term, entry.index);
}

// The voter has acknowledged `entry`, which is committed.
void CheckRefused(Cluster& cluster, const Director::Ballot& ballot, int voter, int candidate,
                  const Director::Taken& entry, std::string_view why) {
  if (!ElectsWorseLog(ballot, entry)) return;
  cluster.Accuse(
      voter, raft_rules::kUpToDate,
      absl::StrFormat("n%d acknowledged the committed entry %d of term %d", voter, entry.index,
                      entry.term),
      {.advice = absl::StrFormat("Then it granted its vote in term %d to n%d, but the candidate's "
                                 "log ends at index %d of term %d and lacks the entry.",
                                 ballot.request.term, candidate, ballot.request.last_log_index,
                                 ballot.request.last_log_term),
       .citation = absl::StrFormat("%s (section 5.4.1).", why)});
}

// An entry that `leader` has committed with `keeper`'s help. No server has sent it to `other`.
struct Committed {
  int leader;
  int keeper;
  int other;
  Director::Taken entry;
};

// If `quietly`, the keeper does not learn that the entry is committed. Returns nullopt if the
// leader loses its term meanwhile.
std::optional<Committed> CommitWithOne(Cluster& cluster, Director& director, bool quietly) {
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int leader = cluster.AwaitOneLeader();
  const int keeper = cluster.After(leader);
  const int other = cluster.After(leader, 2);
  director.LetStandEarly(other, leader);
  const auto index = std::make_shared<int64_t>(INT64_MAX);  // of the entry
  director.Follow(leader, {keeper}, [=](const labrpc::Call& call) -> std::optional<Fate> {
    const bool tells = quietly && call.from == leader && IsRequest(call, kAppendEntries) &&
                       ReadAppendRequest(call).leader_commit >= *index;
    if (tells) return Fate::kLose;
    return std::nullopt;
  });
  const auto entry = director.Give(leader);
  if (!entry.has_value()) return std::nullopt;
  *index = entry->index;
  if (!director.TryAwaitApplied(entry->index, 1, absl::Seconds(3))) return std::nullopt;
  return Committed{leader, keeper, other, *entry};
}

LAB_TEST(Raft2B, LongerLogOfOlderTerm, 3, "No vote for a longer log with an older last term") {
  sim::Enforce(raft_rules::kUpToDate);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a candidate has a longer log with an older last term");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int longest = cluster.AwaitOneLeader();
    const int leader = cluster.After(longest);
    const int voter = cluster.After(longest, 2);
    director.LoseAll();
    for (int i = 0; i < 8; ++i) {
      if (!director.Give(longest).has_value()) return false;
    }
    director.LetStandEarly(longest, leader);
    director.Elect(leader, {voter});
    const auto entry = director.Give(leader);
    if (!entry.has_value()) return false;
    if (!director.TryAwaitApplied(entry->index, 1, absl::Seconds(3))) return false;
    CheckRefused(cluster, director.AwaitBallot(longest, voter), voter, longest, *entry,
                 "Compare the terms of the last entries first, and the lengths only if the terms "
                 "are equal: the log with the later term is more up-to-date, however short it is");
    return true;
  });
}

// A leader that steps down early may begin a term before each entry that it commits without the
// candidate. So here the leader keeps an entry to itself, and is the voter.
bool FormerLeaderRefuses(Cluster& cluster, Director& director) {
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  const int leader = cluster.AwaitOneLeader();
  const int candidate = cluster.After(leader);
  director.LoseAll();
  director.LimitPreVotes([=](const Call& call) { return call.from == candidate; });
  const auto entry = director.Give(leader);
  if (!entry.has_value()) return false;
  const auto steps_down = [&] { return !cluster.GetState(leader)->is_leader; };
  if (!director.TryAwait(steps_down, absl::Seconds(5)))
    return director.TryAgain("a leader without a majority stepped down");
  const Director::Ballot ballot = director.AwaitBallot(candidate, leader);
  if (!ElectsWorseLog(ballot, *entry)) return true;
  cluster.Accuse(
      leader, raft_rules::kUpToDate,
      absl::StrFormat("n%d appended entry %d of term %d", leader, entry->index, entry->term),
      {.advice = absl::StrFormat(
           "Then it granted its vote to n%d, but the candidate's log ends at index %d of term %d.",
           candidate, ballot.request.last_log_index, ballot.request.last_log_term),
       .citation =
           "If the logs end in the same term, the longer one is more up-to-date (section 5.4.1)."});
}

LAB_TEST(Raft2B, ShorterLogOfSameTerm, 2, "No vote for a shorter log of the same last term") {
  sim::Enforce(raft_rules::kUpToDate);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a candidate has a shorter log with the same last term");
  int tries = 0;
  director.Retry([&] {
    if (++tries % 3 == 0 && director.has_pre_votes()) return FormerLeaderRefuses(cluster, director);
    const auto committed = CommitWithOne(cluster, director, false);
    if (!committed.has_value()) return false;
    const Director::Ballot ballot = director.AwaitBallot(committed->other, committed->keeper);
    if (ballot.request.last_log_term < committed->entry.term)
      return director.TryAgain("both logs ended in the same term");
    CheckRefused(cluster, ballot, committed->keeper, committed->other, committed->entry,
                 "If the logs end in the same term, the longer one is more up-to-date");
    return true;
  });
}

LAB_TEST(Raft2B, VoteByLogNotByCommit, 3, "Votes depend on the log, not on the commit index") {
  sim::Enforce(raft_rules::kUpToDate);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a voter does not know that its last entry is committed");
  director.Retry([&] {
    const auto committed = CommitWithOne(cluster, director, true);
    if (!committed.has_value()) return false;
    CheckRefused(cluster, director.AwaitBallot(committed->other, committed->keeper),
                 committed->keeper, committed->other, committed->entry,
                 "Compare the last entries of both logs, not the commit index or the last applied "
                 "index: the leader may have committed more");
    return true;
  });
}

LAB_TEST(Raft2B, AcknowledgedEntryOutlastsTerm, 2, "A newer term removes no entries") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower with a new entry learns of a newer term");
  director.Retry([&] {
    const auto committed = CommitWithOne(cluster, director, true);
    if (!committed.has_value()) return false;
    const auto& [leader, keeper, other, entry] = *committed;
    director.AwaitBallot(other, keeper);  // it brings a newer term; the answer does not matter
    const VoteRequest request = director.AwaitLogEnd(keeper);
    if (request.last_log_index < entry.index) {
      cluster.Accuse(
          keeper, raft_rules::kKeepEntries,
          absl::StrFormat("n%d acknowledged entry %d of term %d to n%d, which committed it", keeper,
                          entry.index, entry.term, leader),
          {.advice = absl::StrFormat("Then it learned of a newer term, and now it asks for votes "
                                     "with a log that ends at index %d of term %d.",
                                     request.last_log_index, request.last_log_term),
           .citation = "A new term removes no entries, not even uncommitted ones: only a conflict "
                       "with a leader's entries does (Figure 2, AppendEntries, rule 3)."});
    }
    cluster.Disconnect(leader);
    director.Heal();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
    return true;
  });
}

// Figure 2, Rules for Followers, rule 2: the follower adopts the newer term, and its timer goes on.
LAB_TEST(Raft2B, RefusedNewTerms, 2, "A newer term alone does not reset the timer") {
  constexpr size_t kRequests = 15;
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower rejects vote requests in many new terms");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader), behind = cluster.After(leader, 2);
    std::map<int64_t, Call> requests = director.LetStandEarly(behind, leader, kRequests);
    director.Follow(leader, {follower});
    const auto entry = director.Give(leader);
    if (!entry.has_value()) return false;
    if (!director.TryAwaitAcknowledged(follower, leader, *entry, absl::Seconds(3))) return false;

    // The server that lacks the entry stands for election again and again. Its requests are held.
    cluster.Pause(follower);
    director.SetRule([&](const Call& call) {
      if (!IsBetween(call, behind, follower) || !IsRequest(call, kRequestVote)) return Fate::kLose;
      return requests.emplace(ReadVoteRequest(call).term, call).second ? Fate::kHold : Fate::kLose;
    });
    while (requests.size() < kRequests) {
      director.Await([&, before = requests.size()] { return requests.size() > before; },
                     absl::StrFormat("n%d, which receives nothing, started an election in %d terms",
                                     behind, kRequests));
    }
    // A granted vote resets the timer, so the vote is the mistake.
    sim::Enforce(raft_rules::kUpToDate);
    cluster.Resume(follower);
    SleepMillis(100);
    const size_t from = director.sent().size();
    const auto stands = [&] { return director.HasCalled(follower, from); };
    for (const auto& [term, request] : requests) {
      director.Deliver(request);
      if (director.TryAwait(stands, raft_rules::kNewTermTimer.time() / kRequests)) return true;
    }
    cluster.Accuse(
        follower, raft_rules::kNewTermTimer,
        absl::StrFormat("n%d has not heard from a leader for %s, but did not start an election",
                        follower, raft_rules::kNewTermTimer.Shown()),
        {.advice = absl::StrFormat(
             "It rejected vote requests from n%d, which has an older log, in %d new terms.", behind,
             kRequests),
         .citation = "A vote request resets the election timer only if the vote is granted (Figure "
                     "2, Rules for Followers, rule 2)."});
  });
}

}  // namespace
}  // namespace tests
