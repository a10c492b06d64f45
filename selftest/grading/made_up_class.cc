// Part of Raftlab, under the MIT License (see LICENSE).
//
//   made_up_class DIR [SUBMISSIONS TESTS]
//
// Writes the folder of a made-up graded class: the submissions of some_class.h, and one with a
// megabyte of hostile text in a report and in the build output. With SUBMISSIONS and TESTS, writes
// a large class of that size instead.

#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "grading/reports/export.h"
#include "selftest/grading/some_class.h"

namespace grading {
namespace {

constexpr int kSeeds = 20;

Grade Megabyte() {
  Grade grade = SomeClass().grades[4];
  grade.submission = "megabyte";
  std::string text;
  while (text.size() < 1'000'000) text += kHostile;
  grade.build.output = text;
  grade.results.tests[2].runs[1].report = text;
  return grade;
}

// Returns a verdict that depends on all three arguments, mostly a pass.
Verdict Draw(int submission, int test, int seed) {
  const unsigned mixed = (submission * 2654435761u) ^ (test * 40503u) ^ (seed * 97u * (test + 3));
  const unsigned weak = submission % 7;  // from 0, never fails, to 6, often fails
  if (mixed % 100 >= weak * weak * 2) return Verdict::kPass;
  return static_cast<Verdict>(static_cast<int>(Verdict::kSafety) + mixed / 100 % 8);
}

ClassGrades LargeClass(int submissions, int tests) {
  std::vector<Stage> stages;
  std::vector<Test> all;
  const int per_stage = (tests + 3) / 4;
  for (int i = 0; i < tests; ++i) {
    const std::string stage =
        absl::StrCat("2", std::string(1, static_cast<char>('A' + i / per_stage)));
    if (stages.empty() || stages.back().name != stage) {
      Stage next = SomeStages()[0];
      next.name = stage;
      next.percent = 25;
      stages.push_back(next);
    }
    all.push_back(MakeTest(absl::StrCat("Raft", stage, ".Test", i), stage));
  }
  ClassGrades grades;
  for (const Stage& stage : stages) grades.stages.push_back(stage.name);
  grades.strategy = "mix";
  grades.seeds = kSeeds;
  grades.seed_policy = "keyed";
  grades.seed_commitment = std::string(64, 'c');
  grades.all_stages = stages;
  for (int s = 0; s < submissions; ++s) {
    Grade grade = SomeClass().grades[6];
    grade.submission = absl::StrFormat("student-%03d", s);
    grade.results.tests.clear();
    for (int t = 0; t < tests; ++t) {
      std::vector<Verdict> verdicts;
      for (int seed = 0; seed < kSeeds; ++seed) verdicts.push_back(Draw(s, t, seed));
      grade.results.tests.push_back(MakeResult(all[t].name, all[t].stage, verdicts));
    }
    grade.sheet = MakeScoreSheet(stages, all, grade.results.tests);
    grades.grades.push_back(grade);
  }
  return grades;
}

int Main(int argc, char** argv) {
  if (argc != 2 && argc != 4) {
    std::fprintf(stderr, "usage: made_up_class DIR [SUBMISSIONS TESTS]\n");
    return 2;
  }
  ClassGrades grades = SomeClass();
  grades.grades.push_back(Megabyte());
  if (argc == 4) grades = LargeClass(std::atoi(argv[2]), std::atoi(argv[3]));
  FillGradebook(&grades);
  const absl::Status status = WriteReports(grades, argv[1]);
  if (!status.ok()) std::fprintf(stderr, "%s\n", status.ToString().c_str());
  return status.ok() ? 0 : 1;
}

}  // namespace
}  // namespace grading

int main(int argc, char** argv) { return grading::Main(argc, argv); }
