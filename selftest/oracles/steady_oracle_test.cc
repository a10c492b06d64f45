// Part of Raftlab, under the MIT License (see LICENSE).
//
// Pre-votes, loyalty and transfers: servers break each rule, or keep it in odd ways.

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/oracles/oracle_script.h"

namespace tests {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

std::string SteadyVerdict(const std::function<void(OracleScript&)>& script) {
  return Verdict(script, Servers{.count = 3}, /*steady=*/true);
}

// `voter`, in the term before, says that it would vote for `candidate`.
void PreVote(OracleScript& run, int candidate, int voter, int64_t next_term) {
  const auto question = run.AskPreVote(candidate, voter, next_term);
  run.Arrive(question);
  run.WouldVote(question, next_term - 1);
  run.Receive(question);
}

// n0 is elected by n1 in term 1.
void Elect0(OracleScript& run) {
  PreVote(run, 0, 1, 1);
  run.Elect(0, 1, {1});
}

TEST(SteadyOracle, ATermBeginsWithPreVotes) {
  EXPECT_THAT(SteadyVerdict(Elect0), IsEmpty());
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) { run.Elect(0, 1, {1}); }),
              StartsWith("safety: n0 started term 1 and asked for votes at"));
  // An answer that has not arrived does not count, nor does a yes for another term.
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) {
                const auto question = run.AskPreVote(0, 1, 1);
                run.Arrive(question);
                run.WouldVote(question, 0);
                run.Elect(0, 1, {1});
              }),
              HasSubstr("but only 1 of the 3 servers, itself included, had granted it a pre-vote"));
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) {
                PreVote(run, 0, 1, 1);
                run.Elect(0, 2, {1});
              }),
              HasSubstr("n0 started term 2"));
}

TEST(SteadyOracle, ALateYesDoesNotHideANewerOne) {
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) {
                const auto old = run.AskPreVote(2, 1, 1);
                run.Arrive(old);
                run.WouldVote(old, 0);
                Elect0(run);
                PreVote(run, 2, 1, 2);
                run.Receive(old);
                run.Elect(2, 2, {1});
              }),
              IsEmpty());
}

TEST(SteadyOracle, ARequestMayLeaveAfterTheNextPreVotes) {
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) {
                PreVote(run, 0, 1, 1);
                const auto next = run.AskPreVote(0, 1, 2);
                run.Arrive(next);
                run.WouldVote(next, 0);
                run.Receive(next);
                run.Elect(0, 1, {1});
              }),
              IsEmpty());
}

TEST(SteadyOracle, AnOwnRpcMayCarryATerm) {
  const auto answer = [](OracleScript& run, bool is_told) {
    Elect0(run);
    if (is_told) run.Arrive(run.Send(1, 2, "Gossip", raft::TimeoutNowReply{.term = 1}));
    const auto question = run.AskPreVote(1, 2, 2);
    run.Arrive(question);
    run.WouldVote(question, 1);
  };
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { answer(run, true); }),
              StartsWith("remark: Raft.Gossip"));
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { answer(run, false); }),
              HasSubstr("No other message has told it of that term"));
}

TEST(SteadyOracle, AYesEndsWhenALeaderIsHeard) {
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) {
                Elect0(run);
                const auto question = run.AskPreVote(2, 1, 2);
                run.Arrive(question);
                run.WouldVote(question, 1);
                run.Accept(run.Append(0, 2, 1, {}), 1);
                run.Receive(question);
                run.Elect(2, 2, {1});
              }),
              HasSubstr("n2 started term 2"));
}

TEST(SteadyOracle, APreVoteIsOnlyForANewerTerm) {
  const auto grant = [](OracleScript& run, int64_t next_term) {
    Elect0(run);
    run.Accept(run.Append(0, 1, 1, {}), 1);
    run.Wait(1);
    const auto question = run.AskPreVote(2, 1, next_term);
    run.Arrive(question);
    run.WouldVote(question, 1);
  };
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { grant(run, 2); }), IsEmpty());
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { grant(run, 1); }),
              HasSubstr("but had already reached term 1"));
}

TEST(SteadyOracle, AServerThatHearsALeaderIsLoyal) {
  const auto hears = [](OracleScript& run) {
    Elect0(run);
    run.Accept(run.Append(0, 1, 1, {}), 1);
  };
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) {
                hears(run);
                PreVote(run, 2, 1, 2);
              }),
              HasSubstr("n1 granted a PreVote from n2 for term 2 at"));
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) {
                Elect0(run);
                PreVote(run, 2, 1, 2);
                run.Accept(run.Append(0, 1, 1, {}), 1);
                run.Save(2);
                const auto vote = run.AskVote(2, 1, 2);
                run.Arrive(vote);
                run.Save(1);
                run.Vote(vote, 2, false);
              }),
              HasSubstr("with the new term at"));
  // It may ignore the request, and it may help a second later.
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) {
                hears(run);
                const auto question = run.AskPreVote(2, 1, 2);
                run.Arrive(question);
                run.WouldVote(question, 1, false);
                run.Wait(1);
                PreVote(run, 2, 1, 2);
                run.Elect(2, 2, {1});
              }),
              IsEmpty());
}

TEST(SteadyOracle, APreVoteChangesNoTerm) {
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) {
                const auto question = run.AskPreVote(0, 1, 4);
                run.Arrive(question);
                run.WouldVote(question, 4, false);
              }),
              HasSubstr("n1 replied to a PreVote from n0 for term 4 with term 4"));
}

TEST(SteadyOracle, APreVoteComparesTheLogs) {
  EXPECT_THAT(SteadyVerdict([](OracleScript& run) {
                Elect0(run);
                run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
                run.Wait(1);
                PreVote(run, 2, 1, 2);
              }),
              HasSubstr("though the candidate's request shows an empty log"));
}

TEST(SteadyOracle, OnlyATimeoutNowAllowsRequestVoteNow) {
  const auto ask_now = [](OracleScript& run, int64_t term) {
    run.Save(1);
    run.Send(1, 2, "RequestVoteNow", raft::RequestVoteArgs{.term = term, .candidate_id = 1});
  };
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) {
                Elect0(run);
                ask_now(run, 2);
              }),
              HasSubstr("n1 sent RequestVoteNow in term 2"));
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) {
                Elect0(run);
                run.Arrive(run.TellTimeoutNow(0, 1, 1));
                ask_now(run, 2);
              }),
              IsEmpty());
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) {
                Elect0(run);
                run.Arrive(run.TellTimeoutNow(0, 1, 1));
                run.Save(1);
                run.AskVote(1, 2, 2);
              }),
              HasSubstr("n1 sent RequestVote in term 2"));
}

TEST(SteadyOracle, ALeaderHandsOverOnlyItsOwnTerm) {
  const auto tell = [](OracleScript& run, int64_t term) {
    Elect0(run);
    run.TellTimeoutNow(0, 1, term);
  };
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { tell(run, 1); }), IsEmpty());
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { tell(run, 2); }),
              HasSubstr("but has not asked for votes in that term"));
}

TEST(SteadyOracle, ASuccessorHasTheWholeLog) {
  const auto transfer = [](OracleScript& run, int64_t through) {
    Elect0(run);
    run.Take(0, 1, 2);
    run.oracles().AskedToTransfer(0);
    run.Accept(
        run.Append(0, 1, 1, {.terms = std::vector<int64_t>(static_cast<size_t>(through), 1)}), 1);
    run.TellTimeoutNow(0, 1, 1);
  };
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { transfer(run, 2); }), IsEmpty());
  // It may follow a newer leader, of which the old one has not heard.
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) {
                Elect0(run);
                run.Take(0, 1, 1);
                run.oracles().AskedToTransfer(0);
                for (const int node : {1, 2}) run.Accept(run.Append(0, node, 1, {.terms = {1}}), 1);
                run.Wait(1);
                const auto question = run.AskPreVote(2, 1, 2, 1, 1);
                run.Arrive(question);
                run.WouldVote(question, 1);
                run.Receive(question);
                run.Elect(2, 2, {1}, 1, 1);
                run.Accept(run.Append(2, 1, 2, {.prev_index = 1, .prev_term = 1}), 2);
                run.TellTimeoutNow(0, 1, 1);
              }),
              IsEmpty());
  EXPECT_THAT(SteadyVerdict([&](OracleScript& run) { transfer(run, 1); }),
              HasSubstr("the successor has received entries only through index 1"));
}

}  // namespace
}  // namespace tests
