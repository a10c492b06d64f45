// Part of Raftlab, under the MIT License (see LICENSE).
//
// The cases that the stored folders do not have. grades_test.py opens those folders.

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "grading/migrations/format_3.h"

namespace grading {
namespace {

using Json = nlohmann::json;
using ::testing::HasSubstr;

// A grade of format 1, without the keys that no conversion reads. Its second test was skipped.
Json GradeWithSkippedTest() {
  return Json::parse(R"({
    "schema": "raftlab-grade-1", "digest": "d1",
    "findings": [{"severity": "note", "kind": "left-out", "text": "notes.txt was left out."}],
    "sheet": {"stages": [
      {"stage": {"name": "2A"}, "points": 60, "possible": 80, "tests": [
        {"test": "Raft2A.Ran", "title": "Ran", "weight": 80, "points": 60, "tally": {}},
        {"test": "Raft2A.Skipped", "title": "Skipped", "weight": 20, "points": 0, "tally": {}}]},
      {"stage": {"name": "2B"}, "points": 0, "possible": 0, "tests": [
        {"test": "Raft2B.Fault", "title": "Fault", "weight": 100, "points": 0, "tally": {}}]}]},
    "results": {"tests": [
      {"test": {"test": "Raft2A.Skipped", "stage": "2A", "about": "a claim", "servers": 3,
                "program": "raft_tests"},
       "runs": [{"verdict": "skip", "weather": "", "extra": {"schedule": "pct", "events": 7}},
                {"verdict": "framework-fault", "weather": "", "extra": {}}]}]}})");
}

TEST(OldFormatsTest, LeftOutTestsBecomeOpenPoints) {
  Json grade = GradeToFormat3(GradeWithSkippedTest()).value();
  Json& stage = grade["sheet"]["stages"][0];
  EXPECT_EQ(stage["points"], 60);
  EXPECT_EQ(stage["possible"], 100);
  EXPECT_EQ(stage["tests"][1]["tally"]["left_out"], 2);
  ASSERT_EQ(grade["findings"].size(), 2U);
  EXPECT_EQ(grade["findings"][0]["stages"], Json::array({"2A", "2B"}));
  EXPECT_EQ(grade["findings"][1]["stages"], Json::array({"2A"}));
  EXPECT_THAT(grade["findings"][1]["text"].get<std::string>(),
              HasSubstr("2A had 60 of 80 points, which counted as 75%"));
}

TEST(OldFormatsTest, AStageWithoutAGradeGetsNone) {
  Json grade = GradeToFormat3(GradeWithSkippedTest()).value();
  EXPECT_EQ(grade["sheet"]["stages"][1]["possible"], 0);
}

TEST(OldFormatsTest, RunsKeepTheirSchedule) {
  Json grade = GradeToFormat3(GradeWithSkippedTest()).value();
  Json& run = grade["results"]["tests"][0]["runs"][0];
  EXPECT_EQ(run["schedule"], "pct");
  EXPECT_EQ(run["events"], 7);
}

TEST(OldFormatsTest, ASecondConversionChangesNothing) {
  const Json grade = GradeToFormat3(GradeWithSkippedTest()).value();
  EXPECT_EQ(GradeToFormat3(grade).value(), grade);
}

TEST(OldFormatsTest, RefusesOtherSchemas) {
  for (const char* text : {R"({"schema": "raftlab-grade-4"})", R"({"schema": "raftlab-class-1"})",
                           R"({"schema": "raftlab-grade-10"})", R"({"schema": 1})", "{}", "[]"}) {
    EXPECT_FALSE(GradeToFormat3(Json::parse(text)).ok()) << text;
  }
  EXPECT_FALSE(ClassToFormat3(GradeWithSkippedTest()).ok());
}

// The strict reader reports damage, so the conversion must not throw before it.
TEST(OldFormatsTest, LeavesDamageToTheReader) {
  const Json whole = GradeWithSkippedTest();
  const Json leaves = whole.flatten();
  for (const auto& leaf : leaves.items()) {
    for (Json::json_pointer at(leaf.key()); !at.empty(); at.pop_back()) {
      if (at.back() == "schema") continue;
      for (const char* wrong : {"null", "1", "\"text\"", "[]", "[1]", "{}"}) {
        Json damaged = whole;
        damaged[at] = Json::parse(wrong);
        EXPECT_TRUE(GradeToFormat3(damaged).ok()) << at.to_string() << " is " << wrong;
      }
    }
  }
}

}  // namespace
}  // namespace grading
