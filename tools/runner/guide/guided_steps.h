// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guided steps of a stage are those of its page (steps.h), followed by the whole stage.
// `./lab test` checks them in order, until the first failure. That failure depends only on the student's
// files, and neither on earlier commands nor on the number of jobs.
//
// A step is checked by graded tests, or by *step checks*: tests of a suite such as Step2A, with 0 points,
// in a file *_steps_test.cc. They can be run and replayed by name, but are in no stage's list of tests.

#ifndef RAFTLAB_RUNNER_GUIDE_GUIDED_STEPS_H_
#define RAFTLAB_RUNNER_GUIDE_GUIDED_STEPS_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/guide/steps.h"

namespace runner {

struct FailingStep {
  GuidedStep position;
  PageStep step;
  Run failure;      // without a report
  Campaign repeat;  // has only the failed run, and obtains its report
};

// Takes the results of the step's `repeat`. If that run has passed, one seed has given two different runs,
// and the results get that failure. Returns false if the step does not fail after all, because the first
// run has only suffered from a busy machine, or because the repeat was cut short.
bool ConfirmFailure(const FailingStep& step, Results* repeated);

// True for a violation that is tolerated at this step, because a later step may repair it.
bool MayAwaitLaterStep(const Run& violation, const GuidedStep& position);

class GuidedSteps {
 public:
  // Returns nothing unless `names` are stages, of which the last has steps. No name means all stages.
  static absl::StatusOr<std::optional<GuidedSteps>> Find(const Site& site, const Catalog& catalog,
                                                         const std::vector<std::string>& names);

  // Runs the checks step by step, with the jobs, strategy and launches of `base`. A violation that does
  // not end its run is tolerated, because a later step may repair it. Of a step's failures, a crash
  // is preferred. Also returns nothing after an interrupt or a fault of the framework.
  std::optional<FailingStep> CheckSteps(const Campaign& base, const Site& site) const;

  // REQUIRES: the stage is one of those that were found.
  const GuidedStep& WholeStageOf(const std::string& stage) const;

 private:
  struct CheckedStep {
    GuidedStep position;
    PageStep step;
    std::vector<Test> checks;
  };

  void AddStage(const Catalog& catalog, const std::string& stage,
                const std::vector<PageStep>& steps);

  std::vector<CheckedStep> steps_;
  std::vector<GuidedStep> whole_stages_;
};

// Checks the stages of the same lab that come before this one, and returns their first failing step.
std::optional<GuidedStep> FindEarlierFailure(const std::string& stage, const Campaign& base,
                                             const Site& site, const Catalog& catalog);

// A report costs several times as much as its run, and only one is shown.
Campaign WithoutReports(Campaign campaign, const Site& site);

struct StoppedRuns {
  Results results;
  std::optional<Test> stopped_by;  // if set, the results end with a failed run of this test
};

// Runs the whole stages until a graded test fails. A student's own test does not hold back the score.
StoppedRuns RunWholeStages(const Campaign& campaign, const Site& site);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_GUIDED_STEPS_H_
