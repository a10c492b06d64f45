// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/clerk.h"

#include <limits>
#include <optional>
#include <utility>

#include "sim/sim.h"

namespace kvraft {

Clerk::Clerk(std::vector<labrpc::ClientEnd> servers) : servers_(std::move(servers)) {
  // Use servers_ here: the parameter `servers` is empty after the move.
  // Your code here (3A). Draw unique numbers with sim::Random.
}

std::string Clerk::Get(const std::string& key) {
  // Your code here (3A). Without a reply, or after kWrongLeader, try another server. Example call:
  //   std::optional<GetReply> reply = servers_[i].Call<GetReply>("KvServer.Get", GetArgs{...});
  return "";
}

void Clerk::Put(const std::string& key, const std::string& value) {
  Write(WriteKind::kPut, key, value);
}

void Clerk::Append(const std::string& key, const std::string& value) {
  Write(WriteKind::kAppend, key, value);
}

void Clerk::Write(WriteKind kind, const std::string& key, const std::string& value) {
  // Your code here (3A). The server's method is "KvServer.PutAppend".
}

}  // namespace kvraft
