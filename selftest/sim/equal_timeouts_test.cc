// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/equal_timeouts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sim {
namespace {

constexpr Nanos kRound = 400'000'000;

// n0 and n1 time out three times, `apart` from each other. Each round has its own message if it `counts`.
EqualTimeouts AfterThreeRounds(Nanos apart, bool counts, Nanos length = kRound) {
  EqualTimeouts timeouts;
  for (int round = 1; round <= 3; ++round) {
    const StepResult step = {.outputs = {{.to = 2, .bytes = std::to_string(counts ? round : 0)}}};
    for (const NodeId node : {0, 1}) {
      timeouts.BeforeStep(node, round * length + node * apart, {});
      timeouts.AfterStep(node, step);
    }
  }
  return timeouts;
}

TEST(EqualTimeouts, AreNamed) {
  EXPECT_THAT(AfterThreeRounds(7'000, true).Describe(4 * kRound),
              testing::Optional(testing::HasSubstr("equal timeouts: n0, n1.")));
}

TEST(EqualTimeouts, OtherTimesHeartbeatsAndOldTiesAreNot) {
  EXPECT_EQ(AfterThreeRounds(5'000'000, true).Describe(4 * kRound), std::nullopt);
  EXPECT_EQ(AfterThreeRounds(7'000, false).Describe(4 * kRound), std::nullopt);
  EXPECT_EQ(AfterThreeRounds(7'000, true).Describe(40 * kRound), std::nullopt);
}

TEST(EqualTimeouts, TheTicksOfAPollingTimerAreNot) {
  EXPECT_EQ(AfterThreeRounds(7'000, true, /*length=*/10'000'000).Describe(kRound), std::nullopt);
}

}  // namespace
}  // namespace sim
