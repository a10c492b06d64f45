// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/pause_budget.h"

#include <gtest/gtest.h>

#include "sim/rule.h"

namespace tests {
namespace {

class PauseBudgetTest : public testing::Test {
 protected:
  static constexpr sim::NodeId kClient = 3;
  static constexpr sim::Nanos kOneSecond = 1'000'000'000;
  static constexpr sim::Nanos kMillisecond = kOneSecond / 1000;
  static constexpr sim::Rule kRule{
      "a.b", sim::Verdict::kBudget, "",
      "",    "{0} {1} {2}",         {10, absl::Seconds(1), absl::Milliseconds(1)}};

  PauseBudgetTest() { budget_.Begin(kClient); }

  // Each reply takes `reply`, and then the clerk sleeps for `pause`.
  bool Call(int times, sim::NodeId server, sim::Nanos reply, sim::Nanos pause) {
    bool is_within = true;
    for (int i = 0; i < times; ++i, now_ += reply + pause) {
      is_within &= budget_.Spend({.from = kClient, .to = server}, now_);
      budget_.Spend({.state = labrpc::Call::State::kReplied, .from = kClient, .to = server},
                    now_ + reply);
    }
    return is_within;
  }

  PauseBudget budget_{kRule};
  sim::Nanos now_ = kOneSecond;
};

TEST_F(PauseBudgetTest, TheWaitForAReplyIsNoPause) {
  EXPECT_TRUE(Call(10, 0, 5 * kMillisecond, 0));
  EXPECT_FALSE(Call(1, 0, 5 * kMillisecond, 0));
}

TEST_F(PauseBudgetTest, TheShortestPauseIsEnough) {
  EXPECT_TRUE(Call(100, 0, 1000, kMillisecond));
  EXPECT_FALSE(Call(100, 0, 1000, kMillisecond - 1));
}

TEST_F(PauseBudgetTest, SlowRepliesNeedNoPause) {
  EXPECT_TRUE(Call(100, 0, 200 * kMillisecond, 0));
}

TEST_F(PauseBudgetTest, CallsSideBySideDoNotCount) {
  for (int i = 0; i < 100; ++i, now_ += kMillisecond / 2) {
    ASSERT_TRUE(budget_.Spend({.from = kClient, .to = 0}, now_));
  }
  EXPECT_FALSE(Call(100, 0, 1000, 0));
}

TEST_F(PauseBudgetTest, EachServerAndEachOperationHasItsOwnCount) {
  EXPECT_TRUE(Call(10, 0, 1000, 0));
  EXPECT_TRUE(Call(10, 1, 1000, 0));
  budget_.Begin(kClient);
  EXPECT_TRUE(Call(10, 0, 1000, 0));
}

}  // namespace
}  // namespace tests
