// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/sort.h"

#include <algorithm>
#include <numeric>

namespace runner {

std::vector<size_t> SortedIndices(size_t count, absl::FunctionRef<bool(size_t, size_t)> is_before) {
  std::vector<size_t> indices(count);
  std::iota(indices.begin(), indices.end(), 0);
  std::stable_sort(indices.begin(), indices.end(), is_before);
  return indices;
}

}  // namespace runner
