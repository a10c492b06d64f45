// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/impossible_values.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sim {
namespace {

using ::testing::HasSubstr;

TEST(ImpossibleValues, AreFoundInEveryIntegerType) {
  for (const char* text : {"term 6510615555426900571 at 0.3 s", "Args{index: 1515870810}"}) {
    EXPECT_THAT(ExplainImpossibleValue(text), HasSubstr("never set")) << text;
  }
  for (const char* text : {"term=-6510615555426900571", "log ends at 11936128518282651045/4",
                           "node -1515870811; no", "[1, 2779096484]"}) {
    EXPECT_THAT(ExplainImpossibleValue(text), HasSubstr("comes from freed memory")) << text;
  }
  for (const char* text :
       {"an entry of term 93824994193392", "prevLogIndex=-3605415235839590660."}) {
    EXPECT_THAT(ExplainImpossibleValue(text), HasSubstr("too large for a counter")) << text;
  }
}

TEST(ImpossibleValues, DoNotIncludeIdsAndLimits) {
  EXPECT_EQ(
      ExplainImpossibleValue("client_id: 4512290017726610531, id: 1715870810, term -1, index "
                             "9223372036854775807, term 18446744073709551615, \"1515870810\""),
      "");
}

}  // namespace
}  // namespace sim
