// Part of Raftlab, under the MIT License (see LICENSE).
//
// A stable sort for code that is not hot. Each use of std::stable_sort instantiates the whole
// algorithm again, whereas this one is compiled once.

#ifndef RAFTLAB_RUNNER_SYSTEM_SORT_H_
#define RAFTLAB_RUNNER_SYSTEM_SORT_H_

#include <functional>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"

namespace runner {

// Returns the indices below `count` in sorted order.
std::vector<size_t> SortedIndices(size_t count, absl::FunctionRef<bool(size_t, size_t)> is_before);

// Takes the arguments of std::ranges::stable_sort. Invalidates pointers into `items`.
template <class T, class Less = std::less<>, class Key = std::identity>
void Sort(std::vector<T>& items, Less less = {}, Key key = {}) {
  const auto is_before = [&](size_t a, size_t b) {
    return less(std::invoke(key, items[a]), std::invoke(key, items[b]));
  };
  std::vector<T> sorted;
  for (const size_t i : SortedIndices(items.size(), is_before))
    sorted.push_back(std::move(items[i]));
  items.swap(sorted);
}

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_SORT_H_
