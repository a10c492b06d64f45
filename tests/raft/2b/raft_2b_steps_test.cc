// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: checks of the page's steps. They give no points, and need none of the later steps. A free
// election is unsafe until voters compare logs, so they keep their first leader or choose the next one.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/step_failure.h"

namespace tests {
namespace {

using labrpc::Call;

int AwaitLastingLeader(Cluster& cluster) {
  cluster.AwaitOneLeader();
  SleepMillis(1000);  // a late candidate may still disturb the first election
  return cluster.AwaitOneLeader();
}

sim::EventMark LastStartOn(int server) {
  return {.node = server, .on = sim::EventMark::On::kRequest, .method = "Start"};
}

// Gives the leader a command, which it must accept.
Director::Taken AppendAt(Cluster& cluster, Director& director, int leader) {
  const std::optional<Director::Taken> entry = director.Give(leader);
  if (entry.has_value()) return *entry;
  if (!cluster.Leads(leader)) {
    cluster.Accuse(
        leader, raft_rules::kLeaderStays,
        absl::StrFormat("n%d is no longer the leader, though it can reach a majority", leader));
  }
  FailStep(cluster, raft_rules::kStartAppends,
           absl::StrFormat("n%d claims to be leader, but its Start() returned is_leader = false",
                           leader),
           raft_guesses::kStepStart.Text(), {LastStartOn(leader)});
}

// Waits until the follower has accepted the entry, and returns the last request that carried it.
Call AwaitAccepted(Cluster& cluster, Director& director, int leader, int follower,
                   const Director::Taken& entry) {
  const sim::Rule& rule = raft_rules::kAgreement;
  const bool is_accepted = director.TryAwaitAcknowledged(follower, leader, entry, rule.time(1));
  const Call* const request = director.LastSent([&](const Call& call) {
    if (!IsRequest(call, kAppendEntries) || !IsBetween(call, leader, follower)) return false;
    const AppendRequest args = ReadAppendRequest(call);
    return args.prev_log_index < entry.index && entry.index <= args.last_index();
  });
  if (request == nullptr) {
    FailStep(
        cluster, rule,
        absl::StrFormat(
            "n%d accepted a command at index %d, but no AppendEntries carried that index to n%d",
            leader, entry.index, follower),
        raft_guesses::kStepSend.Text());
  }
  if (is_accepted) return *request;
  FailStep(cluster, rule,
           absl::StrFormat("n%d sent index %d to n%d, which did not accept it within %s", leader,
                           entry.index, follower, rule.Shown(1)),
           raft_guesses::kStepAccept.Text());
}

LAB_TEST(Step2B, StartAppends, 0, "Only a leader accepts commands, at consecutive indices") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  const int64_t first = AppendAt(cluster, director, leader).index;
  const int64_t second = AppendAt(cluster, director, leader).index;
  if (first < 1 || second != first + 1) {
    FailStep(cluster, raft_rules::kStartAppends,
             absl::StrFormat("Start() on n%d returned indices %d and %d for its first two commands",
                             leader, first, second),
             raft_guesses::kStepStart.Text(), {LastStartOn(leader)});
  }
  cluster.Start(cluster.After(leader), cluster.NewCommand());  // fails if the follower accepts it
}

LAB_TEST(Step2B, SendsEntries, 0, "A leader sends a new entry to each follower") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  const Director::Taken entry = AppendAt(cluster, director, leader);
  AwaitAccepted(cluster, director, leader, cluster.After(leader), entry);
  AwaitAccepted(cluster, director, leader, cluster.After(leader, 2), entry);
}

LAB_TEST(Step2B, AdvancesNextIndex, 0, "A leader stops sending an entry that a follower has") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  const int follower = cluster.After(leader);
  for (int i = 0; i < raft_rules::kBytes.count(1); ++i) {
    const Director::Taken entry = AppendAt(cluster, director, leader);
    const Call request = AwaitAccepted(cluster, director, leader, follower, entry);
    const bool omits_old_entries = i > 0 && ReadAppendRequest(request).prev_log_index > 0;
    if (omits_old_entries) return;
    SleepMillis(50);
  }
  FailStep(
      cluster, raft_rules::kUsesNextIndex,
      absl::StrFormat("n%d accepted %d commands one by one, but n%d sent its whole log each time",
                      follower, raft_rules::kBytes.count(1), leader),
      raft_guesses::kStepSend.Text());
}

LAB_TEST(Step2B, LateReplies, 0, "Several replies for the same entry count once") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  const int follower = cluster.After(leader);
  const auto is_its_reply = [=](const Call& call) {
    return IsReply(call, kAppendEntries) && call.to == follower;
  };
  director.SetRule(
      [=](const Call& call) { return is_its_reply(call) ? Fate::kHold : Fate::kDeliver; });
  const int64_t term = AppendAt(cluster, director, leader).term;
  SleepMillis(500);  // the leader sends the entry again
  director.SetRule({});
  while (const std::optional<Call> reply = director.FindHeld(is_its_reply))
    director.Deliver(*reply);
  SleepMillis(500);
  if (cluster.GetState(follower)->term != term) Skip("a new term began while replies were held");
  AwaitAccepted(cluster, director, leader, follower, AppendAt(cluster, director, leader));
}

LAB_TEST(Step2B, LeaderApplies, 0, "A leader commits and applies its entries") {
  sim::Enforce(raft_rules::kApplyTerm);
  Cluster cluster(world, {.servers = 3});
  for (int i = 0; i < 3; ++i) cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1});
  const int64_t term = cluster.GetState(cluster.AwaitOneLeader())->term;
  const int64_t index = cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1});
  if (cluster.CheckTerms() == term) cluster.CheckAppliedTerms(index, term);
}

LAB_TEST(Step2B, SendsWithoutLock, 0, "The service calls Raft while the applier waits for it") {
  Cluster cluster(world, {.servers = 3, .service_asks = true});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  int64_t last = 0;
  for (int i = 0; i < 25; ++i) last = AppendAt(cluster, director, leader).index;
  cluster.AwaitApplied(last, /*servers=*/1);
}

LAB_TEST(Step2B, NeedsMajority, 0, "Three of five servers commit an entry, and two do not") {
  Cluster cluster(world, {.servers = 5});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  // Unlike a disconnected server, a paused server begins no election.
  cluster.Pause(cluster.After(leader));
  cluster.Pause(cluster.After(leader, 2));
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 1});
  cluster.Pause(cluster.After(leader, 3));
  const int64_t index = AppendAt(cluster, director, leader).index;
  SleepMillis(300);
  cluster.CheckNothingAppliedFrom(index, "only two of five servers can have that entry");
}

LAB_TEST(Step2B, ReplyForItsRequest, 0, "A reply commits no entry that its request lacked") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  const auto is_reply = [](const Call& call) { return IsReply(call, kAppendEntries); };
  director.SetRule([=](const Call& call) { return is_reply(call) ? Fate::kHold : Fate::kDeliver; });
  AppendAt(cluster, director, leader);
  director.TryAwait([&] { return director.FindHeld(is_reply).has_value(); }, absl::Seconds(1));
  director.SetRule([](const Call& /*call*/) { return Fate::kLose; });
  const int64_t unsent = AppendAt(cluster, director, leader).index;
  while (const std::optional<Call> reply = director.FindHeld(is_reply)) director.Deliver(*reply);
  SleepMillis(50);
  cluster.CheckNothingAppliedFrom(unsent, "no follower has received that entry");
}

LAB_TEST(Step2B, LateRequest, 0, "A copy of an old request changes nothing") {
  Cluster cluster(world, {.servers = 3});
  Director director(cluster);
  const int leader = AwaitLastingLeader(cluster);
  const Director::Taken first = AppendAt(cluster, director, leader);
  const Call request = AwaitAccepted(cluster, director, leader, cluster.After(leader), first);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3});
  cluster.network().Repeat(request);
  SleepMillis(20);
  // The oracles notice if the follower has lost the second entry, or has the first one twice.
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3});
}

// The first leader keeps `stale` entries to itself, and two later leaders commit `missed` others in their
// place. The second of them must find out where the logs part. Each leader has all committed entries.
void CheckRepair(sim::World& world, int stale, int missed) {
  sim::Enforce(raft_rules::kPreviousEntry);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower's log conflicts with that of a new leader");
  const int first = AwaitLastingLeader(cluster);
  const int second = cluster.After(first);
  const int third = cluster.After(first, 2);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3});
  director.LoseAll();
  for (int i = 0; i < stale; ++i) director.Give(first);

  director.Elect(second, {third});
  Director::Taken entry;
  for (int i = 0; i < missed; ++i) entry = AppendAt(cluster, director, second);
  AwaitAccepted(cluster, director, second, third, entry);
  // Until step 5, the next leader would commit these entries itself, by counting replicas.
  director.TryAwaitApplied(entry.index, /*servers=*/2, raft_rules::kAgreement.time(1));
  director.Depose(second, third);  // a leader may ignore a RequestVote
  cluster.Disconnect(first);
  const int64_t term = director.Elect(third, {second});
  const Call* const request = director.LastSent([&](const Call& call) {
    const bool is_for_first = IsRequest(call, kAppendEntries) && IsBetween(call, third, first);
    return is_for_first && ReadAppendRequest(call).term == term;
  });
  if (request != nullptr && ReadAppendRequest(*request).prev_log_index == 0) {
    FailStep(cluster, raft_rules::kUsesNextIndex,
             absl::StrFormat("the new leader n%d has %d entries, and sends them to n%d from the "
                             "first one on, without any rejection",
                             third, entry.index, first),
             raft_guesses::kStepNewLeader.Text());
  }

  cluster.Connect(first);
  director.Elect(third, {first, second});
  cluster.AwaitApplied(AppendAt(cluster, director, third).index, /*servers=*/3);
}

LAB_TEST(Step2B, RepairsShortLog, 0, "A follower lacks entries, and has a conflicting one") {
  CheckRepair(world, /*stale=*/1, /*missed=*/4);
}

LAB_TEST(Step2B, RepairsLongLog, 0, "A follower has many conflicting entries") {
  CheckRepair(world, /*stale=*/6, /*missed=*/2);
}

// The request as the skeleton has it.
namespace given {
struct LogEntry {
  int64_t term = 0;
  std::string command;
};
BOOST_DESCRIBE_STRUCT(LogEntry, (), (term, command))

struct AppendEntriesArgs {
  int64_t term = 0;
  int leader_id = -1;
  int64_t prev_log_index = 0;
  int64_t prev_log_term = 0;
  std::vector<LogEntry> entries;
  int64_t leader_commit = 0;
};
BOOST_DESCRIBE_STRUCT(AppendEntriesArgs, (),
                      (term, leader_id, prev_log_index, prev_log_term, entries, leader_commit))
}  // namespace given

// A leader that always sends the rest of its log never shows this mistake. So, unlike any graded test, this
// check makes up a message: a heartbeat that Figure 2 allows the leader to send.
LAB_TEST(Step2B, EarlyHeartbeat, 0, "A heartbeat commits no entry after its prevLogIndex") {
  sim::Enforce(raft_rules::kFollowerCommit);
  Cluster cluster(world, {.servers = 3});
  Director director(cluster, "a follower's log conflicts with that of a new leader");
  const int first = AwaitLastingLeader(cluster);
  const int second = cluster.After(first);
  const int third = cluster.After(first, 2);
  const Director::Taken common = AppendAt(cluster, director, first);
  cluster.AwaitApplied(common.index, /*servers=*/3);
  director.LoseAll();
  director.Give(first);

  director.Elect(second, {third});
  const Director::Taken rival = AppendAt(cluster, director, second);
  const bool is_committed =
      director.TryAwaitApplied(rival.index, /*servers=*/2, raft_rules::kAgreement.time(1));
  const Call* const request = director.LastSent([&](const Call& call) {
    return IsRequest(call, kAppendEntries) && IsBetween(call, second, first);
  });
  if (!is_committed || request == nullptr) Skip("the new leader did not commit its entry in time");
  const auto sent = labgob::Decode<given::AppendEntriesArgs>(request->args);
  if (!sent.ok() || labgob::Encode(*sent) != request->args)
    Skip("the check cannot fill in the fields that this Raft has added to AppendEntries");

  Call heartbeat = *request;
  heartbeat.args = labgob::Encode(given::AppendEntriesArgs{.term = rival.term,
                                                           .leader_id = second,
                                                           .prev_log_index = common.index,
                                                           .prev_log_term = common.term,
                                                           .entries = {},
                                                           .leader_commit = rival.index});
  cluster.network().Repeat(heartbeat);
  SleepMillis(200);  // the oracles notice if the first leader applies its own entry
}

}  // namespace
}  // namespace tests
