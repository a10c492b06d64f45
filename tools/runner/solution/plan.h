// Part of Raftlab, under the MIT License (see LICENSE).
//
// The one place that decides what a solution is: which sources are compiled, and which objects are linked.
// A local build, `./lab submit` and the grader differ only in the compiler that carries the plan out.
//
// The solution consists of the files that the compiler has read for the linked objects.

#ifndef RAFTLAB_RUNNER_SOLUTION_PLAN_H_
#define RAFTLAB_RUNNER_SOLUTION_PLAN_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/solution/linking.h"
#include "runner/solution/source_set.h"
#include "runner/solution/source_tree.h"
#include "runner/solution/units.h"

namespace runner {

// The result of the compiler for one unit, or of the linker.
struct Compilation {
  std::string failure;  // "ended with exit code 1"; empty after a success
  std::string output;
  bool output_cut = false;
  std::string symbols;  // the output of `nm --format=posix`
  std::set<std::string>
      read;            // the sources and their headers; those of the tree have their paths in it
  std::string broken;  // the source of the unit that has the error, if the compiler knows it

  bool ok() const { return failure.empty(); }
};

// An error of these functions is never the student's fault.
class SolutionCompiler {
 public:
  virtual ~SolutionCompiler() = default;

  // Names the units that the plan may ask for. A compiler with several jobs begins with all of them.
  virtual absl::Status Announce(const std::vector<Unit>& /*units*/) { return absl::OkStatus(); }
  // A second call for the same unit returns the first result.
  virtual absl::StatusOr<Compilation> Compile(const Unit& unit) = 0;
  // Links the servers' library, and lists the symbols that it needs, unless they are known to be there.
  // With `first_wins`, several objects may define a symbol.
  virtual absl::StatusOr<Compilation> Link(const std::vector<Unit>& units, bool first_wins) = 0;
  virtual std::string Demangle(const std::string& symbol) const = 0;
};

// All that a plan may choose from.
struct PlanInput {
  SourceSet source_set;
  Texts texts;                       // the student's files
  std::set<std::string> added;       // those that are linked only if another source needs them
  std::set<std::string> untouched;   // those that equal their skeleton
  Texts stand_ins = {};              // skeletons in the place of missing files
  std::vector<Unit> reference = {};  // the reference's labs below, which the compiler has already
  std::string node_host = {};        // the program that will load the servers; may be empty
  // A student wants to see the error in a listed source, or in one that has a backup. The grader first tries to
  // do without the source. It also ignores BackupSigns, which could lower a released grade, and asks for a review.
  bool is_local = false;
};

// Reads the input from a student's tree. `framework` is the tree with the given files.
PlanInput ReadPlanInput(SourceTree* tree, const SourceSet& source_set,
                        const std::string& framework);

struct BuildProblem {
  std::string text;
  bool is_of_linking = false;  // a symbol is missing, or is defined twice
};

struct Plan {
  bool ok() const { return problems.empty(); }
  bool has_only_compiler_error() const { return !broken.empty() && problems.size() == 1; }
  const Unit& UnitOf(const LinkSource& source) const { return units.at(source.path); }
  std::vector<Unit> LinkedUnits() const;

  std::map<std::string, Unit>
      units;  // by the path in `linking`, which is the source of a single one
  Linking linking;
  std::vector<std::string> unlinked;  // the student's other sources
  std::set<std::string> files;        // the solution
  // Each source that does not compile, with the version of it that was linked instead.
  std::map<std::string, std::string> replaced;
  std::string exceeded_limit;  // as ExceededLimit() says it

  // Why there is no library: "the compiler of raft/raft.cc ended with exit code 1", "no file defines F()".
  std::vector<BuildProblem> problems;
  std::string broken;  // the source that does not compile
  Compilation failed;  // the compiler's or the linker's words about the first problem
};

// Builds the servers' library, unless the plan has problems.
absl::StatusOr<Plan> BuildSolution(const PlanInput& input, SolutionCompiler* compiler);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_PLAN_H_
