// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/labs/stored_value.h"

#include <optional>
#include <random>
#include <string>

#include <gtest/gtest.h>

namespace serve {
namespace {

TEST(StoredValue, APlainTextIsItsOwnForm) {
  EXPECT_EQ(StoredText("text"), "text");
  EXPECT_EQ(ReadStored("text").text, "text");
  EXPECT_EQ(ReadStored("").text, std::nullopt);
  EXPECT_EQ(ReadStored(StoredText("")).text, "");
}

TEST(StoredValue, RecordsKeepTheirBytesOnDisks) {
  EXPECT_EQ(TextRecord(0x3132333435363738, "x"),
            std::string("\xF5\xC0rlab\xC1\x01t87654321\x01\0\0\0x", 22));
}

TEST(StoredValue, AClaimCountsOnlyForAKeyThatExists) {
  const std::string stored = ClaimRecord(1) + TextRecord(2, "ab") + ClaimRecord(3) + ClaimRecord(4);
  EXPECT_EQ(ReadStored(ClaimRecord(1)).text, std::nullopt);
  EXPECT_EQ(ReadStored(stored).first_claim, 3U);
  EXPECT_TRUE(ReadStored(stored, 1).has_own);
  EXPECT_EQ(ReadStored(stored, 1).length_at_own, std::nullopt);
  EXPECT_FALSE(ReadStored(stored, 5).has_own);
}

TEST(StoredValue, TextsMayLookLikeRecords) {
  std::mt19937 chance(1);
  const std::string records = TextRecord(1, "a") + ClaimRecord(2);
  const auto draw = [&] {
    const size_t from = chance() % 2 == 0 ? 0 : chance() % records.size();
    return records.substr(from, chance() % records.size());
  };
  for (int round = 0; round < 5000; ++round) {
    const std::string first = draw();
    const std::string second = draw();
    const std::string third = draw();
    const StoredValue value =
        ReadStored(StoredText(first) + TextRecord(1, second) + TextRecord(2, third), 1);
    ASSERT_EQ(value.text, first + second + third);
    ASSERT_EQ(value.length_at_own, first.size() + second.size());
    ASSERT_LE(ReadStored(first + second).text.value_or("").size(), first.size() + second.size());
  }
}

}  // namespace
}  // namespace serve
