// Part of Raftlab, under the MIT License (see LICENSE).
//
// A seeded solution is a variant that takes each free choice of its lab from one number, the draw.
// So one program is thousands of correct solutions. It names each item of "What you may choose" by
// the stage of the page and the bold title:
//
//   constexpr tests::DesignChoice kBatches{"2B", "Batches"};
//   const int most_entries = kBatches.OneOf("entries", {1, 8, 64});
//
// A choice depends only on the draw and on these three names. So all servers make the same choice
// in all runs of a draw, and a new choice changes no other one.

#ifndef RAFTLAB_TESTS_HARNESS_DESIGN_CHOICE_H_
#define RAFTLAB_TESTS_HARNESS_DESIGN_CHOICE_H_

#include <cstdint>
#include <cstdlib>
#include <initializer_list>
#include <string_view>

namespace tests {

// The environment variable with the number of the draw. The default is draw 0.
inline constexpr char kDrawVariable[] = "RAFTLAB_DRAW";

struct DesignChoice {
  std::string_view stage;
  std::string_view title;

  // Each function takes the name of the choice, because an item of a page may have several.
  bool Flag(std::string_view name) const { return Below(name, 2) == 1; }

  template <typename T>
  T OneOf(std::string_view name, std::initializer_list<T> options) const {
    return options.begin()[Below(name, options.size())];
  }

  // Both limits are included. They are the hard cases, so each comes in a quarter of the draws.
  int64_t Between(std::string_view name, int64_t low, int64_t high) const {
    const auto size = static_cast<uint64_t>(high - low + 1);
    const uint64_t number = Below(name, 4 * size);
    if (number < 2 * size) return number < size ? low : high;
    return low + static_cast<int64_t>(number % size);
  }

  uint64_t Below(std::string_view name, uint64_t bound) const {
    const char* const draw = std::getenv(kDrawVariable);
    uint64_t state = draw == nullptr ? 0 : std::strtoull(draw, nullptr, 10);
    for (const std::string_view part : {stage, title, name}) {
      for (const char letter : part) state = Mix(state) + static_cast<unsigned char>(letter);
    }
    return Mix(state) % bound;
  }

 private:
  // One step of SplitMix64. Abseil's hashes differ from process to process.
  static uint64_t Mix(uint64_t state) {
    state += 0x9e3779b97f4a7c15;
    state = (state ^ (state >> 30)) * 0xbf58476d1ce4e5b9;
    state = (state ^ (state >> 27)) * 0x94d049bb133111eb;
    return state ^ (state >> 31);
  }
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_DESIGN_CHOICE_H_
