// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_mix.h"

#include <initializer_list>

#include "absl/strings/str_format.h"

namespace tests {
namespace {

template <class T>
T DrawOneOf(sim::Choices& chance, const char* site, std::initializer_list<T> options) {
  return options.begin()[chance.Choose(options.size(), site)];
}

}  // namespace

std::string KvMix::ToString() const {
  return absl::StrFormat(
      "clients: %d, shared keys: %d, %d operations a second in bursts of %d, %d%% Gets, %d%% of "
      "the writes are Puts, %d%% unusual operations, long texts: %d bytes",
      clients, shared_keys, per_second, burst, get_percent, put_percent, unusual_percent,
      longest_text);
}

KvMix DrawKvMix(sim::Choices& chance, int clients, bool shares_keys, bool has_snapshots) {
  KvMix mix;
  mix.clients = clients == 1 ? 1 : clients - 3 + static_cast<int>(chance.Choose(6, "clients"));
  if (shares_keys) mix.shared_keys = DrawOneOf(chance, "keys", {1, 3, mix.clients, mix.clients});
  mix.per_second = 40 + static_cast<int64_t>(chance.Choose(130, "operations"));
  mix.burst = DrawOneOf(chance, "burst", {1, 4, 4, 16});
  mix.get_percent = DrawOneOf(chance, "gets", {15, 45, 45, 80});
  mix.put_percent = shares_keys ? DrawOneOf(chance, "puts", {5, 10, 50})
                                : DrawOneOf(chance, "puts", {0, 0, 0, 10});
  mix.unusual_percent = DrawOneOf(chance, "unusual", {0, 5, 25});
  mix.creates_keys = chance.Chance(1, 2, "creates");
  // Each save writes the whole log, so long texts are expensive.
  if (chance.Chance(1, 3, "long"))
    mix.longest_text = has_snapshots ? kLongestTextWithSnapshots : kLongestText / 4;
  return mix;
}

}  // namespace tests
