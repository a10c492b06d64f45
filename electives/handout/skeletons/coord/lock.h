// Part of Raftlab, under the MIT License (see LICENSE).
//
// A lock for clients on different machines. The servers know nothing about locks: the lock is
// a node of their tree, and works only through the clerk.
//
// In lab 1, a crashed client kept its lock for ever. Here the lock ends with the client's session.
// So a client can lose it without a word, while it is cut off or stands still. It must ask Holds()
// before each step that only the holder may take.
//
// A lock is also an election. The holder is the leader, and all others can ask for its name.

#ifndef RAFTLAB_COORD_LOCK_H_
#define RAFTLAB_COORD_LOCK_H_

#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "coord/clerk.h"
#include "coord/operation.h"
#include "sim/mutex.h"

namespace coord {

// Only one fiber at a time may use a lock and its clerk. But Holds() and Hear() may be called at
// any time.
class Lock {
 public:
  // All locks with the same path are one lock. The path is free, or belongs to this lock, and its
  // parent exists. The others see this client by its `name`. The clerk outlives the lock. The
  // constructor must return at once.
  Lock(Clerk* clerk, std::string path, std::string name);
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  // Waits until no other client holds the lock, and takes it. False if the clerk's session has
  // ended: then this client never gets it.
  bool Acquire();
  // Gives the lock back, or does nothing if the client has lost it.
  void Release();
  // True if this client has held the lock since Acquire() returned, and still does for certain.
  // Calls no server.
  bool Holds() const;
  // The name of the client that holds the lock; empty if nobody does.
  std::string Holder();

  // The program passes on all events of the clerk. Never waits.
  void Hear(const Event& event);

 private:
  Clerk* const clerk_;
  const std::string path_;
  const std::string name_;
  // Your fields here (5D).
};

}  // namespace coord

#endif  // RAFTLAB_COORD_LOCK_H_
