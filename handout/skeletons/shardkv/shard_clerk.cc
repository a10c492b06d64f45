// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_clerk.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/sim.h"

namespace shardkv {

ShardClerk::ShardClerk(std::vector<labrpc::ClientEnd> controllers)
    : controller_(std::move(controllers)) {
  // Use controller_ here: the parameter `controllers` is empty after the move.
  // Your code here (4B). Draw unique numbers with sim::Random.
}

std::string ShardClerk::Get(const std::string& key) {
  return Call({.operation = KeyOperation::kGet, .key = key});
}

void ShardClerk::Put(const std::string& key, const std::string& value) {
  Call({.operation = KeyOperation::kPut, .key = key, .value = value});
}

void ShardClerk::Append(const std::string& key, const std::string& value) {
  Call({.operation = KeyOperation::kAppend, .key = key, .value = value});
}

std::string ShardClerk::Call(KeyArgs args) {
  // Your code here (4B). A call to the machine `server` of a configuration looks like this:
  //   auto reply = labrpc::ClientEnd(server).Call<KeyReply>("ShardServer.Do", args);
  return "";
}

// ---- [4C] Transactions. ----

Outcome ShardClerk::Transact(const std::vector<Step>& steps) {
  // Your code here (4C).
  return {};
}

}  // namespace shardkv
