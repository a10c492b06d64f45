// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/report_repeats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sim {
namespace {

TEST(FoldedEvents, ACycleStandsOnceWithItsNumber) {
  EXPECT_THAT(
      FoldedEvents({"   0.900s n1  TERM  term=2", "   1.000s n1  RECV  #7 Beat <- n2",
                    "   1.001s n1  SEND  #8 Vote -> n0", "   1.300s n1  RECV  #12 Beat <- n2",
                    "   1.301s n1  SEND  #13 Vote -> n0", "   1.400s n1  RECV  #14 Beat <- n0"}),
      testing::ElementsAre("   0.900s n1  TERM  term=2",
                           "      ...  (the next 2 lines: at least 2 times since 1.000s)",
                           "   1.300s n1  RECV  #12 Beat <- n2",
                           "   1.301s n1  SEND  #13 Vote -> n0",
                           "   1.400s n1  RECV  #14 Beat <- n0"));
}

TEST(FoldedEvents, EventsWithOtherValuesStay) {
  const std::vector<std::string> lines = {
      "   1.000s n1  TERM  term=2", "   1.300s n1  TERM  term=3", "   1.301s n1  TERM  term=4"};
  EXPECT_EQ(FoldedEvents(lines), lines);
}

}  // namespace
}  // namespace sim
