// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/ctrl_server.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "shardkv/balance.h"
#include "sim/check.h"

namespace shardkv {

CtrlServer::CtrlServer(raft::Raft* raft, raft::Persister* persister,
                       raft::ApplyChannel* apply_channel, size_t shards) {
  // Your code here (4A). It works like your KvServer of lab 3, with another state machine.
  labrpc::Service service("CtrlServer");
  service.Handle("Do", this, &CtrlServer::Do);
  labrpc::Serve(service);
}

CtrlReply CtrlServer::Do(const CtrlArgs& args) {
  // Your code here (4A). Give the command to Raft, wait until it has been executed, then reply.
  return {};
}

}  // namespace shardkv
