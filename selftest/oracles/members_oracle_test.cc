// Part of Raftlab, under the MIT License (see LICENSE).
//
// Changes of the members: leaders break each rule, or keep it in odd ways.

#include <set>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/oracles/oracle_script.h"

namespace tests {
namespace {

using raft::Members;
using testing::HasSubstr;
using testing::IsEmpty;

// There are five servers, of which these are the first voters.
std::string VerdictWith(const std::set<int>& founders,
                        const std::function<void(OracleScript&)>& script) {
  return Verdict(script, Servers{.count = 5}, /*steady=*/false, founders);
}

// n0 leads term 1, and n1 and n2 have its entry 1.
void Begin(OracleScript& run) {
  run.Elect(0, 1, {1, 2});
  run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
  run.Accept(run.Append(0, 2, 1, {.terms = {1}}), 1);
}

TEST(MembersOracle, OnlyVotersElect) {
  const auto elect = [](int voter) {
    return [voter](OracleScript& run) {
      run.Elect(0, 1, {voter});
      run.Append(0, 1, 1, {});
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, elect(1)), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, elect(3)), HasSubstr("at most 1 of the 3 voters"));
  EXPECT_THAT(VerdictWith({0, 1, 2, 3}, elect(1)), HasSubstr("at most 2 of the 4 voters"));
}

TEST(MembersOracle, ALeaderFirstCommitsAnEntryOfItsTerm) {
  EXPECT_THAT(VerdictWith({0, 1, 2},
                          [](OracleScript& run) {
                            Begin(run);
                            run.AppendMembers(0, 1, 1, 1, 1, {{0, 1, 2, 3}, {}});
                          }),
              IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2},
                          [](OracleScript& run) {
                            run.Elect(0, 1, {1, 2});
                            run.AppendMembers(0, 1, 1, 0, 0, {{0, 1, 2, 3}, {}});
                          }),
              HasSubstr("cannot have committed an entry from its own term"));
  // A learner changes no majority.
  EXPECT_THAT(VerdictWith({0, 1, 2},
                          [](OracleScript& run) {
                            run.Elect(0, 1, {1, 2});
                            run.AppendMembers(0, 1, 1, 0, 0, {{0, 1, 2}, {3}});
                          }),
              IsEmpty());
}

TEST(MembersOracle, OneVoterAtATime) {
  const auto change = [](const Members& members) {
    return [members](OracleScript& run) {
      Begin(run);
      run.AppendMembers(0, 1, 1, 1, 1, members);
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, change({{0, 1}, {3, 4}})), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, change({{0, 1, 3}, {}})), HasSubstr("adds or removes one"));
  EXPECT_THAT(VerdictWith({0, 1, 2}, change({{}, {}})), HasSubstr("adds or removes one"));
}

TEST(MembersOracle, OneChangeAtATime) {
  const auto change = [](bool is_committed) {
    return [is_committed](OracleScript& run) {
      Begin(run);
      const auto first = run.AppendMembers(0, 1, 1, 1, 1, {{0, 1, 2, 3}, {}});
      if (is_committed) {
        run.Accept(first, 1);
        run.Accept(run.AppendMembers(0, 2, 1, 1, 1, {{0, 1, 2, 3}, {}}), 1);
      }
      run.AppendMembers(0, 1, 1, 2, 1, {{0, 1, 2, 3, 4}, {}});
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, change(true)), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, change(false)),
              HasSubstr("the previous change, at index 2, cannot be committed yet"));
}

// Entry 2 makes n3 a voter, so three servers must have it.
TEST(MembersOracle, TheNewMembersCommit) {
  const auto commit = [](int second) {
    return [second](OracleScript& run) {
      Begin(run);
      if (second != 1) run.Accept(run.Append(0, second, 1, {.terms = {1}}), 1);
      for (const int follower : {1, second}) {
        run.Accept(run.AppendMembers(0, follower, 1, 1, 1, {{0, 1, 2, 3}, {4}}), 1);
      }
      run.Append(0, 1, 1, {.prev_index = 2, .prev_term = 1, .commit = 2});
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, commit(3)), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, commit(1)), HasSubstr("no leader can have committed it"));
  EXPECT_THAT(VerdictWith({0, 1, 2}, commit(4)), HasSubstr("no leader can have committed it"));
}

TEST(MembersOracle, ASnapshotHasTheMembersAsOfItsIndex) {
  const auto install = [](const std::string& data) {
    return [data](OracleScript& run) {
      Begin(run);
      run.Apply(0, 1);
      run.AppendMembers(0, 1, 1, 1, 1, {{0, 1, 2, 3}, {}});
      run.Install(0, 3, 1, 1, 1, data);
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, install(raft::ToBytes({{0, 1, 2}, {}}) + "state")), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, install(raft::ToBytes({{0, 1, 2, 3}, {}}) + "state")),
              HasSubstr("but as of this index they are {0 1 2}"));
  EXPECT_THAT(VerdictWith({0, 1, 2}, install("state")),
              HasSubstr("does not begin with the members"));
}

// In a joint phase (2G), n3 and n4 replace n1 and n2.
const Members kJoint{.voters = {0, 3, 4}, .learners = {}, .old_voters = {0, 1, 2}};

TEST(MembersOracle, AJointPhaseNeedsBothMajorities) {
  const auto end = [](const std::set<int>& holders) {
    return [holders](OracleScript& run) {
      Begin(run);
      for (const int holder : holders) {
        if (holder > 2) run.Accept(run.Append(0, holder, 1, {.terms = {1}}), 1);
        run.Accept(run.AppendMembers(0, holder, 1, 1, 1, kJoint), 1);
      }
      run.AppendMembers(0, 1, 1, 2, 1, {{0, 3, 4}, {}});
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, end({1, 3})), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, end({1, 2})),
              HasSubstr("joint phase cannot be committed yet"));
  EXPECT_THAT(VerdictWith({0, 1, 2}, end({3, 4})),
              HasSubstr("joint phase cannot be committed yet"));
}

TEST(MembersOracle, AJointPhaseHasOneWayOut) {
  const auto follow = [](const Members& members) {
    return [members](OracleScript& run) {
      Begin(run);
      run.Accept(run.AppendMembers(0, 1, 1, 1, 1, kJoint), 1);
      run.AppendMembers(0, 1, 1, 2, 1, members);
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, follow(kJoint)), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, follow({{0, 1, 2}, {}})),
              HasSubstr("ends with only the new ones"));
  EXPECT_THAT(VerdictWith({0, 1, 2}, follow({{0, 3}, {}})),
              HasSubstr("ends with only the new ones"));
}

// n1 leads term 2. Its log ends in the joint phase.
TEST(MembersOracle, AJointPhaseElectsWithBothMajorities) {
  const auto elect = [](const std::vector<int>& voters) {
    return [voters](OracleScript& run) {
      Begin(run);
      run.Accept(run.AppendMembers(0, 1, 1, 1, 1, kJoint), 1);
      run.Elect(1, 2, voters, 2, 1);
      run.Append(1, 2, 2, {.prev_index = 2, .prev_term = 1});
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, elect({2, 3, 4})), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, elect({3, 4})), HasSubstr("at most 1 of the 3 old voters"));
  EXPECT_THAT(VerdictWith({0, 1, 2}, elect({2, 3})), HasSubstr("at most 1 of the 3 new voters"));
}

// n1 may have ended the joint phase in an entry that it has not sent yet.
TEST(MembersOracle, ANewLeaderMayKnowThatTheJointPhaseIsCommitted) {
  const auto commit_with_new_voters = [](bool is_known) {
    return [is_known](OracleScript& run) {
      Begin(run);
      for (const int holder : {3, 4}) run.Accept(run.Append(0, holder, 1, {.terms = {1}}), 1);
      for (const int holder : {1, 3, 4})
        run.Accept(run.AppendMembers(0, holder, 1, 1, 1, kJoint), 1);
      if (is_known) run.Append(0, 1, 1, {.prev_index = 2, .prev_term = 1, .commit = 2});
      run.Elect(1, 2, {2, 3, 4}, 2, 1);
      for (const int holder : {3, 4}) {
        run.Accept(run.Append(1, holder, 2, {.prev_index = 2, .prev_term = 1, .terms = {2}}), 2);
      }
      run.Append(1, 3, 2, {.prev_index = 3, .prev_term = 2, .commit = 3});
    };
  };
  EXPECT_THAT(VerdictWith({0, 1, 2}, commit_with_new_voters(true)), IsEmpty());
  EXPECT_THAT(VerdictWith({0, 1, 2}, commit_with_new_voters(false)),
              HasSubstr("no leader can have committed it"));
}

// ---- Entries that no message shows. ----

// n0, the leader of term 1, is asked for a change, and returns this index.
void BeginChange(OracleScript& run, const ChangeOfMembers& change, int64_t index) {
  const Moment asked = run.oracles().Now();
  run.oracles().AskedToChange(0, change);
  run.oracles().AnsweredChange(0, {.is_leader = true, .index = index, .term = 1}, asked);
}

// n0 leads n1 in term 1, and both have entry 1.
void BeginWithTwo(OracleScript& run) {
  run.Elect(0, 1, {1});
  run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
}

// As the only voter, n0 commits entry 2 without a message.
TEST(MembersOracle, AnUnseenReplacementOfOneVoterNeedNotBeJoint) {
  EXPECT_THAT(VerdictWith({0, 1},
                          [](OracleScript& run) {
                            BeginWithTwo(run);
                            BeginChange(run, ReplacementBy({0}), 2);
                            BeginChange(run, ChangeBy(raft::Change::kAddLearner, 2), 3);
                            run.AppendMembers(0, 2, 1, 2, 1, {{0}, {2}}, /*commit=*/2);
                          }),
              IsEmpty());
}

// Entry 3 ends the joint phase, and entry 4 adds a learner. A snapshot brings both to that learner.
TEST(MembersOracle, AJointPhaseMayEndUnseen) {
  EXPECT_THAT(VerdictWith({0, 1},
                          [](OracleScript& run) {
                            BeginWithTwo(run);
                            run.Accept(run.AppendMembers(0, 1, 1, 1, 1, {{0}, {}, {0, 1}}), 1);
                            BeginChange(run, ChangeBy(raft::Change::kAddLearner, 2), 4);
                            run.AppendMembers(0, 2, 1, 4, 1, {{0, 2}, {}}, /*commit=*/4);
                          }),
              IsEmpty());
}

TEST(MembersOracle, AnUnseenFirstEntryMayChangeTheFounders) {
  EXPECT_THAT(VerdictWith({0},
                          [](OracleScript& run) {
                            run.Save(0);
                            BeginChange(run, ChangeBy(raft::Change::kAddLearner, 1), 1);
                            run.Apply(0, 1);
                            run.Install(0, 1, 1, 1, 1, raft::ToBytes({{0}, {1}}) + "state");
                          }),
              IsEmpty());
}

TEST(MembersOracle, GuessedChangesAreJudgedOnceMessagesShowThem) {
  EXPECT_THAT(VerdictWith({0, 1, 2},
                          [](OracleScript& run) {
                            Begin(run);
                            BeginChange(run, ChangeBy(raft::Change::kPromote, 3), 2);
                            BeginChange(run, ChangeBy(raft::Change::kPromote, 4), 3);
                            run.AppendMembers(0, 1, 1, 1, 1, {{0, 1, 2, 3}, {}});
                            run.AppendMembers(0, 1, 1, 2, 1, {{0, 1, 2, 3, 4}, {}});
                          }),
              HasSubstr("the previous change, at index 2, cannot be committed yet"));
}

}  // namespace
}  // namespace tests
