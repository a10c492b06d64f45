// Part of Raftlab, under the MIT License (see LICENSE).
//
// Two kinds of broken rule need not end a run. The run can go on, and the test is then judged by its
// own subject.
//
// - A rule of a later stage than the test's is always excused. The run gets a remark.
// - A rule of conduct (sim/rule.h) is excused if the run has a `stop_at` (World::Variation). The run
//   records a Slip. `stop_at` names the one such rule that still ends the run, or is kFirstOutcome.
//
// A check that many tests share asks for an excuse, and must stay right if it gets one. A test's own
// check calls sim::Fail, because the test is about that rule.

#ifndef RAFTLAB_SIM_WORLD_EXCUSES_H_
#define RAFTLAB_SIM_WORLD_EXCUSES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/failure.h"
#include "sim/rule.h"

namespace sim {

// The first breach of an excused rule of conduct.
struct Slip {
  Verdict verdict = Verdict::kSafety;
  BrokenRule rule;
  std::string message;
  uint64_t hash = 0;       // of the run until then
  NodeId server = kJudge;  // whose step has broken the rule, if any
  Nanos at = 0;
};

// Says that the test is about this rule of conduct. So the rule has no excuse in this run.
void Enforce(const Rule& rule);

// For the check of a step: only a later step makes a solution follow this rule, so the run ignores it.
void Overlook(const Rule& rule);

// Reports a broken rule. Returns true if the run may go on. Otherwise the caller must fail.
[[nodiscard]] bool Excuse(const Rule& rule, std::string_view message);

// Like Fail, but returns if the rule is excused.
void FailUnlessExcused(Failure failure);
void FailUnlessExcused(const Rule& rule, std::string message, Explanation explanation = {});

// The harness calls this before the test begins.
void SetStageOfTest(std::string_view stage);
bool IsOfThisStage(const Rule& rule);
bool IsOfLaterStage(const Rule& rule);

// One for each rule, in the order of the run.
const std::vector<Slip>& Slips();
// Null if there is none. Any later failure of the run may be a mere consequence of this slip.
const Slip* FirstSlipOfSafety();

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_EXCUSES_H_
