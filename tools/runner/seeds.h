// Part of Raftlab, under the MIT License (see LICENSE).
//
// Parses numbers that a user types: seeds, ranges of seeds, jobs. An error is a sentence that
// names the option.

#ifndef RAFTLAB_RUNNER_SEEDS_H_
#define RAFTLAB_RUNNER_SEEDS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace grading {

// Readers of our JSON in other languages may use doubles, which are exact up to this number.
inline constexpr uint64_t kLargestSeed = (uint64_t{1} << 53) - 1;
inline constexpr uint64_t kMostSeeds = 1'000'000;
inline constexpr uint64_t kMostJobs = 512;

// Parses --seed: "17".
absl::StatusOr<uint64_t> ParseSeed(const std::string& text);

// Parses --seeds: "200" is 1 to 200, and "100..200" is 100 to 200. The result is ascending.
absl::StatusOr<std::vector<uint64_t>> ParseSeeds(const std::string& text);

// Parses --jobs. Empty means the number of cores that this process may use.
absl::StatusOr<int> ParseJobs(const std::string& text);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_SEEDS_H_
