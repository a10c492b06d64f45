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
              AllOf(StartsWith("safety: entry 1/2 is \"2 of term 1\" in n0's log"),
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
              StartsWith("safety: entry 2/3 follows 1/2 in n1's log"));
}

TEST(LogOracle, TermsInALogNeverDecrease) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1});
                run.Append(0, 1, 3, {.terms = {2, 3, 2}});
              }),
              StartsWith("safety: n0 sent the entry 2/3"));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1});
                run.Append(0, 1, 3, {.terms = {4}});
              }),
              StartsWith("safety: n0, as leader of term 3, sent the entry 4/1"));
}

TEST(LogOracle, ALeaderOnlyAppends) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1});
                run.Append(0, 1, 3, {.terms = {1, 1, 3}});
                run.Append(0, 2, 3, {.prev_index = 1, .prev_term = 1, .terms = {3}});
              }),
              AllOf(StartsWith("safety: n0, as leader of term 3, shows an entry of term 3 at index "
                               "2"),
                    HasSubstr("it showed one of term 1")));
  // The leader's log begins with the last entry that it named as a candidate.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 3, {1}, 2, 2);
                run.Append(0, 1, 3, {.prev_index = 1, .prev_term = 1, .terms = {3}});
              }),
              StartsWith("safety: n0, as leader of term 3, shows an entry of term 3 at index 2"));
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
                    HasSubstr("its log ended at 0/0")));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                CommitOne(run);
                run.Restart(0);
                run.Elect(2, 3, {0}, 1, 2);
                run.Append(2, 1, 3, {.terms = {2}});
              }),
              AllOf(StartsWith("safety: n2 leads term 3"), HasSubstr("an entry of term 2 there")));
  EXPECT_THAT(Verdict([](OracleScript& run) {
                CommitOne(run);
                run.Restart(0);
                run.Elect(2, 3, {0}, 1, 1);
                run.Install(2, 1, 3, 1, 3);
              }),
              StartsWith("safety: n2, as leader of term 3, shows an entry of term 3 at index 1"));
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
