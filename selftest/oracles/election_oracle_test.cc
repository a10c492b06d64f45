// Part of Raftlab, under the MIT License (see LICENSE).
//
// Votes and leaders: servers break each rule, or keep it in odd ways.

#include <vector>

#include <boost/describe.hpp>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/oracles/oracle_script.h"

namespace tests {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

TEST(ElectionOracle, OneVoteATerm) {
  EXPECT_THAT(
      Verdict([](OracleScript& run) {
        run.Elect(0, 1, {2});
        run.Elect(1, 1, {2});
      }),
      AllOf(StartsWith("safety: n2 voted twice in term 1: for n0 at"), HasSubstr("for n1")));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {2});
                run.Restart(2);
                run.Elect(1, 1, {2});
              }),
              HasSubstr("after a restart"));
  // A candidate may repeat its request.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                const auto vote = run.AskVote(0, 2, 1);
                const auto copy = run.Copy(vote);
                run.Save(0);
                run.Arrive(vote);
                run.Arrive(copy);
                run.Save(2);
                run.Vote(copy, 1);
                run.Vote(vote, 1);
              }),
              IsEmpty());
}

TEST(ElectionOracle, ACandidateHasVotedForItself) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Save(0);
                run.AskVote(0, 1, 1);
                run.Elect(2, 1, {0});
              }),
              StartsWith("safety: n0 voted twice in term 1"));
}

TEST(ElectionOracle, AVoteIsSaved) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {2});
                run.Elect(0, 2, {2});
                run.Save(1);
                const auto vote = run.AskVote(1, 2, 3);
                run.Arrive(vote);
                run.Vote(vote, 3);
              }),
              HasSubstr("saved nothing since"));
}

TEST(ElectionOracle, ALeaderHasAMajority) {
  const auto lead = [](OracleScript& run, int64_t term) {
    run.Save(0);
    const auto vote = run.AskVote(0, 1, 1);
    run.Arrive(vote);
    run.Save(1);
    run.Save(0);
    run.AskVote(0, 1, 2);
    run.Vote(vote, 1);
    run.Append(0, 1, term, {});
  };
  EXPECT_THAT(
      Verdict([&](OracleScript& run) { lead(run, 2); }),
      AllOf(StartsWith("safety: n0 acts as leader of term 2"), HasSubstr("at most 1 of the 3")));
  EXPECT_THAT(Verdict([&](OracleScript& run) { lead(run, 1); }), IsEmpty());
}

TEST(ElectionOracle, TwoLeaders) {
  EXPECT_THAT(Verdict(
                  [](OracleScript& run) {
                    run.Elect(0, 1, {1, 2});
                    run.Append(0, 1, 1, {});
                    run.Save(3);
                    run.AskVote(3, 4, 1);
                    run.Append(3, 4, 1, {});
                  },
                  5),
              StartsWith("safety: two leaders in term 1: n0 since"));
}

TEST(ElectionOracle, ALeaderThatNeverStood) {
  EXPECT_THAT(
      Verdict([](OracleScript& run) {
        run.Elect(0, 1, {1});
        run.Save(2);
        run.Arrive(run.AskVote(2, 0, 2));
        run.Save(0);
        run.Append(0, 1, 2, {});  // the arguments were made too late, in the new term
      }),
      AllOf(StartsWith("safety: n0 sent Raft.AppendEntries #"), HasSubstr("as leader of term 2"),
            HasSubstr("learned of that term from n2's RequestVote")));
}

TEST(ElectionOracle, AVoteForAPastTerm) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                const auto vote = run.AskVote(0, 1, 1);
                run.Save(1);
                run.AskVote(1, 2, 2);
                run.Arrive(vote);
                run.Vote(vote, 2);
              }),
              StartsWith("safety: n1 granted n0 its vote in term 1 at"));
  // The voter may have granted the vote in term 1, and read its newer term for the reply later.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                const auto vote = run.AskVote(0, 1, 1);
                run.Arrive(vote);
                run.Save(1);
                run.Vote(vote, 2);
              }),
              IsEmpty());
}

struct PreVoteArgs {
  int64_t term = 0;
  int candidate_id = 0;
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;
  bool pre_vote = false;
};
BOOST_DESCRIBE_STRUCT(PreVoteArgs, (),
                      (term, candidate_id, last_log_index, last_log_term, pre_vote))

// A pre-vote needs its own RPC. Extra fields in a RequestVote do not make it a pre-vote.
TEST(ElectionOracle, AFieldMoreChangesNoRule) {
  const auto ask = [](OracleScript& run, const std::vector<int>& candidates) {
    for (const int candidate : candidates) {
      run.Save(candidate);
      const auto vote =
          run.Send(candidate, 2, "RequestVote", PreVoteArgs{1, candidate, 0, 0, true});
      run.Arrive(vote);
      run.Save(2);
      run.Vote(vote, 1);
    }
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { ask(run, {0}); }),
              AllOf(StartsWith("remark: RequestVoteArgs has a field"), HasSubstr("pre_vote")));
  EXPECT_THAT(Verdict([&](OracleScript& run) {
                ask(run, {0, 1});
              }),
              StartsWith("safety: n2 voted twice in term 1"));
  EXPECT_THAT(Verdict([](OracleScript& run) { run.Send(0, 1, "PreVote", PreVoteArgs{}); }),
              StartsWith("remark: Raft.PreVote is not one of the paper's RPCs"));
}

// n2 hears the leader, saves a vote for it, and then gets the leader's late RequestVote.
TEST(ElectionOracle, AVoteMayBeSavedWithTheFirstHeartbeat) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                const auto late = run.AskVote(0, 2, 1);
                run.Accept(run.Append(0, 2, 1, {}), 1);
                run.Arrive(late);
                run.Vote(late, 1);
              }),
              IsEmpty());
}

}  // namespace
}  // namespace tests
