// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules that hold in every test of every lab. sim/rule.h explains the table.

#ifndef RAFTLAB_SIM_RULES_H_
#define RAFTLAB_SIM_RULES_H_

#include "sim/rule.h"

namespace sim::run_rules {

using enum Verdict;

// clang-format off
inline constexpr Rule kNoCrash{"run.no-crash", kCrash, "all", "Raftlab",
    "Servers and clients do not crash or throw uncaught exceptions. Each fiber has a stack of {0} "
    "KiB.", {256}};
inline constexpr Rule kNoHang{"run.no-hang", kHang, "all", "Raftlab",
    "A fiber computes for less than {0} s of CPU time between waits. It locks or waits at most "
    "{1} times per virtual second.", {2, 100'000}};
inline constexpr Rule kRealTime{"run.real-time", kHang, "all", "Raftlab",
    "A run takes less than {0} s of CPU time. In the grader it also takes less than {1} s of real "
    "time, and no server blocks the simulator for {2} s. Waiting for a CPU does not count.",
    {40, 30, 25}};
inline constexpr Rule kNoDeadlock{"run.no-deadlock", kDeadlock, "all", "Raftlab",
    "Fibers do not wait for each other in a cycle, and no fiber locks a mutex that it already "
    "holds."};
inline constexpr Conduct kNoRace{"run.no-race", kContract, "all", "the C++ standard",
    "Two fibers do not access the same memory without a lock if either one writes."};
inline constexpr Conduct kNoMemoryError{"run.no-memory-error", kContract, "all", "the C++ standard",
    "A program does not use freed memory or the local variables of a function that has returned, "
    "and no uninitialised value decides what it does."};
inline constexpr Rule kRepeatable{"run.repeatable", kNondeterministic, "all", "Raftlab",
    "The same seed gives the same run."};
inline constexpr Rule kInterface{"run.interface", kContract, "all", "Raftlab",
    "A program uses the network only through labrpc/. It uses locks, threads and sim/ as their "
    "headers specify. Every SIM_REQUIRE condition holds. Servers do not share memory or exit. A "
    "run prints at most {0} MiB.", {16}};
inline constexpr Rule kLoads{"run.loads", kContract, "all", "Raftlab",
    "The grader can load the program and initialise its global variables."};
inline constexpr Rule kResources{"run.resources", kBudget, "all", "Raftlab",
    "A message is at most {0} MiB. All servers together use at most {1} MiB of memory. A server "
    "causes at most {2} warnings, and has at most {3} fibers.", {4, 768, 1'000, 10'000}};
inline constexpr Rule kLength{"run.length", kLiveness, "all", "Raftlab",
    "A test ends within {0} s of virtual time.", {120}};
inline constexpr Rule kAtOnce{"run.at-once", kContract, "all", "Raftlab",
    "A function that must return immediately takes at most {0}. If the test slows the disk, the "
    "limit grows by the time of {1} saves.", {absl::Milliseconds(100), 100}};
inline constexpr Rule kGivenReports{"run.given-reports", kContract, "all", "Raftlab",
    "The given files report events to the tests. Your own code does not send such reports."};
inline constexpr Rule kNoCallToClient{"run.no-call-to-client", kContract, "all", "Raftlab",
    "Clients call servers. Nothing calls a client."};
// clang-format on

// Returns the rule with this id if only a run with the race detector can violate it, or else null.
constexpr const Rule* DetectorRule(std::string_view id) {
  if (id == kNoRace.id) return &kNoRace;
  return id == kNoMemoryError.id ? &kNoMemoryError : nullptr;
}

}  // namespace sim::run_rules

#endif  // RAFTLAB_SIM_RULES_H_
