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
    "A server or client does not crash, and lets no exception escape. Each fiber has a stack of "
    "{0} KiB.", {256}, {},
    "Check the values that the crashing code reads, and the code that last set them."};
inline constexpr Rule kNoHang{"run.no-hang", kHang, "all", "Raftlab",
    "A fiber computes for less than {0} s of CPU time without a wait. It locks or waits at most "
    "{1} times in a virtual second.", {2, 100'000}, {},
    "Check that the running loop can end, or that it waits in each round."};
inline constexpr Rule kRealTime{"run.real-time", kHang, "all", "Raftlab",
    "A run takes less than {0} s of processor time. Under the grader it takes less than {1} s of "
    "real time, and each step less than {2} s. Waiting for a CPU does not count.",
    {40, 30, 25}, {},
    "Look for a loop that repeats a call without a pause, or for state that grows without end."};
inline constexpr Rule kNoDeadlock{"run.no-deadlock", kDeadlock, "all", "Raftlab",
    "Fibers do not wait for each other in a cycle, and none locks a mutex that it holds.", {}, {},
    "Check that no function locks a mutex that its caller holds, and that no fiber holds a mutex "
    "while it waits for another fiber."};
inline constexpr Conduct kNoRace{"run.no-race", kContract, "all", "the C++ standard",
    "Fibers do not use the same memory without a lock if one of them writes. A race is only a "
    "warning, unless your course makes it a rule.", {}, {},
    "Check that both accesses hold the same mutex."};
inline constexpr Rule kRepeatable{"run.repeatable", kNondeterministic, "all", "Raftlab",
    "The same seed gives the same run.", {}, {},
    "Look for an uninitialised variable, a global variable, or a loop over a hash map."};
inline constexpr Rule kInterface{"run.interface", kContract, "all", "Raftlab",
    "A program uses the network only through labrpc/. It uses locks, threads and sim/ as their "
    "headers say. The condition of each SIM_REQUIRE holds. Servers share no memory, and do not "
    "exit. A run prints at most {0} MiB.", {16}, {},
    "Check that the failing call meets the requirements in the header of its function."};
inline constexpr Rule kLoads{"run.loads", kContract, "all", "Raftlab",
    "The grader can load the program, and initialise its global variables.", {}, {},
    "Check the initialisers of global variables, and the libraries that the code calls."};
inline constexpr Rule kResources{"run.resources", kBudget, "all", "Raftlab",
    "A message has at most {0} MiB. All servers together use at most {1} MiB of memory. A server "
    "causes at most {2} warnings, and has at most {3} fibers.", {4, 768, 1'000, 10'000}, {},
    "Look for a loop that starts fibers or adds data without end."};
inline constexpr Rule kLength{"run.length", kLiveness, "all", "Raftlab",
    "A test ends within {0} s of virtual time.", {120}, {},
    "Look for a wait that ends only with its timeout, or for work that is repeated without need."};
inline constexpr Rule kAtOnce{"run.at-once", kContract, "all", "Raftlab",
    "A function that must return at once takes at most {0}. On a slow disk it may also wait for "
    "{1} saves.", {absl::Milliseconds(100), 100}, {},
    "Check that no fiber holds the mutex while it sleeps, calls a server or sends to a channel."};
inline constexpr Rule kGivenReports{"run.given-reports", kContract, "all", "Raftlab",
    "Only the given files send reports to the tests.", {}, {},
    "Check that the given files are unchanged."};
inline constexpr Rule kNoCallToClient{"run.no-call-to-client", kContract, "all", "Raftlab",
    "Clients call servers. Nothing calls a client.", {}, {},
    "Check the list of servers from which the caller takes its ClientEnd."};
// clang-format on

}  // namespace sim::run_rules

#endif  // RAFTLAB_SIM_RULES_H_
