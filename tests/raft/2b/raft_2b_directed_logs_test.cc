// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: followers that get an AppendEntries which does not fit their log. Section 5.3; Figure 2,
// AppendEntries, rules 2, 3 and 5.

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/early_election.h"

namespace tests {
namespace {

using labrpc::Call;

bool Covers(const AppendRequest& request, int64_t index) {
  return request.prev_log_index < index && index <= request.last_index();
}

// The follower lacks the entries from index `first` on. Returns true if it has refused a
// prevLogIndex that it lacks, since message number `from`. Fails the run if it has accepted one.
bool RefusesWhatItLacks(Cluster& cluster, const Director& director, int leader, int follower,
                        size_t from, int64_t first) {
  std::vector<AppendRequest> sent;
  for (size_t i = from; i < director.sent().size(); ++i) {
    const Call& call = director.sent()[i];
    if (call.from != leader || call.to != follower || call.method != kAppendEntries) continue;
    const AppendRequest request = ReadAppendRequest(call);
    if (IsRequest(call)) sent.push_back(request);
    const int64_t previous = request.prev_log_index;
    const bool lacks = previous >= first && std::ranges::none_of(sent, [&](const auto& other) {
                         return Covers(other, previous);
                       });
    if (!lacks || !IsReply(call)) continue;
    if (!ReadAppendReply(call).success) return true;
    cluster.Accuse(
        follower, raft_rules::kPreviousEntry,
        absl::StrFormat("n%d accepted an AppendEntries from n%d with prevLogIndex %d and %d "
                        "entries, but its log ends before index %d",
                        follower, leader, previous, request.entries.size(), first),
        {.citation =
             "Without the entry at prevLogIndex it must reject the request, even a heartbeat "
             "(Figure 2, AppendEntries, rule 2): the leader counts a success as a replica."});
  }
  return false;
}

LAB_TEST(Raft2B, HeartbeatBeyondTheLog, 2, "Heartbeats are checked against the log") {
  sim::Enforce(raft_rules::kPreviousEntry);
  sim::Enforce(raft_rules::kFollowerCommit);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a request begins after the end of a follower's log");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    cluster.CheckUsesNextIndex();
    const int before = cluster.AwaitOneLeader();
    const int leader = cluster.After(before);
    const int follower = cluster.After(before, 2);
    director.Follow(before, {leader});
    const auto first = director.Give(before);
    director.Give(before);
    const auto last = director.Give(before);
    if (!first.has_value() || !last.has_value()) return false;
    if (!director.TryAwaitAcknowledged(leader, before, *last, absl::Seconds(3))) return false;

    const size_t from = director.sent().size();
    director.Elect(leader, {follower});
    director.Await(
        [&] { return RefusesWhatItLacks(cluster, director, leader, follower, from, first->index); },
        absl::StrFormat("the new leader n%d sent n%d a prevLogIndex of %d or higher", leader,
                        follower, first->index));
    cluster.Disconnect(before);
    director.Heal();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
    return true;
  });
}

// A follower catches up with entries of an earlier term, perhaps in several batches. Then all these
// requests arrive again, the oldest one last. Returns false if the leader lost its term.
bool CopiesRemoveNothing(Cluster& cluster, Director& director) {
  constexpr int kEntries = 270;  // more than a usual batch
  const int leader = cluster.AwaitOneLeader();
  const int follower = cluster.After(leader);
  director.LoseAll();
  std::optional<Director::Taken> last;
  for (int i = 0; i < kEntries; ++i) last = director.Give(leader);
  if (!last.has_value()) return false;
  director.Depose(leader, follower);
  director.Forget();
  const int64_t term = director.Elect(leader, {follower});
  const auto has_all = [&] {
    return director.HasAcknowledged(follower, leader, term, last->index);
  };
  if (!director.TryAwait(has_all, absl::Seconds(5)))
    return director.TryAgain("a new leader sent a follower the entries that it lacked");
  director.LoseAll();
  const std::vector<Call> sent = director.sent();
  for (auto call = sent.rbegin(); call != sent.rend(); ++call) {
    if (!IsBetween(*call, leader, follower) || !IsRequest(*call, kAppendEntries)) continue;
    cluster.network().Repeat(*call);
    SleepMillis(1);
  }
  const VoteRequest end = director.AwaitLogEnd(follower);
  if (end.last_log_index >= last->index) return true;
  cluster.Accuse(
      follower, raft_rules::kKeepEntries,
      absl::StrFormat("n%d acknowledged entries through index %d to n%d", follower, last->index,
                      leader),
      {.advice = absl::StrFormat("Then copies of that leader's requests arrived, and now "
                                 "it asks for votes with a log that ends at index %d.",
                                 end.last_log_index),
       .citation = "Delete only where an entry at the same index has a different term "
                   "(Figure 2, AppendEntries, rule 3)."});
}

LAB_TEST(Raft2B, OldAppendEntries, 3, "A late AppendEntries removes nothing") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "an AppendEntries arrives after later ones");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    director.LoseAll();
    const auto old = director.Give(leader);
    if (!old.has_value()) return false;

    // The leader sends that entry again in a newer term. The first such message is held.
    director.Depose(leader, follower);
    bool is_late = false;
    const int64_t term = director.Elect(
        leader, {follower}, [&is_late, old, leader](const Call& call) -> std::optional<Fate> {
          if (is_late || call.from != leader || !IsRequest(call, kAppendEntries))
            return std::nullopt;
          const AppendRequest request = ReadAppendRequest(call);
          is_late = request.term > old->term && Covers(request, old->index);
          return is_late ? std::optional(Fate::kHold) : std::nullopt;
        });
    const auto is_append = [](const Call& call) { return IsRequest(call, kAppendEntries); };
    const Call late = director.AwaitHeld(
        is_append,
        absl::StrFormat("n%d sent n%d the entry at index %d", leader, follower, old->index));
    director.Give(leader);
    const auto last = director.Give(leader);
    if (!last.has_value() || last->term != term)
      return director.TryAgain("the leader kept its term");
    if (!director.TryAwaitApplied(last->index, 1, absl::Seconds(10))) return false;
    if (ReadAppendRequest(late).last_index() >= last->index)
      return director.TryAgain("the held request ended before the last entry");

    director.LoseAll();
    director.DeliverAndAwaitReply(late);
    const VoteRequest request = director.AwaitLogEnd(follower);
    if (request.last_log_index < last->index) {
      cluster.Accuse(
          follower, raft_rules::kKeepEntries,
          absl::StrFormat("n%d acknowledged entries through index %d to n%d, which committed them",
                          follower, last->index, leader),
          {.advice = absl::StrFormat(
               "Then an older AppendEntries from the same leader arrived, with entries from %d "
               "through %d, and now n%d's log ends at index %d.",
               ReadAppendRequest(late).prev_log_index + 1, ReadAppendRequest(late).last_index(),
               follower, request.last_log_index),
           .citation =
               "Keep existing entries, and those that follow: delete only where an entry at the "
               "same index has a different term (Figure 2, AppendEntries, rule 3)."});
    }
    cluster.Disconnect(leader);
    director.Heal();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
    return true;
  });
  cluster.HealAll();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  director.Retry([&] { return CopiesRemoveNothing(cluster, director); });
}

LAB_TEST(Raft2B, ConflictRemovesTheRest, 3, "A conflict removes later entries") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a new entry conflicts with a follower's longer log");
  director.Retry([&] {
    const auto overwritten = director.OverwriteTail();
    if (!overwritten.has_value()) return false;
    director.CheckOverwritten(*overwritten, "");
    AgreeAgain(cluster, director);
    return true;
  });
}

// The first leader shares an entry with the next leader, and does not know that. Its later entries
// of the same term conflict with the next leader's log. Returns the shared entry.
std::optional<Director::Taken> ShareOneEntry(Director& director, int first, int next) {
  director.SetRule([=](const Call& call) {
    return IsBetween(call, first, next) && IsRequest(call) ? Fate::kDeliver : Fate::kLose;
  });
  const auto shared = director.Give(first);
  const auto has_it = [&](const Call& call) {
    return IsBetween(call, first, next) && IsReply(call, kAppendEntries) &&
           ReadAppendReply(call).success && ReadAppendRequest(call).last_index() >= shared->index;
  };
  const auto is_shared = [&] { return director.LastSent(has_it) != nullptr; };
  if (!shared.has_value() || !director.TryAwait(is_shared, absl::Seconds(3),
                                                "a follower acknowledged its leader's entries"))
    return std::nullopt;
  director.LoseAll();
  for (int i = 0; i < 8; ++i) director.Give(first);
  return shared;
}

LAB_TEST(Raft2B, ConflictKeepsEarlierEntries, 2, "A conflict removes no earlier entries") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "only the last entries of a term are in conflict");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int follower = cluster.AwaitOneLeader();
    const int leader = cluster.After(follower), other = cluster.After(follower, 2);
    const auto shared = ShareOneEntry(director, follower, leader);
    if (!shared.has_value()) return false;
    // The leader cannot repair the follower's log. With pre-votes the third log must stay short, too:
    // otherwise the follower could never stand for election.
    const auto no_repairs = [&](const Call& call) -> std::optional<Fate> {
      if (call.from != leader || call.method != kAppendEntries) return std::nullopt;
      const AppendRequest request = ReadAppendRequest(call);
      const bool repairs =
          request.prev_log_index < shared->index && request.last_index() >= shared->index;
      const bool is_lost =
          call.to == follower ? IsReply(call) : repairs && director.has_pre_votes();
      return is_lost ? std::optional(Fate::kLose) : std::nullopt;
    };
    director.Elect(leader, {other}, no_repairs);
    if (!director.Give(leader).has_value()) return false;
    // A refusal ends the first leader's term.
    director.SetRule([=](const Call& call) {
      const bool is_refused = IsBetween(call, follower, leader) && call.method == kAppendEntries;
      return is_refused ? Fate::kDeliver : Fate::kLose;
    });
    director.TryAwait([&] { return !cluster.GetState(follower)->is_leader; }, absl::Seconds(1));
    // After its second election, the leader first asks about an entry that conflicts.
    director.Depose(leader, director.has_pre_votes() ? follower : other);
    director.Elect(leader, {other, follower}, no_repairs);
    if (director.AwaitLogEnd(follower).last_log_index >= shared->index) return true;
    cluster.Accuse(
        follower, raft_rules::kKeepEntries,
        absl::StrFormat("n%d asks for votes with a log that ends before entry %d of term "
                        "%d, which its leader n%d also has",
                        follower, shared->index, shared->term, leader),
        {.advice = "Only later entries of that term were in conflict.",
         .citation = "Delete nothing before the conflicting entry: it may be committed "
                     "(Figure 2, AppendEntries, rule 3)."});
  });
}

LAB_TEST(Raft2B, CommitOnlyWhatIsChecked, 2, "A follower commits only verified entries") {
  sim::Enforce(raft_rules::kFollowerCommit);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower with conflicting entries learns of commits");
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int follower = cluster.AwaitOneLeader();
    const int leader = cluster.After(follower);
    const int other = cluster.After(follower, 2);
    director.LoseAll();
    for (int i = 0; i < 8; ++i) {
      if (!director.Give(follower).has_value()) return false;
    }
    // The others commit different entries there. The follower gets all messages except entries.
    const auto no_entries = [follower](const Call& call) -> std::optional<Fate> {
      const bool has_entries = call.to == follower && IsRequest(call, kAppendEntries) &&
                               !ReadAppendRequest(call).entries.empty();
      return has_entries ? std::optional(Fate::kLose) : std::nullopt;
    };
    director.Elect(leader, {other});
    director.Give(leader);
    const auto last = director.Give(leader);
    if (!last.has_value()) return false;
    if (!director.TryAwaitApplied(last->index, 1, absl::Seconds(3))) return false;
    director.Follow(leader, {other, follower}, no_entries);
    SleepMillis(1000);
    // The first heartbeat of a new term compares the last entry, which the follower lacks.
    director.Depose(leader, other);
    director.Elect(leader, {other});
    director.Follow(leader, {other, follower}, no_entries);
    SleepMillis(1000);
    if (cluster.CountApplied(last->index) > 2) {
      cluster.Accuse(
          follower, raft_rules::kFollowerCommit,
          absl::StrFormat(
              "n%d applied index %d, though no AppendEntries with one of the leader's entries has "
              "reached it. commitIndex becomes the smaller of leaderCommit and the last entry that "
              "the AppendEntries verified (Figure 2, AppendEntries, rule 5)",
              follower, last->index));
    }
    AgreeAgain(cluster, director);
    return true;
  });
}

// A follower that lacks entries refuses every AppendEntries of a new leader, as long as the leader
// does not get the refusals.
// The follower gets only copies of a request that it must refuse, and must not stand for election.
// Returns false if it is in a newer term than the request.
bool CopiesKeepFollower(Cluster& cluster, Director& director, const Call request) {
  const int64_t term = ReadAppendRequest(request).term;
  director.LoseAll();
  cluster.network().Repeat(request);
  SleepMillis(20);
  if (cluster.GetState(request.to)->term != term)
    return director.TryAgain("the follower was in its leader's term");
  if (!director.StandsDespite(request)) return true;
  cluster.Accuse(
      request.to, raft_rules::kTimerReset,
      absl::StrFormat("n%d received a copy of an AppendEntries from n%d, the leader of term %d, "
                      "every 30 ms, but started an election",
                      request.to, request.from, term),
      {.advice = "It lacks the previous entry, but even a rejected AppendEntries from the current "
                 "leader resets the election timer (Figure 2, Rules for Followers, rule 2)."});
}

LAB_TEST(Raft2B, RefusedEntriesKeepFollower, 3, "Rejected entries still reset the timer") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower rejects each request from its leader");
  int tries = 0;
  director.Retry([&] {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    cluster.CheckUsesNextIndex();
    const int before = cluster.AwaitOneLeader();
    const int leader = cluster.After(before);
    const int follower = cluster.After(before, 2);
    director.Follow(before, {leader});
    for (int i = 0; i < 3; ++i) {
      if (!director.Give(before).has_value()) return false;
    }
    const auto last = director.Give(before);
    if (!last.has_value()) return false;
    if (!director.TryAwaitAcknowledged(leader, before, *last, absl::Seconds(5))) return false;
    // A server with a short log gets no pre-votes.
    director.Depose(before, director.has_pre_votes() ? leader : follower);
    const int64_t term = director.Elect(leader, {before});

    // Some leaders go far back when a call is lost, and are never refused. Then later tries repeat
    // one of their first requests.
    const Call* const too_far = director.LastSent([&](const Call& call) {
      return IsBetween(call, leader, follower) && IsRequest(call, kAppendEntries) &&
             ReadAppendRequest(call).term == term &&
             ReadAppendRequest(call).prev_log_index >= last->index;
    });
    if (++tries > 4 && too_far != nullptr) return CopiesKeepFollower(cluster, director, *too_far);

    int refusals = 0;
    director.Follow(leader, {before, follower}, [&](const Call& call) -> std::optional<Fate> {
      if (call.from != leader || call.to != follower || !IsReply(call, kAppendEntries)) {
        return std::nullopt;
      }
      const AppendReply reply = ReadAppendReply(call);
      // A follower in a newer term refuses for that reason, and may start more elections.
      const bool in_term = ReadAppendRequest(call).term == term && reply.term == term;
      if (!in_term || reply.success) return std::nullopt;
      ++refusals;
      return Fate::kLose;
    });
    if (!director.TryAwait([&] { return refusals > 0; }, absl::Seconds(5)))
      return director.TryAgain("the follower rejected a request from the new leader");
    const size_t from = director.sent().size();
    int64_t stands = 0;
    const auto stood = [&] {
      for (size_t i = from; i < director.sent().size(); ++i) {
        const Call& call = director.sent()[i];
        if (call.from == follower && IsRequest(call, kRequestVote)) {
          stands = std::max(stands, ReadVoteRequest(call).term);
        }
      }
      return stands > term;
    };
    if (!director.TryAwait(stood, absl::Seconds(3))) return true;
    return BlameOrTryAgain(
        cluster, director,
        {.leader = leader,
         .follower = follower,
         .term = term,
         .explanation = {
             .advice = absl::StrFormat(
                 "It rejected %d such requests, but even a rejected AppendEntries from the current "
                 "leader resets the election timer (Figure 2, Rules for Followers, rule 2).",
                 refusals)}});
  });
}

}  // namespace
}  // namespace tests
