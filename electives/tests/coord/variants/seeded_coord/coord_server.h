// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server or an observer. It connects the parts, and decides which way a request takes.

#ifndef RAFTLAB_COORD_COORD_SERVER_H_
#define RAFTLAB_COORD_COORD_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "coord/leadership.h"
#include "coord/messages.h"
#include "coord/peers.h"
#include "coord/replica.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "sim/mutex.h"

namespace coord {

class CoordServer {
 public:
  CoordServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
              int64_t max_raft_state, std::vector<labrpc::ClientEnd> servers, size_t self);
  CoordServer(const CoordServer&) = delete;
  CoordServer& operator=(const CoordServer&) = delete;

 private:
  Reply Ask(const Request& request);
  Reply Route(const Request& request);
  Reply Read(const Request& request);
  Reply Write(const Request& request);
  void ApplyCommitted(raft::ApplyChannel* apply_channel);

  raft::Raft* const raft_;
  raft::Persister* const persister_;
  const int64_t max_raft_state_;
  Replica replica_;
  Leadership leadership_;
  Peers peers_;
  sim::Mutex mu_;
  std::map<uint64_t, std::vector<Watch>> watches_ ABSL_GUARDED_BY(mu_);  // by digest
};

}  // namespace coord

#endif  // RAFTLAB_COORD_COORD_SERVER_H_
