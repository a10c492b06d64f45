// Part of Raftlab, under the MIT License (see LICENSE).
//
// The operations of a random test of lab 3, drawn from the seed. Each run has only some kinds of
// operations, so that rare kinds are frequent in some runs.

#ifndef RAFTLAB_TESTS_KVRAFT_KV_MIX_H_
#define RAFTLAB_TESTS_KVRAFT_KV_MIX_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "sim/choices.h"

namespace tests {

struct KvMix {
  int clients = 1;
  int shared_keys = 0;           // 0: each client has a key of its own
  int64_t per_second = 0;        // operations of all clients together, on a good network
  int64_t burst = 1;             // the mean number of operations between two pauses
  uint64_t get_percent = 0;      // of the operations on these keys
  uint64_t put_percent = 0;      // of the writes; the others are Appends
  uint64_t unusual_percent = 0;  // operations on missing keys, or with empty or equal values
  bool creates_keys = true;      // each client begins with a Put
  size_t longest_text = 0;       // bytes of a few texts; 0: all are short

  std::string ToString() const;
};

// The most bytes of a text, in tests without snapshots and with them. One entry must fit into the
// limit of Raft's state.
inline constexpr size_t kLongestText = 20'000;
inline constexpr size_t kLongestTextWithSnapshots = 500;

// A test with one client keeps it. Other tests get about `clients` clients.
KvMix DrawKvMix(sim::Choices& chance, int clients, bool shares_keys, bool has_snapshots);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_MIX_H_
