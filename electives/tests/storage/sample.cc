// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/sample.h"

#include <algorithm>
#include <numeric>

namespace tests {

std::vector<size_t> DrawSample(const std::vector<int64_t>& weights, size_t most,
                               sim::Choices& chance) {
  std::vector<size_t> order(weights.size());
  std::iota(order.begin(), order.end(), 0);
  if (order.size() <= most) return order;
  // An item with twice the weight draws its rank from half the range. The lowest ranks win.
  std::vector<std::pair<uint64_t, size_t>> ranks;
  ranks.reserve(order.size());
  for (const size_t i : order) {
    ranks.emplace_back(chance.Choose((int64_t{1} << 50) / (1 + weights[i]), "rank"), i);
  }
  std::ranges::sort(ranks);
  for (size_t i = (most + 1) / 2; i < most; ++i) {
    std::swap(ranks[i], ranks[i + chance.Choose(ranks.size() - i, "thin-out")]);
  }
  order.resize(most);
  for (size_t i = 0; i < most; ++i) order[i] = ranks[i].second;
  std::ranges::sort(order);
  return order;
}

}  // namespace tests
