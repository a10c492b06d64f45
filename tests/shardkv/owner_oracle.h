// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks that each shard has one owner at a time. After a group has answered for a shard, its
// earlier owners must not answer, unless a later configuration returns it to them. Students design
// the messages of clerks, so the oracle cannot read them. Instead, the last reply before an
// operation returns shows which group carried it out, provided that the clerk asked no other group.

#ifndef RAFTLAB_TESTS_SHARDKV_OWNER_ORACLE_H_
#define RAFTLAB_TESTS_SHARDKV_OWNER_ORACLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "shardkv/config.h"
#include "sim/border.h"
#include "sim/failure.h"

namespace tests {

class OwnerOracle {
 public:
  // A client requests a configuration change. From now on there may be one more configuration.
  void ChangeBegins(sim::Nanos at) { changes_.push_back(at); }
  int64_t changes() const { return std::ssize(changes_); }
  // A client's operation begins or returns.
  void Begins(int client) { asking_[client] = {}; }
  void Returns(int client, const std::string& key, sim::Nanos at);
  // The group that has carried out the client's last operation, if the messages show it.
  std::optional<shardkv::Gid> AnswerOf(int client) const;
  // True if the client has sent a request to the group for its last operation.
  bool HasAsked(int client, shardkv::Gid gid) const {
    return asking_.contains(client) && asking_.at(client).since.contains(gid);
  }
  // A message between a client and a server of a group leaves or arrives.
  void Moved(int client, shardkv::Gid gid, const labrpc::Call& call);

  // The group has carried out the operation at some moment between the two times.
  struct Answer {
    int client = 0;
    std::string key;
    shardkv::Gid gid = shardkv::kNobody;
    sim::Nanos asked_at = 0;
    sim::Nanos returned_at = 0;
  };
  // Describes an answer from a wrong owner, and copies it to `wrong`. `configs` has all configurations, by number.
  std::optional<sim::Failure> FindWrongOwner(const std::vector<shardkv::Config>& configs,
                                             Answer* wrong = nullptr) const;

 private:
  // The messages for a client's current operation.
  struct Asking {
    std::map<shardkv::Gid, sim::Nanos> since;  // when the client first asked the group
    uint64_t last_call = 0;
    shardkv::Gid answer = shardkv::kNobody;  // the group that sent the last reply
    bool at_once = false;  // the clerk asks several servers at once, so AnswerOf cannot tell
  };
  // Checks the answers for one shard, which are in the order of `asked_at`.
  std::optional<sim::Failure> FindWrongOwnerOf(size_t shard, const std::vector<Answer>& answers,
                                               const std::vector<shardkv::Config>& configs,
                                               Answer* wrong) const;

  std::vector<sim::Nanos> changes_;
  std::map<int, Asking> asking_;
  std::vector<Answer> answers_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_OWNER_ORACLE_H_
