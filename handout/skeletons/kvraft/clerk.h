// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library of the key/value service. A clerk finds the leader and retries until it gets a
// reply. Each operation takes effect exactly once, at one moment between call and return (section 8
// of the Raft paper).

#ifndef RAFTLAB_KVRAFT_CLERK_H_
#define RAFTLAB_KVRAFT_CLERK_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "kvraft/kv_messages.h"
#include "labrpc/labrpc.h"

namespace kvraft {

// Only one fiber at a time may use a clerk.
class Clerk {
 public:
  // Each clerk gets the servers in a different order, so an index means nothing to others.
  explicit Clerk(std::vector<labrpc::ClientEnd> servers);
  Clerk(const Clerk&) = delete;
  Clerk& operator=(const Clerk&) = delete;

  // Each method retries until the operation is done, however long that takes. Keys and values may
  // contain any byte, and a value may be empty.

  // Returns the value of the key, or an empty string if the key was never written.
  std::string Get(const std::string& key);
  void Put(const std::string& key, const std::string& value);
  // Appends to the value of the key. Works like Put() if the key was never written.
  void Append(const std::string& key, const std::string& value);

 private:
  // Sends a write until a server has executed it.
  void Write(WriteKind kind, const std::string& key, const std::string& value);

  const std::vector<labrpc::ClientEnd> servers_;
  // Your fields here (3A).
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_CLERK_H_
