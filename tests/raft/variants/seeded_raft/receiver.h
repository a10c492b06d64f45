// Part of Raftlab, under the MIT License (see LICENSE).
//
// The handlers of all RPCs.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_RECEIVER_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_RECEIVER_H_

#include <cstdint>
#include <map>

#include "node.h"

namespace raft {

class Receiver {
 public:
  // Serves the RPCs from now on.
  explicit Receiver(Node& node);

 private:
  // Adds a handler that runs under the mutex. Its reply waits for the save.
  template <class Args, class Function>
  void Handle(labrpc::Service& service, std::string_view method, Function function);

  bool HearsLeader() const;
  // Returns false if the leader's term is over.
  bool Follow(int64_t term);
  PreVoteReply PreVote(const PreVoteArgs& args) const;
  RequestVoteReply Vote(const RequestVoteArgs& args);
  AppendEntriesReply AppendEntries(const AppendEntriesArgs& args);
  AppendEntriesReply Refusal(int64_t index) const;
  void Merge(const AppendEntriesArgs& args);
  void MergeEarlyRequests();
  InstallSnapshotReply InstallSnapshot(const InstallSnapshotArgs& args);
  void Install(const InstallSnapshotArgs& args);
  TimeoutNowReply TimeoutNow(const TimeoutNowArgs& args);

  Node& node_;
  Durable& state_;
  std::map<int64_t, AppendEntriesArgs>
      early_;  // refused for a gap; by the index before the entries
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_RECEIVER_H_
