// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/crypto.h"

#include <filesystem>
#include <fstream>
#include <numeric>
#include <set>
#include <unistd.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "grading/model/runner_names.h"
#include "runner/seed_plan.h"
#include "runner/seeds.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr char kKey[] = "0123456789abcdef";

// FIPS 180-4, examples.
TEST(Crypto, Sha256) {
  EXPECT_EQ(Sha256Hex(""), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  EXPECT_EQ(Sha256Hex("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_EQ(KeyCommitment("abc"), Sha256Hex("abc"));
}

// RFC 4231, test cases 1 and 6.
TEST(Crypto, HmacSha256) {
  EXPECT_EQ(absl::BytesToHexString(HmacSha256(std::string(20, '\x0b'), "Hi There")),
            "b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7");
  EXPECT_EQ(
      absl::BytesToHexString(HmacSha256(std::string(131, '\xaa'),
                                        "Test Using Larger Than Block-Size Key - Hash Key First")),
      "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54");
}

// The expected numbers come from Python's hmac module.
TEST(Crypto, SeedsAreKnown) {
  EXPECT_THAT(DeriveSeeds(kKey, 3),
              ElementsAre(8867816627171899u, 7564230526512829u, 7695188407559560u));
}

TEST(Crypto, PlannedSeedsAreSecretAndCoverTheVariantsInTurn) {
  const std::vector<uint64_t> seeds = DerivePlannedSeeds(kKey);
  ASSERT_EQ(seeds.size(), 20u);
  for (uint64_t place = 0; place < seeds.size(); ++place) {
    EXPECT_GT(seeds[place], UINT32_MAX);
    for (uint64_t variants = 2; variants <= 12; ++variants)
      EXPECT_EQ(seeds[place] % variants, (place + 1) % variants);
  }
  EXPECT_NE(seeds, DerivePlannedSeeds(StageKey(kKey, "2A")));
  EXPECT_TRUE(ArePlanned(seeds));
  EXPECT_FALSE(ArePlanned(DeriveSeeds(kKey, 20)));
  std::vector<uint64_t> range(20);
  std::iota(range.begin(), range.end(), 1);
  EXPECT_FALSE(ArePlanned(range));
}

TEST(Crypto, EachStageHasItsOwnKey) {
  EXPECT_EQ(StageKey(kKey, "2A"),
            "18666f657bf8a019546243b380b3a0c70e93e8f4e3bb8df7b88de441ce4b21dc");
  EXPECT_NE(StageKey(kKey, "2A"), StageKey(kKey, "2B"));
}

TEST(Crypto, SeedsDifferAndContinue) {
  const std::vector<uint64_t> many = DeriveSeeds(kKey, 1000);
  EXPECT_EQ(std::set<uint64_t>(many.begin(), many.end()).size(), 1000u);
  for (const uint64_t seed : many) {
    EXPECT_GE(seed, 1u);
    EXPECT_LE(seed, kLargestSeed);
  }
  EXPECT_EQ(DeriveSeeds(kKey, 10), std::vector<uint64_t>(many.begin(), many.begin() + 10));
}

class KeyFile : public ::testing::Test {
 protected:
  ~KeyFile() override { std::filesystem::remove(path_); }
  absl::StatusOr<std::string> Read(const std::string& text) {
    std::ofstream(path_) << text;
    return ReadKeyFile(path_);
  }

  const std::string path_ = testing::TempDir() + "key_test." + std::to_string(getpid());
};

TEST_F(KeyFile, IsReadWithoutItsLineEnd) { EXPECT_EQ(*Read("0123456789abcdef\r\n"), kKey); }

TEST_F(KeyFile, IsMadeOnce) {
  ASSERT_EQ(MakeKeyFile(path_), absl::OkStatus());
  const std::string key = *ReadKeyFile(path_);
  EXPECT_EQ(key.size(), 64u);
  ASSERT_EQ(MakeKeyFile(path_), absl::OkStatus());
  EXPECT_EQ(*ReadKeyFile(path_), key);
  EXPECT_EQ(std::filesystem::status(path_).permissions(),
            std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
  EXPECT_FALSE(MakeKeyFile(testing::TempDir() + "no/such/folder").ok());
}

TEST_F(KeyFile, WhatIsWrongIsSaid) {
  EXPECT_THAT(ReadKeyFile(path_).status().message(), HasSubstr("Otherwise make one with: openssl"));
  EXPECT_THAT(Read("short").status().message(), testing::Not(HasSubstr("openssl")));
  EXPECT_THAT(ReadKeyFile(testing::TempDir()).status().message(), HasSubstr("Is a directory"));
  EXPECT_THAT(Read("\n\n").status().message(), HasSubstr("is empty"));
  EXPECT_THAT(Read("0123456789abcde\n").status().message(),
              HasSubstr("has 15 bytes and needs at least 16"));
  EXPECT_THAT(Read(std::string(kLongestKey + 1, 'x')).status().message(),
              HasSubstr("is longer than 65536 bytes"));
  EXPECT_TRUE(Read(std::string(kLongestKey, 'x')).ok());
}

}  // namespace
}  // namespace grading
