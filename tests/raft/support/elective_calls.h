// Part of Raftlab, under the MIT License (see LICENSE).
//
// Calls the methods that stages 2E to 2H add to Raft, and tells the cluster's oracles about them:
//
//   ElectiveCalls(cluster).Transfer(leader, successor);

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_ELECTIVE_CALLS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_ELECTIVE_CALLS_H_

#include <optional>
#include <set>
#include <string>

#include "tests/raft/cluster.h"

namespace tests {

// A server that is down or paused gives no answer.
class ElectiveCalls {
 public:
  explicit ElectiveCalls(Cluster& cluster) : cluster_(cluster) {}

  // Asks a server to hand its leadership over. True if it says that it has begun to.
  bool Transfer(int server, int successor);
  // Asks a server to change the members. The index of the reply is 0 if it has not begun.
  std::optional<raft::StartReply> ChangeMembers(int server, raft::Change change, int about);
  std::optional<raft::StartReply> ReplaceVoters(int server, const std::set<int>& voters);
  // Asks a server to begin a read. True if it has begun.
  bool StartRead(int server, const std::string& id);

  // The members in the last entry about them that a server has applied; at first the founders.
  raft::Members CommittedMembers() const { return cluster_.LatestMembers(); }
  // True if ChangeMembers(), or ReplaceVoters(), has returned an index on some server.
  bool has_begun_change() const { return cluster_.has_begun_change_; }
  bool has_begun_replacement() const { return cluster_.has_begun_replacement_; }

 private:
  // Calls "Judge.METHOD" of a server, which may change the members by `step`.
  std::optional<raft::StartReply> AskForChange(int server, const std::string& method,
                                               std::string args, ChangeOfMembers step);

  Cluster& cluster_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_ELECTIVE_CALLS_H_
