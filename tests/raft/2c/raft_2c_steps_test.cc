// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2C: checks of the page's first step. They give no points. No server restarts, and a test cannot
// decode a save. But if two states differ in one field and their saves do not, that field is not saved.

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"
#include "tests/raft/support/step_failure.h"

namespace tests {
namespace {

using labrpc::Call;

// `states` names two states whose saves these are, and `field` is their only difference.
void CheckSavesDiffer(Cluster& cluster, const std::string& one, const std::string& other,
                      const sim::Rule& rule, const std::string& states, const std::string& field) {
  if (one != other) return;
  FailStep(cluster, rule,
           absl::StrFormat("the disk has the same bytes %s, so %s was not saved", states, field),
           raft_guesses::kStepSave.Text());
}

LAB_TEST(Step2C, SavesBeforeSending, 0, "Servers save their terms, votes and entries") {
  sim::Enforce(raft_rules::kSaveTerm);
  sim::Enforce(raft_rules::kSaveVote);
  sim::Enforce(raft_rules::kSaveEntries);
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  cluster.CheckSomethingIsSaved();
  // Now a majority needs the leader's own copy.
  const int leader = cluster.AwaitOneLeader();
  cluster.Disconnect(cluster.After(leader));
  const std::string before = world.disk(leader).state;
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});
  CheckSavesDiffer(cluster, before, world.disk(leader).state, raft_rules::kSaveEntries,
                   absl::StrFormat("on n%d before and after a commit", leader), "the new entry");
}

LAB_TEST(Step2C, SavesNewTerm, 0, "A server saves a term in which it has not voted") {
  sim::Enforce(raft_rules::kSaveTerm);
  Cluster cluster(world, {.servers = 3});
  const int old_leader = cluster.AwaitOneLeader();
  cluster.Disconnect(old_leader);
  cluster.AwaitOneLeader();
  const std::string before = world.disk(old_leader).state;
  const int64_t old_term = cluster.GetState(old_leader)->term;
  cluster.Connect(old_leader);
  SleepMillis(1000);  // it answers the new leader's heartbeats
  if (cluster.GetState(old_leader)->term == old_term) return;
  CheckSavesDiffer(cluster, before, world.disk(old_leader).state, raft_rules::kSaveTerm,
                   absl::StrFormat("on n%d in term %d and in a later term", old_leader, old_term),
                   "the new term");
}

// n0 and n1 stand for election again and again. In one term, n2 votes for n0 and n3 votes for n1.
LAB_TEST(Step2C, SavesTermAndVote, 0, "A save contains the term and the vote") {
  constexpr int64_t kTerm = 3;  // the voters begin one term of their own when they resume
  Cluster cluster(world, {.servers = 4});
  Director director(cluster);
  for (const int voter : {2, 3}) cluster.Pause(voter);
  // The save at each request or vote, by server and term.
  std::map<std::pair<int, int64_t>, std::string> saves;
  director.SetRule([&](const Call& call) {
    if (call.method != kRequestVote) return Fate::kLose;
    const int64_t term = ReadVoteRequest(call).term;
    const int sender = IsRequest(call) ? call.from : call.to;
    if (IsRequest(call) || ReadVoteReply(call).vote_granted)
      saves.try_emplace({sender, term}, world.disk(sender).state);
    const bool is_for_voter = IsRequest(call) && term == kTerm && call.to == call.from + 2;
    return is_for_voter ? Fate::kHold : Fate::kLose;
  });
  const auto have_stood = [&] { return saves.contains({0, kTerm}) && saves.contains({1, kTerm}); };
  // With PreVote, they stay in their terms.
  if (director.TryAwait(have_stood, kTerm * raft_rules::kTimerRuns.time())) {
    CheckSavesDiffer(cluster, saves[{0, kTerm - 1}], saves[{0, kTerm}], raft_rules::kSaveTerm,
                     "on the candidate n0 in two terms", "the term");
    for (const int voter : {2, 3}) cluster.Resume(voter);
    while (const auto request = director.FindHeld([](const Call& /*call*/) { return true; }))
      director.Deliver(*request);
  }
  director.LoseAll();
  if (!saves.contains({2, kTerm}) || !saves.contains({3, kTerm})) return;
  CheckSavesDiffer(cluster, saves[{2, kTerm}], saves[{3, kTerm}], raft_rules::kSaveVote,
                   "on n2 and n3 after their votes for different candidates", "the vote");
}

}  // namespace
}  // namespace tests
