// Part of Raftlab, under the MIT License (see LICENSE).
//
// Changes the members of a cluster, for the tests of 2F and 2G. An administrator does not know which
// server leads, so it asks one after the other, until the change is committed.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_ADMINISTRATOR_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_ADMINISTRATOR_H_

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "raft/members.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/steady.h"

namespace tests {

class Administrator {
 public:
  // The cluster has founders. Calls to unreachable servers fail soon from now on.
  explicit Administrator(Cluster& cluster) : cluster_(cluster) {
    cluster.network().SetLongDelays(false);
  }

  // The voters of the last change that was committed.
  std::set<int> voters() const { return ElectiveCalls(cluster_).CommittedMembers().voters; }

  // Waits until one server has led for a second, and all voters have applied a command.
  Reign AwaitCalm();
  // Waits until this many servers have applied a new command; by default, as many as there are
  // voters.
  void AwaitAgreement(std::optional<int> servers = {});

  // Asks the connected servers once for this change. True if a leader has begun it.
  bool Ask(raft::Change change, int server);
  // Asks again until the change is committed. Fails after 20 s.
  void Await(raft::Change change, int server);
  // Asks this leader for an allowed change, and returns its entry. If the leader refuses, the run
  // ends: it fails if no leader makes the change on a healed network, and is skipped otherwise.
  raft::StartReply BeginAt(int leader, raft::Change change, int server);
  // Makes a new server a learner, and then a voter.
  void Add(int server);
  void Remove(int server) { Await(raft::Change::kRemove, server); }
  // The same for a voter, with a check of the new members. REQUIRES: no other change is under way.
  void RemoveVoter(int voter);
  // Checks the committed learners after a change. `change` completes "the test has asked to".
  void CheckLearners(const std::set<int>& learners, const std::string& change) const;

  // 2G: asks the connected servers once to replace all voters by these. True if a leader has begun.
  bool AskToReplace(const std::set<int>& voters);
  // Like BeginAt(), for a joint phase.
  raft::StartReply BeginReplacingAt(int leader, const std::set<int>& voters);
  // Asks again until the new voters are committed. Fails after 20 s.
  void Replace(const std::set<int>& voters);
  // Waits until the new voters are alone, without asking. Fails after 10 s.
  void AwaitVoters(const std::set<int>& voters);

  // Cuts off random voters, but not `leader`, so that this many are left. Returns the others.
  std::vector<int> LeaveVoters(int count, int leader);
  // Makes `server` a learner that is not ready: it is down. By the seed, it has never answered, or
  // has all entries but has been silent for long, or has answered lately but lacks entries.
  void AddDeadLearner(int server);
  // Checks for 2 s that no leader makes the dead learner a voter. `ask` is Ask() or AskToReplace().
  void CheckStaysLearner(int server, const std::function<bool()>& ask);
  // Checks that the connected servers commit nothing for 2 s, because they are no majority.
  void CheckNoProgress();

 private:
  // Asks the connected servers in turn. True if a leader has begun a change.
  using Question = std::function<std::optional<raft::StartReply>(int server)>;
  bool AskAnyone(const Question& question);
  // Asks again until `is_done`. Fails after 20 s; `what` completes "the test tried for 20 s to".
  // `replaces` says that `ask` calls ReplaceVoters().
  void Insist(const std::function<bool()>& ask, const std::function<bool()>& is_done,
              const std::string& what, bool replaces = false);
  // `insist` asks until the change is committed.
  raft::StartReply Begin(int leader, const Question& question, const std::function<void()>& insist);
  bool IsDone(raft::Change change, int server) const;
  // True if these are the only voters that count.
  bool AreAlone(const std::set<int>& voters) const;

  Cluster& cluster_;
  int refusals_ = 0;  // in a row
  int leader_ = 0;    // the last one that was seen
};

// A sweep (tests/cluster/sweep.h) in which a leader is asked for one change twice at once. `prepare` lets
// the new servers of each play reach the point at which the change is allowed.
void SweepChangeTwice(Cluster& cluster, const std::function<void()>& prepare,
                      const std::function<std::optional<raft::StartReply>(int server)>& ask);

// Gives a command to each server ten times a second, as long as the test runs.
void BeginLoad(Cluster& cluster);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_ADMINISTRATOR_H_
