// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules that hold in every test of every lab. sim/rule.h explains the table.

#ifndef RAFTLAB_SIM_RULES_H_
#define RAFTLAB_SIM_RULES_H_

#include "sim/rule.h"

namespace sim::run_rules {

using enum Verdict;

// clang-format off
inline constexpr Rule kNoCrash{"run.no-crash", kCrash, "all", "this course",
    "A server or clerk does not crash, and lets no exception escape. Each fiber has a stack of "
    "{0} KiB.", {256}};
inline constexpr Rule kNoHang{"run.no-hang", kHang, "all", "this course",
    "A fiber computes for less than {0} s of real time without a wait. It locks or waits at most "
    "{1} times in a virtual second.", {2, 100'000}};
inline constexpr Rule kRealTime{"run.real-time", kHang, "all", "this course",
    "A run takes less than {0} s of processor time. Under the grader it takes less than {1} s of "
    "real time, and each step less than {2} s.", {40, 30, 25}};
inline constexpr Rule kNoDeadlock{"run.no-deadlock", kDeadlock, "all", "this course",
    "Fibers do not wait for each other in a circle, and none locks a mutex that it holds."};
inline constexpr Rule kRepeatable{"run.repeatable", kNondeterministic, "all", "this course",
    "The same seed gives the same run."};
inline constexpr Rule kInterface{"run.interface", kContract, "all", "this course",
    "A program uses threads, locks, clocks and the network only through sim/ and labrpc/, as "
    "their headers say. The condition of each SIM_REQUIRE holds. Servers share no memory, and do "
    "not exit. A run prints at most {0} MiB.", {16}};
inline constexpr Rule kResources{"run.resources", kBudget, "all", "this course",
    "A message has at most {0} MiB. All servers together use at most {1} MiB of memory. A server "
    "causes at most {2} warnings.", {4, 768, 1'000}};
inline constexpr Rule kLength{"run.length", kLiveness, "all", "this course",
    "A test ends within {0} s of virtual time.", {120}};
inline constexpr Rule kAtOnce{"run.at-once", kContract, "all", "this course",
    "A function that must return at once takes at most {0}. On a slow disk it may also wait for "
    "{1} saves.", {absl::Milliseconds(100), 100}};
inline constexpr Rule kGivenReports{"run.given-reports", kContract, "all", "this course",
    "Only the given files send reports to the tests."};
inline constexpr Rule kNoCallToClient{"run.no-call-to-client", kContract, "all", "this course",
    "Clients call servers. Nothing calls a client."};
// clang-format on

}  // namespace sim::run_rules

#endif  // RAFTLAB_SIM_RULES_H_
