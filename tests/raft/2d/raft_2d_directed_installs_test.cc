// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: a leader and a follower with different snapshots. Section 7, Figure 13.

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/support/faults/meetings.h"

namespace tests {
namespace {

using labrpc::Call;

// Commits entries up to `index` on at least two servers, which also make their snapshots. Returns
// false if the leader has lost its term.
bool CommitUpTo(Director& director, int leader, int64_t index) {
  while (true) {
    const auto taken = director.Give(leader);
    if (!taken.has_value()) return false;
    if (taken->index < index) continue;
    return director.TryAwaitApplied(taken->index, 2, absl::Seconds(3));
  }
}

// All servers must apply one more command. Further commands could cause a newer snapshot, which
// would give the leader another chance.
void CheckCatchesUp(Cluster& cluster, Director& director) {
  director.Heal();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = false});
}

// Commits entries up to `index` without the follower, and returns the leader's held snapshot for
// it, which ends after index `after`.
std::optional<Call> HoldSnapshot(Director& director, int leader, int follower, int64_t index,
                                 int64_t after = 0) {
  const size_t from = director.sent().size();
  HoldSnapshots(director, leader, follower);
  if (!CommitUpTo(director, leader, index)) return std::nullopt;
  std::optional<Call> snapshot;
  const auto is_sent = [&] {
    for (const Call& call : std::span(director.sent()).subspan(from)) {
      if (!IsBetween(call, leader, follower) || !IsRequest(call, kInstallSnapshot)) continue;
      if (ReadInstallRequest(call).last_included_index > after) snapshot = call;
    }
    return snapshot.has_value();
  };
  director.TryAwait(is_sent, absl::Seconds(3),
                    "the leader sent a snapshot to the follower that lacked its entries");
  return snapshot;
}

// Returns a held snapshot of the leader. Both other servers have begun a newer term since, and the
// paused leader knows nothing of that. The reply to the snapshot will be held, too.
std::optional<Call> HoldOldSnapshot(Cluster& cluster, Director& director, int leader, int follower,
                                    int64_t lag) {
  const int third = 3 - leader - follower;
  const auto snapshot = HoldSnapshot(director, leader, follower, 12 + lag);
  if (!snapshot.has_value()) return std::nullopt;
  cluster.Pause(leader);
  director.LimitPreVotes([=](const Call& call) { return IsBetween(call, third, follower); });
  director.SetRule([=](const Call& call) {
    if (IsReply(call, kInstallSnapshot)) return Fate::kHold;
    return IsRequest(call, kRequestVote) && call.to != leader ? Fate::kDeliver : Fate::kLose;
  });
  const auto is_old = [&] {
    SleepMillis(9);
    const int64_t term = ReadInstallRequest(*snapshot).term;
    return cluster.GetState(follower)->term > term && cluster.GetState(third)->term > term;
  };
  const char* const what = "both followers began a newer term";
  return director.TryAwait(is_old, raft_rules::kTimerRuns.time(), what) ? snapshot : std::nullopt;
}

// The follower rejects an old snapshot in its leader's next term. The reply then has the leader's current
// term, and no field but the term of its request shows that it is no acknowledgement.
bool LateSnapshotIsNoReplica(Cluster& cluster, Director& director, int64_t lag) {
  const int leader = cluster.StartOverWithLeader();
  const int follower = cluster.After(leader), third = cluster.After(leader, 2);
  const auto snapshot = HoldSnapshot(director, leader, follower, 12 + lag);
  if (!snapshot.has_value()) return false;
  director.Depose(leader, third);
  const int64_t term = director.Elect(leader, {third, follower}, [](const Call& call) {
    return call.method == kInstallSnapshot ? std::optional(Fate::kLose) : std::nullopt;
  });
  director.Follow(leader, {third}, [id = snapshot->id](const Call& call) {
    return call.id == id ? std::optional(Fate::kDeliver) : std::nullopt;
  });
  if (ReadReplyTerm(director.DeliverAndAwaitReply(*snapshot)) > term)
    return director.TryAgain("the follower was in its leader's term");
  CheckCatchesUp(cluster, director);
  return true;
}

// First the reply is late, and then the request. Each reply is a rejection.
LAB_TEST(Raft2D, LateInstallReply, 3, "An old reply to a snapshot is ignored") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "the reply to a snapshot arrives in its leader's next term");
  SnapshotRetries retries(cluster, director);
  retries.Retry([&](int64_t lag) {
    const int leader = cluster.StartOverWithLeader();
    const int follower = cluster.After(leader);
    const auto snapshot = HoldOldSnapshot(cluster, director, leader, follower, lag);
    if (!snapshot.has_value()) return false;
    const Call late = director.DeliverAndAwaitReply(*snapshot);
    director.LimitPreVotes([=](const Call& call) { return call.from == leader; });
    cluster.Resume(leader);
    if (director.Elect(leader, {cluster.After(leader, 2)}) < ReadReplyTerm(late))
      return director.TryAgain("the old leader was elected in a newer term");
    director.Deliver(late);
    if (!cluster.Leads(leader)) return director.TryAgain("the leader kept its term");
    CheckCatchesUp(cluster, director);
    return true;
  });
  retries.Retry([&](int64_t lag) { return LateSnapshotIsNoReplica(cluster, director, lag); });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

LAB_TEST(Raft2D, RefusalDeposesLeader, 1, "A leader adopts a newer term in a reply to a snapshot") {
  sim::Enforce(raft_rules::kNewestTerm);
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a leader learns of a newer term only in a rejection");
  SnapshotRetries retries(cluster, director);
  int tries = 0;
  retries.Retry([&](int64_t lag) {
    const int leader = cluster.StartOverWithLeader();
    const int follower = cluster.After(leader);
    if (++tries <= 2) {
      return director.LetOvertake(follower, leader) && CommitUpTo(director, leader, 12 + lag) &&
             director.CheckRefusalDeposes(leader, follower, kInstallSnapshot);
    }
    // The leader sends no snapshot to a silent follower, so an earlier one is refused.
    const auto snapshot = HoldOldSnapshot(cluster, director, leader, follower, lag);
    if (!snapshot.has_value()) return false;
    const Call refusal = director.DeliverAndAwaitReply(*snapshot);
    director.LoseAll();
    director.Deliver(refusal);
    cluster.Resume(leader);
    director.CheckAdopts(refusal);
    return true;
  });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

LAB_TEST(Raft2D, OldSnapshotsDelayNobody, 1,
         "A snapshot from an old term does not reset the timer") {
  sim::Enforce(raft_rules::kOldTerm);
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a follower receives only snapshots from an old term");
  SnapshotRetries retries(cluster, director);
  retries.Retry([&](int64_t lag) {
    const int leader = cluster.StartOverWithLeader();
    const int follower = cluster.After(leader);
    const auto held = HoldOldSnapshot(cluster, director, leader, follower, lag);
    if (!held.has_value()) return false;
    const Call& snapshot = *held;
    const int64_t term = cluster.GetState(follower)->term;
    const bool stands = director.StandsDespite(snapshot);
    if (cluster.HasApplied(follower, ReadInstallRequest(snapshot).last_included_index)) {
      cluster.Accuse(
          follower, raft_rules::kOldTerm,
          absl::StrFormat(
              "n%d was in term %d, but installed a snapshot that n%d sent in the old term %d",
              follower, term, leader, ReadInstallRequest(snapshot).term),
          {.citation = "Reject every request from an older term (Figure 13, rule 1)."});
    }
    if (stands) return true;
    cluster.Accuse(
        follower, raft_rules::kTimerRuns,
        absl::StrFormat(
            "n%d has not heard from a leader of its term %d for %s, but did not start an election",
            follower, term, raft_rules::kTimerRuns.Shown()),
        {.advice = absl::StrFormat("It only received snapshots from n%d in the old term %d.",
                                   leader, ReadInstallRequest(snapshot).term),
         .citation = "Reject them, and do not reset the election timer (Figure 13, rule 1)."});
  });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

// The leader gets no reply to its snapshot, so it sends the snapshot again and again. If it also sends
// heartbeats, they arrive, too.
LAB_TEST(Raft2D, SnapshotsKeepFollower, 1, "A snapshot from the leader resets the timer") {
  const sim::Nanos recently = absl::ToInt64Nanoseconds(raft_rules::kInstallResetsTimer.time());
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a follower gets the same snapshot repeatedly");
  SnapshotRetries retries(cluster, director);
  retries.Retry([&](int64_t lag) {
    const int leader = cluster.StartOverWithLeader();
    const int follower = cluster.After(leader), third = cluster.After(leader, 2);
    director.Follow(leader, {third});
    if (!CommitUpTo(director, leader, 12 + lag)) return false;
    std::vector<sim::Nanos> accepted;  // when the follower answered a snapshot of `term`
    const int64_t term = cluster.GetState(leader)->term;
    director.Follow(leader, {third, follower}, [&](const Call& call) -> std::optional<Fate> {
      if (!IsBetween(call, leader, follower) || !IsReply(call, kInstallSnapshot)) return {};
      if (ReadReplyTerm(call) > term) return {};
      accepted.push_back(world.now());
      return Fate::kLose;
    });
    const size_t from = director.sent().size();
    const auto stands = [&] { return director.StandsAfter(from, follower, term); };
    const bool has_stood = director.TryAwait(stands, absl::Seconds(3));
    const sim::Nanos now = world.now();
    director.LoseAll();
    if (!has_stood)
      return !accepted.empty() ||
             director.TryAgain(
                 "the leader sent a snapshot to the follower that lacked its entries");
    // The timer may expire in the moment of the first snapshot, or if the leader waits long.
    if (accepted.empty() || now - accepted.front() < recently)
      return director.TryAgain("the follower accepted snapshots for a while before it timed out");
    if (now - accepted.back() > recently) return true;
    cluster.Accuse(
        follower, raft_rules::kInstallResetsTimer,
        absl::StrFormat(
            "n%d started an election within %d ms of a snapshot from n%d, the leader of term %d",
            follower, (now - accepted.back()) / 1'000'000 + 1, leader, term),
        {.citation = "Every snapshot from the current leader resets the election timer, even a "
                     "duplicate (Figure 13, caption)."});
  });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

// One follower is cut off and needs a snapshot. The other follower must still hear of the leader.
void CheckAbsentFollower(Cluster& cluster, bool absent_is_first, int64_t lag) {
  cluster.StartOverWithLeader();
  SleepMillis(1000);  // a late candidate may still disturb the first election
  const int leader = cluster.AwaitOneLeader();
  const int64_t term = cluster.GetState(leader)->term;
  int absent = cluster.After(leader), present = cluster.After(leader, 2);
  if ((absent < present) != absent_is_first) std::swap(absent, present);
  cluster.Disconnect(absent);
  for (int i = 0; i < 25 + lag; ++i) cluster.Start(leader, cluster.NewCommand());
  SleepMillis(5000);
  if (cluster.GetState(present)->term == term && cluster.GetState(leader)->is_leader) return;
  cluster.Accuse(
      leader, raft_rules::kLeaderStays,
      absl::StrFormat("n%d lost its leadership of term %d, though it could always reach n%d",
                      leader, term, present),
      {.advice = absl::StrFormat("Only n%d was disconnected, and fell behind.", absent),
       .citation = "Sending it entries or a snapshot must not delay the heartbeats to other "
                   "followers (Figure 2, Rules for Leaders, rule 1)."});
}

LAB_TEST(Raft2D, AbsentFollowerDelaysNobody, 2,
         "No leader change while a follower needs a snapshot") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  CheckAbsentFollower(cluster, /*absent_is_first=*/true, /*lag=*/0);
  const int64_t lag = cluster.installs() > 0 ? 0 : MeasureLag(cluster);
  if (lag > 0) CheckAbsentFollower(cluster, /*absent_is_first=*/true, lag);
  CheckAbsentFollower(cluster, /*absent_is_first=*/false, lag);
  cluster.CheckInstallation();
}

// A server votes for one of two candidates, and gets a snapshot from the winner. Then the request of
// the other candidate arrives. The oracles check the reply.
LAB_TEST(Raft2D, VoteOutlastsSnapshot, 2, "A snapshot does not clear a vote") {
  sim::Enforce(raft_rules::kOneVote);
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a second candidate asks a voter after the winner's snapshot");
  SnapshotRetries retries(cluster, director);
  retries.Retry([&](int64_t lag) {
    const int leader = cluster.StartOverWithLeader();
    const int voter = cluster.After(leader), third = cluster.After(leader, 2);
    const int64_t first_term = cluster.GetState(leader)->term;
    director.HoldBack(voter);
    director.Follow(leader, {third});
    if (!CommitUpTo(director, leader, 12 + lag)) return false;
    director.Depose(leader, third);
    director.ShareTerms(leader, third);
    const std::vector<Call> requests =
        director.HoldRivalRequests(voter, first_term + 1, absl::Seconds(10));
    if (requests.empty())
      return director.TryAgain("two isolated servers became candidates in the same term");
    const int winner = requests[0].from;
    const int64_t term = ReadVoteRequest(requests[0]).term;
    // Entries of the new term would make the voter's log better than the other candidate's.
    director.Follow(winner, {voter}, [=](const Call& call) {
      const bool is_new = IsRequest(call, kAppendEntries) &&
                          ReadAppendRequest(call).prev_log_index <= 9 + lag &&
                          ReadAppendRequest(call).last_term() == term;
      return is_new ? std::optional(Fate::kLose) : std::nullopt;
    });
    cluster.Resume(voter);
    director.Deliver(requests[0]);
    if (!director.TryAwait([&] { return cluster.HasApplied(voter, 9); }, absl::Seconds(2)) ||
        cluster.GetState(voter)->term != term) {
      return director.TryAgain("the voter installed the winner's snapshot in the term of its vote");
    }
    director.StandsDespite(requests[1]);
    return true;
  });
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

LAB_TEST(Raft2D, TwoSnapshotsAtOnce, 3, "The newer of two snapshots wins") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "two snapshots reach a follower together");
  SnapshotRetries retries(cluster, director);
  for (Meetings meetings(cluster, 6); meetings.HasNext() && director.HasTimeForRound();) {
    retries.Retry([&](int64_t lag) {
      const int leader = cluster.StartOverWithLeader();
      const int follower = cluster.After(leader);
      // Two snapshots for the follower are held. Without a lag, they end at the indices 9 and 19.
      const auto older = HoldSnapshot(director, leader, follower, 12 + lag);
      if (!older.has_value()) return false;
      const int64_t after = ReadInstallRequest(*older).last_included_index;
      const auto newer = HoldSnapshot(director, leader, follower, 22 + 2 * lag, after);
      if (!newer.has_value()) return false;
      meetings.Play({.server = follower,
                     .first = [&] { director.Deliver(*older); },
                     .second = [&] { director.Deliver(*newer); },
                     .check = [&] { CheckCatchesUp(cluster, director); }});
      return true;
    });
  }
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

// A follower's service is busy with its own snapshot. Meanwhile its Raft gets a newer one, and
// learns that later entries are committed. The oracles check the steps that the service then gets.
void OvertakeBusyService(Cluster& cluster, Director& director, int64_t lag) {
  cluster.StartOver();
  const int leader = cluster.AwaitOneLeader();
  const int follower = cluster.After(leader);
  cluster.StallAtSnapshot(follower);
  if (CommitUpTo(director, leader, 11) &&
      director.TryAwait([&] { return cluster.has_stalled(); }, absl::Seconds(1))) {
    cluster.Disconnect(follower);
    CommitUpTo(director, leader, 22 + lag);
    cluster.Connect(follower);
    SleepMillis(1000);
  }
  cluster.EndStall();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
}

// The follower's service has made a snapshot. Its Raft gets this snapshot at the same moment as a
// newer one from the leader.
LAB_TEST(Raft2D, SnapshotsMeet, 2, "The service's snapshot races with a newer one") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a follower's own snapshot races with a newer one from its leader");
  SnapshotRetries retries(cluster, director);
  constexpr int kMostPushes = 4;
  int pushed = 0;  // tries in which the leader's snapshot came before the follower had made its own
  for (Meetings meetings(cluster, 10); meetings.HasNext() && director.HasTimeForRound();) {
    retries.Retry([&](int64_t lag) {
      cluster.StartOver();
      const int leader = cluster.AwaitOneLeader();
      const int follower = cluster.After(leader);
      const auto installs = [=](const Call& call) {
        return IsBetween(call, leader, follower) && IsRequest(call, kInstallSnapshot);
      };
      if (pushed > 0) {
        director.SetRule(
            [=](const Call& call) { return installs(call) ? Fate::kLose : Fate::kDeliver; });
      }
      // Only the service waits, because some leaders need the follower's reply to a heartbeat.
      cluster.StallAtSnapshot(follower);
      const bool has_stalled =
          CommitUpTo(director, leader, 10) &&
          director.TryAwait([&] { return cluster.has_stalled(); }, absl::Seconds(1),
                            "the follower's service began a snapshot");
      const std::optional<Call> snapshot =
          has_stalled ? HoldSnapshot(director, leader, follower, 22 + lag, /*after=*/9)
                      : std::nullopt;
      if (!snapshot.has_value()) {
        cluster.EndStall();
        // If a leader insists on its own snapshot, then two snapshots never meet at its follower.
        const bool is_pushed = !has_stalled && director.LastSent(installs) != nullptr;
        if (!is_pushed || ++pushed <= kMostPushes) return false;
        meetings.Skip();
        CheckCatchesUp(cluster, director);
        return true;
      }
      meetings.Play({.server = follower,
                     .first = [&] { cluster.EndStall(); },
                     .second = [&] { director.Deliver(*snapshot); },
                     .check = [&] { CheckCatchesUp(cluster, director); }});
      return true;
    });
  }
  OvertakeBusyService(cluster, director, retries.lag());
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

// The leader's service has made a snapshot. Its Raft gets this snapshot at the moment when it sends
// the older one to a follower. The oracles check the snapshot that the follower's service gets.
LAB_TEST(Raft2D, SnapshotWhileSending, 2, "A leader gets a new snapshot while it sends one") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster, "a leader gets a new snapshot while it sends one");
  SnapshotRetries retries(cluster, director);
  for (int round = 0; round < 10 && director.HasTimeForRound(); ++round) {
    retries.Retry([&](int64_t lag) {
      cluster.StartOver();
      const int leader = cluster.AwaitOneLeader();
      const int follower = cluster.After(leader);
      const int third = cluster.After(leader, 2);
      director.Follow(leader, {third});
      if (!CommitUpTo(director, leader, 18 + lag)) return false;
      cluster.PauseAtSnapshot(leader);
      director.Give(leader);
      if (!director.TryAwait([&] { return cluster.paused(leader); }, absl::Seconds(1))) {
        return director.TryAgain("the leader's service began a snapshot");
      }
      director.Follow(leader, {third, follower});
      SleepMillis(250);  // the next heartbeat becomes due
      cluster.Resume(leader);
      SleepMillis(20);
      CheckCatchesUp(cluster, director);
      return true;
    });
  }
  director.MaybeRestartAll();
  cluster.CheckInstallation();
}

// Each service decides when to make a snapshot. Here the follower has made one. The leader has its
// whole log, and does not know how far the follower is.
LAB_TEST(Raft2D, EntriesBeforeTheSnapshot, 3, "Entries from before the snapshot") {
  constexpr int kLeader = 0;
  Cluster cluster(world, {.servers = 3, .snapshots = true, .never_snapshots = kLeader});
  Director director(cluster, "a follower gets entries that its snapshot covers");
  int tries = 0;
  director.Retry([&] {
    // A leader with small batches needs some answers. Later tries lose them only near the snapshot.
    const int64_t first_unanswered = ++tries <= 4 ? 0 : 19;
    const int64_t wanted = tries <= 4 ? 25 : 19;  // the follower's service makes a snapshot at 19
    cluster.StartOver();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int follower = cluster.After(kLeader);
    const int third = cluster.After(kLeader, 2);
    if (cluster.AwaitOneLeader() == third) director.Depose(third, follower);
    director.Elect(kLeader, {third});
    director.KeepSignsOfLife(kLeader, follower);
    director.Follow(kLeader, {follower, third}, [=](const Call& call) -> std::optional<Fate> {
      const bool answer = IsBetween(call, kLeader, follower) && IsReply(call, kAppendEntries);
      if (answer && ReadAppendRequest(call).last_index() >= first_unanswered) return Fate::kLose;
      return std::nullopt;
    });
    if (!CommitUpTo(director, kLeader, 25)) return false;
    if (!director.TryAwaitApplied(wanted, 3, absl::Seconds(3))) return false;
    SleepMillis(250);  // the leader sends the old entries once more
    CheckCatchesUp(cluster, director);
    return true;
  });
  director.MaybeRestartAll();
  cluster.CheckCompaction();
}

}  // namespace
}  // namespace tests
