// Part of Raftlab, under the MIT License (see LICENSE).
//
// Terms: servers break each rule, or keep it in odd ways.

#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/oracles/oracle_script.h"

namespace tests {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

// One old reply is harmless. A second one shows that the server has not adopted the newer term.
TEST(TermOracle, AReplyIsNotOlderThanItsRequest) {
  const auto answer_old = [](OracleScript& run, int times) {
    run.Elect(0, 3, {1});
    for (int time = 0; time < times; ++time) {
      const auto append = run.Append(0, 2, 3, {});
      run.Arrive(append);
      run.Save(2);
      run.Reply(append, 2, false);
    }
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { answer_old(run, 1); }),
              AllOf(StartsWith("warning: n2 replied to Raft.AppendEntries from n0 for term 3"),
                    HasSubstr("with the older term 2 at")));
  EXPECT_THAT(Verdict([&](OracleScript& run) { answer_old(run, 2); }),
              AllOf(StartsWith("safety: n2 replied to Raft.AppendEntries from n0 with term 2"),
                    HasSubstr("had already received a request with term 3")));
}

TEST(TermOracle, ARequestForAVoteMayBeDisregardedForALeader) {
  const auto disregard = [](OracleScript& run, int64_t seconds) {
    run.Elect(0, 3, {1, 2});
    run.Accept(run.Append(0, 2, 3, {.terms = {3}}), 3);
    run.Wait(seconds);
    run.Save(1);
    const auto vote = run.AskVote(1, 2, 4);
    run.Arrive(vote);
    run.Vote(vote, 3, false);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { disregard(run, 1); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { disregard(run, 6); }),
              StartsWith("warning: n2 replied to Raft.RequestVote from n1 for term 4"));
}

TEST(TermOracle, ALeaderMayDisregardRequestsForVotesAlways) {
  const auto disregard = [](OracleScript& run, int64_t seconds, const std::vector<int>& voters) {
    run.Elect(0, 3, voters);  // the first heartbeat has not left yet
    run.Wait(seconds);
    run.Save(1);
    const auto vote = run.AskVote(1, 0, 4);
    run.Arrive(vote);
    run.Vote(vote, 3, false);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { disregard(run, 0, {2}); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { disregard(run, 60, {2}); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) {
                run.Save(0);
                run.AskVote(0, 2, 3);
                disregard(run, 0, {});
              }),
              StartsWith("warning: n0 replied to Raft.RequestVote from n1 for term 4"));
}

TEST(TermOracle, ACandidateDisregardsNobody) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Save(1);
                run.AskVote(1, 0, 2);
                run.Save(2);
                const auto vote = run.AskVote(2, 1, 3);
                run.Arrive(vote);
                run.Vote(vote, 2, false);
              }),
              StartsWith("warning: n1 replied to Raft.RequestVote from n2 for term 3"));
}

TEST(TermOracle, TermsOnlyGrow) {
  const auto answer_old = [](OracleScript& run, bool late) {
    run.Elect(0, 3, {1, 2});
    const auto append = run.Append(0, 2, 3, {});
    run.Save(2);
    if (late) run.Arrive(append);
    run.AskVote(2, 1, 4);
    if (!late) run.Arrive(append);
    run.Reply(append, 3, true);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { answer_old(run, false); }),
              AllOf(StartsWith("safety: n2 replied to Raft.AppendEntries from n0 with term 3"),
                    HasSubstr("had already sent a message with term 4 at")));
  // The server may have made the reply before it began term 4.
  EXPECT_THAT(Verdict([&](OracleScript& run) { answer_old(run, true); }), IsEmpty());
}

TEST(TermOracle, RequestsMayLeaveLate) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1, 2});
                run.Save(2);
                run.AskVote(2, 0, 4);
                run.Save(2);
                run.AskVote(2, 1, 5);
                run.AskVote(2, 1, 4);
                run.Append(0, 1, 3, {});
              }),
              IsEmpty());
}

TEST(TermOracle, ATermIsSavedBeforeItIsSpokenOf) {
  const auto adopt = [](OracleScript& run, bool save) {
    run.Elect(0, 3, {1, 2});
    const auto first = run.Append(0, 2, 3, {});
    run.Arrive(first);
    run.Reply(first, 3);
    run.Elect(1, 4, {0});
    const auto second = run.Append(1, 2, 4, {});
    run.Arrive(second);
    if (save) run.Save(2);
    run.Reply(second, 4);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { adopt(run, false); }),
              AllOf(StartsWith("safety: n2 replied in term 4 at"), HasSubstr("was still in")));
  EXPECT_THAT(Verdict([&](OracleScript& run) { adopt(run, true); }), IsEmpty());
}

TEST(TermOracle, ATermThatWasSavedLongAgoMayBeSpokenOf) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1, 2});
                const auto append = run.Append(0, 2, 3, {});
                run.Arrive(append);
                run.Save(2);  // n2 is a candidate of term 4 by now, but its requests leave late
                run.Reply(append, 3);
                run.AskVote(2, 1, 4);
              }),
              IsEmpty());
}

TEST(TermOracle, NobodyHasToSaveBeforeStage2C) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                const auto vote = run.AskVote(0, 1, 1);
                run.Arrive(vote);
                run.Vote(vote, 1);
                const auto append = run.Append(0, 1, 1, {.terms = {1}});
                run.Arrive(append);
                run.Reply(append, 1);
                run.Take(0, 1, 1);
                run.Append(0, 1, 1, {.prev_index = 1, .prev_term = 1, .commit = 1});
              }),
              IsEmpty());
}

TEST(TermOracle, TermsSurviveRestarts) {
  const auto restart = [](OracleScript& run, int64_t term) {
    run.Elect(1, 5, {2});
    run.Restart(2);
    run.Save(2);
    run.AskVote(2, 0, term);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { restart(run, 4); }),
              AllOf(StartsWith("safety: n2 asked for votes in term 4"), HasSubstr("its restart")));
  EXPECT_THAT(Verdict([&](OracleScript& run) { restart(run, 6); }), IsEmpty());
}

TEST(TermOracle, InstallSnapshotIsAnsweredInItsTerm) {
  const auto install = [](OracleScript& run, int64_t answered) {
    run.Elect(0, 2, {1});
    run.Accept(run.Append(0, 1, 2, {.terms = {2}}), 2);
    run.Apply(0, 1);
    const auto snapshot = run.Install(0, 2, 2, 1, 2);
    run.Arrive(snapshot);
    run.Save(2);
    run.Installed(snapshot, answered);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { install(run, 1); }),
              StartsWith("warning: n2 replied to Raft.InstallSnapshot from n0 for term 2"));
  EXPECT_THAT(Verdict([&](OracleScript& run) { install(run, 2); }), IsEmpty());
}

TEST(TermOracle, AReplyWithoutATermAccusesNoSave) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 2, {1});
                run.Restart(1);
                const auto first = run.Append(0, 1, 2, {.prev_index = 1, .prev_term = 1});
                run.Arrive(first);
                run.Reply(first, 0, /*success=*/false);
                const auto second = run.Append(0, 1, 2, {});
                run.Arrive(second);
                run.Reply(second, 2);
              }),
              StartsWith("warning: n1 replied to"));
}

}  // namespace
}  // namespace tests
