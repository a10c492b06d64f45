// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/lock.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/sim.h"

namespace kvserver {

Lock::Lock(Clerk* clerk, std::string name) : clerk_(clerk), name_(std::move(name)) {
  // Use name_ here: the parameter `name` is empty after the move.
  // Your code here (1C). Draw a unique name for this client with sim::Random.
}

void Lock::Acquire() {
  // Your code here (1C).
}

void Lock::Release() {
  // Your code here (1C).
}

}  // namespace kvserver
