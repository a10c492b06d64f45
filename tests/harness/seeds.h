// Part of Raftlab, under the MIT License (see LICENSE).
//
// Parses numbers that a user types: seeds, ranges of seeds, jobs. An error is a sentence that names the
// option. The test programs and ./lab share no library, so these functions are inline.

#ifndef RAFTLAB_TESTS_HARNESS_SEEDS_H_
#define RAFTLAB_TESTS_HARNESS_SEEDS_H_

#include <cstdint>
#include <cstdlib>
#include <numeric>
#include <sched.h>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace tests {

// Readers of our JSON in other languages may use doubles, which are exact up to this number.
inline constexpr uint64_t kLargestSeed = (uint64_t{1} << 53) - 1;
inline constexpr uint64_t kMostSeeds = 1'000'000;  // ./lab keeps the result of each run
inline constexpr uint64_t kMostJobs = 512;

// Both ends belong to it.
struct SeedRange {
  uint64_t first = 1;
  uint64_t last = 1;

  uint64_t size() const { return last - first + 1; }
};

// `option` and `what` are words for the error message: "--seed", "a seed".
inline absl::StatusOr<uint64_t> ParsePositive(const std::string& text, const std::string& option,
                                              const std::string& what, uint64_t largest) {
  if (text.empty() || text.find_first_not_of("0123456789") != std::string::npos) {
    return absl::InvalidArgumentError(
        absl::StrCat(option, " ", text, ": ", what, " is a whole number from 1 to ", largest, "."));
  }
  uint64_t number = 0;
  if (!absl::SimpleAtoi(text, &number) || number > largest) {
    return absl::InvalidArgumentError(
        absl::StrCat(option, " ", text, " is too large: at most ", largest, "."));
  }
  if (number == 0) {
    return absl::InvalidArgumentError(absl::StrCat(option, " 0: ", what, " is at least 1."));
  }
  return number;
}

// Parses --seed: "17".
inline absl::StatusOr<uint64_t> ParseSeed(const std::string& text) {
  return ParsePositive(text, "--seed", "a seed", kLargestSeed);
}

// "200" is 1 to 200, and "100..200" is 100 to 200. The range has at most `most` seeds.
inline absl::StatusOr<SeedRange> ParseSeedRange(const std::string& text, const std::string& option,
                                                uint64_t most) {
  const size_t dots = text.find("..");
  if (dots == std::string::npos) {
    const auto count = ParsePositive(text, option, "the number of seeds", most);
    if (!count.ok()) return count.status();
    return SeedRange{.last = *count};
  }
  const auto first = ParsePositive(text.substr(0, dots), option, "the first seed", kLargestSeed);
  if (!first.ok()) return first.status();
  const auto last = ParsePositive(text.substr(dots + 2), option, "the last seed", kLargestSeed);
  if (!last.ok()) return last.status();
  if (*last < *first) {
    return absl::InvalidArgumentError(absl::StrCat(
        option, " ", text, " is empty: write the smaller seed first, as in 100..200."));
  }
  if (*last - *first >= most) {
    return absl::InvalidArgumentError(
        absl::StrCat(option, " ", text, " are too many: at most ", most, " at once."));
  }
  return SeedRange{*first, *last};
}

// Parses --seeds of ./lab. The result is ascending.
inline absl::StatusOr<std::vector<uint64_t>> ParseSeeds(const std::string& text) {
  const absl::StatusOr<SeedRange> range = ParseSeedRange(text, "--seeds", kMostSeeds);
  if (!range.ok()) return range.status();
  std::vector<uint64_t> seeds(range->size());
  std::iota(seeds.begin(), seeds.end(), range->first);
  return seeds;
}

// Parses --jobs. Empty means the number of cores that this process may use.
inline absl::StatusOr<int> ParseJobs(const std::string& text) {
  if (text.empty()) {
    // The launcher knows the free memory, and the limits of a container (handout/machine.py).
    const char* const chosen = std::getenv("RAFTLAB_JOBS");
    if (chosen != nullptr && *chosen != '\0') return ParseJobs(chosen);
    cpu_set_t cores;
    CPU_ZERO(&cores);
    if (sched_getaffinity(0, sizeof(cores), &cores) != 0) return 1;
    return CPU_COUNT(&cores);
  }
  const auto jobs = ParsePositive(text, "--jobs", "the number of jobs", kMostJobs);
  if (!jobs.ok()) return jobs.status();
  return static_cast<int>(*jobs);
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_SEEDS_H_
