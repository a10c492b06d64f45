// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the checks of steps share: a wait that never gives up on the test, and their kind of failure.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_STEP_FAILURE_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_STEP_FAILURE_H_

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "sim/failure.h"
#include "tests/oracles/guesses.h"
#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {

// True if a matching message has left, or leaves within `limit`.
inline bool LeavesWithin(Director& director, absl::Duration limit, const Director::Filter& filter) {
  const auto has_left = [&, next = size_t{0}]() mutable {
    while (next < director.sent().size()) {
      if (filter(director.sent()[next++])) return true;
    }
    return false;
  };
  return director.TryAwait(has_left, limit);
}

// `advice` is the guess, if any. It replaces the usual diagnosis, which assumes a finished stage and could
// blame a later step.
[[noreturn]] inline void FailStep(Cluster& cluster, const sim::Rule& rule, std::string message,
                                  std::string advice, std::vector<sim::EventMark> marks = {},
                                  sim::Explanation explanation = {}) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.diagnosis = {.step = std::move(advice), .is_complete = true, .marks = std::move(marks)};
  cluster.Fail(std::move(failure));
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_STEP_FAILURE_H_
