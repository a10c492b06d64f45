// Part of Raftlab, under the MIT License (see LICENSE).
//
// What `./lab test` prints around its runs.

#ifndef RAFTLAB_RUNNER_COMMANDS_TEST_OUTPUT_H_
#define RAFTLAB_RUNNER_COMMANDS_TEST_OUTPUT_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runner/campaign.h"
#include "runner/guide/guided_steps.h"
#include "runner/guide/passed_steps.h"
#include "runner/guide/step_advice.h"
#include "runner/guide/steps.h"

namespace runner {

// `causes` point into `results`, so a copy is valid only as long as the original.
struct TestOutcome {
  // The failure whose report is shown, or null.
  const Run* shown() const { return causes.empty() ? nullptr : &causes.front().first(); }
  int ExitCode() const;

  Results results;
  std::optional<GuidedStep> position;      // where a guided test has stopped
  std::optional<GuidedStep> earlier_step;  // a step of an earlier stage that fails, too
  StepAdvice advice;                       // if `position` is a step
  StepNews news;                           // if there is a `position`
  bool was_cut_short = false;
  bool has_flood = false;
  std::vector<Stage> whole;            // the stages of which all tests have run to their end
  ScoreSheet scores;                   // of the whole stages
  std::vector<Cause> causes;           // from OrderedCauses()
  std::vector<sim::StoryEvent> story;  // of shown(), from CompleteReport()
  StoppedRuns earlier_stages;          // that the whole stages build on, if these pass
  bool has_other_failures = false;     // of earlier commands, which --failed would repeat
};

// Whether a failure gets only one screen, without the table of tests.
bool HasShortOutput(const CampaignOptions& options);

// The points of the stages in `whole`, as far as public tests give them.
ScoreSheet ScoresOf(const std::vector<Stage>& whole, const Catalog& catalog,
                    const Results& results);

std::string RemarksOfBuild(const Campaign& campaign, const Site& site);

struct TestOutput {
  void PrintResults() const;
  // Prints what must stay visible after the coverage and the late checks.
  void PrintEnd() const;

  const CampaignOptions& options;
  const Site& site;
  const Catalog& catalog;
  const std::vector<UsualCost>& costs;
  const Campaign& campaign;
  const TestOutcome& outcome;

 private:
  std::string LastScreen() const;
  std::string TaskScreen() const;
  std::string ProgressRows() const;
  std::string WarningRows() const;
  std::string RetestRows() const;
  std::string LongText() const;
  std::string NextCommandText() const;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COMMANDS_TEST_OUTPUT_H_
