// Part of Raftlab, under the MIT License (see LICENSE).
//
// When did a failure become likely? Go back to a moment of the run, draw all chance after it anew, and
// count how often the same failure comes. Early in the run this is rare, and just before the failure
// it is certain. A steep step between the two shows the event that made the failure likely.

#ifndef RAFTLAB_TESTS_EXPLAIN_CURVE_H_
#define RAFTLAB_TESTS_EXPLAIN_CURVE_H_

#include <map>
#include <optional>

#include "report/run.h"
#include "tests/explain/laboratory.h"

namespace tests {

struct Step {
  sim::Nanos from = 0;
  sim::Nanos until = 0;
  double before = 0;  // the part of continuations that fail in the same way
  double after = 0;
};

class Curve {
 public:
  // `failed` is the result of this run. The step is looked for before `end`.
  Curve(Laboratory& laboratory, const sim::RunOptions& run, const sim::RunResult& failed,
        sim::Nanos end)
      : laboratory_(laboratory), run_(run), failed_(failed), end_(end) {}

  // Nothing if the failure was likely from the beginning, or became likely in many small steps.
  std::optional<Step> FindStep();
  // The part of failures for each moment that was tried.
  const std::map<sim::Nanos, double>& points() const { return points_; }

 private:
  // Measures the part of continuations from this moment that fail in the same way. False if there
  // was no time for all of them.
  bool Measure(sim::Nanos at, int continuations);
  std::optional<Step> LargestRise() const;

  Laboratory& laboratory_;
  const sim::RunOptions run_;
  const sim::RunResult& failed_;
  const sim::Nanos end_;
  std::map<sim::Nanos, double> points_;
  uint64_t branches_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_EXPLAIN_CURVE_H_
