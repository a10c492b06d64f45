// Part of Raftlab, under the MIT License (see LICENSE).
//
// The lock is a queue of numbered nodes, or a single node for which clients ask at random times.

#ifndef RAFTLAB_COORD_LOCK_H_
#define RAFTLAB_COORD_LOCK_H_

#include <optional>
#include <string>

#include "absl/time/time.h"
#include "coord/clerk.h"
#include "coord/operation.h"
#include "sim/mutex.h"

namespace coord {

class Lock {
 public:
  Lock(Clerk* clerk, std::string path, std::string name);
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  bool Acquire();
  void Release();
  bool Holds() const;
  std::string Holder();
  void Hear(const Event& event);

 private:
  // Each returns false if the session has ended.
  bool TakeTheNode();
  bool WaitInTheQueue();
  bool AwaitEnd(const std::string& node);

  void SetAcquired(std::optional<absl::Time> time);
  bool Awaits() const;

  Clerk* const clerk_;
  const std::string path_;
  const std::string name_;
  std::string node_;       // empty if this client has none
  mutable sim::Mutex mu_;  // guards the fields below; free during calls of the clerk
  std::string awaited_;    // a node; empty after its event
  std::optional<absl::Time> acquired_;
};

}  // namespace coord

#endif  // RAFTLAB_COORD_LOCK_H_
