// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2F] The members of a cluster as one server sees them at one moment: their majorities, and the
// changes that they allow.

#ifndef RAFTLAB_RAFT_MEMBERSHIP_H_
#define RAFTLAB_RAFT_MEMBERSHIP_H_

#include <optional>
#include <set>
#include <utility>

#include "raft/members.h"

namespace raft {

class Membership {
 public:
  // `latest` are the last members in the log. They count at once, committed or not.
  Membership(Members latest, Members committed)
      : latest_(std::move(latest)), committed_(std::move(committed)) {}

  // All members but `me`. Learners receive the log, too.
  std::set<int> Others(int me) const;
  bool IsVoter(int server) const;
  // True if these servers can decide. Learners do not count.
  bool HasMajority(const std::set<int>& servers) const;
  // True if the last change is over.
  bool IsSettled() const;
  // True if the server is no voter, and this is committed. Then it does not lead.
  bool IsOut(int server) const;

  // The members after a change of one server, or nothing if the change makes no sense now.
  // Only a learner in `caught_up` may become a voter.
  std::optional<Members> After(Change change, int server, const std::set<int>& caught_up) const;

  // --- [2G] The joint phase. ---
  bool IsJoint() const;
  // The members while `voters` replace the voters of now, or nothing if one of them is not ready.
  std::optional<Members> JointWith(const std::set<int>& voters,
                                   const std::set<int>& caught_up) const;
  // The new voters alone, or nothing unless a joint phase is committed.
  std::optional<Members> AfterJointPhase() const;

 private:
  Members latest_;
  Members committed_;
};

}  // namespace raft

#endif  // RAFTLAB_RAFT_MEMBERSHIP_H_
