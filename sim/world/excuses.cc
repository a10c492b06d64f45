// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/excuses.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/world/node_in_step.h"
#include "sim/world/scripted_run.h"
#include "sim/world/world.h"

namespace sim {
namespace {

// Each run is a process of its own.
struct Excuses {
  std::string stage;
  std::set<const Rule*> enforced;
  std::set<const Rule*> overlooked;
  std::set<const Rule*> broken;
  std::vector<Slip> slips;
};

Excuses& ExcusesOfRun() {
  static auto* const excuses = new Excuses;
  return *excuses;
}

bool IsExcused(const Rule& rule, const World::Variation& variation) {
  if (variation.is_strict || variation.stop_at == rule.id) return false;
  if (IsOfLaterStage(rule)) return true;
  return rule.is_conduct && !variation.stop_at.empty() && !ExcusesOfRun().enforced.contains(&rule);
}

}  // namespace

void Enforce(const Rule& rule) { ExcusesOfRun().enforced.insert(&rule); }

void Overlook(const Rule& rule) { ExcusesOfRun().overlooked.insert(&rule); }

bool Excuse(const Rule& rule, std::string_view message) {
  if (ExcusesOfRun().overlooked.contains(&rule)) return true;
  if (g_scripted_run.overlooks) {
    if (const std::optional<bool> goes_on = g_scripted_run.overlooks(rule)) return *goes_on;
  }
  World* const world = World::CurrentOrNull();
  if (world == nullptr || !IsExcused(rule, world->options().variation)) return false;
  if (!ExcusesOfRun().broken.insert(&rule).second) return true;
  if (IsOfLaterStage(rule)) {
    world->Remark(
        absl::StrFormat("the rule %s was violated. It belongs to stage %s, and costs nothing "
                        "before that stage. For its report, replay the run with --stop-at %s",
                        std::string(rule.id), std::string(rule.stage), std::string(rule.id)));
    return true;
  }
  const Slip& slip = ExcusesOfRun().slips.emplace_back(
      Slip{.verdict = rule.verdict,
           .rule = rule.Broken(),
           .message = FailureContext::words() + std::string(message),
           .hash = world->trace().hash(),
           .server = NodeInStep::node().value_or(kJudge),
           .at = world->now()});
  world->trace().Line(world->now(), kJudge, Topic::kWarn,
                      "the run continues after " + slip.rule.id + ": " + slip.message);
  return true;
}

void FailUnlessExcused(Failure failure) {
  if (failure.rule == nullptr || !Excuse(*failure.rule, failure.WholeMessage()))
    Fail(std::move(failure));
}

void FailUnlessExcused(const Rule& rule, std::string message, Explanation explanation) {
  FailUnlessExcused(FailureOf(rule, std::move(message), std::move(explanation)));
}

void SetStageOfTest(std::string_view stage) { ExcusesOfRun().stage = stage; }

bool IsOfThisStage(const Rule& rule) { return rule.stage == ExcusesOfRun().stage; }

bool IsOfLaterStage(const Rule& rule) { return IsLaterStage(rule.stage, ExcusesOfRun().stage); }

const std::vector<Slip>& Slips() { return ExcusesOfRun().slips; }

const Slip* FirstSlipOfSafety() {
  // `./lab test` names a stage if the student has not reached its last step. A later step may be what
  // satisfies a rule of that stage, so its violation must not replace the evidence of the failure.
  const char* const unfinished = std::getenv("RAFTLAB_UNFINISHED_STAGE");
  const auto first = std::ranges::find_if(Slips(), [unfinished](const Slip& it) {
    const bool may_await_step = unfinished != nullptr && it.rule.stage == unfinished;
    return it.verdict == Verdict::kSafety && !may_await_step;
  });
  return first != Slips().end() ? &*first : nullptr;
}

}  // namespace sim
