// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: when a leader may treat an entry as committed. Sections 5.3 and 5.4.2; Figure 2,
// Rules for Leaders.

#include <algorithm>
#include <memory>
#include <optional>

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

LAB_TEST(Raft2B, ReplyForWhatWasSent, 3, "A reply acknowledges only its own request") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a successful reply arrives after the leader's log has grown");
  director.Retry([&] {
    const int64_t before =
        cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    // The first message with a new entry arrives, and its reply is held. Longer messages are lost.
    int64_t first = 0;
    director.Follow(
        leader, {follower}, [&first, before, leader](const Call& call) -> std::optional<Fate> {
          if (call.from != leader || call.method != kAppendEntries) return std::nullopt;
          const int64_t last = ReadAppendRequest(call).last_index();
          if (last <= before) return std::nullopt;
          if (first == 0) first = last;
          if (last > first) return Fate::kLose;
          return IsReply(call) && ReadAppendReply(call).success ? Fate::kHold : Fate::kDeliver;
        });
    if (!director.Give(leader).has_value()) return false;
    const Call reply = director.AwaitHeld(
        [](const Call& call) { return IsReply(call, kAppendEntries); },
        absl::StrFormat("n%d acknowledged a new entry to n%d", follower, leader));
    director.Give(leader);
    const auto last = director.Give(leader);
    if (!last.has_value() || last->term != ReadAppendRequest(reply).term)
      return director.TryAgain("the leader kept its term");
    director.Deliver(reply);
    SleepMillis(500);
    cluster.CheckNothingAppliedFrom(
        first + 1, absl::StrFormat(
                       "only n%d has it: the only reply that n%d received was to a request that "
                       "ended at index %d. matchIndex is prevLogIndex plus the number of entries "
                       "in *that* request, not the last index when the reply arrives (section 5.3)",
                       leader, leader, first));
    return true;
  });
}

// Five servers. A follower acknowledges many entries, which another leader then overwrites. The first
// leader is elected again, and its new entry reaches only one server. If `is_late`, the follower's
// reply arrives only then. `advice` goes into the failure. Returns false if a leader lost its term.
bool OldReplicaDoesNotCount(Cluster& cluster, Director& director, bool is_late,
                            const char* advice) {
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
  const int leader = cluster.AwaitOneLeader();
  const int follower = cluster.After(leader), other = cluster.After(leader, 2),
            third = cluster.After(leader, 3), fourth = cluster.After(leader, 4);
  // No request to the follower is lost, because a leader without a majority may step down soon.
  std::optional<Director::Taken> last;
  const auto has_all = [&last, leader, follower](const Call& call) {
    return last.has_value() && IsBetween(call, leader, follower) && IsReply(call, kAppendEntries) &&
           ReadAppendReply(call).success && ReadAppendRequest(call).last_index() >= last->index;
  };
  director.Follow(leader, {follower}, [=](const Call& call) {
    return is_late && has_all(call) ? std::optional(Fate::kHold) : std::nullopt;
  });
  for (int i = 0; i < 9; ++i) director.Give(leader);
  last = director.Give(leader);
  if (!last.has_value()) return false;
  if (!director.TryAwait([&] { return director.LastSent(has_all) != nullptr; }, absl::Seconds(5))) {
    return director.TryAgain("a follower acknowledged its leader's entries");
  }
  const std::optional<Call> late = director.FindHeld(has_all);

  director.Elect(other, {third, fourth});
  const auto replaced = director.Give(other);
  if (!replaced.has_value()) return false;
  director.Follow(other, {leader, follower, third, fourth});
  if (!director.TryAwaitApplied(replaced->index, 5, absl::Seconds(5))) return false;

  director.Elect(leader, {third, fourth});
  director.Follow(leader, {third});
  const auto entry = director.Give(leader);
  if (!entry.has_value() || entry->index > last->index)
    return director.TryAgain("the new entry got the index of an overwritten entry");
  if (!director.TryAwaitAcknowledged(third, leader, *entry, absl::Seconds(5))) return false;
  if (late.has_value()) director.Deliver(*late);
  SleepMillis(500);
  cluster.CheckNothingAppliedFrom(
      entry->index,
      absl::StrFormat("only n%d and n%d have it. The entries that n%d acknowledged in "
                      "an earlier term were overwritten. %s",
                      leader, third, follower, advice));
  return true;
}

LAB_TEST(Raft2B, MatchIndexOfEarlierTerm, 3, "A new leader counts replicas from scratch") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a leader is elected again after its entries were overwritten");
  director.Retry([&] {
    return OldReplicaDoesNotCount(cluster, director, /*is_late=*/false,
                                  "A newly elected leader sets every matchIndex to 0 (Figure 2, "
                                  "volatile state on leaders)");
  });
}

LAB_TEST(Raft2B, ReplyOfEarlierTerm, 3, "A leader ignores replies from its earlier terms") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a successful reply arrives in its leader's next term");
  director.Retry([&] {
    return OldReplicaDoesNotCount(cluster, director, /*is_late=*/true,
                                  "That follower's reply arrived only now. Compare the term of its "
                                  "request with the current term (section 5.1)");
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
