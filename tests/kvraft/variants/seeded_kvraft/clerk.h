// Part of Raftlab, under the MIT License (see LICENSE).
//
// The clerk numbers its operations, and starts a search for each.

#ifndef RAFTLAB_KVRAFT_CLERK_H_
#define RAFTLAB_KVRAFT_CLERK_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "kvraft/kv_messages.h"
#include "labrpc/labrpc.h"

namespace kvraft {

class Clerk {
 public:
  explicit Clerk(std::vector<labrpc::ClientEnd> servers);
  Clerk(const Clerk&) = delete;
  Clerk& operator=(const Clerk&) = delete;

  std::string Get(const std::string& key) { return Operate(Verb::kGet, key, ""); }
  void Put(const std::string& key, const std::string& value) { Operate(Verb::kPut, key, value); }
  void Append(const std::string& key, const std::string& value) {
    Operate(Verb::kAppend, key, value);
  }

 private:
  std::string Operate(Verb verb, const std::string& key, const std::string& text);
  Answer Deliver(const Request& request);

  const std::vector<labrpc::ClientEnd> servers_;
  int64_t client_;
  int64_t number_ = 0;
  size_t leader_ = 0;
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_CLERK_H_
