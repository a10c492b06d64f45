// Part of Raftlab, under the MIT License (see LICENSE).
//
// A lock for clients on different machines. The server knows nothing about locks: the lock is a key
// in its table.

#ifndef RAFTLAB_KVSERVER_LOCK_H_
#define RAFTLAB_KVSERVER_LOCK_H_

#include <string>

#include "kvserver/clerk.h"

namespace kvserver {

// Only one fiber at a time may use a lock and its clerk.
class Lock {
 public:
  // All locks with the same name are one lock. `name` is the lock's key. The clerk outlives the
  // lock.
  Lock(Clerk* clerk, std::string name);
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  // Waits until no other client holds the lock, and takes it.
  void Acquire();
  // Gives the lock back. REQUIRES: this client holds it.
  void Release();

 private:
  Clerk* const clerk_;
  const std::string name_;
  // Your fields here (1C).
};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_LOCK_H_
