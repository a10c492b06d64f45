// Part of Raftlab, under the MIT License (see LICENSE).
//
// The last results of `./lab test`, in last.json: for `status`, `test --failed`, `watch`, and for
// `replay` without arguments. If the file cannot be read, nothing has run yet.

#ifndef RAFTLAB_RUNNER_GUIDE_LAST_RUNS_H_
#define RAFTLAB_RUNNER_GUIDE_LAST_RUNS_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/guide/steps.h"
#include "runner/results/points.h"

namespace runner {

// The options of a replay. `test` is empty if there is no failure.
struct ReportedFailure {
  std::string test;
  uint64_t seed = 0;
  std::string strategy;
  std::string stop_at;
  bool isolated = false;
};
BOOST_DESCRIBE_STRUCT(ReportedFailure, (), (test, seed, strategy, stop_at, isolated))

// The last run of all tests of a stage.
struct TestedStage {
  std::string name;
  double points = 0;
  double possible = 0;
  int64_t seeds = 0;  // of each test, or 0 for the seed plan
  std::string code;   // DigestOfCode() at that time
};
BOOST_DESCRIBE_STRUCT(TestedStage, (), (name, points, possible, seeds, code))

// The seeds on which a test has failed. A seed stays here until it runs again without a failure.
struct FailedSeeds {
  std::string test;
  std::string strategy;
  std::vector<uint64_t> seeds;  // ascending
};
BOOST_DESCRIBE_STRUCT(FailedSeeds, (), (test, strategy, seeds))

// The furthest rung of a stage whose last guided test has stopped at a failure. No test result depends on it.
// The names `rung` and `rungs` are the keys of the stored file.
struct ReachedStep {
  GuidedStep rung;
  std::string code;  // DigestOfCode() at the last guided test
};
BOOST_DESCRIBE_STRUCT(ReachedStep, (), (rung, code))

struct LastRuns {
  // Takes the results of a command. `shown` is the failure that it has reported, or null.
  void Add(const Results& results, const Run* shown);

  // Narrows the campaign to its failed tests, with their seeds and strategy unless `options` name others.
  absl::Status SelectFailed(const CampaignOptions& options, Campaign* campaign) const;

  std::vector<FailedSeeds> failures;  // oldest first; the file also lists their tests as `failed`
  ReportedFailure reported;
  std::vector<TestedStage> stages;
  std::vector<ReachedStep> rungs;
};
BOOST_DESCRIBE_STRUCT(LastRuns, (), (failures, reported, stages, rungs))

// The folder of last.json. The launcher makes .raftlab/, which
// no rebuild deletes (tools/launcher/progress.py). Until then, and in a read-only tree, it is build/.
std::string ProgressFolder(const Site& site);

// The record of the files that commands write into the working folder (system/generated_files.h).
std::string RecordOfOutputs(const Site& site);

LastRuns ReadLastRuns(const Site& site);
// Does nothing if the tree cannot be written.
void WriteLastRuns(const Site& site, const LastRuns& runs);

// Changes with the student's files in this lab, and in the labs below it. The launcher computes it
// (tools/launcher/own_code.py), because its `status` compares it without any compiled program.
std::string DigestOfCode(const Lab& lab);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_GUIDE_LAST_RUNS_H_
