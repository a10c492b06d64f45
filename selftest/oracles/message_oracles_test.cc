// Part of Raftlab, under the MIT License (see LICENSE).
//
// Messages that lack the paper's fields, and hostile values.

#include <limits>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/oracles/oracle_script.h"

namespace tests {
namespace {

using testing::IsEmpty;
using testing::StartsWith;

struct NoTerms {
  int64_t epoch = 0;
};
BOOST_DESCRIBE_STRUCT(NoTerms, (), (epoch))

struct NamelessEntry {
  int64_t term = 1;
};
BOOST_DESCRIBE_STRUCT(NamelessEntry, (), (term))
struct NamelessEntries {
  int64_t term = 1;
  int leader_id = 0;
  int64_t prev_log_index = 0;
  int64_t prev_log_term = 0;
  std::vector<NamelessEntry> entries;
  int64_t leader_commit = 0;
};
BOOST_DESCRIBE_STRUCT(NamelessEntries, (),
                      (term, leader_id, prev_log_index, prev_log_term, entries, leader_commit))

TEST(MessageOracles, AFieldThatIsMissingIsNamed) {
  for (const std::string method : {"RequestVote", "AppendEntries", "InstallSnapshot"}) {
    EXPECT_THAT(Verdict([&](OracleScript& run) { run.Send(0, 1, method, NoTerms{1}); }),
                StartsWith("contract: " + method + "Args has no field term, "));
  }
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Answer(run.AskVote(0, 1, 1), NoTerms{1});
                const auto vote = run.AskVote(0, 1, 1);
                run.Arrive(vote);
                run.Answer(vote, NoTerms{1});
              }),
              StartsWith("contract: RequestVoteReply has no field term, vote_granted."));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Send(0, 1, "AppendEntries", NamelessEntries{.entries = {{}}});
              }),
              StartsWith("contract: AppendEntriesArgs has no field entries.command."));
}

TEST(MessageOracles, OwnRpcsCannotReplaceAppendEntries) {
  const auto beats = [](bool appends, bool leads) {
    return Verdict([=](OracleScript& run) {
      run.Elect(0, 1, {1});
      for (int beat = 0; beat < 3; ++beat) {
        run.Arrive(run.Send(0, 1, "Beat", NoTerms{}));
        if (appends) run.Append(0, 1, 1, {});
        run.Wait(1);
      }
      run.oracles().Says(0, 1, leads);
    });
  };
  EXPECT_THAT(beats(false, true), StartsWith("contract: the leader n0 uses Raft.Beat in place"));
  EXPECT_THAT(beats(true, true), StartsWith("remark: "));
  EXPECT_THAT(beats(false, false), StartsWith("remark: "));  // pre-votes after stepping down

  const auto applies_after_call_of = [](int caller) {
    return Verdict([=](OracleScript& run) {
      run.Elect(0, 1, {1});
      run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
      run.Arrive(run.Send(caller, 1, "Beat", NoTerms{}));
      run.Apply(1, 1);
    });
  };
  EXPECT_THAT(applies_after_call_of(0), StartsWith("contract: the leader n0 uses Raft.Beat"));
  EXPECT_THAT(applies_after_call_of(2), StartsWith("safety: n1 applied index 1"));
}

TEST(MessageOracles, ASilentLeaderIsNotShownAsLeader) {
  EXPECT_EQ(Verdict([](OracleScript& run) {
              auto note = [&run, roles = std::string()]() mutable {
                return roles += std::string(run.oracles().StandingOf(0, 0).role) + ".";
              };
              run.Elect(0, 1, {1});
              run.Append(0, 1, 1, {});
              note();
              run.Wait(10);
              note();
              run.oracles().Says(0, 1, /*leads=*/true);
              note();
              run.oracles().Says(0, 1, /*leads=*/false);
              sim::World::Current().Remark(note());
            }),
            "remark: leader.was leader.leader.was leader.");
}

TEST(MessageOracles, IndicesThatNoLogHas) {
  for (const int64_t index : {int64_t{-1}, std::numeric_limits<int64_t>::min(),
                              std::numeric_limits<int64_t>::max() - 1}) {
    EXPECT_THAT(Verdict([&](OracleScript& run) {
                  run.Elect(0, 1, {1});
                  run.Append(0, 1, 1, {.prev_index = index, .prev_term = 1, .terms = {}});
                }),
                StartsWith("contract: n0 sent AppendEntries with prevLogIndex"))
        << index;
  }
  const auto vote_and_commit = [](OracleScript& run, int64_t odd) {
    run.Elect(0, 1, {1}, odd, odd);
    run.Accept(run.Append(0, 1, 1, {.terms = {1}, .commit = odd}), 1);
  };
  const auto snapshot = [](OracleScript& run, int64_t odd) {
    run.Elect(0, 1, {1});
    run.Arrive(run.Install(0, 1, 1, odd, odd));
  };
  const int64_t least = std::numeric_limits<int64_t>::min();
  const int64_t most = std::numeric_limits<int64_t>::max();
  EXPECT_THAT(Verdict([&](OracleScript& run) { vote_and_commit(run, least); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { vote_and_commit(run, most); }),
              StartsWith("safety: n0 told n1"));
  EXPECT_THAT(Verdict([&](OracleScript& run) { snapshot(run, least); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { snapshot(run, most); }),
              StartsWith("safety: n0 sent n1 a snapshot through index"));
}

}  // namespace
}  // namespace tests
