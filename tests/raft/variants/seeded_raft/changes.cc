// Part of Raftlab, under the MIT License (see LICENSE).

#include "changes.h"

#include <utility>

namespace raft {

bool IsVoter(const Members& members, int server) {
  return members.voters.contains(server) || members.old_voters.contains(server);
}

std::optional<Members> AfterChange(Members members, Change change, int server,
                                   const IsReady& is_ready) {
  switch (change) {
    case Change::kAddLearner:
      if (IsVoter(members, server) || !members.learners.insert(server).second) return std::nullopt;
      return members;
    case Change::kPromote:
      if (members.learners.erase(server) == 0 || !is_ready(server)) return std::nullopt;
      members.voters.insert(server);
      return members;
    case Change::kRemove:
      if (members.voters.erase(server) + members.learners.erase(server) == 0) return std::nullopt;
      if (members.voters.empty()) return std::nullopt;
      return members;
  }
  return std::nullopt;
}

std::optional<Members> JointPhase(Members members, const std::set<int>& voters,
                                  const IsReady& is_ready) {
  if (voters.empty() || voters == members.voters) return std::nullopt;
  for (const int server : voters) {
    if (members.voters.contains(server)) continue;
    if (members.learners.erase(server) == 0 || !is_ready(server)) return std::nullopt;
  }
  members.old_voters = std::exchange(members.voters, voters);
  return members;
}

}  // namespace raft
