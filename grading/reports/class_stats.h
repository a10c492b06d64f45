// Part of Raftlab, under the MIT License (see LICENSE).
//
// Statistics of a class: the spread of the points in each stage, and the tests that fail most.

#ifndef RAFTLAB_GRADING_REPORTS_CLASS_STATS_H_
#define RAFTLAB_GRADING_REPORTS_CLASS_STATS_H_

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

// The buckets begin at 0, above 0, at 20, 40, 60, 80 and 100 percent of a stage's points.
inline constexpr std::array<const char*, 7> kBucketNames = {"0",     "1-19",  "20-39", "40-59",
                                                            "60-79", "80-99", "100"};

struct StageStats {
  std::string stage;
  std::string title;
  int graded = 0;      // submissions
  int not_graded = 0;  // because of framework faults
  double mean = 0;     // percent, over the graded submissions
  double median = 0;
  std::array<int, kBucketNames.size()> buckets = {};
};

struct TestStats {
  std::string test;
  std::string stage;
  std::string title;
  int submissions = 0;  // graded submissions that ran the test
  int failing = 0;      // submissions that failed it with at least one seed
  int64_t runs = 0;     // runs that count for the points
  int64_t failing_runs = 0;
  std::map<std::string, int> verdicts;  // of each submission's first failure
};

// In the order of the class's stages. A stage without a score in any grade is left out.
std::vector<StageStats> StatsOfStages(const ClassGrades& grades);

// Sorted by failing submissions, then by failing runs, then as in the score sheet.
std::vector<TestStats> StatsOfTests(const ClassGrades& grades);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_CLASS_STATS_H_
