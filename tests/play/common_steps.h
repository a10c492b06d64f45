// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps that all labs have: time, single messages, crashes and cuts. Also the common part of conditions.

#ifndef RAFTLAB_TESTS_PLAY_COMMON_STEPS_H_
#define RAFTLAB_TESTS_PLAY_COMMON_STEPS_H_

#include "tests/play/driver.h"
#include "tests/play/grammar.h"

namespace tests::play {

Vocabulary CommonSteps(Driver& driver);
absl::Status Timeout(Driver& driver, const Arguments& step);

// For a condition that ends in "[on SERVER...]". It holds if `is_true_of` some server, or of each named
// one. The servers get kReactionTime for it. `claim` begins the fact, as in "x is applied".
Finding CheckOnServers(Driver& driver, const Arguments& condition, const std::string& claim,
                       const std::function<bool(NodeId)>& is_true_of);

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_COMMON_STEPS_H_
