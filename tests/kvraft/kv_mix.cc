// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_mix.h"

#include <utility>

#include "absl/strings/str_format.h"

namespace tests {

std::string KvMix::ToString() const {
  return absl::StrFormat(
      "clients: %d, shared keys: %d, bursts of %d operations, %d%% Gets, %d%% of the writes are "
      "Puts, %d%% unusual operations, long texts: %d bytes",
      clients, shared_keys, burst, get_percent, put_percent, unusual_percent, longest_text);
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

MixedWork::MixedWork(KvClients& clients, sim::Choices& chance, const KvMix& mix, Names names)
    : clients_(clients), chance_(chance), mix_(mix), names_(std::move(names)) {
  sim::Log(sim::Topic::kTest, "%s", mix.ToString());
}

void MixedWork::RunOne(int client, int own_key) {
  Percent(mix_.unusual_percent, "unusual") ? RunUnusual(client, own_key)
                                           : RunUsual(client, own_key);
}

void MixedWork::RunUsual(int client, int own_key) {
  constexpr int kMostLongTexts = 2;
  const auto shared_keys = static_cast<uint64_t>(mix_.shared_keys);
  const std::string key = names_.usual(
      shared_keys == 0 ? own_key : static_cast<int>(chance_.Choose(shared_keys, "key")));
  if (Percent(mix_.get_percent, "get")) {
    clients_.Operate(client, OperationKind::kGet, key);
    return;
  }
  const bool is_long = long_texts_ < kMostLongTexts && Percent(1, "long");
  long_texts_ += is_long ? 1 : 0;
  const std::string text = clients_.NewText(is_long ? mix_.longest_text : 0);
  clients_.Operate(client,
                   Percent(mix_.put_percent, "put") ? OperationKind::kPut : OperationKind::kAppend,
                   key, text);
}

// Empty and equal values make the check of a history search. So only one client uses their key.
void MixedWork::RunUnusual(int client, int own_key) {
  const std::string key = names_.unusual(own_key);
  const auto kind = static_cast<OperationKind>(chance_.Choose(3, "kind"));
  if (kind == OperationKind::kGet) {
    clients_.Operate(client, kind, Percent(25, "missing") ? "missing" : key);
  } else {
    clients_.Operate(client, kind, key, Percent(50, "empty") ? "" : "equal");
  }
}

}  // namespace tests
