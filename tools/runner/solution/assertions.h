// Part of Raftlab, under the MIT License (see LICENSE).
//
// An assertion never costs points. If assertions stop the build (plan.h), or if the solution earns more
// without them, it counts without them. This file finds their lines, and words the warning.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_SOLUTION_ASSERTIONS_H_
#define RAFTLAB_RUNNER_SOLUTION_ASSERTIONS_H_

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runner/results/grade.h"
#include "runner/results/results.h"
#include "runner/solution/source_tree.h"
#include "runner/solution/tokens.h"

namespace grading {

// Sums of points have rounding errors, so a result is better only by at least this much.
inline constexpr double kSmallestGain = 1e-6;

// An assertion, or a block of code that depends on NDEBUG.
struct Assertion {
  std::string path;
  LineRange lines;
};

// A second library of the servers, without assertions, for a comparison.
struct TrialLibrary {
  std::string path;                   // empty if the solution builds only with its assertions
  std::vector<Assertion> assertions;  // that it lacks
};

bool HasAssertions(const Texts& texts);
// Those in the files with these paths.
std::vector<Assertion> FindAssertions(const Texts& texts, const std::set<std::string>& paths);

// A member under `#ifndef NDEBUG` gives its class two layouts, and so may a macro that is defined there.
// The usual macro for debug output is harmless, as long as only sources call it.
bool MayHaveTwoLayouts(const std::string& headers);

// Returns "raft/raft.cc:12" for the first error in the output of g++ or clang that lies in one of the files.
std::optional<std::string> PlaceOfFirstError(const std::string& output,
                                             const std::set<std::string>& files);

// The warning about a build that assertions have stopped. `error` is as in "raft/raft.cc:12 does not compile".
std::string BuildWarning(const std::string& error, const std::string& place,
                         const std::vector<Assertion>& assertions);

// The warning about sources that alone are compiled without assertions. `places` are those of their errors.
std::string StaleWarning(const std::set<std::string>& places);

// The warning about a solution that earns more without assertions. `failures` are runs with them.
// The caller sets its kind.
Finding RunWarning(const std::vector<const Run*>& failures,
                   const std::vector<Assertion>& assertions);

// The runs that have failed, the first one of each test.
std::vector<const Run*> FirstFailures(const std::vector<TestResult>& tests);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_SOLUTION_ASSERTIONS_H_
