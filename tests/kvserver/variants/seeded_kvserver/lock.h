// Part of Raftlab, under the MIT License (see LICENSE).
//
// The value of the key is a queue of clients, and the first client holds the lock. In an unfair
// draw, a client joins only an empty queue.

#ifndef RAFTLAB_KVSERVER_LOCK_H_
#define RAFTLAB_KVSERVER_LOCK_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "kvserver/clerk.h"

namespace kvserver {

class Lock {
 public:
  Lock(Clerk* clerk, std::string name);
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  void Acquire();
  void Release();

 private:
  struct Queue {
    std::vector<std::string> clients;
    int64_t version = 0;
  };

  // Makes `known_` the present state of the key.
  void Read();
  // Replaces the known queue. After a failure, the key is read again.
  void Write(std::vector<std::string> clients);
  bool IsInQueue() const;

  Clerk* const clerk_;
  const std::string name_;
  const std::string free_value_;
  std::string me_;
  Queue known_;  // may be out of date
};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_LOCK_H_
