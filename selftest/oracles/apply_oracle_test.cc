// Part of Raftlab, under the MIT License (see LICENSE).
//
// The diagnoses of wrong messages in the apply channel.

#include "tests/oracles/apply_oracle.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "selftest/oracles/oracle_script.h"
#include "sim/check.h"

namespace tests {
namespace {

// n0 applies two commands. Then n1 delivers a snapshot through `index`, and does not set its kind.
sim::RunResult DeliverSnapshotAsCommand(int64_t index) {
  const auto test = [index](sim::World& world) {
    ApplyOracle applies(world, {.count = 2});
    for (const int64_t next : {1, 2}) {
      applies.Given("x");
      applies.Applied(0, {.index = next, .term = 1, .data = "x"});
    }
    applies.Applied(1, {.index = index, .term = 1, .data = applies.SnapshotAt(index)});
  };
  return sim::RunScenario({.nodes = 2, .test = test});
}

TEST(ApplyOracle, RecognisesASnapshotOfTheWrongKind) {
  for (const int64_t index : {1, 2}) {
    const sim::RunResult result = DeliverSnapshotAsCommand(index);
    EXPECT_EQ(result.rule.id, index == 1 ? "raft.same-entry" : "raft.apply-order");
    EXPECT_THAT(result.diagnosis.seen,
                testing::Contains("This ApplyMsg holds a snapshot, but its kind is kCommand."));
  }
}

struct KeyAndValue {
  std::string key;
  std::string value;
};
BOOST_DESCRIBE_STRUCT(KeyAndValue, (), (key, value))

TEST(ApplyOracle, FindsAValueOnlyInTheEntriesThatHaveItWhole) {
  const auto test = [](sim::World& world) {
    ApplyOracle applies(world, {.count = 1});
    int64_t index = 0;
    for (const char* value : {"a", "", "\"a\" and", "a\n"}) {
      const std::string data = labgob::Encode(KeyAndValue{"k", value});
      applies.Given(data);
      applies.Applied(0, {.index = ++index, .term = 1, .data = data});
    }
    SIM_CHECK(applies.EntriesWith("a") == std::vector<std::string>{"1/1"}, "a short value");
    SIM_CHECK(applies.EntriesWith("a\n") == std::vector<std::string>{"1/4"}, "an escaped value");
  };
  const sim::RunResult result = sim::RunScenario({.nodes = 1, .test = test});
  EXPECT_EQ(result.verdict, sim::Verdict::kPass) << result.message;
}

}  // namespace
}  // namespace tests
