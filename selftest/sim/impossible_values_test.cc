// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/impossible_values.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "report/findings.h"
#include "report/unstable_field.h"

namespace sim {
namespace {

using ::testing::HasSubstr;

TEST(ImpossibleValues, AreFoundInEveryIntegerType) {
  for (const char* text : {"term 6510615555426900571 at 0.3 s", "Args{index: 1515870810}"}) {
    EXPECT_THAT(ExplainImpossibleValue(text), HasSubstr("comes from uninitialised memory")) << text;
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

TEST(UnstableField, OnlyGarbageInTheFirstDifferenceIsBlamed) {
  const std::string log = "0.1s n0 SEND (a.cc:1) Args{term: 1, hint: 0}\n";
  EXPECT_THAT(DescribeUnstableField(log, "0.1s n0 SEND Args{term: 1, hint: -327287808}\n"),
              testing::StartsWith("the field `hint` is 0 in one run, and -327287808 in another"));
  EXPECT_THAT(DescribeUnstableField(log, "0.1s n0 SEND Args{term: 32767, hint: 0}\n"),
              testing::StartsWith("the field `term`"));
  for (const char* other : {"0.1s n0 SEND Args{term: 2, hint: 32767}",
                            "0.2s n0 SEND Args{term: 32767}", "", log.c_str()})
    EXPECT_EQ(DescribeUnstableField(log, other), "") << other;
}

TEST(UnstableField, TheServersRunWithAndWithoutTheirLog) {
  const RunBody body = [](World& world) {
    world.trace().Line(0, 0, Topic::kSend,
                       world.host_options().logging ? "Args{hint: 32767}" : "Args{hint: 0}");
  };
  EXPECT_THAT(FindUnstableField({}, body), testing::HasSubstr("`hint` is 0 in one run, and 32767"));
}

}  // namespace
}  // namespace sim
