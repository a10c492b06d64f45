// Part of Raftlab, under the MIT License (see LICENSE).
//
// The failure of a step's check.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_RAFT_STEP_FAILURE_H_
#define RAFTLAB_TESTS_RAFT_STEP_FAILURE_H_

#include <string>
#include <utility>

#include "sim/failure.h"
#include "tests/oracles/guesses.h"
#include "tests/raft/cluster.h"

namespace tests {

// `advice` is the guess, if any. It replaces the usual diagnosis, which assumes a finished stage and could
// blame a later step.
[[noreturn]] inline void FailStep(Cluster& cluster, const sim::Rule& rule, std::string message,
                                  std::string advice) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message));
  failure.diagnosis = {.step = std::move(advice), .is_complete = true};
  cluster.Fail(std::move(failure));
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_STEP_FAILURE_H_
