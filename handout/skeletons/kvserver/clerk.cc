// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/clerk.h"

#include <optional>
#include <utility>

namespace kvserver {

GetReply Clerk::Get(const std::string& key) {
  // Your code here (1A). A call looks like this:
  //   std::optional<GetReply> reply = server_.Call<GetReply>("KvServer.Get", GetArgs{...});
  // In this stage, every call has a reply.
  return {};
}

Error Clerk::Put(const std::string& key, const std::string& value, int64_t version) {
  // Your code here (1A). The server's method is "KvServer.Put".
  return {};
}

}  // namespace kvserver
