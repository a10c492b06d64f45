// Part of Raftlab, under the MIT License (see LICENSE).
//
// Data races and memory errors as violated rules. The detector ends no run, so its findings are
// judged afterwards, in a run that has not failed otherwise. In a failed run they are evidence.

#ifndef RAFTLAB_TESTS_HARNESS_DETECTOR_RULES_H_
#define RAFTLAB_TESTS_HARNESS_DETECTOR_RULES_H_

#include <vector>

#include "report/run.h"
#include "tests/harness/registry.h"
#include "tests/harness/runner.h"

namespace tests {

// The option --races, for replays and GoogleTest. A worker gets this choice with each job.
bool& RaceIsRule();

// The detector's quarantine changes what a dangling pointer reads. So if a run has failed after a
// memory error, this repeats it without the detector and changes `options` accordingly. The result
// has the verdict of that repeat, and the findings of the first run.
sim::RunResult WithPlainVerdict(sim::RunResult result, const LabTest& test,
                                sim::RunOptions* options);

// The rules that the run's findings violate, the gravest first.
std::vector<const sim::Rule*> RulesOfFindings(const sim::RunResult& result);

// The first of these if it fails the run under RaceIsRule(), or else null.
const sim::Rule* FailingFinding(const sim::RunResult& result);

// The run as if the finding had ended it. REQUIRES: RulesOfFindings() has the rule.
sim::RunResult EndedByFinding(const sim::Rule& rule, const sim::RunResult& result);

// The same with its report, whose replay command stops at the rule under any --races.
ConfirmedRun ReportFinding(const sim::Rule& rule, const sim::RunResult& result, const LabTest& test,
                           sim::RunOptions options);

// Returns the result of a replay as its --stop-at and RaceIsRule() judge it.
sim::RunResult JudgeReplay(sim::RunResult result, const LabTest& test,
                           const sim::RunOptions& options);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_DETECTOR_RULES_H_
