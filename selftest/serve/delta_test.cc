// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/delta.h"

#include <map>
#include <random>
#include <string>

#include <gtest/gtest.h>

#include "labgob/labgob.h"

namespace serve {
namespace {

// With few letters, many places look alike.
std::string Noise(std::mt19937* random, size_t size, unsigned letters = 256) {
  std::string text(size, '\0');
  for (char& letter : text) letter = static_cast<char>((*random)() % letters);
  return text;
}

TEST(Delta, TurnsAnyTextIntoAnyOther) {
  std::mt19937 random(1);
  for (int round = 0; round < 600; ++round) {
    const unsigned letters = round % 3 == 0 ? 1 + random() % 2 : 256;
    std::string old = Noise(&random, random() % (1 << random() % 16), letters);
    std::string now = old;
    for (auto edits = random() % 12; edits > 0; --edits) {
      const size_t at = random() % (now.size() + 1);
      const size_t removed = random() % (1 << random() % 14);
      now.replace(at, removed, Noise(&random, random() % (1 << random() % 14), letters));
    }
    ASSERT_TRUE(ApplyDelta(DeltaOf(old, now), &old)) << "round " << round;
    ASSERT_TRUE(old == now) << "round " << round;
  }
}

// Equal values must not be taken for the place at which both snapshots agree again.
TEST(Delta, ANewSnapshotCostsAboutItsNewKeys) {
  for (const bool has_equal_values : {false, true}) {
    for (const size_t size : {100, 1000}) {
      std::mt19937 random(1);
      std::map<std::string, std::string> table;
      const auto write = [&](size_t bytes) {
        for (size_t i = 0; i < bytes / size; ++i) {
          table[std::to_string(random() % (4'000'000 / size))] =
              has_equal_values ? std::string(size, 'v') : Noise(&random, size);
        }
        return labgob::Encode(table);
      };
      const std::string old = write(3'000'000);
      EXPECT_LT(labgob::Encode(DeltaOf(old, write(100'000))).size(), 300'000u)
          << size << " bytes, equal: " << has_equal_values;
    }
  }
}

TEST(Delta, RefusesPartsThatTheOldBytesLack) {
  std::string bytes = "abcdef";
  EXPECT_FALSE(ApplyDelta({{.from = 7}}, &bytes));
  EXPECT_FALSE(ApplyDelta({{.from = 1, .kept = ~uint64_t{0}}}, &bytes));
  EXPECT_FALSE(ApplyDelta({{.from = 2, .kept = 2}, {.from = 3, .kept = 1}}, &bytes));
  EXPECT_EQ(bytes, "abcdef");
}

}  // namespace
}  // namespace serve
