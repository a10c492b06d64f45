// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the traits that tell failed runs from passed runs. A trait is anything that a run has or
// lacks, such as an executed line. This needs no knowledge of the lab or of the solution's design.

#ifndef RAFTLAB_RUNNER_COVERAGE_CONTRAST_H_
#define RAFTLAB_RUNNER_COVERAGE_CONTRAST_H_

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <set>
#include <vector>

namespace runner {

template <typename Trait>
struct Contrast {
  // A rare trait is in at most one of this many passed runs. Fewer runs cannot show that.
  static constexpr ptrdiff_t kRarity = 4;

  // Returns the rare traits that each failed run has, with their numbers of passed runs.
  std::map<Trait, ptrdiff_t> FindSuspects() const {
    std::map<Trait, ptrdiff_t> suspects;
    if (failed.empty() || std::ssize(passed) < kRarity) return suspects;
    for (const Trait& trait : failed.front()) {
      const auto has_trait = [&trait](const std::set<Trait>& run) { return run.contains(trait); };
      if (!std::ranges::all_of(failed, has_trait)) continue;
      const ptrdiff_t count = std::ranges::count_if(passed, has_trait);
      if (count * kRarity <= std::ssize(passed)) suspects[trait] = count;
    }
    return suspects;
  }

  // The traits of each run.
  std::vector<std::set<Trait>> failed;
  std::vector<std::set<Trait>> passed;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COVERAGE_CONTRAST_H_
