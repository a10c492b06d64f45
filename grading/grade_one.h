// Part of Raftlab, under the MIT License (see LICENSE).
//
// Grades one submission: takes its files, builds them, runs the tests with the judge outside, and
// counts the points. Every effect of the submission becomes a finding, a verdict or a build error
// in its grade.

#ifndef RAFTLAB_GRADING_GRADE_ONE_H_
#define RAFTLAB_GRADING_GRADE_ONE_H_

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"
#include "grading/our_solutions.h"
#include "grading/submissions/compile/student_build.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/intake.h"
#include "grading/time_budget.h"
#include "runner/catalog.h"
#include "runner/system/sandbox.h"

namespace grading {

// Is called with the number of runs that have ended, and of those that are still to come at most.
using OnRun = std::function<void(int done, int left)>;

// The settings for all submissions of a class.
struct GradingPlan {
  Catalog catalog;  // of the stages that were asked for
  std::vector<EditableFile> editable;
  OurSolutions our_solutions;
  bool reference_raft = false;  // services run on the reference's Raft, not on the student's own
  std::string strategy;
  StagePolicies countings;
  std::vector<std::string> warned_stages;  // as in Campaign
  std::vector<StageSeeds> seeds;
  std::map<std::string, std::string> judges;  // JudgeVersion() of each stage
  std::string framework;                      // the project's version and commit
  std::string compiler;
  int entry = 0;              // of the log
  std::string shared_folder;  // as in StudentBuildRequest
  std::string kept_folder;    // likewise
  TimeBudget budget;

  // These connect one submission to the grading of its class (grade_class.h).
  std::function<int()> jobs;  // how many compilers or runs it may have now; null means 1
  OnCompile on_compile;
  OnRun on_run = [](int, int) {};
  std::function<void(const StageScore&)> on_score = [](const StageScore&) {};
};

// Does one of the stages need a Raft below its services?
bool RunsOnRaft(const Catalog& catalog);

// Records a result for each stage of the plan and of `from` (gradebook/store/log_records.h). A stored run is reused if
// it would end as before. Returns false if all these runs have counted already.
//
// An error is Cancelled after an interrupt, DeadlineExceeded if the budget has ended before the
// first build, or a sentence about a fault of the framework.
absl::StatusOr<bool> GradeSubmission(const GradingPlan& plan, const SubmissionPath& from,
                                     const std::string& out_dir, const Site& site,
                                     const Sandbox& sandbox);

// Stores the results after a framework fault. No points are possible, so the student loses none.
absl::Status WriteFault(const GradingPlan& plan, const SubmissionPath& from, const std::string& why,
                        const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADE_ONE_H_
