// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_clerk.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/sim.h"

namespace shardkv {

ShardClerk::ShardClerk(std::vector<labrpc::ClientEnd> controllers)
    : controller_(std::move(controllers)) {
  // Your code here (4B).
}

std::string ShardClerk::Get(const std::string& key) {
  KeyArgs args;
  args.operation = KeyOperation::kGet;
  args.key = key;
  return Call(std::move(args));
}

void ShardClerk::Put(const std::string& key, const std::string& value) {
  KeyArgs args;
  args.operation = KeyOperation::kPut;
  args.key = key;
  args.value = value;
  Call(std::move(args));
}

void ShardClerk::Append(const std::string& key, const std::string& value) {
  KeyArgs args;
  args.operation = KeyOperation::kAppend;
  args.key = key;
  args.value = value;
  Call(std::move(args));
}

std::string ShardClerk::Call(KeyArgs args) {
  // Your code here (4B).
  return "";
}

Outcome ShardClerk::Transact(const std::vector<Step>& steps) {
  // Your code here (4C).
  return {};
}

}  // namespace shardkv
