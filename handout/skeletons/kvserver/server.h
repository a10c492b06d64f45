// Part of Raftlab, under the MIT License (see LICENSE).
//
// A table of strings on one machine. Each key has a version, which counts its writes. A Put names
// the version that it replaces, so of two clients that change the same version, only one succeeds.

#ifndef RAFTLAB_KVSERVER_SERVER_H_
#define RAFTLAB_KVSERVER_SERVER_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/base/thread_annotations.h"
#include "kvserver/messages.h"
#include "sim/mutex.h"

namespace kvserver {

class Server {
 public:
  Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Each request runs on its own fiber.

  // Returns the value and the version of the key, or kNoKey.
  GetReply Get(const GetArgs& args) ABSL_LOCKS_EXCLUDED(mu_);
  // Writes the value if the key has the version in `args`. Otherwise returns kVersion, or kNoKey if
  // there is no such key. Version 0 creates the key.
  PutReply Put(const PutArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  sim::Mutex mu_;
  // Your fields here (1A), each with ABSL_GUARDED_BY(mu_).
};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_SERVER_H_
