// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages 2A to 2H.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_FREEDOMS_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_FREEDOMS_H_

#include "tests/harness/freedom.h"

namespace raft {

inline constexpr tests::Freedom kStructure{"2A", "The structure"};
inline constexpr tests::Freedom kTimers{"2A", "The timers"};
inline constexpr tests::Freedom kFirstHeartbeat{"2A", "The first heartbeat"};
inline constexpr tests::Freedom kLostRequests{"2A", "Lost requests"};
inline constexpr tests::Freedom kSteadyLeaders{"2A", "Steady leaders"};
inline constexpr tests::Freedom kMoreRpcs{"2A", "More fields and RPCs"};

inline constexpr tests::Freedom kNewCommands{"2B", "New commands"};
inline constexpr tests::Freedom kBatches{"2B", "Batches"};
inline constexpr tests::Freedom kPipelining{"2B", "Pipelining"};
inline constexpr tests::Freedom kOptimisticPipelining{"2B", "Optimistic pipelining"};
inline constexpr tests::Freedom kRetries{"2B", "Retries"};
inline constexpr tests::Freedom kEarlyRequests{"2B", "Early requests"};
inline constexpr tests::Freedom kHeartbeats{"2B", "Heartbeats"};
inline constexpr tests::Freedom kCommits{"2B", "Commits"};
inline constexpr tests::Freedom kApplying{"2B", "Applying"};
inline constexpr tests::Freedom kBackingUp{"2B", "Backing up"};
inline constexpr tests::Freedom kNoop{"2B", "A no-op"};

inline constexpr tests::Freedom kFormat{"2C", "The format"};
inline constexpr tests::Freedom kNumberOfSaves{"2C", "The number of saves"};
inline constexpr tests::Freedom kOwnEntries{"2C", "The leader's own entries"};

inline constexpr tests::Freedom kOldEntries{"2D", "Old entries"};
inline constexpr tests::Freedom kRepeatingSnapshot{"2D", "Repeating a snapshot"};
inline constexpr tests::Freedom kSilentFollower{"2D", "A silent follower"};
inline constexpr tests::Freedom kCoveredSnapshot{"2D", "A snapshot that the log covers"};
inline constexpr tests::Freedom kSnapshotReply{"2D", "The reply"};

inline constexpr tests::Freedom kGivingWay{"2E", "When a leader gives way"};
inline constexpr tests::Freedom kLostPreVote{"2E", "A lost pre-vote"};
inline constexpr tests::Freedom kLengthOfTransfer{"2E", "The length of a transfer"};
inline constexpr tests::Freedom kSecondTransfer{"2E", "A second transfer"};
inline constexpr tests::Freedom kRepeatingTimeoutNow{"2E", "Repeating TimeoutNow"};

inline constexpr tests::Freedom kNewLeader{"2F", "A new leader"};
inline constexpr tests::Freedom kOtherMachines{"2F", "Other machines"};
inline constexpr tests::Freedom kRemovedLeader{"2F", "A leader that has removed itself"};

inline constexpr tests::Freedom kChangesOfOneVoter{"2G", "Changes of one voter"};
inline constexpr tests::Freedom kLeaderInJointPhase{"2G", "A new leader in a joint phase"};

inline constexpr tests::Freedom kRounds{"2H", "Rounds"};
inline constexpr tests::Freedom kReadIndex{"2H", "The read index"};
inline constexpr tests::Freedom kOrderOfAnswers{"2H", "The order of answers"};
inline constexpr tests::Freedom kReadsDuringTransfer{"2H", "Reads during a transfer"};
inline constexpr tests::Freedom kFirstEntry{"2H", "The first entry of a term"};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_FREEDOMS_H_
