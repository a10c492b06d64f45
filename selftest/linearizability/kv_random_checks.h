// Part of Raftlab, under the MIT License (see LICENSE).
//
// Helpers for the tests on random histories of Get, Put and Append.

#ifndef RAFTLAB_SELFTEST_LINEARIZABILITY_KV_RANDOM_CHECKS_H_
#define RAFTLAB_SELFTEST_LINEARIZABILITY_KV_RANDOM_CHECKS_H_

#include <string>

#include "selftest/linearizability/brute_force.h"
#include "selftest/linearizability/random_kv_history.h"

namespace linearizability {

inline constexpr Fault kFaults[] = {
    Fault::kNone,          Fault::kStaleRead,       Fault::kLostAppend,
    Fault::kDoubledAppend, Fault::kReorderedAppend, Fault::kLostPut};

inline std::string AsText(const KvHistory& history) { return AsText(KvModel(), history); }

}  // namespace linearizability

#endif  // RAFTLAB_SELFTEST_LINEARIZABILITY_KV_RANDOM_CHECKS_H_
