// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab mutants --rates` measures how often each test kills a known bug. tools/upkeep/seed_plan.py turns these
// rates into the seed plan.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_KILL_RATES_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_KILL_RATES_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "grading/known_bugs/kill_matrix.h"
#include "runner/seed_plan.h"

namespace grading {

// The rates begin after this seed, because a witness was chosen for its kill.
inline constexpr uint64_t kSeedsBeforeRates = kCycleOfVariants;

// All runs that may be needed, in order: those of the witness's test, and then those of the stage's other tests.
std::vector<MutantRun> RunsForRates(const MutantPlan& plan, const Mutant& mutant);

// False once even the fewest seeds of a grading would almost surely kill the bug. A test that kills nothing ends early.
bool IsWantedForRates(const Mutant& mutant, const MutantResult& result, const MutantRun& run);

// "R12_name  Raft2B.Backup 7 of 48, Raft2B.Swarm 1 of 24". `width` is that of the column of names.
std::string RatesLine(const ZooEntry& entry, size_t width);

// Updates kill_rates.csv beside the bugs' files. Other bugs keep their rows.
absl::Status WriteKillRates(const std::vector<ZooEntry>& zoo);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_KILL_RATES_H_
