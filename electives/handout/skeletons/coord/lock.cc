// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/lock.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/sim.h"

namespace coord {

Lock::Lock(Clerk* clerk, std::string path, std::string name)
    : clerk_(clerk), path_(std::move(path)), name_(std::move(name)) {}

bool Lock::Acquire() {
  // Your code here (5D).
  return false;
}

void Lock::Release() {
  // Your code here (5D).
}

bool Lock::Holds() const {
  // Your code here (5D).
  return false;
}

std::string Lock::Holder() {
  // Your code here (5D).
  return "";
}

void Lock::Hear(const Event& event) {
  // Your code here (5D).
}

}  // namespace coord
