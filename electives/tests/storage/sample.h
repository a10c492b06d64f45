// Part of Raftlab, under the MIT License (see LICENSE).
//
// A log decides how many operations and sectors there are, so a test may have to choose among them.
// Each one can be chosen. But idle work must not crowd out the real work: so half of a sample goes
// by weight, and the weights within one call of the log have a fixed sum.

#ifndef RAFTLAB_TESTS_STORAGE_SAMPLE_H_
#define RAFTLAB_TESTS_STORAGE_SAMPLE_H_

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/choices.h"

namespace tests {

inline constexpr int64_t kWeightOfCall = 1 << 20;

// Returns the positions of at most `most` weights, in their order. REQUIRES: no weight is negative.
std::vector<size_t> DrawSample(const std::vector<int64_t>& weights, size_t most,
                               sim::Choices& chance);

// Keeps such a sample of the items.
template <class Item, class WeightOf>
void ThinOut(std::vector<Item>* items, size_t most, sim::Choices& chance, WeightOf weight_of) {
  if (items->size() <= most) return;
  std::vector<int64_t> weights;
  weights.reserve(items->size());
  for (const Item& item : *items) weights.push_back(weight_of(item));
  std::vector<Item> kept;
  for (const size_t i : DrawSample(weights, most, chance)) kept.push_back(std::move((*items)[i]));
  *items = std::move(kept);
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_SAMPLE_H_
