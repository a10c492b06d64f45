// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/node/server_clock.h"

#include <gtest/gtest.h>

namespace serve {
namespace {

constexpr sim::Nanos kTick = ServerClock::kTick;
constexpr sim::Nanos kHold = ServerClock::kHold;

TEST(ServerClock, AFollowersClockStandsDuringAHoldOnly) {
  ServerClock clock;
  clock.Hold(kTick);
  EXPECT_EQ(clock.Now(2 * kTick), kTick);
  EXPECT_EQ(clock.Until(kTick + 5, 2 * kTick), kHold - kTick + 5);
  EXPECT_EQ(clock.Now(kTick + kHold + 5), kTick + 5);
}

TEST(ServerClock, AFollowerDoesNotCountAPauseOfItsProcess) {
  EXPECT_EQ(ServerClock().Now(100 * kHold), kHold);
}

TEST(ServerClock, ALeadersClockNeverStands) {
  ServerClock clock;
  clock.set_leads(true);
  clock.Hold(kTick);
  EXPECT_EQ(clock.Until(3 * kTick, 2 * kTick), kTick);
  EXPECT_EQ(clock.Now(100 * kHold), 100 * kHold);
}

}  // namespace
}  // namespace serve
