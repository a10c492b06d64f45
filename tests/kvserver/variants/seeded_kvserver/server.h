// Part of Raftlab, under the MIT License (see LICENSE).
//
// The server passes each request to the shelf of its key.

#ifndef RAFTLAB_KVSERVER_SERVER_H_
#define RAFTLAB_KVSERVER_SERVER_H_

#include <functional>
#include <string>
#include <vector>

#include "kvserver/messages.h"
#include "kvserver/shelf.h"
#include "sim/channel.h"

namespace kvserver {

class Server {
 public:
  Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  GetReply Get(const GetArgs& args);
  PutReply Put(const PutArgs& args);

 private:
  Shelf& ShelfOf(const std::string& key);
  // Returns when `job` has run, on this fiber or on the worker's.
  void Run(const std::function<void()>& job);

  const bool has_worker_;
  std::vector<Shelf> shelves_;
  sim::Channel<std::function<void()>> jobs_;
};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_SERVER_H_
