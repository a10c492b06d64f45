// Part of Raftlab, under the MIT License (see LICENSE).
//
// Diagnoses of a cluster that has a leader: commands, followers, commits, transfers and members.

#include <limits>

#include "selftest/oracles/diagnosis_script.h"

namespace tests::diagnosis {
namespace {

class Logs : public Script {
 protected:
  const Request calm_{.previous = 5, .commit = 5};

  void CommitOnAll() {
    CommitWithoutN2();
    Append(2, {.entries = 5});
    Apply({2}, 5);
  }
};

TEST_F(Logs, ABusyClusterIsNotBlocked) {
  Stand(0, 1, true);
  for (int64_t index = 1; index < 50; ++index) {
    Take(index);
    const Request next{.previous = index - 1, .entries = 1, .commit = index - 1};
    Beat(next, next, 1);
    Apply({0, 1, 2}, index - 1);
    ASSERT_EQ(Told(), "") << index;
  }
  EXPECT_EQ(HealthOf(failure_state()).summary,
            "n0 leads term 1. Index 48 is committed, and the last applied index is 48 on n0, 48 on "
            "n1, 48 on n2.");
}

TEST_F(Logs, OneRefusalIsNormal) {
  CommitOnAll();
  Beat(calm_, calm_);
  Append(2, {.previous = 6, .reply = {.term = 1}});
  EXPECT_EQ(Told(), "");
}

TEST_F(Logs, ASilentServerIsNoLeader) {
  CommitOnAll();
  EXPECT_EQ(HealthOf(failure_state()).leader, 0);
  Wait(10'000);
  EXPECT_EQ(HealthOf(failure_state()).leader, std::nullopt);
}

TEST_F(Logs, ALeaderRefusesCommands) {
  CommitOnAll();
  for (int beat = 0; beat < kBeats; ++beat) {
    recent_.Started(0, {}, now_);
    Beat(calm_, calm_, 1);
  }
  EXPECT_THAT(Told(), Guesses(guesses::kWrongStart));
  recent_.Transferred(0, {.successor = 1, .term = 1, .at = 0, .has_begun = true});
  recent_.Transferred(0, {.successor = 2, .term = 2, .at = now_, .has_begun = false});
  EXPECT_THAT(Told(), Guesses(guesses::kEndlessTransfer));
}

TEST_F(Logs, AFollowerGetsNothing) {
  CommitWithoutN2();
  for (int beat = 0; beat < kBeats; ++beat) {
    Wait(100);
    Append(1, calm_);
  }
  EXPECT_THAT(Told(), HasSubstr("The leader n0 sent n2 nothing"));
}

TEST_F(Logs, AFollowerGetsNoEntriesOrNoSnapshot) {
  CommitWithoutN2();
  Beat(calm_, {});
  EXPECT_THAT(Told(), Guesses(guesses::kNoEntries));
  recent_.Compacted(0, 4);
  EXPECT_THAT(Told(), Guesses(guesses::kNoSnapshotSent));
  Install(2, 4, labrpc::Call::State::kRequestSent);
  Beat(calm_, {}, 100);
  EXPECT_THAT(Told(), AllOf(HasSubstr("never sent again."), Guesses(guesses::kNoSnapshotSent)));
}

TEST_F(Logs, AFollowerGetsTheSameEntries) {
  CommitWithoutN2();
  Beat(calm_, {.entries = 2});
  EXPECT_THAT(Told(), Guesses(guesses::kIgnoredSuccess));
}

TEST_F(Logs, TheHintOfARefusalShowsWhichSideIsStuck) {
  CommitWithoutN2();
  Beat(calm_, {.previous = 5, .reply = {.term = 1, .conflict_index = 1}});
  EXPECT_THAT(Told(), Guesses(guesses::kStuckNextIndex));
  Beat(calm_, {.previous = 5, .reply = {.term = 1, .conflict_index = 6}});
  EXPECT_THAT(Told(), Guesses(guesses::kWrongRejection));
  Beat(calm_, {.reply = {.term = 1}});
  EXPECT_THAT(Told(), AllOf(HasSubstr("prevLogIndex 0 with prevLogTerm 0, where all logs match"),
                            Guesses(guesses::kWrongRejection)));
  Beat(calm_, {.reply = {.term = 2}});
  EXPECT_THAT(Told(), Guesses(guesses::kIgnoredTerm));
}

TEST_F(Logs, ALeaderSendsAWrongPreviousTerm) {
  CommitOnAll();
  for (int beat = 0; beat < kBeats; ++beat) {
    Call(0, 2, Rpc::kAppend, raft::AppendEntriesArgs{.term = 1, .prev_log_index = 5},
         raft::AppendEntriesReply{.term = 1});
  }
  EXPECT_THAT(Told(), Guesses(guesses::kWrongPreviousTerm));
}

TEST_F(Logs, ARepeatedSnapshotIsCountedAndShowsNoCommitIndex) {
  CommitWithoutN2();
  for (int beat = 0; beat < 200; ++beat) {
    Wait(20);
    for (const NodeId follower : {1, 2}) Install(follower, 5);
  }
  EXPECT_THAT(Told(), AllOf(HasSubstr("sends n1 the same snapshot every 21 ms"),
                            HasSubstr("acknowledged it 200 times"),
                            testing::Not(HasSubstr("leaderCommit"))));
}

TEST_F(Logs, ASnapshotDoesNotHelp) {
  CommitWithoutN2();
  for (int beat = 0; beat < kBeats; ++beat) {
    Wait(100);
    Append(1, calm_);
    Install(2, 4);
  }
  EXPECT_THAT(Told(), Guesses(guesses::kSameSnapshot));
  Beat(calm_, {.previous = 4, .reply = {.term = 1}});
  EXPECT_THAT(Told(), Guesses(guesses::kRejectionAfterInstall));
}

TEST_F(Logs, AFollowerLosesItsLogAtBoot) {
  CommitOnAll();
  recent_.Booted(2, 5, now_);
  Install(2, 5);
  Beat(calm_, {.previous = 5, .reply = {.term = 1}});
  EXPECT_THAT(Told(), AllOf(HasSubstr("n2 restarted at"), Guesses(guesses::kLostState)));
}

TEST_F(Logs, ARestartMattersOnlyUntilTheServerHasItsLogAgain) {
  CommitOnAll();
  recent_.Booted(2, 0, now_);
  EXPECT_THAT(Told(raft_rules::kKeepEntries, 2), HasSubstr("n2 restarted at"));
  EXPECT_THAT(Told(raft_rules::kKeepEntries, 1), testing::Not(HasSubstr("restart")));
  Append(2, calm_);
  EXPECT_THAT(Told(raft_rules::kKeepEntries, 2), testing::Not(HasSubstr("restart")));
}

TEST_F(Logs, AVoterThatLostItsLogElectsAnIncompleteLeader) {
  CommitWithoutN2();
  recent_.Booted(1, 0, now_);
  Stand(2, 2, true);
  EXPECT_THAT(Told(raft_rules::kLeaderCompleteness, 2), Guesses(guesses::kLostState));
}

TEST_F(Logs, AWrongSnapshotComesFromARestartedLeader) {
  CommitWithoutN2();
  recent_.Booted(0, 4, now_);
  Apply({0}, 6);
  Install(2, 4);
  EXPECT_THAT(Told(raft_rules::kSnapshotContent, 2), HasSubstr("n0 restarted at"));
}

TEST_F(Logs, TheIndexOfAServiceSnapshotIsUnknown) {
  CommitOnAll();
  recent_.Booted(2, 0, now_, /*has_snapshot=*/true);
  EXPECT_THAT(HealthOf(failure_state()).summary, HasSubstr("5 on n1, unknown on n2"));
}

TEST_F(Logs, AFollowerRefusesAnIndexInsideItsSnapshot) {
  CommitOnAll();
  recent_.Compacted(2, 4);
  Beat(calm_, {.reply = {.term = 1}});
  EXPECT_THAT(Told(raft_rules::kNextIndex), HasSubstr("which its snapshot covers"));
}

TEST_F(Logs, AnEntryOutOfOrderShowsTheDeliveryBeforeIt) {
  recent_.Applied(0, {.kind = raft::ApplyMsg::Kind::kSnapshot, .index = 9}, now_, /*traced=*/7);
  const Diagnosis found = DiagnosisOf(failure_state(), sim::FailureOf(raft_rules::kApplyOrder), 0)
                              .value_or(Diagnosis());
  EXPECT_THAT(found.seen, testing::ElementsAre(HasSubstr("a snapshot through index 9")));
  EXPECT_THAT(found.traced_outputs, testing::ElementsAre(7));
}

TEST_F(Logs, NoCommitAndNoApply) {
  Stand(0, 1, true);
  Take(5);
  Beat({.entries = 5}, {.entries = 5});
  EXPECT_THAT(Told(), Guesses(guesses::kIgnoredSuccess));
  Beat({.previous = 5}, {.previous = 5});
  EXPECT_THAT(Told(), Guesses(guesses::kNoCommit));
  Beat(calm_, calm_);
  EXPECT_THAT(Told(), Guesses(guesses::kIdleApplier));
  // The report lists the fibers of this server.
  EXPECT_THAT(HealthOf(failure_state()).blocked.value_or(Diagnosis()).servers,
              testing::ElementsAre(0));
  Apply({0}, 5);
  EXPECT_THAT(Told(), Guesses(guesses::kFollowerAppliesNothing));
  Apply({1, 2}, 5);
  EXPECT_EQ(Told(), "");
}

TEST_F(Logs, EachStepOfATransfer) {
  CommitOnAll();
  recent_.Transferred(0, {.successor = 1, .term = 1, .at = now_, .has_begun = true});
  EXPECT_THAT(Told(raft_rules::kTransfer), Guesses(guesses::kStuckTransfer));
  Call(0, 1, Rpc::kTimeoutNow, raft::TimeoutNowArgs{1, 0}, raft::TimeoutNowReply{1});
  EXPECT_THAT(Told(raft_rules::kTransfer), Guesses(guesses::kIdleSuccessor));
  Stand(1, 2, false, {.index = 5, .term = 1}, Rpc::kVoteNow);
  EXPECT_THAT(Told(raft_rules::kTransfer), Guesses(guesses::kRefusedSuccessor));
}

TEST_F(Logs, EachStepOfAChange) {
  members_ = raft::Members{.voters = {0, 1, 2}};
  CommitOnAll();
  for (int beat = 0; beat < kBeats; ++beat) {
    recent_.Changed(0, {.is_leader = true}, now_);
    Beat(calm_, calm_, 1);
  }
  EXPECT_THAT(Told(raft_rules::kChangeEnds), Guesses(guesses::kWrongChange));
  members_ = raft::Members{.voters = {1, 2}};
  EXPECT_THAT(Told(raft_rules::kRemovedLeader), HasSubstr("is not a voter, but still leads"));
  members_ = raft::Members{.voters = {0, 1}, .old_voters = {0, 1, 2}};
  EXPECT_THAT(Told(raft_rules::kJointPhaseEnds), Guesses(guesses::kOpenChange));
}

TEST_F(Logs, HostileNumbersDoNoHarm) {
  using Limits = std::numeric_limits<int64_t>;
  for (const int64_t number : {Limits::min(), int64_t{-1}, Limits::max()}) {
    Stand(1, number, true, {.index = number, .term = number}, Rpc::kPreVote);
    Stand(1, number, true, {.index = number, .term = number});
    Take(number);
    Install(2, number);
    Beat({.previous = number, .entries = 2},
         {.commit = number, .reply = {number, false, number, number}});
    for (const sim::Rule* rule : std::vector<const sim::Rule*>{
             &raft_rules::kElection, &raft_rules::kLeaderStays, &raft_rules::kOneLeader}) {
      EXPECT_LT(Told(*rule).size(), 2000U);
    }
  }
}

TEST_F(Logs, DoesNotBlameTheOnlyServerOfAService) {
  recent_.Applied(0, {.index = 1, .term = 1}, now_);
  FailureState alone = failure_state();
  alone.servers.count = 1;
  alone.has_service = true;
  alone.now += 10 * kOverdue;
  EXPECT_FALSE(HealthOf(alone).blocked.has_value());
}

TEST_F(Logs, TheLeaderDoesNotCountItself) {
  Stand(0, 1, true);
  Take(1);
  Beat({.entries = 1, .commit = 1}, {.entries = 1, .commit = 1}, 1);
  Apply({0, 1, 2}, 1);
  Take(2);
  Append(1, {.previous = 1, .entries = 1, .commit = 1});
  Beat({.previous = 2, .commit = 1}, {.previous = 1, .commit = 1});
  EXPECT_THAT(Told(), Guesses(guesses::kOwnCopyUncounted));
}

TEST_F(Logs, AFollowerThatNeedsASnapshotGetsNothing) {
  CommitWithoutN2();
  Append(2, {.previous = 5, .reply = {.term = 1}});
  recent_.Compacted(0, 5);
  for (int beat = 0; beat < kBeats; ++beat) {
    Wait(100);
    Append(1, {.previous = 5, .commit = 5});
  }
  EXPECT_THAT(Told(), Guesses(guesses::kNoSnapshotSent));
}

TEST_F(Logs, ACrashShowsTheSnapshot) {
  const sim::Failure crash{.verdict = sim::Verdict::kCrash, .backtrace = {{}}};
  CommitWithoutN2();
  Install(1, 5);
  Append(1, {.previous = 7}, labrpc::Call::State::kHandling);
  const Diagnosis found = DiagnosisOf(failure_state(), crash, 1).value_or(Diagnosis());
  EXPECT_THAT(found.seen, testing::ElementsAre("n1 has a snapshot through index 5."));
  EXPECT_EQ(found.step, "");
  EXPECT_FALSE(DiagnosisOf(failure_state(), crash, 2).has_value());
  const sim::Failure deadlock{.verdict = sim::Verdict::kDeadlock, .backtrace = {{}}};
  EXPECT_FALSE(DiagnosisOf(failure_state(), deadlock, 1).has_value());
}

TEST_F(Logs, ATermAtIndexZeroIsTheMistakeOfTheSender) {
  CommitWithoutN2();
  Beat(calm_, {.reply = {.term = 1}, .term_at_zero = 1});
  EXPECT_THAT(Told(), AllOf(HasSubstr("prevLogIndex 0 with prevLogTerm 1"),
                            Guesses(guesses::kWrongPreviousTerm)));
}

TEST_F(Logs, ARestartWithoutItsSnapshotSuspectsTheSave) {
  CommitWithoutN2();
  Install(2, 4, labrpc::Call::State::kHandling);
  recent_.Booted(2, 0, now_);
  Install(2, 4);
  EXPECT_THAT(Told(raft_rules::kApplyOrder, 2),
              AllOf(HasSubstr("restarted without one"), Guesses(guesses::kSplitSave)));
}

TEST_F(Logs, TheRaftBelowAServiceIsNoSuspect) {
  CommitWithoutN2();
  Beat(calm_, {});
  FailureState below = failure_state();
  below.has_service = true;
  const Diagnosis found = HealthOf(below).blocked.value_or(Diagnosis());
  EXPECT_THAT(found.seen, testing::Not(testing::IsEmpty()));
  EXPECT_EQ(found.step, "");
}

TEST_F(Logs, ALeaderCrashesAtTheHeartbeatAfterARefusal) {
  CommitWithoutN2();
  Append(2, {.previous = 5, .reply = {.term = 1}});
  Wait(100);
  const sim::Failure crash{.verdict = sim::Verdict::kCrash, .backtrace = {{}}};
  EXPECT_THAT(DiagnosisOf(failure_state(), crash, 0).value_or(Diagnosis()).seen,
              testing::Contains(HasSubstr("n2 had just rejected its prevLogIndex 5")));
}

TEST_F(Logs, AWrongRefusalShowsTheCodeOfThatReply) {
  CommitWithoutN2();
  Beat(calm_, {.reply = {.term = 1}});
  // The last traced output is the arrival of that reply.
  EXPECT_THAT(HealthOf(failure_state()).blocked.value_or(Diagnosis()).traced_outputs,
              testing::ElementsAre(traced_outputs_ - 1));
}

TEST_F(Logs, StartAppendsNothing) {
  Stand(0, 1, true);
  Take(0);
  Beat({}, {});
  // A save that moves the log away has the same effect, so only the event can tell.
  EXPECT_THAT(Told(), AllOf(HasSubstr("returned index 0"), HasNoGuess()));
}

}  // namespace
}  // namespace tests::diagnosis
