// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/linking.h"

#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace runner {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class LinkingTest : public ::testing::Test {
 protected:
  using Role = LinkSource::Role;

  // An empty listing stands for a source that does not compile.
  void Add(const std::string& path, Role role, const std::string& listing) {
    sources_.push_back({path, role});
    listings_[path] = listing;
  }
  Linking Choose() {
    return *ChooseSources(sources_, [&](const std::string& path) {
      compiled_.push_back(path);
      const std::string& listing = listings_[path];
      return listing.empty() ? std::nullopt : std::optional(ParseSymbols(listing, {"raft"}));
    });
  }
  static std::string Why(const Linking& linking) {
    return WhyNotLinked(linking, [](const std::string& symbol) { return symbol; });
  }

  std::vector<LinkSource> sources_;
  std::map<std::string, std::string> listings_;
  std::vector<std::string> compiled_;
};

TEST_F(LinkingTest, TheHostHasTheFrameworkAndTheLibraries) {
  const Symbols symbols = ParseSymbols(
      "_ZN3sim3NowEv U\n_ZNK4absl6Status2okEv U\n_ZTVN6labrpc1XE U\n_ZSt3fooi U\nmemcpy U\n_Znwm "
      "U\n"
      "_GLOBAL_OFFSET_TABLE_ U\n_ZN9__gnu_cxx1fEv U\n_ZN4raft1fEv U\n_Z6Helperv U\n_ZTV5Timer U\n",
      {"raft"});
  EXPECT_THAT(symbols.needed, ElementsAre("_Z6Helperv", "_ZN4raft1fEv", "_ZTV5Timer"));
}

TEST_F(LinkingTest, ACompleteSolutionCompilesNothingElse) {
  Add("program.cc", Role::kGiven, "_Z1av U");
  Add("stray.cc", Role::kAdded, "");
  Add("raft.cc", Role::kListed, "_Z1av T");
  EXPECT_TRUE(Choose().ok);
  EXPECT_THAT(compiled_, ElementsAre("program.cc", "raft.cc"));
}

TEST_F(LinkingTest, NeedsAreFollowed) {
  Add("program.cc", Role::kGiven, "_Z1av U\natexit U");
  Add("b.cc", Role::kAdded, "_Z1bv W\ncount U");
  Add("count.cc", Role::kAdded, "count B");
  Add("main.cc", Role::kAdded, "main T\n_Z1xv U");
  Add("z.cc", Role::kAdded, "_Z1av T\n_Z1bv U");
  const Linking linking = Choose();
  EXPECT_TRUE(linking.ok);
  EXPECT_EQ(linking.linked.size(), 4u);
}

TEST_F(LinkingTest, ABackupInASubfolderLosesAsAtHome) {
  Add("raft/raft.cc", Role::kListed, "_Z1av U");
  Add("raft/backup/log_v1.cc", Role::kAdded, "_Z1av T");
  Add("raft/log.cc", Role::kAdded, "_Z1av T");
  EXPECT_EQ(Choose().linked.back().path, "raft/log.cc");
}

TEST_F(LinkingTest, SignsOfABackupOnlyDecideBetweenRivals) {
  Add("raft/raft.cc", Role::kListed, "_Z1av U\n_Z1bv U");
  Add("raft/b.cc", Role::kAdded, "_Z1bv T");
  Add("raft/log copy.cc", Role::kAdded, "_Z1av T");
  Add("raft/log.cc", Role::kAdded, "_Z1av T");
  sources_[1].signs = sources_[2].signs = {.lacks_header = true};
  const Linking linking = Choose();
  EXPECT_EQ(linking.linked.at(1).path, "raft/b.cc");
  EXPECT_EQ(linking.linked.at(2).path, "raft/log.cc");
  EXPECT_TRUE(linking.clashes.at(0).is_doubtful());
}

TEST_F(LinkingTest, AStrayProgramIsNoRivalOfASourceWithMain) {
  Add("raft/raft.cc", Role::kListed, "_Z1av U");
  Add("raft/log.cc", Role::kAdded, "_Z1av T\nmain T");
  Add("raft/try.cc", Role::kAdded, "main T");
  const Linking linking = Choose();
  EXPECT_EQ(linking.linked.back().path, "raft/log.cc");
  EXPECT_FALSE(linking.clashes.at(0).is_doubtful());
}

TEST_F(LinkingTest, ASharedMainHidesNoOtherClash) {
  Add("raft/raft.cc", Role::kListed, "_Z1av U");
  Add("raft/log.cc", Role::kAdded, "_Z1av T\nmain T\ntimeout D");
  Add("raft/try.cc", Role::kAdded, "main T\ntimeout D");
  const Linking linking = Choose();
  EXPECT_EQ(linking.clashes.at(0).symbol, "timeout");
  EXPECT_TRUE(linking.clashes.at(0).is_doubtful());
}

TEST_F(LinkingTest, NoSourceReplacesAGivenFunction) {
  Add("program.cc", Role::kGiven, "_Z1av U\n_Z6Inlinev W");
  Add("raft.cc", Role::kListed, "_Z1av T\n_Z6Inlinev T");
  const Linking linking = Choose();
  EXPECT_FALSE(linking.ok);
  EXPECT_EQ(Why(linking), "both program.cc and raft.cc define _Z6Inlinev");
}

TEST_F(LinkingTest, TheMoreCompleteRivalWins) {
  Add("program.cc", Role::kGiven, "_Z1av U\n_Z1bv U");
  Add("election.cc", Role::kListed, "_Z1av T");
  Add("raft.cc", Role::kListed, "_Z1av T\n_Z1bv T");
  const Linking linking = Choose();
  EXPECT_TRUE(linking.ok);
  EXPECT_TRUE(linking.clashes.at(0).is_doubtful());
}

TEST_F(LinkingTest, AStandInOnlyFillsGaps) {
  Add("program.cc", Role::kGiven, "_Z1av U\n_Z1bv U");
  Add("raft.cc", Role::kListed, "_Z1av T");
  Add("lock.cc", Role::kStandIn, "_Z1av T\n_Z1bv T");
  const Linking linking = Choose();
  EXPECT_TRUE(linking.ok);
  EXPECT_THAT(linking.clashes, IsEmpty());
}

TEST(DependenciesTest, NamesMayHaveSpaces) {
  EXPECT_THAT(ParseDependencies("a.o: raft/my\\ log.cc \\\n ./raft/../raft/raft.h\n"),
              ElementsAre("raft/my log.cc", "raft/raft.h"));
}

}  // namespace
}  // namespace runner
