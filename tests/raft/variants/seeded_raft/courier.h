// Part of Raftlab, under the MIT License (see LICENSE).
//
// The way to the service: committed entries, snapshots, and the answers to reads.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_COURIER_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_COURIER_H_

#include <cstdint>
#include <string>
#include <vector>

#include "node.h"
#include "raft/apply.h"

namespace raft {

class Courier {
 public:
  Courier(Node& node, ApplyChannel& channel) : node_(node), channel_(channel) {}

  // The only fiber that sends entries and snapshots.
  void Run();
  // Needs the mutex.
  void AnswerRead(std::string id, int64_t index);

 private:
  std::vector<ApplyMsg> TakeMessages();
  ApplyMsg TakeStep();

  Node& node_;
  ApplyChannel& channel_;
  std::vector<ApplyMsg> answers_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_COURIER_H_
