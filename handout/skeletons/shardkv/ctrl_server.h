// Part of Raftlab, under the MIT License (see LICENSE).
//
// The shard controller: a replicated list of configurations. It works like the service of lab 3,
// with another state machine.

#ifndef RAFTLAB_SHARDKV_CTRL_SERVER_H_
#define RAFTLAB_SHARDKV_CTRL_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "raft/apply.h"
#include "raft/persister.h"
#include "raft/raft.h"
#include "shardkv/config.h"
#include "shardkv/ctrl_messages.h"
#include "shardkv/replica.h"

namespace shardkv {

class CtrlServer {
 public:
  // Creates a server of the controller above its Raft, for this number of shards. The constructor
  // must return at once. All pointers outlive the server.
  CtrlServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
             size_t shards);
  CtrlServer(const CtrlServer&) = delete;
  CtrlServer& operator=(const CtrlServer&) = delete;

  // The RPC for clerks.
  CtrlReply Do(const CtrlArgs& args);

 private:
  // Your fields here (4A).
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_CTRL_SERVER_H_
