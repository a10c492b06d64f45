// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps from the files of a submission to the results of its stages. The first grading
// (grade_one.h) and a regrade of stored files (regrade.h) share them.

#ifndef RAFTLAB_GRADING_STAGE_RUNS_H_
#define RAFTLAB_GRADING_STAGE_RUNS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "grading/grade_one.h"
#include "grading/gradebook/store/stored_result.h"
#include "grading/stage_build.h"

namespace grading {

// Records who grades the stage, and when. The result has no build, no runs and no points afterwards.
void BeginResult(const GradingPlan& plan, const Stage& stage, StoredResult* result);

// Sets the seeds, and the digest of the plan.
// REQUIRES: the result has begun, and has the findings about its files.
absl::Status PlanRuns(const GradingPlan& plan, const Site& site, StoredResult* result);

// A course may take back a test that it had dropped.
bool HasAllTests(const StoredResult& result, const std::vector<Test>& tests);

// A test that did not run gives 0 of its points, because the submission caused the problem.
StageScore ScoreOfRuns(const GradingPlan& plan, const Stage& stage,
                       const std::vector<TestResult>& ran);

// The results that need runs, by stage.
using OpenResults = std::map<std::string, StoredResult>;
// The builds for the open results, by test program.
using LabBuilds = std::map<std::string, LabBuild>;

// `folder` has the submission's files.
absl::StatusOr<LabBuilds> BuildLabs(const GradingPlan& plan, const Submission& submission,
                                    const std::string& folder, const Site& site,
                                    const Sandbox& sandbox, const OpenResults& open);

// Gives each open result its build, its runs and its points.
absl::Status RunTests(const GradingPlan& plan, const LabBuilds& builds, const Site& site,
                      OpenResults* open);

}  // namespace grading

#endif  // RAFTLAB_GRADING_STAGE_RUNS_H_
