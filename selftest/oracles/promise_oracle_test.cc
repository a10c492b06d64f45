// Part of Raftlab, under the MIT License (see LICENSE).
//
// Acknowledged entries: servers lose them, or keep them in odd ways.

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

TEST(PromiseOracle, NobodyAcknowledgesWhatNeverCame) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 2, {1}, 1, 1);
                run.Accept(run.Append(0, 1, 2, {.prev_index = 1, .prev_term = 1, .terms = {2}}), 2);
              }),
              StartsWith("safety: n1 accepted AppendEntries from n0, with prevLogIndex 1"));
  // An entry may come in a request that was handled late or in a snapshot, or be the server's own.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                const auto first = run.Append(0, 1, 1, {.terms = {1}});
                const auto second =
                    run.Append(0, 1, 1, {.prev_index = 1, .prev_term = 1, .terms = {1}});
                run.Arrive(second);
                run.Arrive(first);
                run.Save(1);
                run.Reply(second, 1);
                run.Reply(first, 1);
                run.Apply(0, 1);
                run.Arrive(run.Install(0, 2, 1, 1, 1));
                run.Accept(run.Append(0, 2, 1, {.prev_index = 1, .prev_term = 1, .terms = {1}}), 1);
                run.Elect(1, 2, {2}, 2, 1);
                run.Accept(run.Append(1, 0, 2, {.prev_index = 2, .prev_term = 1, .terms = {2}}), 2);
              }),
              IsEmpty());
}

// n0 creates an entry in term 1, and sends it only as the leader of term 2.
TEST(PromiseOracle, ASilentLeaderHoldsItsOwnEntries) {
  const auto acknowledge = [](OracleScript& run, int follower) {
    run.Elect(0, 1, {1});
    run.Elect(0, 2, {1}, 1, 1);
    run.Accept(run.Append(0, 1, 2, {.terms = {1}}), 2);
    run.Elect(1, 3, {2}, 1, 1);
    run.Accept(run.Append(1, follower, 3, {.prev_index = 1, .prev_term = 1, .terms = {3}}), 3);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { acknowledge(run, 0); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { acknowledge(run, 2); }),
              HasSubstr("cannot hold entry 1 of term 1"));
}

TEST(PromiseOracle, AReplyCountsAfterAFloodOfRequests) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                const auto first = run.Append(0, 1, 1, {.terms = {1}});
                run.Arrive(first);
                for (int i = 0; i < 1100; ++i) run.Arrive(run.Append(0, 1, 1, {}));
                run.Save(1);
                run.Reply(first, 1);
                run.Apply(0, 1);
              }),
              IsEmpty());
}

TEST(PromiseOracle, AHeartbeatThatIsNotLookedAtDoesNotCount) {
  const auto beat = [](OracleScript& run, int64_t commit) {
    run.Elect(0, 1, {1});
    run.Append(0, 1, 1, {.terms = {1}});  // lost
    const auto beat = run.Append(0, 1, 1, {.prev_index = 1, .prev_term = 1});
    run.Arrive(beat);
    run.Reply(beat, 1);
    run.Append(0, 1, 1, {.commit = commit});
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { beat(run, 0); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { beat(run, 1); }),
              StartsWith("safety: n0 told n1 at"));
}

TEST(PromiseOracle, AnAcknowledgedEntryIsSaved) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1});
                const auto append = run.Append(0, 1, 1, {.terms = {1}});
                run.Arrive(append);
                run.Reply(append, 1);
              }),
              AllOf(StartsWith("safety: n1 acknowledged entries through index 1 of term 1"),
                    HasSubstr("saved nothing since")));
  // Entries need no new save if they were saved before, or are a leader's own or a snapshot's.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1, 2});
                const auto append = run.Append(0, 1, 1, {.terms = {1}});
                const auto copy = run.Copy(append);
                run.Accept(append, 1);
                run.Restart(1);
                run.Arrive(copy);
                run.Reply(copy, 1);
                run.Apply(0, 1);
                const auto snapshot = run.Install(0, 2, 1, 1, 1);
                run.Arrive(snapshot);
                run.Save(2);
                run.Installed(snapshot, 1);
                const auto covered = run.Append(0, 2, 1, {.terms = {1}});
                run.Arrive(covered);
                run.Reply(covered, 1);
                run.Elect(1, 2, {0}, 1, 1);
                const auto own = run.Append(1, 0, 2, {.terms = {1}});
                run.Arrive(own);
                run.Reply(own, 2);
              }),
              IsEmpty());
}

// n1 acknowledges three entries to n0, the leader of term 1.
void AcknowledgeThree(OracleScript& run) {
  run.Elect(0, 1, {1, 2});
  run.Accept(run.Append(0, 1, 1, {.terms = {1, 1, 1}}), 1);
}

// No message has shown n1's entry 2, and the heartbeat omits its prevLogTerm.
TEST(PromiseOracle, AnUnknownEntryMayBeRefused) {
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Save(1);
                run.AskVote(1, 2, 2, 3, 1);
                run.Elect(0, 3, {2}, 3, 1);
                const auto heartbeat = run.Append(0, 1, 3, {.prev_index = 2});
                run.Arrive(heartbeat);
                run.Save(1);
                run.Reply(heartbeat, 3, false);
              }),
              IsEmpty());
}

TEST(PromiseOracle, AcknowledgedEntriesAreNotRefused) {
  const auto refuse = [](OracleScript& run, int64_t prev_index, int64_t prev_term) {
    AcknowledgeThree(run);
    const auto append =
        run.Append(0, 1, 1, {.prev_index = prev_index, .prev_term = prev_term, .terms = {1}});
    run.Arrive(append);
    run.Reply(append, 1, false);
  };
  EXPECT_THAT(
      Verdict([&](OracleScript& run) { refuse(run, 3, 1); }),
      AllOf(StartsWith("safety: n1 acknowledged entries through index 3 of term 1 to n0 in term 1"),
            HasSubstr("rejects prevLogIndex 3")));
  EXPECT_THAT(Verdict([&](OracleScript& run) { refuse(run, 4, 1); }), IsEmpty());
  // The rule holds in another leader's term, too.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                AcknowledgeThree(run);
                run.Elect(2, 2, {0}, 3, 1);
                const auto append = run.Append(2, 1, 2, {.prev_index = 3, .prev_term = 1});
                run.Arrive(append);
                run.Save(1);
                run.Reply(append, 2, false);
              }),
              HasSubstr("rejects prevLogIndex 3 (term 1) from n2 in term 2"));
  // The refusal may have been made before the acknowledgement.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Elect(0, 1, {1, 2});
                run.Append(0, 2, 1, {.terms = {1, 1, 1}});
                const auto early = run.Append(0, 1, 1, {.prev_index = 2, .prev_term = 1});
                run.Arrive(early);
                run.Accept(run.Append(0, 1, 1, {.terms = {1, 1, 1}}), 1);
                run.Reply(early, 1, false);
              }),
              IsEmpty());
  // A server may refuse compacted and committed entries.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                AcknowledgeThree(run);
                run.oracles().Offered(1, 2);
                const auto append = run.Append(0, 1, 1, {.prev_index = 2, .prev_term = 1});
                run.Arrive(append);
                run.Reply(append, 1, false);
              }),
              IsEmpty());
}

TEST(PromiseOracle, DeletedByALaterLeader) {
  // n2 sends n1 a different second entry. Then n1 deletes its own entries from there on.
  const auto conflict = [](OracleScript& run, std::vector<int64_t> terms, int64_t prev) {
    AcknowledgeThree(run);
    run.Elect(2, 2, {3, 4}, 1, 1);
    run.Arrive(run.Append(2, 1, 2, {.terms = std::move(terms)}));
    run.Save(1);
    run.AskVote(1, 0, 3, prev, 1);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { conflict(run, {1, 2}, 1); }, 5), IsEmpty());
  EXPECT_THAT(
      Verdict([&](OracleScript& run) { conflict(run, {1}, 1); }, 5),
      AllOf(StartsWith("safety: n1 acknowledged entries through index 3 of term 1"),
            HasSubstr("asks for votes in term 3 with a log that ends at index 1 of term 1")));
  // A different prevLogTerm alone may delete entries.
  EXPECT_THAT(Verdict(
                  [](OracleScript& run) {
                    AcknowledgeThree(run);
                    run.Elect(2, 2, {3, 4}, 1, 1);
                    run.Append(2, 0, 2, {.prev_index = 1, .prev_term = 1, .terms = {2, 2}});
                    run.Arrive(run.Append(2, 1, 2, {.prev_index = 2, .prev_term = 2}));
                    run.Save(1);
                    run.AskVote(1, 0, 3, 1, 1);
                  },
                  5),
              IsEmpty());
  // The acknowledgement may leave after the deletion.
  EXPECT_THAT(Verdict(
                  [](OracleScript& run) {
                    run.Elect(0, 1, {1, 2});
                    const auto append = run.Append(0, 1, 1, {.terms = {1, 1}});
                    run.Arrive(append);
                    run.Save(1);
                    run.Elect(2, 2, {3, 4});
                    run.Arrive(run.Append(2, 1, 2, {.terms = {2}}));
                    run.Reply(append, 1);
                    run.Save(1);
                    run.AskVote(1, 0, 3, 1, 2);
                  },
                  5),
              IsEmpty());
}

TEST(PromiseOracle, ASnapshotKeepsWhatFollowsIt) {
  const auto install = [](OracleScript& run, int64_t index_term, int64_t last_index) {
    AcknowledgeThree(run);
    run.Apply(0, 1);
    run.Apply(0, 2);
    if (index_term == 1) {
      run.Elect(2, 2, {0}, 3, 1);
      run.Arrive(run.Install(2, 1, 2, 2, 1));
    } else {
      run.Arrive(run.Install(0, 1, 1, 2, 1));
    }
    run.Save(1);
    run.AskVote(1, 0, 3, last_index, 1);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { install(run, 1, 2); }),
              HasSubstr("with a log that ends at index 2 of term 1"));
  EXPECT_THAT(Verdict([&](OracleScript& run) { install(run, 1, 3); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { install(run, 0, 2); }),
              HasSubstr("with a log that ends at index 2 of term 1"));
  // A log without the snapshot's last entry is discarded, whatever its own last term.
  EXPECT_THAT(Verdict(
                  [](OracleScript& run) {
                    run.Elect(2, 2, {3, 4});
                    run.Accept(run.Append(2, 1, 2, {.terms = {1, 2}}), 2);
                    run.Elect(0, 4, {3, 4}, 3, 1);
                    for (int follower : {3, 4}) {
                      run.Accept(run.Append(0, follower, 4, {.terms = {1, 1, 1, 4}}), 4);
                    }
                    for (int64_t index : {1, 2, 3}) run.Apply(0, index);
                    run.Arrive(run.Install(0, 1, 4, 3, 1));
                    run.Save(1);
                    run.AskVote(1, 0, 5, 3, 1);
                  },
                  5),
              IsEmpty());
}

TEST(PromiseOracle, VotesForUpToDateLogsOnly) {
  const auto grant = [](OracleScript& run, int64_t last_index, int64_t last_term) {
    run.Elect(0, 2, {1, 2});
    run.Accept(run.Append(0, 1, 2, {.terms = {1, 2, 2}}), 2);
    run.Save(2);
    const auto vote = run.AskVote(2, 1, 3, last_index, last_term);
    run.Arrive(vote);
    run.Save(1);
    run.Vote(vote, 3);
  };
  EXPECT_THAT(
      Verdict([&](OracleScript& run) { grant(run, 2, 2); }),
      AllOf(StartsWith("safety: n1 granted n2 its vote in term 3"),
            HasSubstr("has term 2 (index 2), and the voter must have an entry of term 2 (index 3)"),
            HasSubstr("acknowledged entries through index 3 of term 2")));
  EXPECT_THAT(Verdict([&](OracleScript& run) { grant(run, 9, 1); }),
              StartsWith("safety: n1 granted n2"));
  EXPECT_THAT(Verdict([&](OracleScript& run) { grant(run, 3, 2); }), IsEmpty());
  EXPECT_THAT(Verdict([&](OracleScript& run) { grant(run, 1, 3); }), IsEmpty());
  // In the same term, the vote may be older than the entries.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Save(0);
                const auto late = run.AskVote(0, 1, 1);
                run.Elect(0, 1, {2});
                run.Arrive(late);
                run.Save(1);
                run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
                run.Vote(late, 1);
              }),
              IsEmpty());
  // A server may repeat an earlier vote when a late copy of the request arrives.
  EXPECT_THAT(Verdict([](OracleScript& run) {
                run.Save(0);
                const auto vote = run.AskVote(0, 1, 1);
                const auto copy = run.Copy(vote);
                run.Arrive(vote);
                run.Save(1);
                run.Vote(vote, 1);
                run.Elect(0, 1, {2});
                run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
                run.Arrive(copy);
                run.Vote(copy, 1);
              }),
              IsEmpty());
}

TEST(PromiseOracle, WhatWasNotAcknowledgedMayBeLostInACrash) {
  const auto restart = [](OracleScript& run, bool acknowledged) {
    run.Elect(0, 1, {1, 2});
    run.Accept(run.Append(0, 1, 1, {.terms = {1}}), 1);
    const int node = acknowledged ? 1 : 0;
    run.Restart(node);
    run.Save(node);
    run.AskVote(node, 2, 2, 0, 0);
  };
  EXPECT_THAT(Verdict([&](OracleScript& run) { restart(run, true); }),
              HasSubstr("asks for votes in term 2 with a log that ends at index 0 of term 0"));
  EXPECT_THAT(Verdict([&](OracleScript& run) { restart(run, false); }), IsEmpty());
}

}  // namespace
}  // namespace tests
