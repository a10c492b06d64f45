// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/server.h"

#include "labrpc/labrpc.h"

namespace kvserver {

Server::Server() {
  labrpc::Service service("KvServer");
  service.Handle("Get", this, &Server::Get);
  service.Handle("Put", this, &Server::Put);
  labrpc::Serve(service);
}

GetReply Server::Get(const GetArgs& args) {
  // Your code here (1A).
  return {};
}

PutReply Server::Put(const PutArgs& args) {
  // Your code here (1A).
  return {};
}

}  // namespace kvserver
