// Part of Raftlab, under the MIT License (see LICENSE).
//
// Diagnoses of elections, of leaders that do not stay, and of broken rules.

#include "selftest/oracles/diagnosis_script.h"

namespace tests::diagnosis {
namespace {

using Elections = Script;
using raft_rules::kElection;

TEST_F(Elections, OnlyASilentRunHasWrittenNothingYet) {
  Wait(5000);
  EXPECT_THAT(Told(kElection), HasSubstr("If you have written nothing yet"));
  Call(0, 1, Rpc::kVote, raft::RequestVoteArgs{.term = 21}, raft::RequestVoteReply{},
       labrpc::Call::State::kRequestSent);
  Wait(5000);
  EXPECT_THAT(Told(kElection),
              AllOf(HasSubstr("n0 is still a candidate of term 21."),
                    Guesses(guesses::kNoCandidate), testing::Not(HasSubstr("written nothing"))));
}

TEST_F(Elections, AnUnknownTermIsNotZero) {
  Wait(5000);
  EXPECT_THAT(Told(kElection), HasSubstr("No server has sent any message. =>"));
  FailureState alone = failure_state();
  alone.servers.count = 1;
  const auto seen = [&] { return HealthOf(alone).blocked.value_or(Diagnosis()).seen; };
  EXPECT_THAT(seen(), testing::ElementsAre(HasSubstr("its term is unknown")));
  EXPECT_THAT(HealthOf(alone).summary, testing::Not(HasSubstr("0")));
  recent_.Says(0, 30, /*leads=*/false, now_);
  EXPECT_THAT(seen(), testing::ElementsAre(HasSubstr("last reported term 30")));
}

TEST_F(Elections, AReplyThatShowsItsOwnCodeNeedsNoGuess) {
  Stand(0, 1, true);
  Append(1, {.reply = {}}, labrpc::Call::State::kReplySent);
  const Diagnosis found = DiagnosisOf(failure_state(), sim::FailureOf(raft_rules::kNewestTerm), 1)
                              .value_or(Diagnosis());
  EXPECT_EQ(found.step, "");
  EXPECT_THAT(found.servers, testing::ElementsAre(1, 0));
}

TEST_F(Elections, AMinorityIsNotBlamed) {
  is_linked_ = false;
  Wait(5000);
  EXPECT_EQ(Told(kElection), "");
  EXPECT_THAT(HealthOf(failure_state()).summary, HasSubstr("No majority"));
}

TEST_F(Elections, VotesAreNotCounted) {
  Wait(2000);
  Stand(0, 1, true);
  Wait(300);
  recent_.Says(0, 1, /*leads=*/false, now_);
  EXPECT_THAT(Told(kElection), Guesses(guesses::kUncountedVotes));
}

TEST_F(Elections, TheOwnVoteIsSuspectedIfTheMajorityNeedsIt) {
  Wait(2000);
  Call(0, 1, Rpc::kVote, raft::RequestVoteArgs{.term = 1}, raft::RequestVoteReply{1, true});
  Wait(300);
  EXPECT_THAT(Told(kElection),
              AllOf(HasSubstr("n0 got a majority"), Guesses(guesses::kUncountedVotes)));
}

TEST_F(Elections, PreVotesAreNotCounted) {
  for (int round = 0; round < 4; ++round) {
    Stand(0, 1, true, {}, Rpc::kPreVote);
    Wait(500);
  }
  EXPECT_THAT(Told(kElection),
              AllOf(HasSubstr("started no election"), Guesses(guesses::kUncountedVotes)));
}

TEST_F(Elections, OnlyARefusalOfANewerLogIsWrong) {
  Stand(2, 2, true, {.index = 1, .term = 1});
  Call(2, 0, Rpc::kAppend, raft::AppendEntriesArgs{.term = 2}, raft::AppendEntriesReply{},
       labrpc::Call::State::kRequestSent);
  for (int64_t term = 3; term < 9; term += 2) {
    Wait(400);
    Stand(0, term, false, {.index = 2, .term = 2});
    Wait(400);
    Stand(1, term + 1, false, {.index = 4, .term = 1});
  }
  EXPECT_THAT(Told(kElection),
              AllOf(HasSubstr("n1 refuses n0"), Guesses(guesses::kWrongComparison)));
}

TEST_F(Elections, SplitVotes) {
  for (int64_t term = 1; term < 9; ++term) {
    Wait(400);
    for (const NodeId node : {0, 1, 2}) Stand(node, term, false);
  }
  EXPECT_THAT(Told(kElection), Guesses(guesses::kSplitVotes));
}

TEST_F(Elections, ACandidateStaysInItsTerm) {
  for (int round = 0; round < 10; ++round) {
    Wait(400);
    for (const NodeId node : {0, 1, 2}) Stand(node, 1, false);
  }
  EXPECT_THAT(Told(kElection), Guesses(guesses::kEndlessElection));
}

TEST_F(Elections, ACandidateAsksOneServerAndIgnoresItsTerm) {
  for (int64_t term = 1; term < 5; ++term) {
    Wait(400);
    Call(0, 1, Rpc::kVote, raft::RequestVoteArgs{.term = term}, raft::RequestVoteReply{.term = 9});
  }
  EXPECT_THAT(Told(kElection), HasSubstr("never asked n2 for a vote"));
  Call(0, 2, Rpc::kVote, raft::RequestVoteArgs{.term = 4}, raft::RequestVoteReply{.term = 9});
  Wait(200);
  EXPECT_THAT(Told(kElection), Guesses(guesses::kDeafCandidate));
}

TEST_F(Elections, APreVoteAsksForTheOwnTerm) {
  steady_ = true;
  for (int round = 0; round < 5; ++round) {
    Wait(400);
    for (const NodeId voter : {1, 2}) {
      Call(0, voter, Rpc::kPreVote, raft::PreVoteArgs{}, raft::PreVoteReply{});
    }
  }
  Wait(200);
  EXPECT_THAT(Told(kElection), HasSubstr("asks for currentTerm + 1"));
}

TEST_F(Elections, ALeaderHasTwoLoops) {
  Stand(0, 1, true);
  Beat({}, {});
  EXPECT_THAT(Told(raft_rules::kBytes), testing::Not(Guesses(guesses::kTwoLoops)));
  for (int beat = 0; beat < kBeats; ++beat) {
    Wait(100);
    Append(1, {});
    Append(1, {});  // a retry after the reply
  }
  EXPECT_THAT(Told(raft_rules::kBytes), testing::Not(Guesses(guesses::kTwoLoops)));
  for (int beat = 0; beat < kBeats; ++beat) {
    Wait(100);
    Append(1, {}, labrpc::Call::State::kRequestSent);
    Append(1, {});
  }
  EXPECT_THAT(Told(raft_rules::kBytes), Guesses(guesses::kTwoLoops));
}

TEST_F(Elections, AHandlerDoesNotReturn) {
  Call(0, 1, Rpc::kVote, raft::RequestVoteArgs{.term = 1}, raft::RequestVoteReply{},
       labrpc::Call::State::kHandling);
  Wait(5000);
  EXPECT_THAT(Told(kElection),
              AllOf(HasSubstr("n1 has not replied to any RequestVote"), HasNoGuess()));
}

TEST_F(Elections, AFollowerStandsThoughItHearsItsLeader) {
  Stand(0, 1, true);
  Beat({}, {}, 4);
  Wait(30);
  Stand(1, 2, true);
  EXPECT_THAT(Told(raft_rules::kLeaderStays), Guesses(guesses::kUnheardLeader));
}

TEST_F(Elections, HeartbeatsStop) {
  Stand(0, 1, true);
  Beat({}, {}, 4);
  Wait(400);
  Stand(1, 2, true);
  EXPECT_THAT(Told(raft_rules::kLeaderStays), Guesses(guesses::kSilentLeader));
}

TEST_F(Elections, ALeaderSendsNoHeartbeat) {
  Wait(400);
  Stand(0, 1, true);
  Wait(200);
  recent_.Says(0, 1, /*leads=*/true, now_);
  Wait(200);
  Stand(1, 2, true);
  EXPECT_THAT(Told(raft_rules::kLeaderStays), Guesses(guesses::kNoHeartbeats));
}

TEST_F(Elections, ALostHeartbeatIsNotTheFaultOfItsLeader) {
  Stand(0, 1, true);
  Beat({}, {}, 4);
  Wait(100);
  Call(0, 1, Rpc::kAppend, raft::AppendEntriesArgs{.term = 1}, raft::AppendEntriesReply{},
       labrpc::Call::State::kRequestSent);
  Wait(300);
  Stand(1, 2, true);
  EXPECT_THAT(Told(raft_rules::kLeaderStays), testing::Not(Guesses(guesses::kSilentLeader)));
}

TEST_F(Elections, ALeaderStands) {
  Stand(0, 1, true);
  Beat({}, {}, 4);
  Stand(0, 2, true);
  EXPECT_THAT(Told(raft_rules::kLeaderStays), Guesses(guesses::kLeaderStartsElection));
}

TEST_F(Elections, ALeaderStepsDownThoughAllAnswer) {
  steady_ = true;
  Stand(0, 1, true);
  Beat({}, {}, 4);
  Wait(400);
  recent_.Says(0, 1, /*leads=*/false, now_);
  EXPECT_THAT(Told(raft_rules::kSteadyLeader), Guesses(guesses::kNeedlessStepDown));
}

TEST_F(Elections, ALeaderGoesOnInANewerTerm) {
  Stand(0, 1, true);
  Beat({}, {}, 1);
  recent_.Says(0, 2, /*leads=*/true, now_);
  EXPECT_THAT(Told(raft_rules::kOneLeader), HasSubstr("answers GetState() as leader"));
}

TEST_F(Elections, ALeaderWithoutAMajorityIsNotToldThatItCountsEarlierRounds) {
  Stand(0, 1, true);
  Wait(400);
  Stand(0, 2, false);
  EXPECT_THAT(Told(raft_rules::kMajorityVote, 0),
              AllOf(HasSubstr("for term 2 got no vote"), testing::Not(HasSubstr("earlier round")),
                    Guesses(guesses::kMiscount)));
}

TEST_F(Elections, HastyElectionsAreNamedByTheirPace) {
  for (int term = 1; term <= 200; ++term) {
    Wait(10);
    Stand(0, term, false);
  }
  EXPECT_THAT(Told(kElection), AllOf(HasSubstr("n0 starts an election every 11 ms"),
                                     Guesses(guesses::kHastyElections)));
}

// The recent history keeps 64 rounds. So its oldest term has lost the round of n0, who refuses the others.
TEST_F(Elections, AVoteInAForgottenRoundIsNotDenied) {
  for (int term = 1; term <= 30; ++term) {
    Wait(400);
    for (const NodeId node : {0, 1, 2}) Stand(node, term, false);
  }
  EXPECT_THAT(Told(kElection), AllOf(HasSubstr("the votes were split"),
                                     testing::Not(HasSubstr("no message shows"))));
}

TEST_F(Elections, StartClaimsATermWithoutAnElection) {
  Stand(0, 1, true);
  Beat({}, {}, 1);
  recent_.Started(0, {.is_leader = true, .index = 1, .term = 2}, now_);
  EXPECT_THAT(Told(raft_rules::kMajorityVote), HasSubstr("answers Start() as leader"));
}

TEST_F(Elections, ARestartedServerLeadsItsOldTermAgain) {
  Stand(0, 1, true);
  Beat({}, {}, 1);
  recent_.Booted(0, 0, now_);
  EXPECT_THAT(Told(raft_rules::kLogMatching, 0), testing::Not(HasSubstr("constructor")));
  Stand(0, 1, true);
  Beat({}, {}, 1);
  EXPECT_THAT(Told(raft_rules::kLogMatching, 0),
              AllOf(HasSubstr("led term 1 after it"), Guesses(guesses::kLostState)));
}

TEST_F(Elections, TheFirstLeaderAsksForNoVote) {
  Append(1, {});
  EXPECT_THAT(Told(raft_rules::kLeadOwnTerm), HasSubstr("never requested votes"));
}

}  // namespace
}  // namespace tests::diagnosis
