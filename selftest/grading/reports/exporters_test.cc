// Part of Raftlab, under the MIT License (see LICENSE).
//
// The complete JSON and JUnit files.

#include <pugixml.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "grading/model/runner_names.h"
#include "runner/results/json_report.h"
#include "runner/results/junit_report.h"
#include "selftest/grading/some_class.h"

namespace grading {
namespace {

using ::testing::HasSubstr;

Results OnePassOneFailure() {
  return MakeResults({MakeResult("Raft2A.X", "2A", {Verdict::kPass}),
                      MakeResult("Raft2A.Y", "2A", {Verdict::kSafety})});
}

TEST(JsonReportTest, KeepsTheSchema) {
  Results results = MakeResults({MakeResult("Raft2A.Y", "2A", {Verdict::kSafety})});
  EXPECT_EQ(JsonReport(results, {SomeStages()[0]}, nullptr), R"({
 "schema": "raftlab-results-2",
 "command": "test",
 "strategy": "mix",
 "seeds": [
  1
 ],
 "real_seconds": 1.25,
 "interrupted_by": 0,
 "fault": "",
 "stages": [
  {
   "stage": "2A",
   "lab": "2",
   "percent": 25.0,
   "title": "Leader election",
   "tests": 1,
   "passed": 0
  }
 ],
 "tests": [
  {
   "test": "Raft2A.Y",
   "stage": "2A",
   "title": "Title of Raft2A.Y",
   "verdict": "safety",
   "runs": 1,
   "passed": 0,
   "failed": 1,
   "skipped": 0,
   "framework_faults": 0,
   "virtual_seconds": 7.5,
   "real_ms": 4.0,
   "rpcs": 1234.0,
   "bytes": 1234567.0,
   "commits": 11.0,
   "failures": {
    "safety": [
     1
    ]
   },
   "replay": "./lab replay Raft2A.Y --seed 1"
  }
 ],
 "runs": [
  {
   "test": "Raft2A.Y",
   "seed": 1,
   "strategy": "mix",
   "schedule": "",
   "isolated": false,
   "verdict": "safety",
   "message": "safety broken",
   "rule": {
    "id": "",
    "sentence": "",
    "source": "",
    "stage": "",
    "is_conduct": false,
    "is_own_work": false
   },
   "place": "",
   "may_be_memory_error": false,
   "report": "seed 1: safety broken\nwanted 1, got 2\n",
   "hash": "00000000deadbeef",
   "events": 0,
   "virtual_seconds": 7.5,
   "cpu_ms": 3.0,
   "real_ms": 4.0,
   "waited_ms": 0.0,
   "peak_kb": 0,
   "servers": 3,
   "rpcs": 1234,
   "bytes": 1234567,
   "commits": 11,
   "warnings": [],
   "notes": [],
   "faults": [],
   "stop_at": "",
   "is_excused": false,
   "behind": [],
   "occasions": [],
   "sections": [],
   "warning_records": [],
   "note_records": [],
   "places": []
  }
 ]
}
)");
}

TEST(JsonReportTest, HasPointsWhenGraded) {
  const Results results = OnePassOneFailure();
  const ScoreSheet sheet = MakeScoreSheet(
      {SomeStages()[0]}, {MakeTest("Raft2A.X", "2A", 70), MakeTest("Raft2A.Y", "2A", 30)},
      results.tests);
  const auto json = nlohmann::json::parse(JsonReport(results, {SomeStages()[0]}, &sheet));
  EXPECT_EQ(json["stages"][0]["points"], 63);
  EXPECT_EQ(json["tests"][1]["points"], 0);
  EXPECT_EQ(json["tests"][1]["title"], "Title of Raft2A.Y");
  EXPECT_EQ(json["labs"][0]["percent"], 63);
}

TEST(JsonReportTest, SurvivesHostileBytes) {
  Results results = OnePassOneFailure();
  results.tests[1].runs[0].report = std::string("\xff\x00\x1b\xC0", 4);
  EXPECT_FALSE(
      nlohmann::json::parse(JsonReport(results, {}, nullptr), nullptr, false).is_discarded());
}

TEST(JunitReportTest, OneCaseATest) {
  Results results = OnePassOneFailure();
  results.tests.push_back(MakeResult("Raft2B.Z", "2B", {Verdict::kSkip}));
  results.tests.push_back(MakeResult("Raft2B.W", "2B", {Verdict::kFrameworkFault}));
  results.tests[3].runs[0].report = "ours";
  EXPECT_EQ(JunitReport(results), R"(<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab" tests="4" failures="1" errors="1" skipped="1" time="0.016">
 <testsuite name="2A" tests="2" failures="1" errors="0" skipped="0" time="0.008">
  <testcase classname="Raft2A" name="X" time="0.004" />
  <testcase classname="Raft2A" name="Y" time="0.004">
   <failure type="safety" message="safety broken">
==== Raft2A.Y: safety, seed 1 ====
seed 1: safety broken
wanted 1, got 2

1 of 1 seed failed: safety 1 (seed 1)
replay it: ./lab replay Raft2A.Y --seed 1
</failure>
  </testcase>
 </testsuite>
 <testsuite name="2B" tests="2" failures="0" errors="1" skipped="1" time="0.008">
  <testcase classname="Raft2B" name="Z" time="0.004">
   <skipped message="skip broken" />
  </testcase>
  <testcase classname="Raft2B" name="W" time="0.004">
   <error type="framework-fault" message="framework-fault broken">
==== Raft2B.W: framework-fault, seed 1 ====
ours

framework-fault 1 (seed 1): not your code's fault. Please report it.
replay it: ./lab replay Raft2B.W --seed 1
</error>
  </testcase>
 </testsuite>
</testsuites>
)");
}

TEST(JunitReportTest, HostileBytesStayText) {
  Results results = OnePassOneFailure();
  results.tests[1].runs[0].message = "]]></failure><evil a=\"\x01\xff\">";
  results.tests[1].runs[0].report = results.tests[1].runs[0].message;
  pugi::xml_document xml;
  ASSERT_TRUE(xml.load_string(JunitReport(results).c_str()));
  const pugi::xml_node failure = xml.select_node("//failure").node();
  const std::string text = "]]></failure><evil a=\"\uFFFD\uFFFD\">";
  EXPECT_EQ(failure.attribute("message").value(), text);
  EXPECT_THAT(failure.text().get(), HasSubstr(text));
}

}  // namespace
}  // namespace grading
