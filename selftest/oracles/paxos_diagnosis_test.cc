// Part of Raftlab, under the MIT License (see LICENSE).
//
// The diagnoses of lab P, on made-up calls between three servers.

#include <cstdint>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/paxos/diagnosis/log_diagnosis.h"
#include "tests/paxos/diagnosis/slot_diagnosis.h"
#include "tests/paxos/rules.h"

namespace tests::paxos_diagnosis {
namespace {

using paxos::AcceptLogArgs;
using paxos::AcceptLogReply;
using testing::HasSubstr;
using State = labrpc::Call::State;

constexpr Ballot kLow{1, 0};
constexpr Ballot kHigh{9, 2};

class PaxosDiagnosis : public testing::Test {
 protected:
  // Makes a call, which gets as far as `last`. Each call takes 100 ms.
  template <class Args, class Reply>
  void Call(int from, int to, const char* method, const Args& args, const Reply& reply,
            State last = State::kReplied) {
    labrpc::Call call{.id = ++ids_,
                      .from = from,
                      .to = to,
                      .method = method,
                      .args = labgob::Encode(args),
                      .reply = labgob::Encode(reply),
                      .sent_at = view_.now,
                      .from_incarnation = lives_[from],
                      .to_incarnation = lives_[to]};
    for (const State state :
         {State::kRequestSent, State::kHandling, State::kReplySent, State::kReplied}) {
      call.state = state;
      if (state <= last) transcript_.Moved(call, view_.now);
    }
    view_.now += pace_;
  }
  void Prepare(int to, Ballot ballot, bool ok, Ballot promised, State last = State::kReplied) {
    Call(ballot.server, to, "Paxos.Prepare", paxos::PrepareArgs{1, ballot},
         paxos::PrepareReply{ok, promised}, last);
  }
  void Accept(int to, Ballot ballot, bool ok, Ballot promised, State last = State::kReplied) {
    Call(ballot.server, to, "Paxos.Accept", paxos::AcceptArgs{1, {ballot, "x"}},
         paxos::AcceptReply{ok, promised}, last);
  }
  void Learn(int from, int to, State last, const std::vector<int64_t>& done = {}) {
    Call(from, to, "Paxos.Learn", paxos::LearnArgs{1, "x", done}, paxos::LearnReply{}, last);
  }
  void PrepareLog(int to, Ballot ballot, const paxos::PrepareLogReply& reply, int64_t first = 1) {
    Call(ballot.server, to, "PaxosLog.Prepare", paxos::PrepareLogArgs{ballot, first}, reply);
  }
  // n0 sends this Accept to both others, again and again.
  void Lead(const AcceptLogArgs& args, int64_t through, int times = 20) {
    for (int i = 0; i < 2 * times; ++i) {
      Call(0, 1 + i % 2, "PaxosLog.Accept", args, AcceptLogReply{true, args.ballot, through});
    }
  }
  void Wait() { view_.now += 10 * kOverdue; }

  std::string Blocked(int waiter = 0) { return FindBlockedDecision(view_, slot_, waiter).step; }
  std::string Broken(const sim::Rule& rule, int node) {
    return StepOf(FindSlotStep(view_, slot_, &rule, node));
  }
  std::string BlockedLog(const sim::Rule* rule = nullptr) {
    return StepOf(FindBlockedLog(view_, log_, rule));
  }
  std::string BrokenLog(const sim::Rule& rule, int node) {
    return StepOf(FindLogStep(view_, &rule, node, 1));
  }
  static std::string StepOf(const Found& found) { return found.has_value() ? found->step : ""; }

  Transcript transcript_{100};
  uint64_t ids_ = 0;
  Nanos pace_ = kOverdue / 10;
  int lives_[3] = {1, 1, 1};
  View view_{.transcript = transcript_,
             .servers = {0, 3},
             .runs = [](int) { return true; },
             .link = [](int, int) { return true; },
             .life = [this](int node) { return lives_[node]; }};
  SlotView slot_{.slot = 1, .started = {0}, .done = {0, 0, 0}};
  LogView log_{.applied = {{0, 0}, {1, 0}, {2, 0}}};
};

TEST_F(PaxosDiagnosis, FollowsASlotFromStartToTheService) {
  EXPECT_THAT(Blocked(), HasSubstr("Start() on n0"));
  Prepare(1, kLow, true, kLow);
  Wait();
  EXPECT_THAT(Blocked(), HasSubstr("from phase 1 to phase 2 on n0"));
  Accept(1, kLow, true, kLow);
  EXPECT_THAT(Blocked(), HasSubstr("end of phase 2 on n0"));
  slot_.decided = {0};
  EXPECT_THAT(Blocked(1), HasSubstr("Learn to each other server"));
  Learn(0, 1, State::kRequestSent);
  EXPECT_THAT(Blocked(1), HasSubstr("repeat a lost Learn"));
  Learn(0, 1, State::kReplied);
  EXPECT_THAT(Blocked(1), HasSubstr("to the service on n1"));
}

TEST_F(PaxosDiagnosis, ExplainsRefusals) {
  Prepare(1, kLow, false, kHigh);
  Wait();
  EXPECT_THAT(Blocked(), HasSubstr("proposer's loop on n0"));
  Prepare(1, {2, 0}, false, kHigh);
  EXPECT_THAT(Blocked(), HasSubstr("handling of a refusal on n0"));
  Prepare(1, {10, 0}, false, kHigh);
  EXPECT_THAT(Blocked(), HasSubstr("handler of Prepare on n1"));
  Prepare(2, {10, 0}, false, kHigh, State::kHandling);
  Wait();
  EXPECT_THAT(Blocked(), HasSubstr("Paxos.Prepare on n2, and the lock"));
}

TEST_F(PaxosDiagnosis, FindsADuel) {
  for (int round = 1; round < 9; ++round) {
    const Ballot ballot{round, round % 2};
    Prepare(2, ballot, true, ballot);
    Accept(2, ballot, false, {round + 1, 1 - ballot.server});
  }
  EXPECT_THAT(Blocked(), HasSubstr("pause"));
}

TEST_F(PaxosDiagnosis, TellsAWrongHandlerFromALostMemory) {
  Prepare(1, kHigh, true, kHigh);
  Accept(1, kLow, true, kLow, State::kReplySent);
  EXPECT_THAT(Broken(paxos_rules::kKeepPromise, 1), HasSubstr("handler of Accept on n1"));
  ++lives_[1];
  Accept(1, kLow, true, kLow, State::kReplySent);
  EXPECT_THAT(Broken(paxos_rules::kKeepPromise, 1), HasSubstr("at boot"));
  Accept(1, kLow, true, kLow, State::kRequestSent);
  EXPECT_THAT(Broken(paxos_rules::kHighestBallot, 0), HasSubstr("choice of the value on n0"));
}

TEST_F(PaxosDiagnosis, FollowsTheNewsOfDone) {
  const std::vector<int64_t> done = {5, 5, 5};
  EXPECT_THAT(FindWrongMin(view_, done, 0, 1).step, HasSubstr("Done(), the merging"));
  Learn(1, 0, State::kHandling, done);
  Learn(0, 1, State::kRequestSent, {5, 0, 0});
  EXPECT_THAT(FindWrongMin(view_, done, 0, 1).step, HasSubstr("received list on n0"));
  Learn(0, 1, State::kRequestSent, done);
  EXPECT_THAT(FindWrongMin(view_, done, 0, 1).step, HasSubstr("as Min() computes it"));
}

TEST_F(PaxosDiagnosis, FollowsTheLogFromTheTimerToTheService) {
  Wait();
  EXPECT_THAT(BlockedLog(), HasSubstr("timer that begins phase 1"));
  PrepareLog(1, kLow, {true, kLow});
  Wait();
  EXPECT_THAT(BlockedLog(), HasSubstr("from phase 1 to phase 2 on n0"));
  Lead({kLow, {{2, "y"}}}, 0);
  EXPECT_THAT(BlockedLog(&raft_rules::kElection), HasSubstr("GetState() on n0"));
  EXPECT_THAT(BlockedLog(), HasSubstr("propose a value for each slot"));
  Lead({kLow, {{1, "x"}}}, 0);
  EXPECT_THAT(BlockedLog(), HasSubstr("storing of proposals"));
  Lead({kLow, {{1, "x"}}}, 2);
  EXPECT_THAT(BlockedLog(), HasSubstr("count of the acceptors"));
  Lead({.ballot = kLow, .chosen_through = 2}, 2);
  EXPECT_THAT(BlockedLog(), HasSubstr("wake-up"));
  log_.applied[0] = 2;
  EXPECT_THAT(BlockedLog(), HasSubstr("n1, which must take over chosen_through"));
  log_.applied[1] = log_.applied[2] = 2;
  EXPECT_EQ(BlockedLog(), "");
  Wait();
  EXPECT_THAT(BlockedLog(), HasSubstr("loop of heartbeats"));
}

TEST_F(PaxosDiagnosis, SeesThroughALoopWithoutAPause) {
  Wait();
  pace_ = 1000;
  Lead({.ballot = kLow, .forgotten = {9, "s"}, .chosen_through = 9}, 0, 200);
  EXPECT_THAT(BlockedLog(), HasSubstr("installation of a snapshot"));
}

TEST_F(PaxosDiagnosis, FindsALeaderThatFloodsOneOfFiveServers) {
  view_.servers.count = 5;
  view_.life = [](int) { return 1; };
  log_.applied[3] = log_.applied[4] = 0;
  Wait();
  pace_ = 1000;
  const AcceptLogArgs args{.ballot = kLow, .commands = {{1, "x"}}, .chosen_through = 1};
  for (int i = 0; i < 400; ++i) Call(0, 1, "PaxosLog.Accept", args, AcceptLogReply{true, kLow, 0});
  EXPECT_THAT(BlockedLog(), HasSubstr("The handler of Accept on n1"));
}

TEST_F(PaxosDiagnosis, FindsTheTimerThatDeposesALeader) {
  Lead({kLow}, 0);
  PrepareLog(1, kHigh, {true, kHigh});
  EXPECT_THAT(BlockedLog(&raft_rules::kLeaderStays), HasSubstr("timer of a follower"));
}

TEST_F(PaxosDiagnosis, ALeaderThatHasPromisedOwesNoHeartbeats) {
  Lead({kLow}, 0);
  PrepareLog(0, kHigh, {true, kHigh});
  view_.runs = [](int node) { return node != kHigh.server; };
  Wait();
  EXPECT_THAT(BlockedLog(), HasSubstr("must run after a promise"));
}

TEST_F(PaxosDiagnosis, TellsAWrongCountFromAWrongAnswer) {
  Lead({kLow}, 0, 1);
  EXPECT_THAT(BrokenLog(paxos_rules::kChosenByMajority, 0), HasSubstr("leader's count"));
  Lead({kLow}, 1, 1);
  EXPECT_THAT(BrokenLog(paxos_rules::kChosenByMajority, 0), HasSubstr("that n1 computes"));
  Lead({.ballot = kLow, .chosen_through = 1}, 0, 1);
  EXPECT_THAT(BrokenLog(raft_rules::kSameEntry, 2), HasSubstr("handler of Accept on n2"));
}

TEST_F(PaxosDiagnosis, FindsAnIgnoredSnapshot) {
  PrepareLog(1, kLow, {true, kLow, {9, "s"}});
  Call(0, 1, "PaxosLog.Accept", AcceptLogArgs{kLow, {{1, "x"}}}, false, State::kRequestSent);
  EXPECT_THAT(BrokenLog(paxos_rules::kOneValue, 0), HasSubstr("install the snapshot"));
}

TEST_F(PaxosDiagnosis, SurvivesHostileMessages) {
  Call(0, 1, "PaxosLog.Accept", std::string("junk"), 7);
  Lead({{INT64_MAX, -5}, {{INT64_MAX, "x"}, {INT64_MIN, "y"}}, {}, INT64_MAX}, INT64_MAX);
  EXPECT_THAT(BlockedLog(), HasSubstr("delivery"));
  Learn(0, 1, State::kReplied, std::vector<int64_t>(99, INT64_MAX));
  EXPECT_THAT(FindWrongMin(view_, {0, 0, 0}, 0, INT64_MAX).step, HasSubstr("Done()"));
}

TEST_F(PaxosDiagnosis, FindsThePlaceWhereADeposedLeaderGoesOn) {
  const auto propose_with_high = [this] {
    Call(0, 1, "PaxosLog.Accept", AcceptLogArgs{kHigh}, AcceptLogReply{}, State::kRequestSent);
    return BrokenLog(paxos_rules::kOwnBallot, 0);
  };
  EXPECT_THAT(propose_with_high(), HasSubstr("The ballot that n0 puts into an Accept"));
  Lead({kLow}, 0, 1);
  EXPECT_THAT(propose_with_high(), HasSubstr("The loop that sends Accept on n0"));
  pace_ = 0;
  Lead({kLow}, 0, 1);
  EXPECT_THAT(propose_with_high(), HasSubstr("The handling of a reply to Accept on n0"));
}

TEST_F(PaxosDiagnosis, FindsTheHandlerBehindAnUnsavedYes) {
  Prepare(0, kLow, true, kLow, State::kReplySent);
  EXPECT_THAT(Broken(paxos_rules::kSaveFirst, 0), HasSubstr("chooses the receivers of a Prepare"));
  Prepare(1, kLow, true, kLow, State::kReplySent);
  EXPECT_THAT(Broken(paxos_rules::kSaveFirst, 1), testing::StartsWith("The handler of Prepare"));
  Accept(2, kLow, true, kLow, State::kHandling);
  Prepare(2, kLow, true, kLow, State::kReplySent);
  EXPECT_THAT(Broken(paxos_rules::kSaveFirst, 2), testing::StartsWith("The handler of Accept"));
}

TEST_F(PaxosDiagnosis, FindsALoweredPromise) {
  PrepareLog(1, kHigh, {});
  PrepareLog(2, kLow, {.ok = true});
  EXPECT_THAT(BrokenLog(raft_rules::kNewestTerm, 2), HasSubstr("The handler of Prepare on n2"));
}

TEST_F(PaxosDiagnosis, ALeaderWithoutAcceptsHasCountedItsPromises) {
  PrepareLog(1, kLow, {.ok = true});
  Wait();
  EXPECT_THAT(BlockedLog(), HasSubstr("its count of the promises"));
  log_.claims[0].led = view_.now;
  EXPECT_THAT(BlockedLog(), HasSubstr("must start the loop that sends Accept"));
}

TEST_F(PaxosDiagnosis, APromiseMayLackASlotThatWasForgotten) {
  const auto promise = [this](const paxos::PrepareLogReply& reply) {
    Call(2, 1, "PaxosLog.Prepare", paxos::PrepareLogArgs{kHigh, 1}, reply, State::kReplySent);
    return BrokenLog(paxos_rules::kPromiseNames, 1);
  };
  EXPECT_THAT(promise({.ok = true}), testing::StartsWith("The handler of Prepare on n1"));
  EXPECT_THAT(promise({.ok = true, .accepted = {{7, {}}}}),
              testing::StartsWith("Each place where n1 forgets slots"));
}

TEST_F(PaxosDiagnosis, ASingleServerAppliesAnotherValueAfterARestart) {
  EXPECT_THAT(BrokenLog(raft_rules::kSameEntry, 0), testing::StartsWith("The leader's count"));
  lives_[0] = 2;
  EXPECT_THAT(BrokenLog(raft_rules::kSameEntry, 0), testing::StartsWith("The saved state"));
}

}  // namespace
}  // namespace tests::paxos_diagnosis
