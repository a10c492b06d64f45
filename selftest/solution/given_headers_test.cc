// Part of Raftlab, under the MIT License (see LICENSE).
//
// The given headers are tuned for a short edit loop. A solution must not notice.

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "raft/members.h"

namespace {

TEST(GivenHeaders, TheFunctionsOfMembersCanBePassedByName) {
  const std::vector<raft::Members> history = {{.voters = {0, 1}, .learners = {2}}};
  std::vector<std::string> texts;
  std::ranges::transform(history, std::back_inserter(texts), raft::ToString);
  EXPECT_EQ(texts, std::vector<std::string>{"{0 1} + {2}"});

  const auto to_bytes = &raft::ToBytes;
  const std::function members_in = raft::MembersIn;
  std::string (*const without_members)(std::string_view) = raft::WithoutMembers;
  const std::string stamp = to_bytes(history[0]) + "state";
  EXPECT_EQ(members_in(stamp), history[0]);
  EXPECT_EQ(without_members(stamp), "state");
}

TEST(GivenHeaders, TheFunctionsOfMembersAcceptBraces) {
  EXPECT_EQ(raft::ToString({.voters = {3}}), "{3}");
  EXPECT_EQ(raft::MembersIn(raft::ToBytes({})), raft::Members());
}

}  // namespace
