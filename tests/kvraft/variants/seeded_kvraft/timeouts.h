// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_KVRAFT_TIMEOUTS_H_
#define RAFTLAB_KVRAFT_TIMEOUTS_H_

#include <cstdint>

#include "absl/time/time.h"
#include "kvraft/design_choices.h"

namespace kvraft {

enum class Side : uint8_t { kClerk, kServer };

// The time after which this side gives a request up. One of the sides may wait forever.
inline absl::Duration TimeoutOf(Side side) {
  if (kTimeouts.Flag("only one") &&
      kTimeouts.OneOf("side", {Side::kClerk, Side::kServer}) != side) {
    return absl::InfiniteDuration();
  }
  return absl::Milliseconds(
      kTimeouts.Between(side == Side::kClerk ? "clerk" : "server", 100, 1000));
}

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_TIMEOUTS_H_
