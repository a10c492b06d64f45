// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library of the groups.

#ifndef RAFTLAB_SHARDKV_SHARD_CLERK_H_
#define RAFTLAB_SHARDKV_SHARD_CLERK_H_

#include <cstdint>
#include <string>
#include <vector>

#include "shardkv/router.h"
#include "shardkv/transaction.h"

namespace shardkv {

class ShardClerk {
 public:
  explicit ShardClerk(const std::vector<labrpc::ClientEnd>& controllers) : router_(controllers) {}

  std::string Get(const std::string& key);
  void Put(const std::string& key, const std::string& value);
  void Append(const std::string& key, const std::string& value);
  Outcome Transact(const std::vector<Step>& steps);

 private:
  // Returns the body of the result.
  std::string Plain(const Step& step);
  Plan PlanOf(const std::vector<Step>& steps);
  void ReadWithoutLocks(Plan& plan);
  Decision Try(const Plan& plan);

  Router router_;
  const uint64_t id_ = sim::Random()();
  int64_t serial_ = 0;
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_CLERK_H_
