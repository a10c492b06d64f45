// Part of Raftlab, under the MIT License (see LICENSE).
//
// The items of "What you may choose" on the pages 2A to 2H.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_CHOICES_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_CHOICES_H_

#include "tests/harness/design_choice.h"

namespace raft {

inline constexpr tests::DesignChoice kStructure{"2A", "The structure"};
inline constexpr tests::DesignChoice kTimers{"2A", "The timers"};
inline constexpr tests::DesignChoice kFirstHeartbeat{"2A", "The first heartbeat"};
inline constexpr tests::DesignChoice kLostRequests{"2A", "Lost requests"};
inline constexpr tests::DesignChoice kSteadyLeaders{"2A", "Steady leaders"};
inline constexpr tests::DesignChoice kMoreRpcs{"2A", "More fields and RPCs"};

inline constexpr tests::DesignChoice kNewCommands{"2B", "New commands"};
inline constexpr tests::DesignChoice kBatches{"2B", "Batches"};
inline constexpr tests::DesignChoice kPipelining{"2B", "Pipelining"};
inline constexpr tests::DesignChoice kOptimisticPipelining{"2B", "Optimistic pipelining"};
inline constexpr tests::DesignChoice kRetries{"2B", "Retries"};
inline constexpr tests::DesignChoice kEarlyRequests{"2B", "Early requests"};
inline constexpr tests::DesignChoice kHeartbeats{"2B", "Heartbeats"};
inline constexpr tests::DesignChoice kCommits{"2B", "Commits"};
inline constexpr tests::DesignChoice kApplying{"2B", "Applying"};
inline constexpr tests::DesignChoice kBackingUp{"2B", "Backing up"};
inline constexpr tests::DesignChoice kNoop{"2B", "A no-op"};

inline constexpr tests::DesignChoice kFormat{"2C", "The format"};
inline constexpr tests::DesignChoice kNumberOfSaves{"2C", "The number of saves"};
inline constexpr tests::DesignChoice kOwnEntries{"2C", "The leader's own entries"};

inline constexpr tests::DesignChoice kOldEntries{"2D", "Old entries"};
inline constexpr tests::DesignChoice kRepeatingSnapshot{"2D", "Repeating a snapshot"};
inline constexpr tests::DesignChoice kSilentFollower{"2D", "A silent follower"};
inline constexpr tests::DesignChoice kCoveredSnapshot{"2D", "A snapshot that the log covers"};
inline constexpr tests::DesignChoice kSnapshotReply{"2D", "The reply"};

inline constexpr tests::DesignChoice kGivingWay{"2E", "When a leader gives way"};
inline constexpr tests::DesignChoice kLostPreVote{"2E", "A lost pre-vote"};
inline constexpr tests::DesignChoice kLengthOfTransfer{"2E", "The length of a transfer"};
inline constexpr tests::DesignChoice kSecondTransfer{"2E", "A second transfer"};
inline constexpr tests::DesignChoice kRepeatingTimeoutNow{"2E", "Repeating TimeoutNow"};

inline constexpr tests::DesignChoice kNewLeader{"2F", "A new leader"};
inline constexpr tests::DesignChoice kOtherMachines{"2F", "Other machines"};
inline constexpr tests::DesignChoice kRemovedLeader{"2F", "A leader that has removed itself"};

inline constexpr tests::DesignChoice kChangesOfOneVoter{"2G", "Changes of one voter"};
inline constexpr tests::DesignChoice kLeaderInJointPhase{"2G", "A new leader in a joint phase"};

inline constexpr tests::DesignChoice kRounds{"2H", "Rounds"};
inline constexpr tests::DesignChoice kReadIndex{"2H", "The read index"};
inline constexpr tests::DesignChoice kOrderOfAnswers{"2H", "The order of answers"};
inline constexpr tests::DesignChoice kReadsDuringTransfer{"2H", "Reads during a transfer"};
inline constexpr tests::DesignChoice kFirstEntry{"2H", "The first entry of a term"};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DESIGN_CHOICES_H_
