// Part of Raftlab, under the MIT License (see LICENSE).
//
// The results of the tests on the zoo (mutant.h), and the conclusions. All functions are pure.
//
// Each test runs with the seeds 1, 2, 3... until it kills the mutant. The tests take turns in
// rounds with more and more seeds, as in a manual search for a bug.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "grading/known_bugs/mutant.h"
#include "runner/results/results.h"

namespace grading {

// The last seed of each round.
inline constexpr uint64_t kRounds[] = {1, 5, 20, 100, 1000, 10000};
// Every test runs at least this many seeds on every mutant, unless it kills the mutant before. More
// seeds run only if the tests of the mutant's stage have not killed it.
inline constexpr uint64_t kEveryTest = 20;
// A mutant that hangs costs seconds in every run. Its runs stop after this much CPU time of all
// tests together, if the tests of its stage have killed it.
inline constexpr double kEnoughCpuSeconds = 30;
// For generated edits, and for a seeded solution whose test skips.
inline constexpr uint64_t kUsualSeeds = 10;

// The runs of one test on one mutant.
struct MutantTest {
  std::string test;
  std::string stage;
  std::vector<double> cpu_ms;          // by seed, from 1; the last run may be a kill
  Verdict verdict = Verdict::kPass;    // of the kill; kPass without a kill
  std::string message;                 // of the kill
  std::string rule;                    // the id that the kill names, if any
  std::string report;                  // of the kill, if it is the mutant's ShownKill()
  std::vector<std::string> uncertain;  // neither a kill nor a pass: "seed 3: ..."
  int skips = 0;                       // the number of skipped runs
  std::string first_skip;              // "seed 3: ..."
  int kills = 0;                       // more than one only for a rate (kill_rates.h)

  bool killed() const { return verdict != Verdict::kPass; }
  uint64_t seeds() const { return cpu_ms.size(); }  // also the seed of the kill, if there is one

  bool operator==(const MutantTest&) const = default;
};
BOOST_DESCRIBE_STRUCT(MutantTest, (),
                      (test, stage, cpu_ms, verdict, message, rule, report, uncertain, skips,
                       first_skip, kills))

// The runs of all tests on one mutant.
struct MutantResult {
  std::string mutant;         // its id
  std::string digest;         // of the mutant's program and the test programs
  std::string problem;        // the reason if nothing ran: "does not apply"
  std::string output;         // of patch or the compiler, if there is a problem
  std::string fault;          // a fault of the framework
  std::string changed_lines;  // of a generated edit, as a diff
  double real_seconds = 0;
  std::vector<MutantTest> tests;
  // The single run of the witness, if the plan is quick. If it kills, no other test runs.
  MutantTest witness;
  uint64_t witness_seed = 0;

  bool operator==(const MutantResult&) const = default;
};
BOOST_DESCRIBE_STRUCT(MutantResult, (),
                      (mutant, digest, problem, output, fault, changed_lines, real_seconds, tests,
                       witness, witness_seed))

// The requested runs.
struct MutantPlan {
  std::vector<Test> tests;
  uint64_t seeds = 100;  // maximum for each test
  bool quick = false;    // only the witness and the stage's tests, and only until the first kill
  bool rates = false;    // the runs of kill_rates.h, which go on after a kill
};

// The plan with only the tests of the mutant's lab, and of the stages that a control solves. For a
// generated edit, the tests of its stage come first.
MutantPlan PlanFor(const MutantPlan& plan, const Mutant& mutant);

// The result before the first run. It names the witness if the plan allows that run, and if a kill
// by that run would be in time.
MutantResult NothingYet(const MutantPlan& plan, const Mutant& mutant);

// All pairs of test and seed that may run, in order.
struct MutantRun {
  size_t test = 0;
  uint64_t seed = 0;
};
std::vector<MutantRun> AllRuns(const MutantPlan& plan);

// Is this run still needed after the runs before it?
bool IsWanted(const MutantPlan& plan, const Mutant& mutant, const MutantResult& result,
              const MutantRun& run);

// REQUIRES: IsWanted() was true for the run.
void Record(const Mutant& mutant, const Run& run, MutantTest* test);

// Removes the failure reports of all kills except the shown one, to keep the result small.
void DropOtherReports(const Mutant& mutant, MutantResult* result);

double CpuSeconds(const MutantResult& result);  // of all runs

// The tests that skipped so many runs that a submission's points would stay open.
std::vector<std::string> SkippedTests(const MutantResult& result);

struct Kill {
  const MutantTest* test = nullptr;
  uint64_t seed = 0;
  double cpu_seconds = 0;  // of all runs of the chosen tests until the kill
};
// The first kill by the tests of this stage (empty: of any stage), in the order of the rounds.
std::optional<Kill> FirstKill(const MutantResult& result, const std::string& stage);

// The kill to show: by the tests of the mutant's stage, else by any test.
std::optional<Kill> ShownKill(const Mutant& mutant, const MutantResult& result);

enum class Fate {
  kKilled,     // killed in time by the tests of its stage; a control passed
  kOpen,       // alive after fewer seeds than its hardness allows
  kLate,       // killed by the tests of its stage, but after more seeds than its hardness allows
  kElsewhere,  // killed only by tests of other stages
  kMisnamed,   // killed in time, but not by a rule that its header lists
  kSurvived,   // killed by no test
  kBroken,     // nothing to run: the patch does not apply, or the code does not compile
  kDropped,    // a generated edit that does not compile
  kFailed,     // a control failed
  kSkips,      // a control skipped so many runs of a test that its points would stay open
  kFault,      // a fault of the framework
};
Fate FateOf(const Mutant& mutant, const MutantResult& result);
std::string FateName(const Mutant& mutant, Fate fate);
bool IsBad(Fate fate);  // it does not meet the zoo's requirements

// The witness that the mutant's header should have, if the search has found another one.
std::optional<Witness> NewWitness(const Mutant& mutant, const MutantResult& result);

// The id that the mutant's header should list, if it lists none yet.
std::optional<std::string> NewRule(const Mutant& mutant, const MutantResult& result);

// Does the kill name a rule that the header lists, or a narrower case of one? Nothing without a kill or
// without such a list. The witness decides if it has killed. Otherwise one test of the stage is enough,
// because a bug that meets all tests also breaks rules further down.
std::optional<bool> NamesTheRule(const Mutant& mutant, const MutantResult& result);

// The value of one test.
struct TestWorth {
  std::string test;
  std::string stage;
  int kills = 0;
  std::vector<std::string> alone;  // the mutants that every other test ran on without a kill
  double cpu_seconds = 0;          // of all its runs
};
struct ZooEntry {
  Mutant mutant;
  MutantResult result;

  bool operator==(const ZooEntry&) const = default;
};
std::vector<TestWorth> WorthOfTests(const std::vector<Test>& tests,
                                    const std::vector<ZooEntry>& zoo);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_KILL_MATRIX_H_
