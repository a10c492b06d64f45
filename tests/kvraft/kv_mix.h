// Part of Raftlab, under the MIT License (see LICENSE).
//
// The operations of a random test of lab 3 or 4B, drawn from the seed. Each run has only some kinds of
// operations, so that rare kinds are frequent in some runs.

#ifndef RAFTLAB_TESTS_KVRAFT_KV_MIX_H_
#define RAFTLAB_TESTS_KVRAFT_KV_MIX_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>

#include "sim/choices.h"
#include "tests/kvraft/kv_clients.h"

namespace tests {

template <class T>
T DrawOneOf(sim::Choices& chance, const char* site, std::initializer_list<T> options) {
  return options.begin()[chance.Choose(options.size(), site)];
}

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

// Draws and runs the single operations of a mix.
class MixedWork {
 public:
  // The keys with a number.
  struct Names {
    std::function<std::string(int)> usual;
    std::function<std::string(int)> unusual;
  };
  MixedWork(KvClients& clients, sim::Choices& chance, const KvMix& mix, Names names);

  // Waits without a time limit. No other client may have the number `own_key`.
  void RunOne(int client, int own_key);
  const KvMix& mix() const { return mix_; }

 private:
  bool Percent(uint64_t percent, const char* site) { return chance_.Chance(percent, 100, site); }
  void RunUsual(int client, int own_key);
  void RunUnusual(int client, int own_key);

  KvClients& clients_;
  sim::Choices& chance_;
  const KvMix mix_;
  const Names names_;
  int long_texts_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_MIX_H_
