// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/situations/log_tree.h"

#include <gtest/gtest.h>

namespace tests {
namespace {

// Terms 2 and 3 both continue index 2 of term 1. Term 4 continues index 3 of term 2.
LogTree BranchedTree() {
  LogTree logs;
  logs.Elected(1, {});
  logs.Elected(2, {2, 1});
  logs.Elected(3, {2, 1});
  logs.Elected(4, {3, 2});
  return logs;
}

TEST(LogTree, ALogHoldsOnlyTheEntriesOfItsBranch) {
  const LogTree logs = BranchedTree();
  EXPECT_TRUE(logs.Holds({9, 4}, {3, 2}));
  EXPECT_TRUE(logs.Holds({9, 4}, {1, 1}));
  EXPECT_FALSE(logs.Holds({9, 4}, {4, 2}));
  EXPECT_FALSE(logs.Holds({9, 4}, {3, 3}));
  EXPECT_FALSE(logs.Holds({9, 4}, {3, 1}));
  EXPECT_FALSE(logs.Holds({9, 4}, {10, 4}));
}

TEST(LogTree, MembersOfAnotherBranchDoNotCount) {
  LogTree logs = BranchedTree();
  logs.AddMembers({1, 1}, {.voters = {0, 1}});
  logs.AddMembers({3, 3}, {.voters = {0}});
  EXPECT_EQ(logs.LatestMembers({9, 4}).entry, (Position{1, 1}));
  EXPECT_EQ(logs.LatestMembers({5, 3}).entry, (Position{3, 3}));
}

TEST(LogTree, ACandidateThatClaimsItsOwnTermCausesNoEndlessSearch) {
  LogTree logs;
  logs.Elected(5, {7, 5});
  EXPECT_TRUE(logs.Holds({9, 5}, {1, 1}));
}

}  // namespace
}  // namespace tests
