// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: snapshots that do not fit the receiver's log. Section 7, Figure 13.

#include <algorithm>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/support/faults/crossings.h"

namespace tests {

namespace {

using labrpc::Call;

// The service makes snapshots at indices 9 and 19. This index is after both.
constexpr int64_t kBeyondTwoSnapshots = 24;

// Gives commands until the leader's log reaches `index`. Returns false if it does not lead.
bool GiveUpTo(Director& director, int leader, int64_t index) {
  while (true) {
    const auto taken = director.Give(leader);
    if (!taken.has_value()) return false;
    if (taken->index >= index) return true;
  }
}

// Returns the newest snapshot that `follower` has taken from `leader` since message number `from`.
std::optional<InstallRequest> LastInstalled(const Director& director, size_t from, int leader,
                                            int follower) {
  std::optional<InstallRequest> last;
  for (const Call& call : std::span(director.sent()).subspan(from)) {
    if (!IsBetween(call, leader, follower) || !IsReply(call, kInstallSnapshot)) continue;
    const InstallRequest request = ReadInstallRequest(call);
    if (ReadReplyTerm(call) > request.term) continue;  // refused
    const bool further =
        !last.has_value() || request.term > last->term ||
        (request.term == last->term && request.last_included_index > last->last_included_index);
    if (further) last = request;
  }
  return last;
}

// Returns the last entry that `follower` has acknowledged to `leader` in `term`, since message
// number `from`. Lost replies count, too.
int64_t Acknowledged(const Director& director, size_t from, int leader, int follower,
                     int64_t term) {
  int64_t through = 0;
  for (const Call& call : std::span(director.sent()).subspan(from)) {
    if (!IsBetween(call, leader, follower) || !IsReply(call, kAppendEntries)) continue;
    const AppendRequest request = ReadAppendRequest(call);
    if (request.term != term || !ReadAppendReply(call).success) continue;
    through = std::max(through, request.last_index());
  }
  return through;
}

// The follower restarts as soon as its disk has a snapshot. The checks of its log then show what it has
// saved. No message travels from now on.
void RestartOnceSaved(Cluster& cluster, Director& director, int follower) {
  director.LoseAll();
  const auto has_saved = [&] { return !cluster.world().disk(follower).snapshot.empty(); };
  if (director.TryAwait(has_saved, absl::Milliseconds(100))) cluster.RestartAndConnect(follower);
}

// Checks that `follower`, which no longer hears any server, still has the entry at `index`.
void CheckKeeps(Cluster& cluster, Director& director, int follower, int64_t index,
                std::string_view since, sim::Explanation explanation = {}) {
  if (VariantOfSeed(cluster.world(), 2) == 0) RestartOnceSaved(cluster, director, follower);
  // The follower's log may be too short to win a pre-vote.
  const std::optional<VoteRequest> end =
      director.has_pre_votes() ? director.TryAwaitLogEnd(follower) : director.AwaitLogEnd(follower);
  if (!end.has_value()) {
    // The oracles check the reply to a copy of the last request. It comes last, as it may repair the log.
    const Call* const last = director.LastSent([=](const Call& call) {
      return call.to == follower && IsReply(call, kAppendEntries) &&
             ReadAppendReply(call).success && ReadAppendRequest(call).last_index() == index;
    });
    if (last != nullptr) cluster.network().RepeatAfterRestart(*last);
    return SleepMillis(20);
  }
  if (end->last_log_index >= index) return;
  explanation.Advise(
      absl::StrFormat("Now it asks for votes with a log that ends at index %d of term %d.",
                      end->last_log_index, end->last_log_term));
  cluster.Accuse(follower, raft_rules::kInstallKeeps,
                 absl::StrFormat("n%d had the log up to index %d when %s", follower, index, since),
                 std::move(explanation));
}

struct Overlap {
  bool in_new_term = false;  // the last entries have a newer term than the snapshot
  int64_t common = 0;        // all servers first agree on the entries through this index
  int64_t lag = 0;
  bool answers = false;  // the follower answers requests that end before the snapshot's last entry
};

// Gives commands through `index`, and holds the requests with entries for the follower. Only requests
// that end before `first_held` reach it. Returns false unless a held one ends after `wanted`.
bool HoldEntries(Director& director, int leader, int follower, int64_t first_held, int64_t index,
                 int64_t wanted) {
  director.SetRule([=](const Call& call) {
    if (call.from != leader || call.method != kAppendEntries) return Fate::kLose;
    const bool is_heartbeat = ReadAppendRequest(call).entries.empty();
    // The third server answers heartbeats, so that the leader keeps its majority.
    if (call.to != follower) return is_heartbeat ? Fate::kDeliver : Fate::kLose;
    if (is_heartbeat) return first_held > 0 ? Fate::kDeliver : Fate::kLose;
    if (ReadAppendRequest(call).last_index() < first_held) return Fate::kDeliver;
    return IsReply(call) ? Fate::kLose : Fate::kHold;
  });
  const auto is_long = [=](const Call& call) {
    return ReadAppendRequest(call).last_index() > wanted;
  };
  return GiveUpTo(director, leader, index) &&
         director.TryAwait([&] { return director.FindHeld(is_long).has_value(); },
                           absl::Milliseconds(300), "the leader sent entries to the follower");
}

// The third server helps to commit all entries. Returns the leader's held snapshot for the follower.
std::optional<Call> HoldFirstSnapshot(Director& director, int leader, int follower) {
  HoldSnapshots(director, leader, follower);
  const auto is_snapshot = [](const Call& call) { return IsRequest(call, kInstallSnapshot); };
  director.TryAwait([&] { return director.FindHeld(is_snapshot).has_value(); }, absl::Seconds(1),
                    "the leader sent a snapshot to the follower that lacked its entries");
  return director.FindHeld(is_snapshot);
}

// A follower gets delayed entries, and then a snapshot that covers only some of them. Returns false if
// that does not happen.
bool KeepsWhatFollows(Cluster& cluster, Director& director, const Overlap& overlap) {
  // The second snapshot has already one interval more than the lag needs.
  const int64_t more = std::max<int64_t>(0, overlap.lag - 10);
  const int64_t last_snapshot = 19 + more;
  const size_t from = director.sent().size();
  const int leader = cluster.StartOverWithLeader();
  while (cluster.last_committed() < overlap.common) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  }
  const int follower = cluster.After(leader);
  const int third = cluster.After(leader, 2);
  if (overlap.in_new_term) {
    director.LoseAll();
    if (!GiveUpTo(director, leader, last_snapshot + 1)) return false;
    director.Depose(leader, third);
    director.Elect(leader, {follower, third}, [](const Call& call) {
      const bool succeeds = IsReply(call, kAppendEntries) && ReadAppendReply(call).success;
      return succeeds ? std::optional(Fate::kLose) : std::nullopt;
    });
  }
  const int64_t wanted = last_snapshot + (overlap.common > 0 ? 0 : 1);
  const int64_t first_held = overlap.answers ? last_snapshot : 0;
  if (!HoldEntries(director, leader, follower, first_held, kBeyondTwoSnapshots + more, wanted))
    return false;
  // A leader may wait for these calls before it sends anything else. So they fail, and copies arrive later.
  std::vector<Call> entries;
  while (const auto held = director.FindHeld([](const Call& call) { return IsRequest(call); })) {
    entries.push_back(*held);
    director.Lose(*held);
  }
  const std::optional<Call> snapshot = HoldFirstSnapshot(director, leader, follower);
  if (!snapshot.has_value()) return false;

  director.LoseAll();
  for (const Call& request : entries) {
    cluster.network().Repeat(request);
    SleepMillis(5);
  }
  const InstallRequest install = ReadInstallRequest(*snapshot);
  const int64_t through = Acknowledged(director, from, leader, follower, install.term);
  if (through <= wanted) return director.TryAgain("a follower acknowledged its leader's entries");
  if (ReadReplyTerm(director.DeliverAndAwaitReply(*snapshot)) > install.term) {
    return director.TryAgain("the follower was in its leader's term");
  }
  CheckKeeps(cluster, director, follower, through, "an older snapshot arrived",
             {.citation = "It must keep the log entries after the snapshot's last entry (Figure "
                          "13, rule 6): it has acknowledged them."});
  AgreeAgain(cluster, director);
  return true;
}

LAB_TEST(Raft2D, InstallKeepsWhatFollows, 4, "A snapshot keeps the entries that follow it") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a snapshot covers only part of a follower's log");
  SnapshotRetries retries(cluster, director);
  int tries = 0;
  retries.Retry([&](int64_t lag) {
    ++tries;
    // The situation needs more unanswered entries than the leader keeps behind its snapshot. If it never
    // sends so many, its followers never get a snapshot that ends within their logs.
    constexpr int kTriesWithLag = 5;
    if (lag > 0 && tries > kTriesWithLag) {
      cluster.StartOverWithLeader();
      return true;
    }
    // Without answers, a leader with small batches gets only a few entries to the follower. So some
    // later tries begin right before the snapshot's last entry.
    const bool begins_late = lag == 0 && tries > 2 && tries % 2 == 1;
    // A leader that waits for each reply sends its first entry alone. The other later tries answer that.
    const bool answers = tries > 2 && !begins_late;
    return KeepsWhatFollows(cluster, director,
                            {.common = begins_late ? 18 : 0, .lag = lag, .answers = answers});
  });
  // Some correct leaders never send a snapshot in this situation, so one try is enough.
  director.Forget();
  KeepsWhatFollows(cluster, director, {.in_new_term = true, .lag = retries.lag()});
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

LAB_TEST(Raft2D, AppliedTerms, 1, "The service gets a snapshot with the term of its last entry") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a follower gets entries of an earlier term");
  SnapshotRetries retries(cluster, director);
  retries.Retry([&](int64_t lag) {
    cluster.StartOver();
    return director.CheckAppliedTerms(/*entries=*/11 + static_cast<int>(lag));
  });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

// Waits until `follower` has a snapshot of `leader`. It gets no entries, because they would change
// its log, too. Even a heartbeat may do that. But some leaders send no snapshot to a silent follower.
// So with `answers`, the follower gets heartbeats, and also entries that it must refuse.
bool DeliverOnlySnapshot(Director& director, size_t from, int leader, int follower, bool answers) {
  constexpr int64_t kFirstSnapshot = 9;
  const int third = 3 - leader - follower;
  const auto installed = [&director, from, leader, follower] {
    return LastInstalled(director, from, leader, follower).has_value();
  };
  director.Follow(leader, {third, follower}, [=](const Call& call) -> std::optional<Fate> {
    if (!IsBetween(call, leader, follower) || !IsRequest(call, kAppendEntries)) return {};
    const AppendRequest request = ReadAppendRequest(call);
    const bool is_harmless = request.entries.empty() || request.prev_log_index >= kFirstSnapshot;
    return answers && is_harmless && !installed() ? Fate::kDeliver : Fate::kLose;
  });
  if (!director.TryAwait(installed, absl::Seconds(5)))
    return director.TryAgain("the leader sent a snapshot to the follower that lacked its entries");
  director.LoseAll();
  const InstallRequest snapshot = *LastInstalled(director, from, leader, follower);
  const int64_t through = Acknowledged(director, from, leader, follower, snapshot.term);
  return through <= snapshot.last_included_index ||
         director.TryAgain("the follower got the snapshot without later entries");
}

LAB_TEST(Raft2D, InstallReachesService, 2, "A snapshot is applied without later entries") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a follower gets a snapshot and no later entry");
  SnapshotRetries retries(cluster, director);
  int tries = 0;
  retries.Retry([&](int64_t lag) {
    const size_t from = director.sent().size();
    const int leader = cluster.StartOverWithLeader();
    const int follower = cluster.After(leader);
    const int third = cluster.After(leader, 2);
    director.Follow(leader, {third});
    if (!GiveUpTo(director, leader, 12 + lag)) return false;
    const auto compacted = [&] { return cluster.CountApplied(12 + lag) == 2; };
    if (!director.TryAwait(compacted, absl::Seconds(5)))
      return director.TryAgain("a majority applied its leader's entries");
    if (!DeliverOnlySnapshot(director, from, leader, follower, /*answers=*/++tries > 1))
      return false;
    const int64_t index = LastInstalled(director, from, leader, follower)->last_included_index;
    const auto applied = [&] { return cluster.HasApplied(follower, index); };
    if (director.TryAwait(applied, raft_rules::kInstallApplies.time())) return true;
    cluster.Accuse(
        follower, raft_rules::kInstallApplies,
        absl::StrFormat("n%d replied to an InstallSnapshot through index %d from n%d, but its "
                        "service has not received it after %s",
                        follower, index, leader, raft_rules::kInstallApplies.Shown()),
        {.citation = "The service needs it even if no later entry follows (Figure 13, rule 8)."});
  });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

void CheckDiscarded(Cluster& cluster, const Director& director, int follower,
                    const InstallRequest& snapshot, const VoteRequest& end) {
  const bool ends_with_snapshot = end.last_log_index == snapshot.last_included_index &&
                                  end.last_log_term == snapshot.last_included_term;
  if (ends_with_snapshot || director.EndsWithSentEntry(follower, end, snapshot.last_included_index))
    return;
  cluster.Accuse(
      follower, raft_rules::kInstallDiscards,
      absl::StrFormat("n%d had a log from an older term that conflicts with the snapshot through "
                      "index %d of term %d that it received from its leader",
                      follower, snapshot.last_included_index, snapshot.last_included_term),
      {.advice = absl::StrFormat("Now it asks for votes with a log that ends at index %d of term "
                                 "%d instead of the snapshot's end.",
                                 end.last_log_index, end.last_log_term),
       .citation =
           "It must discard its entire log, including the copy on disk (Figure 13, rule 7)."});
}

struct Conflict {
  int64_t lag = 0;
  bool answers = false;   // as for DeliverOnlySnapshot()
  bool restarts = false;  // the follower, before its log is checked
};

// A former leader gets a snapshot, and its log goes on behind it with entries of an older term. Returns
// false if that does not happen.
bool DiscardsConflict(Cluster& cluster, Director& director, const Conflict& how) {
  director.Forget();  // entries that were sent to the earlier servers must explain nothing
  const size_t from = director.sent().size();
  const int follower = cluster.StartOverWithLeader();
  const int leader = cluster.After(follower);
  const int third = cluster.After(follower, 2);
  director.LoseAll();
  if (!GiveUpTo(director, follower, kBeyondTwoSnapshots + 10 + how.lag)) return false;
  director.Elect(leader, {third});
  // The other logs end with a snapshot, so the follower can get pre-votes after it.
  const int64_t end = 29 + how.lag;
  if (!GiveUpTo(director, leader, end)) return false;
  const auto compacted = [&] { return cluster.CountApplied(end) == 2; };
  if (!director.TryAwait(compacted, absl::Seconds(5)))
    return director.TryAgain("a majority applied its leader's entries");
  if (!DeliverOnlySnapshot(director, from, leader, follower, how.answers)) return false;
  if (how.restarts) RestartOnceSaved(cluster, director, follower);
  const InstallRequest snapshot = *LastInstalled(director, from, leader, follower);
  // After an older snapshot than the leader's last one, even a correct log loses each pre-vote.
  const bool may_stand = snapshot.last_included_index >= end || !director.has_pre_votes();
  const std::optional<VoteRequest> log_end =
      may_stand ? director.AwaitLogEnd(follower) : director.TryAwaitLogEnd(follower);
  if (log_end.has_value()) CheckDiscarded(cluster, director, follower, snapshot, *log_end);
  AgreeAgain(cluster, director);
  return true;
}

LAB_TEST(Raft2D, InstallRemovesConflict, 4, "A snapshot replaces a conflicting log") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a snapshot conflicts with a follower's log");
  SnapshotRetries retries(cluster, director);
  // The log may be wrong only in memory, or only on disk. Slow servers have time for one of the two.
  bool restarts = VariantOfSeed(world, 2) == 0;
  for (int round = 0; round < 2 && director.HasTimeForRound(); ++round, restarts = !restarts) {
    int tries = 0;
    retries.Retry([&](int64_t lag) {
      return DiscardsConflict(cluster, director,
                              {.lag = lag, .answers = ++tries > 1, .restarts = restarts});
    });
  }
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

LAB_TEST(Raft2D, OldMessagesAfterSnapshot, 4, "Old messages arrive after a snapshot") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "old entries and an old snapshot arrive after a newer snapshot");
  SnapshotRetries retries(cluster, director);
  retries.Retry([&](int64_t lag) {
    const int leader = cluster.StartOverWithLeader();
    const int follower = cluster.After(leader);
    const int third = cluster.After(leader, 2);
    // The first entries for the follower and its first snapshot are held.
    director.Follow(leader, {third}, [=](const Call& call) -> std::optional<Fate> {
      const bool entries = IsBetween(call, leader, follower) && IsRequest(call, kAppendEntries) &&
                           !ReadAppendRequest(call).entries.empty();
      return entries ? std::optional(Fate::kHold) : std::nullopt;
    });
    if (!GiveUpTo(director, leader, 12 + lag)) return false;
    const auto to_follower = [=](const Call& call) {
      return IsBetween(call, leader, follower) && IsRequest(call);
    };
    if (!director.TryAwait([&] { return director.FindHeld(to_follower).has_value(); },
                           absl::Seconds(1))) {
      return director.TryAgain("the leader sent entries to the follower");
    }
    const Call old_entries = *director.FindHeld(to_follower);
    if (!director.TryAwait([&] { return cluster.last_committed() >= 10 + lag; },
                           absl::Seconds(1))) {
      return director.TryAgain("a majority applied its leader's entries");
    }
    const int64_t end = kBeyondTwoSnapshots + 2 * lag;
    bool holds = true;
    director.Follow(leader, {third, follower}, [=, &holds](const Call& call) {
      const bool first =
          holds && IsBetween(call, leader, follower) && IsRequest(call, kInstallSnapshot);
      if (first) holds = false;
      return first ? std::optional(Fate::kHold) : std::nullopt;
    });
    if (!GiveUpTo(director, leader, end)) return false;
    const auto caught_up = [&] { return cluster.CountApplied(end) == 3; };
    const bool in_time = director.TryAwait(caught_up, absl::Seconds(3));
    director.SetRule([](const Call&) { return Fate::kLose; });  // the old rule refers to `holds`
    if (!in_time) return director.TryAgain("all servers applied the leader's entries");
    director.Deliver(old_entries);
    for (const Call& held : cluster.network().Held()) {
      if (IsRequest(held, kInstallSnapshot)) director.Deliver(held);
    }
    CheckKeeps(
        cluster, director, follower, end, "an old AppendEntries and an old InstallSnapshot arrived",
        {.citation =
             "Applied entries are committed: neither message may replace them (section 7)."});
    AgreeAgain(cluster, director);
    return true;
  });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
  CrossFirstEntries(cluster);
}

LAB_TEST(Raft2D, ElectionAfterCompaction, 4, "Elections when the whole log is compacted") {
  sim::Enforce(raft_rules::kUpToDate);
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a voter's whole log is in its snapshot");
  int tries = 0;
  director.Retry([&] {
    const int64_t common = 8 - tries++ % 2;  // the no-op of one more election may need an index
    cluster.StartOver();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    while (cluster.last_committed() < common) {
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    }
    const int leader = cluster.AwaitOneLeader();
    const int behind = cluster.After(leader);
    const int voter = cluster.After(leader, 2);
    director.LetStandEarly(behind, leader);
    director.Follow(leader, {voter});
    const auto last = director.Give(leader);
    if (!last.has_value() || last->index != 9)
      return director.TryAgain("the last command got index 9");
    if (!director.TryAwaitApplied(9, 2, absl::Seconds(2))) return false;
    SleepMillis(5);  // the services make their snapshots
    const Director::Ballot ballot = director.AwaitBallot(behind, voter);
    if (ballot.reply.vote_granted && ballot.request.last_log_index < 9) {
      cluster.Accuse(
          voter, raft_rules::kUpToDate,
          absl::StrFormat(
              "n%d has the committed entry at index 9 in its snapshot, but voted for n%d", voter,
              behind),
          {.advice =
               absl::StrFormat("The candidate's log ends at index %d of term %d without the entry.",
                               ballot.request.last_log_index, ballot.request.last_log_term),
           .citation = "If the log is empty, compare the snapshot's last index and term "
                       "(section 5.4.1, Figure 13)."});
    }
    AgreeAgain(cluster, director);
    return true;
  });
  director.MaybeRestartAll();
  cluster.CheckCompaction();
}

}  // namespace
}  // namespace tests
