// Part of Raftlab, under the MIT License (see LICENSE).
//
// Builds the servers of a submission for the stages of one lab. A stage needs only its own files
// and those that it builds on. The files of later stages are used if they are there and build.

#ifndef RAFTLAB_GRADING_STAGE_BUILD_H_
#define RAFTLAB_GRADING_STAGE_BUILD_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/grade_one.h"
#include "grading/submissions/compile/student_build.h"
#include "runner/feedback/isolation.h"

namespace grading {

// The files that students edit in the labs of the plan.
absl::StatusOr<std::vector<EditableFile>> SelectEditable(const GradingPlan& plan, const Site& site);

SourceSet SourceSetOfStage(const GradingPlan& plan, const Stage& stage, const Site& site);

// TakeSubmission() for the labs of the plan.
absl::StatusOr<Submission> TakeForPlan(const GradingPlan& plan, const SubmissionPath& from,
                                       const Site& site, const Sandbox& sandbox,
                                       const std::string& folder);

// The files of the submission that the lab's servers may be built from.
std::vector<TakenFile> FilesOfLab(const Submission& submission, const SourceSet& source_set);

struct LabBuild {
  std::map<std::string, StudentBuild> stages;  // without those that lack a file
  std::optional<Isolation> isolation;          // for the stages whose build is ok
  const Submission* submission = nullptr;      // as written, or with guesses
  std::string folder;                          // with its files
};

// Builds the submission as it is written, and with guesses if that fails. `stages` are of one lab, in their
// order. `folder` has the submission's files. REQUIRES: `submission` outlives the result.
absl::StatusOr<LabBuild> BuildLab(const GradingPlan& plan, const std::vector<Stage>& stages,
                                  const Submission& submission, const std::string& folder,
                                  const Site& site, const Sandbox& sandbox);

// Builds the submission at this path, and isolates its servers for the test. In a folder of grades,
// these are the files that were graded. An error says why that is not possible.
absl::StatusOr<Isolation> BuildServers(const std::string& path, bool no_sandbox, const Test& test,
                                       const Site& site);

}  // namespace grading

#endif  // RAFTLAB_GRADING_STAGE_BUILD_H_
