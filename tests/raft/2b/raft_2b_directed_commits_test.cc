// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: when a leader may treat an entry as committed. Sections 5.3 and 5.4.2; Figure 2,
// Rules for Leaders.

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

using labrpc::Call;

// S1 leads a later term than that of `entry`, and reaches only S2 and S3. It may commit the entry only
// with a newer one, which S3 must then have. Returns false if it has. No message travels afterwards.
bool CheckOldEntryWaits(Cluster& cluster, Director& director, int s1, int s3,
                        const Director::Taken& entry) {
  SleepMillis(500);
  director.LoseAll();
  const auto has_new_entry = [&](const Call& call) {
    return IsBetween(call, s1, s3) && IsReply(call, kAppendEntries) &&
           ReadAppendReply(call).success && ReadAppendRequest(call).last_term() > entry.term;
  };
  if (director.LastSent(has_new_entry) != nullptr) return false;
  cluster.CheckNothingAppliedFrom(
      entry.index,
      "that entry is older than its leader's term: a later leader can still overwrite it, though a "
      "majority stores it (section 5.4.2, Figure 8)",
      raft_rules::kCommitOwnTerm);
  return true;
}

// Figure 8 (c) for a leader that may append a no-op. S1 is elected again, and
// S2 gets its whole log. S3 gets only the old entries, in every request that ends with one of them.
// A leader that sends no such request cannot count old entries alone. Returns false if S1 lost its
// term.
bool OldEntriesAloneCommitNothing(Cluster& cluster, Director& director) {
  constexpr int kOldEntries = 300;  // more than a usual batch
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  const int s1 = cluster.AwaitOneLeader();
  const int s2 = cluster.After(s1), s3 = cluster.After(s1, 2);
  director.Follow(s1, {s2, s3}, [=](const Call& call) {
    return call.to == s3 && IsReply(call) ? std::optional(Fate::kLose) : std::nullopt;
  });
  const auto first = director.Give(s1);
  if (!first.has_value()) return false;
  SleepMillis(50);
  director.Follow(s1, {s2});
  std::optional<Director::Taken> last;
  for (int i = 1; i < kOldEntries; ++i) last = director.Give(s1);
  if (!last.has_value() || last->term != first->term)
    return director.TryAgain("the leader kept its term");
  if (!director.TryAwaitAcknowledged(s2, s1, *last, absl::Seconds(3))) return false;

  director.Depose(s1, director.has_pre_votes() ? s2 : s3);
  const auto end_of_s3 = std::make_shared<int64_t>(first->index);  // at most
  director.Elect(s1, {s2, s3}, [=](const Call& call) -> std::optional<Fate> {
    if (!IsBetween(call, s1, s3) || !IsRequest(call, kAppendEntries)) return std::nullopt;
    const AppendRequest request = ReadAppendRequest(call);
    if (request.prev_log_index > *end_of_s3) return Fate::kDeliver;  // S3 refuses it
    if (request.last_term() > first->term) return Fate::kLose;
    *end_of_s3 = std::max(*end_of_s3, request.last_index());
    return Fate::kDeliver;
  });
  // Old entries may overtake a request that S3 should refuse. Then the oracles judge the commit alone.
  CheckOldEntryWaits(cluster, director, s1, s3, *first);
  AgreeAgain(cluster, director);
  return true;
}

LAB_TEST(Raft2B, Figure8StepByStep, 3, "Figure 8 step by step") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a majority stores an entry of an earlier term, as in Figure 8");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
    const int s1 = cluster.AwaitOneLeader();
    const int s2 = cluster.After(s1), s3 = cluster.After(s1, 2), s4 = cluster.After(s1, 3),
              s5 = cluster.After(s1, 4);
    // (a) S1 leads and replicates an entry to S2 only.
    director.Follow(s1, {s2});
    const auto entry = director.Give(s1);
    if (!entry.has_value()) return false;
    if (!director.TryAwaitAcknowledged(s2, s1, *entry, absl::Seconds(3))) return false;
    // (b) S5 is elected with the votes of S3 and S4, and accepts another entry at the same index.
    director.Elect(s5, {s3, s4});
    director.LoseAll();
    const auto rival = director.Give(s5);
    if (!rival.has_value()) return false;
    // S3 may have the no-op of S5, and would then refuse to vote for S1.
    if (rival->index != entry->index) {
      director.Heal();
      return OldEntriesAloneCommitNothing(cluster, director);
    }
    // (c) S1 is elected again and replicates its entry to S3, too. Now a majority stores the entry.
    director.Depose(s1, director.has_pre_votes() ? s2 : s3);  // pre-votes need a good log
    const int64_t term = director.Elect(s1, {s2, s3});
    const auto on_majority = [&] {
      return director.HasAcknowledged(s2, s1, term, entry->index) &&
             director.HasAcknowledged(s3, s1, term, entry->index);
    };
    if (!director.TryAwait(on_majority, absl::Seconds(5)))
      return director.TryAgain("a new leader sent a follower the entries that it lacked");
    if (!CheckOldEntryWaits(cluster, director, s1, s3, *entry)) {
      director.Heal();
      return OldEntriesAloneCommitNothing(cluster, director);
    }
    // (d) S5 is elected once more and overwrites the entry.
    director.Elect(s5, {s3, s4});
    cluster.Disconnect(s1);
    director.Heal();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 4, .retry = true});
    return true;
  });
}

// Followers that are exactly one short of a majority together with their leader.
std::vector<int> AllButOneOfMajority(const Cluster& cluster, int leader, int without) {
  std::vector<int> helpers;
  for (int steps = 1; 2 * (std::ssize(helpers) + 2) <= cluster.size(); ++steps) {
    if (cluster.After(leader, steps) != without) helpers.push_back(cluster.After(leader, steps));
  }
  return helpers;
}

bool IsSuccess(const Call& call) {
  return IsReply(call, kAppendEntries) && ReadAppendReply(call).success;
}

// Half of the servers have the leader's last entries, and its helpers acknowledge them more than once.
// One more follower acknowledges only an earlier entry. Returns false if the leader lost its term.
bool EarlierEntryIsNoReplica(Cluster& cluster, Director& director) {
  const int64_t before =
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
  const int leader = cluster.AwaitOneLeader();
  const int follower = cluster.After(leader);
  const std::vector<int> helpers = AllButOneOfMajority(cluster, leader, follower);
  const auto first = std::make_shared<int64_t>(0);  // the only new index that the follower gets
  const auto delayed = std::make_shared<std::set<int>>();
  director.Follow(leader, helpers, [=](const Call& call) -> std::optional<Fate> {
    if (call.from != leader || call.method != kAppendEntries) return std::nullopt;
    const int64_t last = ReadAppendRequest(call).last_index();
    if (call.to != follower) {
      // The first success for a later entry waits, so that the leader sends the entry again.
      const bool is_for_later_entry = IsSuccess(call) && *first > 0 && last > *first;
      if (is_for_later_entry && delayed->insert(call.to).second) return Fate::kHold;
      return std::nullopt;
    }
    if (last <= before) return Fate::kDeliver;
    if (*first == 0) *first = last;
    if (last > *first) return Fate::kLose;
    return IsSuccess(call) ? Fate::kHold : Fate::kDeliver;
  });
  if (!director.Give(leader).has_value()) return false;
  const Call reply =
      director.AwaitHeld([=](const Call& call) { return call.to == follower; },
                         absl::StrFormat("n%d acknowledged a new entry to n%d", follower, leader));
  director.Give(leader);
  const auto last = director.Give(leader);
  if (!last.has_value() || last->term != ReadAppendRequest(reply).term)
    return director.TryAgain("the leader kept its term");
  director.Deliver(reply);
  SleepMillis(250);
  while (const std::optional<Call> late = director.FindHeld(IsSuccess)) director.Deliver(*late);
  SleepMillis(250);
  cluster.CheckNothingAppliedFrom(
      *first + 1, "only half of the servers have it", raft_rules::kCommitMajority,
      {.advice = absl::StrFormat("n%d replied only to a request that ended at index %d.", follower,
                                 *first),
       .citation = "matchIndex is prevLogIndex plus the number of entries in *that* request, not "
                   "the last index when the reply arrives (section 5.3)."});
  return true;
}

// A former leader accepts a heartbeat, and its log goes on with entries of its own term. The new
// leader then appends an entry at one of their indices, which half of the servers get.
void CheckLongerLogIsNoReplica(Cluster& cluster, Director& director) {
  director.Heal();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
  const int stale = cluster.AwaitOneLeader();
  cluster.Disconnect(stale);
  for (int i = 0; i < 4; ++i) director.Give(stale);
  cluster.Pause(stale);  // its elections would depose the next leader
  const int leader = cluster.AwaitOneLeader();
  director.SetRule([=](const Call& call) {
    if (call.to != stale) return call.from == stale ? Fate::kLose : Fate::kDeliver;
    if (call.method != kAppendEntries || !ReadAppendRequest(call).entries.empty())
      return Fate::kLose;
    return IsSuccess(call) ? Fate::kHold : Fate::kDeliver;
  });
  cluster.Resume(stale);
  cluster.Connect(stale);
  // If each request carries a no-op, the follower's entries never outlast a success.
  const auto has_accepted = [&] { return director.FindHeld(IsSuccess).has_value(); };
  if (!director.TryAwait(has_accepted, absl::Milliseconds(500))) return;
  director.Follow(leader, AllButOneOfMajority(cluster, leader, stale));
  const auto entry = director.Give(leader);
  if (!entry.has_value()) return;
  director.Deliver(*director.FindHeld(IsSuccess));
  SleepMillis(250);
  cluster.CheckNothingAppliedFrom(
      entry->index, "only half of the servers have it", raft_rules::kCommitMajority,
      {.advice = absl::StrFormat("n%d has an entry of an earlier term at that index, and has "
                                 "accepted only a heartbeat (section 5.3).",
                                 stale)});
}

LAB_TEST(Raft2B, ReplyForWhatWasSent, 3, "A reply acknowledges only its own request") {
  Cluster cluster(world, {.servers = 6});
  Director director(cluster, "a successful reply arrives after the leader's log has grown");
  director.Retry([&] { return EarlierEntryIsNoReplica(cluster, director); });
  CheckLongerLogIsNoReplica(cluster, director);
}

// Returns the leader's next request for the follower, which is held. All other messages are lost.
std::optional<Call> HoldNextRequest(Director& director, int leader, int follower) {
  const auto is_request = [=](const Call& call) {
    return IsBetween(call, leader, follower) && IsRequest(call, kAppendEntries);
  };
  director.SetRule([=](const Call& call) { return is_request(call) ? Fate::kHold : Fate::kLose; });
  director.TryAwait([&] { return director.FindHeld(is_request).has_value(); },
                    absl::Milliseconds(250));
  return director.FindHeld(is_request);
}

// Five servers. A follower acknowledges many entries, which another leader then overwrites. The first
// leader is elected again, and its new entry reaches only one server. If `is_late`, the follower's
// reply arrives only then, and an old request reaches the follower in the leader's new term.
// `citation` goes into the failure. Returns false if a leader lost its term.
bool OldReplicaDoesNotCount(Cluster& cluster, Director& director, bool is_late,
                            const char* citation) {
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  const int leader = cluster.AwaitOneLeader();
  const int follower = cluster.After(leader), other = cluster.After(leader, 2),
            third = cluster.After(leader, 3), fourth = cluster.After(leader, 4);
  // No request to the follower is lost, because a leader without a majority may step down soon.
  std::optional<Director::Taken> last;
  const auto has_all = [&last, leader, follower](const Call& call) {
    return last.has_value() && IsBetween(call, leader, follower) && IsSuccess(call) &&
           ReadAppendRequest(call).last_index() >= last->index;
  };
  director.Follow(leader, {follower}, [=](const Call& call) {
    return is_late && has_all(call) ? std::optional(Fate::kHold) : std::nullopt;
  });
  for (int i = 0; i < 9; ++i) director.Give(leader);
  SleepMillis(10);  // so that later requests begin behind these entries
  last = director.Give(leader);
  if (!last.has_value()) return false;
  if (!director.TryAwait([&] { return director.LastSent(has_all) != nullptr; }, absl::Seconds(5))) {
    return director.TryAgain("a follower acknowledged its leader's entries");
  }
  const std::optional<Call> late = director.FindHeld(has_all);
  const std::optional<Call> late_request =
      is_late ? HoldNextRequest(director, leader, follower) : std::nullopt;

  director.Elect(other, {third, fourth});
  const auto replaced = director.Give(other);
  if (!replaced.has_value()) return false;
  director.Follow(other, {leader, follower, third, fourth});
  if (!director.TryAwaitApplied(replaced->index, 5, absl::Seconds(5))) return false;

  if (late_request.has_value()) {
    // The rejection has the leader's current term. Only the term of its request shows that it is old.
    director.Elect(leader, {third, fourth, follower});
    director.Deliver(*late_request);
  } else {
    director.Elect(leader, {third, fourth});
  }
  director.Follow(leader, {third});
  const auto entry = director.Give(leader);
  if (!entry.has_value() || entry->index > last->index)
    return director.TryAgain("the new entry got the index of an overwritten entry");
  if (!director.TryAwaitAcknowledged(third, leader, *entry, absl::Seconds(5))) return false;
  if (late.has_value()) director.Deliver(*late);
  SleepMillis(500);
  sim::Explanation explanation = {
      .advice = absl::StrFormat(
          "The entries that n%d acknowledged in an earlier term were overwritten.", follower),
      .citation = std::string(citation)};
  if (is_late) explanation.Advise("That follower's reply arrived only now.");
  cluster.CheckNothingAppliedFrom(entry->index,
                                  absl::StrFormat("only n%d and n%d have it", leader, third),
                                  raft_rules::kCommitMajority, explanation);
  return true;
}

LAB_TEST(Raft2B, MatchIndexOfEarlierTerm, 3, "A new leader counts replicas from scratch") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a leader is elected again after its entries were overwritten");
  director.Retry([&] {
    return OldReplicaDoesNotCount(
        cluster, director, /*is_late=*/false,
        "A newly elected leader sets every matchIndex to 0 (Figure 2, volatile state on leaders).");
  });
}

LAB_TEST(Raft2B, ReplyOfEarlierTerm, 3, "A leader ignores replies from its earlier terms") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a reply and a request arrive in their leader's next term");
  director.Retry([&] {
    return OldReplicaDoesNotCount(
        cluster, director, /*is_late=*/true,
        "Compare the term of its request with the current term (section 5.1).");
  });
}

// Figure 2, AppendEntries, rule 5. A request may end before the follower's conflicting entries: it is
// an empty heartbeat, or the leader has gone back too far and sends only a part of its log.
LAB_TEST(Raft2B, CommitAfterShortBatch, 2, "A follower does not commit past a batch's end") {
  sim::Enforce(raft_rules::kFollowerCommit);
  constexpr int kCommonEntries = 300;  // more than a usual batch
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a request ends before a follower's conflicting entry");
  director.Retry([&] {
    const int stale = cluster.AwaitOneLeader();
    const int leader = cluster.After(stale), third = cluster.After(stale, 2);
    const auto applied_by = [&](int servers, const std::optional<Director::Taken>& entry) {
      return entry.has_value() &&
             director.TryAwait([&] { return cluster.CountApplied(entry->index) >= servers; });
    };
    // All logs share many entries of one term. Only the first leader has the term's last entry.
    director.LoseAll();
    std::optional<Director::Taken> common;
    for (int i = 0; i < kCommonEntries; ++i) common = director.Give(stale);
    director.Heal();
    if (!applied_by(3, common))
      return director.TryAgain("all servers applied the leader's entries");
    director.LoseAll();
    if (!director.Give(stale).has_value()) return false;
    // The others commit another entry at that index. The next leader begins behind that entry.
    director.Elect(third, {leader});
    const auto rival = director.Give(third);
    if (!applied_by(2, rival)) return director.TryAgain("a majority applied its leader's entries");
    director.Depose(third, leader);
    director.Elect(leader, {third});
    director.Heal();  // the oracles check each entry that the first leader applies
    return applied_by(3, rival) ||
           director.TryAgain("a new leader sent a follower the entries that it lacked");
  });
}

}  // namespace
}  // namespace tests
