// Part of Raftlab, under the MIT License (see LICENSE).
//
// The goals and conditions of Raft, for lab 2 and for services on it. A goal relies only on the
// messages of Figure 2, and so fits each design that the lab pages allow.

#ifndef RAFTLAB_TESTS_RAFT_PLAY_RAFT_ADAPTER_H_
#define RAFTLAB_TESTS_RAFT_PLAY_RAFT_ADAPTER_H_

#include <cstdint>
#include <map>

#include "tests/play/player.h"
#include "tests/raft/cluster.h"

namespace tests::play {

class RaftAdapter : public Adapter {
 public:
  RaftAdapter(Driver& driver, Cluster& cluster);

  void AddWords(Vocabulary* vocabulary) override;
  void StopTest() override;
  void AfterStep() override;

 private:
  // What the messages have shown of one server's candidacy or leadership in one term.
  struct Leadership {
    int64_t log_end = 0;
    struct Acknowledged {
      int64_t index = -1;
      uint64_t call = 0;  // the newest one with this index
    };
    std::map<NodeId, Acknowledged> followers;
  };

  void Observe(const Call& message);
  void ExtendLog(NodeId server, int64_t term, int64_t index);
  // Term 0 and no leader if the server is down or paused.
  raft::GetStateReply StateOf(NodeId server);
  std::string DescribeState(NodeId server);

  absl::Status Heartbeat(const Arguments& step);
  absl::Status Submit(const Arguments& step);
  absl::Status Stand(const Arguments& goal);
  absl::Status Elect(const Arguments& goal);
  absl::Status Replicate(const Arguments& goal);
  // Lets the candidate time out again and again, and exchanges its calls of the kind `is_ballot` with
  // the voters.
  absl::Status Campaign(NodeId candidate, const Nodes& voters, const Driver::Filter& is_ballot,
                        const Driver::Predicate& is_reached);
  // If `leader` leads an older term than that of `witness`, it learns this from a reply.
  void Depose(NodeId leader, NodeId witness);
  void ForgetLeader(NodeId voter);

  Finding CheckApplied(const Arguments& condition);
  Finding CheckSnapshot(const Arguments& condition);

  Driver& driver_;
  Cluster& cluster_;
  std::map<std::pair<NodeId, int64_t>, Leadership> leaderships_;  // by server and term
  std::map<NodeId, int64_t> candidacies_;                         // the last term of each server
};

// Lab 2. Stage PC has the same interface.
void BootLog(sim::World& world, const Script& script);
std::unique_ptr<Adapter> AdaptLog(Driver& driver);

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_RAFT_PLAY_RAFT_ADAPTER_H_
