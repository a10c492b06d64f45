// Part of Raftlab, under the MIT License (see LICENSE).
//
// The members after a change. Each function returns nothing if the change makes no sense.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CHANGES_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CHANGES_H_

#include <functional>
#include <optional>
#include <set>

#include "raft/members.h"

namespace raft {

// Tells whether a learner answers and has all committed entries.
using IsReady = std::function<bool(int)>;

bool IsVoter(const Members& members, int server);
std::optional<Members> AfterChange(Members members, Change change, int server,
                                   const IsReady& is_ready);
std::optional<Members> JointPhase(Members members, const std::set<int>& voters,
                                  const IsReady& is_ready);

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CHANGES_H_
