// Part of Raftlab, under the MIT License (see LICENSE).
//
// Log Matching, Leader Append-Only and Leader Completeness: servers break each rule, or keep it in
// odd ways.

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/oracles/oracle_script.h"

namespace tests {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

TEST(LogOracle, SameIndexAndTermSameCommand) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                run.Append(0, 1, 1, {.terms = {1, 1}});
                run.Send(0, 2, "AppendEntries",
                         raft::AppendEntriesArgs{.term = 1,
                                                 .leader_id = 0,
                                                 .prev_log_index = 1,
                                                 .prev_log_term = 1,
                                                 .entries = {{1, "another"}},
                                                 .leader_commit = 0});
              }),
              AllOf(StartsWith("safety: entry 2 of term 1 is \"2 of term 1\" in n0's log"),
                    HasSubstr("\"another\"")));
}

TEST(LogOracle, SameIndexAndTermSamePrefix) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1, 2});
                run.Append(0, 1, 1, {.terms = {1, 1}});
                run.Elect(1, 2, {2}, 2, 1);
                run.Append(1, 2, 2, {.prev_index = 2, .prev_term = 1, .terms = {2}});
                run.Elect(2, 3, {0}, 3, 2);
                run.Append(2, 0, 3, {.prev_index = 2, .prev_term = 2, .terms = {2}});
              }),
              StartsWith("safety: entry 3 of term 2 follows entry 2 of term 1 in n1's log"));
}

TEST(LogOracle, TermsInALogNeverDecrease) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1});
                run.Append(0, 1, 3, {.terms = {2, 3, 2}});
              }),
              StartsWith("safety: n0 sent entry 3 of term 2"));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1});
                run.Append(0, 1, 3, {.terms = {4}});
              }),
              StartsWith("safety: n0, as leader of term 3, sent entry 1 of term 4"));
}

TEST(LogOracle, ALeaderOnlyAppends) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1});
                run.Append(0, 1, 3, {.terms = {1, 1, 3}});
                run.Append(0, 2, 3, {.prev_index = 1, .prev_term = 1, .terms = {3}});
              }),
              AllOf(StartsWith("safety: n0, the leader of term 3, contradicts itself"),
                    HasSubstr("has index 2 of term 3."),
                    HasSubstr("has index 2 of term 1, but its AppendEntries")));
  // The leader's log begins with the last entry that it named as a candidate.
  EXPECT_THAT(
      Verdict([](OracleScript& run) {
        run.Elect(0, 3, {1}, 2, 2);
        run.Append(0, 1, 3, {.prev_index = 1, .prev_term = 1, .terms = {3}});
      }),
      AllOf(HasSubstr("its RequestVote at 0.002 s said that its log ends at index 2 of term 2"),
            HasSubstr("its AppendEntries at 0.006 s said that its log has index 2 of term 3")));
  // A leader may send parts of its log in any order. A later leader may overwrite entries.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1, 2});
                run.Append(0, 1, 1, {.prev_index = 2, .prev_term = 1, .terms = {1}});
                run.Append(0, 1, 1, {.terms = {1, 1, 1}});
                run.Append(0, 2, 1, {});
                run.Elect(1, 2, {2});
                run.Append(1, 2, 2, {.terms = {2}});
                run.Append(0, 2, 1, {.prev_index = 1, .prev_term = 1, .terms = {1}});
              }),
              IsEmpty());
}

// n0 commits an entry of term 1 with n1, and n2 never receives it.
void CommitOne(OracleScript& run) {
  run.Elect(0, 1, {1, 2});
  run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
  run.Apply(0, 1);
}

TEST(LogOracle, LeadersHoldWhatIsCommitted) {
  // The new leader's log is too short. The votes for it show this, and so does its first message.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                CommitOne(run);
                run.Elect(2, 2, {0, 1});
                run.Append(2, 0, 2, {});
              }),
              StartsWith("safety: n0 granted n2 its vote in term 2"));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                CommitOne(run);
                run.Restart(0);  // it may have lost unacknowledged entries
                run.Elect(2, 2, {0});
                run.Append(2, 1, 2, {});
              }),
              AllOf(StartsWith("safety: n2 leads term 2 at"),
                    HasSubstr("the committed entry at index 1 (term 1)"),
                    HasSubstr("said that its log ends at index 0")));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                CommitOne(run);
                run.Restart(0);
                run.Elect(2, 3, {0}, 1, 2);
                run.Append(2, 1, 3, {.terms = {2}});
              }),
              AllOf(StartsWith("safety: n2 leads term 3"), HasSubstr("ends at index 1 of term 2")));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                CommitOne(run);
                run.Restart(0);
                run.Elect(2, 3, {0}, 1, 1);
                run.Install(2, 1, 3, 1, 3);
              }),
              AllOf(StartsWith("safety: n2, the leader of term 3, contradicts itself"),
                    HasSubstr("index 1 of term 1, but its InstallSnapshot")));
  // Leaders of the same term or of earlier terms need not hold the entry.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(2, 1, {0, 1});
                run.Append(2, 0, 1, {.terms = {1}});
                run.Elect(0, 2, {1});
                run.Accept(run.Append(0, 1, 2, {.terms = {2}}), 2);
                run.Apply(0, 1);
                run.Append(2, 1, 1, {.terms = {1, 1}});
                run.Elect(1, 3, {0}, 1, 2);
                run.Append(1, 0, 3, {.prev_index = 1, .prev_term = 2, .terms = {3}});
              }),
              IsEmpty());
}

}  // namespace
}  // namespace tests
