// Part of Raftlab, under the MIT License (see LICENSE).
//
// The calls of one server or observer to the servers.

#ifndef RAFTLAB_COORD_PEERS_H_
#define RAFTLAB_COORD_PEERS_H_

#include <atomic>
#include <cstddef>
#include <vector>

#include "absl/time/time.h"
#include "coord/leadership.h"
#include "coord/messages.h"
#include "coord/replica.h"
#include "labrpc/labrpc.h"

namespace coord {

class Peers {
 public:
  Peers(std::vector<labrpc::ClientEnd> servers, size_t self, Leadership* leadership);

  // Returns true if a server that believes that it leads has taken the batch.
  bool Propose(const Batch& batch, absl::Time deadline);
  // Returns the leader's reply to the request.
  Reply Relay(Request request, absl::Time deadline);
  // Tells all servers of a sign of life. Done if a majority knows of no term after the leader's.
  Reply Gossip(const Command& command, absl::Time deadline);
  // Feeds the copy of an observer. Never returns.
  void Observe(Replica* replica);

 private:
  template <class Result, class Args>
  Result AskTheLeader(const char* method, const Args& args, bool Result::*accepted,
                      absl::Time deadline);

  const std::vector<labrpc::ClientEnd> servers_;
  const size_t self_;
  Leadership* const leadership_;
  std::atomic<size_t> leader_ = 0;  // a guess
};

}  // namespace coord

#endif  // RAFTLAB_COORD_PEERS_H_
