// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2D: a leader and a follower with different snapshots. Section 7, Figure 13.

#include <vector>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

using labrpc::Call;

// Commits entries up to `index` on at least two servers, which also make their snapshots. Returns
// false if the leader has lost its term.
bool CommitUpTo(Cluster& cluster, Director& director, int leader, int64_t index) {
  while (true) {
    const auto taken = director.Give(leader);
    if (!taken.has_value()) return false;
    if (taken->index < index) continue;
    return director.TryAwait([&] { return cluster.CountApplied(taken->index) >= 2; },
                             absl::Seconds(3));
  }
}

// All servers must apply one more command. Further commands could cause a newer snapshot, which
// would give the leader another chance.
void CheckCatchesUp(Cluster& cluster, Director& director) {
  director.Heal();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = false});
}

// The late reply is a refusal, because the follower is several terms ahead.
LAB_TEST(Raft2D, LateInstallReply, 3, "An old reply to a snapshot is ignored") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster);
  director.Retry([&] {
    cluster.StartOver();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    const int third = cluster.After(leader, 2);
    director.KeepSignsOfLife(leader, follower);
    director.LetStandEarly(follower, leader);
    director.Follow(leader, {third});
    if (!CommitUpTo(cluster, director, leader, 12)) return false;
    SleepMillis(1000);  // the follower, which hears nothing, begins elections

    director.Follow(leader, {third}, [=](const Call& call) -> std::optional<Fate> {
      if (!IsBetween(call, leader, follower) || call.method != kInstallSnapshot)
        return std::nullopt;
      return IsRequest(call) ? Fate::kDeliver : Fate::kHold;
    });
    const auto refusal = [=](const Call& call) {
      return IsBetween(call, leader, follower) && IsReply(call, kInstallSnapshot) &&
             ReadReplyTerm(call) > ReadInstallRequest(call).term;
    };
    if (!director.TryAwait([&] { return director.FindHeld(refusal).has_value(); },
                           absl::Seconds(5))) {
      return false;
    }
    const Call late = *director.FindHeld(refusal);
    director.Depose(leader, follower);
    const int64_t term = director.Elect(leader, {third});
    if (term < ReadReplyTerm(late)) return false;
    director.Deliver(late);
    const auto state = cluster.GetState(leader);
    if (!state.has_value() || !state->is_leader) return false;
    CheckCatchesUp(cluster, director);
    return true;
  });
}

// Leaves the leader with a snapshot that the follower needs, while the follower is in a newer term.
// Returns false if the leader has lost its term.
bool CompactWithout(Cluster& cluster, Director& director, int leader, int follower) {
  director.KeepSignsOfLife(leader, follower);
  return director.LetOvertake(follower, leader) && CommitUpTo(cluster, director, leader, 12);
}

LAB_TEST(Raft2D, RefusalDeposesLeader, 1, "A leader adopts a newer term in a reply to a snapshot") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster);
  director.Retry([&] {
    cluster.StartOver();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    return CompactWithout(cluster, director, leader, follower) &&
           director.CheckRefusalDeposes(leader, follower, kInstallSnapshot);
  });
}

LAB_TEST(Raft2D, OldSnapshotsDelayNobody, 1, "A snapshot of an old term does not reset the timer") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster);
  director.Retry([&] {
    cluster.StartOver();
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
    const int leader = cluster.AwaitOneLeader();
    const int follower = cluster.After(leader);
    if (!CompactWithout(cluster, director, leader, follower)) return false;
    const auto installs = [=](const Call& call) {
      return IsBetween(call, leader, follower) && IsRequest(call, kInstallSnapshot);
    };
    if (!director.TryAwait([&] { return director.LastSent(installs) != nullptr; },
                           absl::Seconds(3))) {
      return false;
    }
    const Call snapshot = *director.LastSent(installs);
    const int64_t term = cluster.GetState(follower)->term;
    if (ReadInstallRequest(snapshot).term >= term) return false;
    if (director.StandsDespite(snapshot)) return true;
    cluster.Fail(sim::Verdict::kLiveness,
                 absl::StrFormat("n%d has heard of no leader of its term %d for 5 s, but did not "
                                 "stand for election. It only got snapshots of n%d in the old term "
                                 "%d. Refuse them, and do not reset the election timer (Figure 13, "
                                 "rule 1)",
                                 follower, term, leader, ReadInstallRequest(snapshot).term));
  });
}

LAB_TEST(Raft2D, TwoSnapshotsAtOnce, 3, "The newer of two snapshots wins") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster);
  for (int round = 0; round < 6; ++round) {
    director.Retry([&] {
      cluster.StartOver();
      cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
      const int leader = cluster.AwaitOneLeader();
      const int follower = cluster.After(leader);
      const int third = cluster.After(leader, 2);
      director.KeepSignsOfLife(leader, follower);
      // Two snapshots for the follower are held: one through index 9 and one through index 19.
      std::vector<Call> snapshots;
      for (const int64_t index : {int64_t{12}, int64_t{22}}) {
        director.Follow(leader, {third});
        if (!CommitUpTo(cluster, director, leader, index)) return false;
        director.Follow(leader, {third}, [=](const Call& call) -> std::optional<Fate> {
          if (!IsBetween(call, leader, follower) || call.method != kInstallSnapshot) {
            return std::nullopt;
          }
          return IsRequest(call) ? Fate::kHold : Fate::kDeliver;
        });
        const auto covers = [=](const Call& call) {
          return IsRequest(call, kInstallSnapshot) &&
                 ReadInstallRequest(call).last_included_index > index - 10;
        };
        if (!director.TryAwait([&] { return director.FindHeld(covers).has_value(); },
                               absl::Seconds(3))) {
          return false;
        }
        snapshots.push_back(*director.FindHeld(covers));
      }
      cluster.Pause(follower);
      for (const Call& snapshot : snapshots) director.Deliver(snapshot);
      cluster.Resume(follower);
      SleepMillis(20);
      CheckCatchesUp(cluster, director);
      return true;
    });
  }
}

// The follower's service has made a snapshot. Its Raft gets this snapshot at the same moment as a
// newer one from the leader.
LAB_TEST(Raft2D, SnapshotsMeet, 2, "A snapshot of the service meets a newer one") {
  Cluster cluster(world, {.servers = 3, .snapshots = true});
  Director director(cluster);
  for (int round = 0; round < 10; ++round) {
    director.Retry([&] {
      cluster.StartOver();
      const int leader = cluster.AwaitOneLeader();
      const int follower = cluster.After(leader);
      const int third = cluster.After(leader, 2);
      director.KeepSignsOfLife(leader, follower);
      cluster.PauseAtSnapshot(follower);
      if (!CommitUpTo(cluster, director, leader, 10)) return false;
      if (!director.TryAwait([&] { return cluster.paused(follower); }, absl::Seconds(1))) {
        return false;
      }
      director.Follow(leader, {third}, [=](const Call& call) -> std::optional<Fate> {
        if (!IsBetween(call, leader, follower) || !IsRequest(call, kInstallSnapshot)) {
          return std::nullopt;
        }
        return Fate::kHold;
      });
      if (!CommitUpTo(cluster, director, leader, 22)) return false;
      const auto installs = [](const Call& call) { return IsRequest(call, kInstallSnapshot); };
      if (!director.TryAwait([&] { return director.FindHeld(installs).has_value(); },
                             absl::Seconds(3))) {
        return false;
      }
      director.Deliver(*director.FindHeld(installs));
      cluster.Resume(follower);
      SleepMillis(20);
      CheckCatchesUp(cluster, director);
      return true;
    });
  }
}

// Each service decides when to make a snapshot. Here the follower has made one. The leader has its
// whole log, and does not know how far the follower is.
LAB_TEST(Raft2D, EntriesBeforeTheSnapshot, 3, "Entries from before the snapshot") {
  constexpr int kLeader = 0;
  Cluster cluster(world, {.servers = 3, .snapshots = true, .never_snapshots = kLeader});
  Director director(cluster);
  int tries = 0;
  director.Retry([&] {
    // A leader with small batches needs some answers. Later tries lose them only near the snapshot.
    const int64_t first_unanswered = ++tries <= 4 ? 0 : 18;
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
    if (!CommitUpTo(cluster, director, kLeader, 25)) return false;
    if (!director.TryAwait([&] { return cluster.CountApplied(25) == 3; }, absl::Seconds(3))) {
      return false;
    }
    CheckCatchesUp(cluster, director);
    return true;
  });
}

}  // namespace
}  // namespace tests
