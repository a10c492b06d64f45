// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/explain/curve.h"

#include <vector>

namespace tests {
namespace {

constexpr int kHalvings = 8;
constexpr int kContinuations = 16;
constexpr int kSecondLook = 100;        // continuations on both sides of a step, to be sure
constexpr double kCertainAtOnce = 0.3;  // from the beginning of the run on
constexpr double kSteep = 0.3;
constexpr double kStillSteep = 0.2;     // at the second look
constexpr sim::Nanos kShort = 600'000;  // an interval that probably has one event

}  // namespace

bool Curve::Measure(sim::Nanos at, int continuations) {
  std::vector<sim::RunOptions> runs(static_cast<size_t>(continuations), run_);
  for (sim::RunOptions& run : runs) {
    run.variation.branch_at = at;
    run.variation.branch = ++branches_;
    // A failure much later is probably another one.
    run.variation.limit = failed_.virtual_time + failed_.virtual_time / 20 + 1'000'000'000;
    run.variation.most_events = 2 * failed_.events + 200;
  }
  int same = 0;
  const std::vector<sim::RunResult> results = laboratory_.Run(runs);
  if (results.size() < runs.size()) return false;
  for (const sim::RunResult& result : results) {
    same += SignatureOf(result) == SignatureOf(failed_) && result.index == failed_.index;
  }
  points_[at] = static_cast<double>(same) / continuations;
  return true;
}

std::optional<Step> Curve::LargestRise() const {
  std::optional<Step> best;
  for (auto left = points_.begin(), right = left; ++right != points_.end(); left = right) {
    if (best.has_value() && right->second - left->second <= best->after - best->before) continue;
    best = {left->first, right->first, left->second, right->second};
  }
  return best;
}

std::optional<Step> Curve::FindStep() {
  // Most steps are near the end. So each moment is twice as near as the one before.
  for (int i = 0; i <= kHalvings; ++i) {
    const sim::Nanos at = end_ - (end_ >> i);
    if (!Measure(at, kContinuations)) return std::nullopt;
    if (i == 0 && points_[at] > kCertainAtOnce) return std::nullopt;
  }
  if (!Measure(end_, kContinuations)) return std::nullopt;
  while (true) {
    const std::optional<Step> rise = LargestRise();
    if (!rise.has_value() || rise->after - rise->before < kSteep) return std::nullopt;
    if (rise->until - rise->from > kShort) {
      for (int part = 1; part <= 3; ++part) {
        const sim::Nanos at = rise->from + (rise->until - rise->from) / 4 * part;
        if (!Measure(at, kContinuations)) return std::nullopt;
      }
      continue;
    }
    // Chance alone makes steps, too.
    if (!Measure(rise->from, kSecondLook) || !Measure(rise->until, kSecondLook))
      return std::nullopt;
    const Step step{rise->from, rise->until, points_[rise->from], points_[rise->until]};
    if (step.after - step.before >= kStillSteep) return step;
  }
}

}  // namespace tests
