// Part of Raftlab, under the MIT License (see LICENSE).
//
// The times on which clerks and servers agree.

#ifndef RAFTLAB_COORD_TIMING_H_
#define RAFTLAB_COORD_TIMING_H_

#include "absl/time/time.h"
#include "coord/design_choices.h"

namespace coord {

// A server refuses a request after this time.
inline absl::Duration ServerPatience() {
  return absl::Milliseconds(kTimers.Between("server", 300, 2000));
}

// A clerk asks the next server after this time, and still accepts a late reply.
inline absl::Duration ClerkPatience() {
  return absl::Milliseconds(kTimers.Between("clerk", 300, 2000));
}

// A server keeps a call for events open for this time. Zero if the clerk asks at intervals.
inline absl::Duration OpenCall() {
  return absl::Milliseconds(kAsking.Flag("open call") ? kAsking.Between("open", 200, 2000) : 0);
}

}  // namespace coord

#endif  // RAFTLAB_COORD_TIMING_H_
