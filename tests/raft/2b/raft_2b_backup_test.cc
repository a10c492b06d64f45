// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: a new leader finds the end of a follower's matching entries in few steps. Section 5.3.

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

using labrpc::Call;

// Five servers, whose logs are the same at first. The test prepares the follower's log.
class Backup {
 public:
  Backup(Cluster& cluster, Director& director) : cluster_(cluster), director_(director) {
    cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 5, .retry = true});
    cluster.CheckUsesNextIndex();
    first_leader = cluster.AwaitOneLeader();
    follower = cluster.After(first_leader);
    leader = cluster.After(first_leader, 2);
    voters = {cluster.After(first_leader, 3), cluster.After(first_leader, 4)};
  }

  // Gives many commands to a leader, and waits until `followers` have them. Returns false if it fails.
  bool GiveMany(int to, const std::vector<int>& followers) {
    std::optional<Director::Taken> last;
    for (int i = 0; i < raft_rules::kFastBackup.count(1); ++i) last = director_.Give(to);
    const auto has_them = [&](int server) {
      return director_.HasAcknowledged(server, to, last->term, last->index);
    };
    return last.has_value() &&
           director_.TryAwait([&] { return std::ranges::all_of(followers, has_them); },
                              absl::Seconds(5), "a follower acknowledged its leader's entries");
  }

  // The leader gets many entries that the follower lacks, and must then repair the follower's log.
  // `fact` and `remedy` go into the failure. Returns false if a leader lost its term meanwhile.
  bool CheckIsFast(const std::string& fact, const std::string& remedy) {
    const int64_t most = raft_rules::kFastBackup.count();  // reordered messages cause a few
    // The follower's elections could overtake the leader's term. Pre-votes prevent that.
    if (!director_.has_pre_votes()) cluster_.Pause(follower);
    const auto last = LeadWithLongLog();
    cluster_.Resume(follower);
    if (!last.has_value()) return false;

    const size_t from = director_.sent().size();
    director_.Follow(leader, {follower, voters[0], voters[1]});
    const bool has_caught_up = director_.TryAwait(
        [&] { return director_.HasAcknowledged(follower, leader, last->term, last->index); },
        absl::Seconds(10), "a new leader sent a follower the entries that it lacked");
    const int refusals = CountRefusals(from, *last);
    if (refusals <= most) return has_caught_up;
    cluster_.Accuse(
        follower, raft_rules::kFastBackup,
        absl::StrFormat(
            "n%d rejected n%d's requests %d times, each time with an earlier prevLogIndex",
            follower, leader, refusals),
        {.advice = absl::StrFormat("Expected at most %d. %s", most, fact),
         .citation = absl::StrCat(remedy, " (section 5.3).")});
  }

  int first_leader = 0;
  int follower = 0;
  int leader = 0;
  std::vector<int> voters;

 private:
  // Returns the leader's last entry, or nothing if it lost its term.
  std::optional<Director::Taken> LeadWithLongLog() {
    director_.Elect(leader, voters);
    if (!GiveMany(leader, voters)) return std::nullopt;
    // The leader is elected once more, so it begins at the end of its log again.
    director_.Depose(leader, voters[0]);
    director_.Elect(leader, voters);
    return director_.Give(leader);
  }

  // Counts only refusals that move prevLogIndex back. Reordered entries are refused, too.
  int CountRefusals(size_t from, const Director::Taken& last) const {
    int refusals = 0;
    int64_t earliest = last.index + 1;
    for (const Call& call : std::span(director_.sent()).subspan(from)) {
      if (!IsBetween(call, leader, follower) || !IsReply(call, kAppendEntries)) continue;
      const int64_t previous = ReadAppendRequest(call).prev_log_index;
      const AppendReply reply = ReadAppendReply(call);
      if (reply.success || reply.term != last.term || previous >= earliest) continue;
      earliest = previous;
      ++refusals;
    }
    return refusals;
  }

  Cluster& cluster_;
  Director& director_;
};

LAB_TEST(Raft2B, BackupOverShortLog, 1, "Fast backup to the end of a short log") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a follower's log is far too short");
  director.Retry([&] {
    return Backup(cluster, director)
        .CheckIsFast("The follower's log is too short to have that index.",
                     "A rejection can tell the leader where the log ends");
  });
}

LAB_TEST(Raft2B, BackupWithinTerm, 2, "Fast backup over a term that both logs have") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a follower has many more entries of a term than its leader");
  director.Retry([&] {
    Backup backup(cluster, director);
    director.Follow(backup.first_leader, {backup.follower});
    return backup.GiveMany(backup.first_leader, {backup.follower}) &&
           backup.CheckIsFast(
               "Both logs have entries of the conflicting term, but the follower has many more.",
               "The leader can skip back to the last entry of that term in its own log in one "
               "step");
  });
}

LAB_TEST(Raft2B, BackupOverLostTerm, 1, "Fast backup over a term that the leader lacks") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster, "a follower has many entries of a term that its leader lacks");
  director.Retry([&] {
    Backup backup(cluster, director);
    // The follower wins an election, but none of its entries arrives, not even a no-op.
    director.Follow(backup.follower, backup.voters, [](const Call& call) {
      return call.method == kAppendEntries ? std::optional(Fate::kLose) : std::nullopt;
    });
    const auto leads = [&] {
      director.AwaitNews();
      return cluster.GetState(backup.follower)->is_leader;
    };
    director.AwaitVotes(backup.follower, backup.voters, leads,
                        absl::StrFormat("n%d was elected", backup.follower));
    return backup.GiveMany(backup.follower, {}) &&
           backup.CheckIsFast(
               "The follower has many entries of a term that the leader's log lacks.",
               "A rejection can tell the leader where that term begins");
  });
}

}  // namespace
}  // namespace tests
