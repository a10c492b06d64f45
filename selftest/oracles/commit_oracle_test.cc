// Part of Raftlab, under the MIT License (see LICENSE).
//
// Commits: servers break each rule, or keep it in odd ways.

#include <string>
#include <utility>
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

TEST(CommitOracle, OnlyAMajorityCommits) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                run.Append(0, 1, 1, {.terms = {1}});
                run.Append(0, 1, 1, {.prev_index = 1, .prev_term = 1, .commit = 1});
              }),
              StartsWith("safety: n0 told n1 at"));
  // A success counts when it leaves the follower, even if it never reaches the leader.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
                run.Append(0, 1, 1, {.prev_index = 1, .prev_term = 1, .commit = 1});
              }),
              IsEmpty());
}

TEST(CommitOracle, NamesTheRefusalThatWasCounted) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(2, 1, {0});
                run.Accept(run.Append(2, 0, 1, {.terms = {1}}), 1);
                run.Elect(0, 2, {1}, 1, 1);
                const auto append =
                    run.Append(0, 1, 2, {.prev_index = 1, .prev_term = 1, .terms = {2}});
                run.Arrive(append);
                run.Reply(append, 2, /*success=*/false);
                run.Append(0, 2, 2, {.prev_index = 2, .prev_term = 2, .commit = 2});
              }),
              AllOf(HasSubstr("no server has acknowledged an entry of term 2"),
                    HasSubstr("n1 rejected call #")));
}

TEST(CommitOracle, EndsARunInWhichALeaderLearnsNothingFromRefusals) {
  const auto refuse_again_and_again = [](OracleScript& run, bool replies_arrive,
                                         bool backs_up = false) {
    run.Elect(0, 2, {1}, 1, 1);
    for (int i = 0; i < 20'000; ++i) {
      const auto append = run.Append(0, 1, 2, {.prev_index = 1, .prev_term = 1});
      run.Arrive(append);
      run.Reply(append, 2, /*success=*/false);
      if (replies_arrive) run.Return(append);
      if (backs_up) run.Append(0, 1, 2, {.terms = {1}});  // and the request is lost
    }
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { refuse_again_and_again(run, true); }),
              StartsWith("liveness: n1 rejected AppendEntries from n0 with prevLogIndex 1"));
  EXPECT_THAT(Verdict([&](OracleScript& run) { refuse_again_and_again(run, false); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { refuse_again_and_again(run, true, true); }),
              IsEmpty());
}

TEST(CommitOracle, AMachineOfAnotherClusterRestarts) {
  constexpr Servers kSecondCluster = {.first = 3, .count = 3};
  const auto script = [](OracleScript& run, sim::NodeId restarted) {
    run.Elect(3, 1, {4});
    const auto append = run.Append(3, 4, 1, {.terms = {1}});
    run.Arrive(append);
    run.Restart(restarted);
    run.Save(4);
    run.Reply(append, 1);
    run.Apply(3, 1);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { script(run, 1); }, kSecondCluster), IsEmpty());
  // The new life of n4 has received no request yet.
  EXPECT_THAT(Verdict([&](OracleScript& run) { script(run, 4); }, kSecondCluster),
              StartsWith("safety: n3 applied index 1"));
}

TEST(CommitOracle, AReplyMayTellOfMoreThanItsRequest) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
                run.Arrive(run.Append(0, 1, 1, {.terms = {1, 1}}));
                run.Accept(run.Append(0, 1, 1, {.prev_index = 1, .prev_term = 1}), 1);
                run.Apply(0, 1);
                run.Apply(0, 2);
              }),
              IsEmpty());
}

TEST(CommitOracle, OldEntriesAreNotCounted) {
  const auto figure8 = [](OracleScript& run, std::vector<int64_t> terms) {
    run.Elect(0, 1, {1, 2});
    run.Append(0, 1, 1, {.terms = {1}});
    run.Elect(0, 3, {1, 2}, 1, 1);
    run.Accept(run.Append(0, 1, 3, {.terms = std::move(terms)}), 3);
    run.Apply(0, 1);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { figure8(run, {1}); }),
              AllOf(StartsWith("safety: n0 applied index 1"), HasSubstr("Figure 8")));
  EXPECT_THAT(Verdict([&](OracleScript& run) { figure8(run, {1, 3}); }), IsEmpty());
}

TEST(CommitOracle, AWrongTermInTheApplyMsgDoesNotHideAnOldEntry) {
  EXPECT_THAT(
      Verdict([](OracleScript& run) {
        run.Elect(0, 3, {1, 2}, 1, 1);
        run.Accept(run.Append(0, 1, 3, {.terms = {1}}), 3);
        run.Apply(0, 1, /*term=*/3);
      }),
      AllOf(HasSubstr("has term 1, although your ApplyMsg says term 3"), HasSubstr("Figure 8")));
}

TEST(CommitOracle, ALeaderCountsItselfOnceItHasSaved) {
  const auto commit = [](OracleScript& run, bool save, bool both) {
    run.Elect(0, 1, {1, 2});
    run.Take(0, 1, 1);
    for (int follower : {1, 2}) {
      const auto append = run.Append(0, follower, 1, {.terms = {1}});
      if (follower == 1 || both) run.Accept(append, 1);
    }
    if (save) run.Save(0);
    run.Append(0, 1, 1, {.prev_index = 1, .prev_term = 1, .commit = 1});
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { commit(run, false, false); }),
              AllOf(StartsWith("safety: n0 told n1"), HasSubstr("Start() gave the entry index 1")));
  // A leader may save while its followers do. It need not save if they are a majority.
  EXPECT_THAT(Verdict([&](OracleScript& run) { commit(run, true, false); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { commit(run, false, true); }), IsEmpty());
}

// n0 led term 1 and put two entries on n1. n2 leads term 2 with a different second entry.
void Diverge(OracleScript& run) {
  run.Elect(0, 1, {1, 2});
  run.Accept(run.Append(0, 2, 1, {.terms = {1}}), 1);
  run.Accept(run.Append(0, 1, 1, {.terms = {1, 1}}), 1);
  run.Restart(0);
  run.Elect(2, 2, {0}, 1, 1);
  run.Accept(run.Append(2, 0, 2, {.prev_index = 0, .terms = {1, 2}}), 2);
  run.Apply(2, 1);
  run.Apply(2, 2);
}

TEST(CommitOracle, AFollowerCommitsWhatTheLeaderHasShownIt) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                Diverge(run);
                run.Arrive(run.Append(2, 1, 2, {.prev_index = 1, .prev_term = 1, .commit = 2}));
                run.Apply(1, 1);
                run.Apply(1, 2);
              }),
              AllOf(StartsWith("safety: n1 applied index 2 at"),
                    HasSubstr("leaderCommit 2 and entries through index 1")));
  // The commit index may come before the entries, and from an older leader.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                Diverge(run);
                run.Arrive(run.Append(2, 1, 2, {.prev_index = 1, .prev_term = 1, .commit = 2}));
                run.Elect(0, 3, {2}, 2, 2);
                run.Arrive(run.Append(0, 1, 3, {.prev_index = 1, .prev_term = 1, .terms = {2}}));
                run.Restart(1);
                run.Apply(1, 1);
                run.Apply(1, 2);
              }),
              IsEmpty());
  // A leader commits by itself, and a snapshot holds only committed entries.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                Diverge(run);
                run.Apply(2, 2);
                run.Arrive(run.Install(2, 1, 2, 2, 2));
                run.Apply(1, 2);
              }),
              IsEmpty());
}

// The oracle ignores all that servers learn by RPCs that the student defined.
TEST(CommitOracle, AnotherMethodTeachesNothing) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                Diverge(run);
                run.Send(2, 1, "Commit", std::string("2"));
                run.Apply(1, 2);
              }),
              StartsWith("safety: n1 applied index 2"));
}

}  // namespace
}  // namespace tests
