// Part of Raftlab, under the MIT License (see LICENSE).
//
// The interface for the service. The given raft/raft.h explains each method.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_RAFT_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_RAFT_H_

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "courier.h"
#include "node.h"
#include "receiver.h"

namespace raft {

class Raft {
 public:
  struct StartResult {
    bool is_leader = false;
    int64_t index = 0;
    int64_t term = 0;
  };
  struct State {
    int64_t term = 0;
    bool is_leader = false;
  };

  Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
       ApplyChannel* apply_channel, const Options& options = {});

  State GetState();
  StartResult Start(std::string command);
  void Snapshot(int64_t index, std::string snapshot);
  bool TransferLeadership(int successor);
  StartResult ChangeMembers(Change change, int server);
  StartResult ReplaceVoters(const std::set<int>& voters);
  bool StartRead(std::string id);

 private:
  // Calls `append`, which returns an index, if this server takes new entries.
  StartResult Propose(const std::function<int64_t(Leader&)>& append);

  Node node_;
  Receiver receiver_;
  Courier courier_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_RAFT_H_
