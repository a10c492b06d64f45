// Part of Raftlab, under the MIT License (see LICENSE).
//
// Takes commands to their shards, wherever these are. Several fibers may share a router.

#ifndef RAFTLAB_SHARDKV_ROUTER_H_
#define RAFTLAB_SHARDKV_ROUTER_H_

#include <functional>
#include <optional>
#include <vector>

#include "shardkv/caller.h"
#include "shardkv/ctrl_clerk.h"
#include "shardkv/shard_messages.h"
#include "sim/mutex.h"

namespace shardkv {

class Router {
 public:
  // A server's router hands the requests for its own group to `local`.
  explicit Router(const std::vector<labrpc::ClientEnd>& controllers, Gid gid = kNobody,
                  std::function<Response(const Request&)> local = nullptr);

  // Retries until the shard has answered, or the deadline has passed.
  Result Send(const Command& command, absl::Time deadline = absl::InfiniteFuture());
  // Sends all commands at once, and returns at the deadline at the latest.
  std::vector<Result> SendAll(const std::vector<Command>& commands, absl::Time deadline);
  // Makes one round at these servers. Without an answer, each result is kUnknown.
  std::vector<Result> Ask(const Servers& servers, const std::vector<Command>& commands);

  // The newest known configuration. The first call waits for the controller.
  Config config();
  void Refresh();

 private:
  std::vector<Result> AskOwner(std::vector<Command> commands, Config known);

  const Gid gid_;
  const std::function<Response(const Request&)> local_;
  CtrlClerk controller_;
  Caller caller_;
  sim::Mutex mu_;
  Config config_ ABSL_GUARDED_BY(mu_);
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_ROUTER_H_
