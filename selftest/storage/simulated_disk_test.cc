// Part of Raftlab, under the MIT License (see LICENSE).
//
// The simulated disk does exactly what the pages of lab S print.

#include "tests/storage/simulated_disk.h"

#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/folder.h"

namespace tests {
namespace {

using testing::UnorderedElementsAre;
using enum storage::Operation::Kind;

class SimulatedDiskTest : public testing::Test {
 protected:
  SimulatedDiskTest() {
    Do({kCreate, "f"});
    Do({kSyncFolder});
  }
  void Do(const storage::Operation& operation, bool fails = false) {
    ASSERT_TRUE(disk_.IsPossible(operation));
    disk_.Apply(operation, fails);
  }
  // Each letter stands for a sector that is full of it.
  void Write(int64_t sector, const std::string& letters, const std::string& name = "f") {
    std::string bytes;
    for (const char letter : letters) bytes.append(storage::kSectorBytes, letter);
    Do({kWrite, name, sector * storage::kSectorBytes, bytes});
  }
  // All results of a power cut, such as "f=a_ ". A sector of zeros is "_".
  std::set<std::string> Results() {
    std::set<std::string> results;
    for (SimulatedDisk::Outcome outcome : OutcomesOf(disk_.Doubts(), 1000, chance_)) {
      SimulatedDisk left = disk_;
      outcome.garbage = 0;
      left.CutPower(outcome);
      EXPECT_TRUE(left.Doubts().empty());
      std::string result;
      for (const auto& [name, bytes] : left.Files()) {
        result += name + "=";
        for (size_t i = 0; i < bytes.size(); i += storage::kSectorBytes) {
          result += bytes[i] == 0 ? '_' : bytes[i];
        }
        result += " ";
      }
      results.insert(result);
    }
    return results;
  }

  SimulatedDisk disk_;
  sim::Choices chance_{sim::SeedOfStream(1, "test")};
};

TEST_F(SimulatedDiskTest, SectorsAndLengthSurviveIndependently) {
  Write(0, "ab");
  EXPECT_THAT(Results(),
              UnorderedElementsAre("f= ", "f=a ", "f=_ ", "f=ab ", "f=a_ ", "f=_b ", "f=__ "));
  Do({kSync, "f"});
  EXPECT_THAT(Results(), UnorderedElementsAre("f=ab "));
}

TEST_F(SimulatedDiskTest, EightSectorsSurviveInAllCombinations) {
  Write(0, "aaaaaaaa");
  Do({kSync, "f"});
  Write(0, "bbbbbbbb");
  EXPECT_EQ(Results().size(), 256);
}

TEST_F(SimulatedDiskTest, ASectorHasAnyOfItsVersions) {
  Write(0, "a");
  Do({kSync, "f"});
  Write(0, "b");
  Write(0, "c");
  EXPECT_THAT(Results(), UnorderedElementsAre("f=a ", "f=b ", "f=c "));
}

TEST_F(SimulatedDiskTest, AWriteLeavesTheSyncedBytesOfItsSector) {
  Do({kWrite, "f", 0, "old"});
  Do({kSync, "f"});
  Do({kWrite, "f", 3, "new"});
  disk_.CutPower({.options = {0, 1}, .garbage = 7});
  const std::string file = disk_.Files()["f"];
  EXPECT_EQ(file.size(), 6);
  EXPECT_THAT(file, testing::StartsWith("old"));
  EXPECT_THAT(file.substr(3), testing::Not(testing::AnyOf("new", std::string(3, 0))));
}

TEST_F(SimulatedDiskTest, ATruncationIsAWrite) {
  Write(0, "ab");
  Do({kSync, "f"});
  Do({kTruncate, "f", storage::kSectorBytes});
  EXPECT_THAT(Results(), UnorderedElementsAre("f=a ", "f=ab ", "f=a_ "));
}

TEST_F(SimulatedDiskTest, OnlyChangesOfOneNameKeepTheirOrder) {
  Do({kCreate, "g"});
  Write(0, "n", "g");
  Do({kSync, "g"});
  Do({kRename, "g", 0, "f"});
  EXPECT_THAT(Results(), UnorderedElementsAre("f= ", "f= g=n ", "f=n "));
  Do({kSyncFolder});
  Do({kCreate, "h"});
  Do({kRemove, "f"});
  EXPECT_THAT(Results(), UnorderedElementsAre("", "f=n ", "h= ", "f=n h= "));
}

TEST_F(SimulatedDiskTest, AFailedSyncDropsItsSectorsUntilTheyAreWrittenAgain) {
  Write(0, "ab");
  Do({kSync, "f"}, /*fails=*/true);
  Do({kSync, "f"});
  EXPECT_EQ(disk_.Files()["f"][0], 'a');
  EXPECT_THAT(Results(), UnorderedElementsAre("f=__ "));
  Write(1, "b");
  Do({kSync, "f"});
  EXPECT_THAT(Results(), UnorderedElementsAre("f=_b "));
}

TEST_F(SimulatedDiskTest, ForgedOperationsAreImpossible) {
  EXPECT_FALSE(disk_.IsPossible({kWrite, "missing", 0, "a"}));
  EXPECT_FALSE(disk_.IsPossible({kWrite, "f", -1, "a"}));
  EXPECT_FALSE(disk_.IsPossible({kTruncate, "f", storage::kLargestFile + 1}));
  EXPECT_FALSE(disk_.IsPossible({kRename, "f", 0, ""}));
  EXPECT_FALSE(disk_.IsPossible({static_cast<storage::Operation::Kind>(99), "f"}));
}

}  // namespace
}  // namespace tests
