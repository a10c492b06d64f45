// Part of Raftlab, under the MIT License (see LICENSE).
//
// The tool's paths, and everything that it can run: the stages, their test programs, and the tests
// in these programs.

#ifndef RAFTLAB_RUNNER_CATALOG_H_
#define RAFTLAB_RUNNER_CATALOG_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/course.h"
#include "runner/labs.h"
#include "runner/results/costs.h"
#include "runner/results/results.h"
#include "runner/seed_plan.h"

namespace runner {

// The source tree and the build folder of this tool. The launcher sets them in RAFTLAB_ROOT and
// RAFTLAB_BUILD. A tool started by hand uses the paths of its own build.
struct Site {
  std::string root;
  std::string build;
  // The folders of the labs that the launcher has built. Empty means all labs.
  std::set<std::string> labs;

  static Site Find();

  // True for a handout and for a student's folder. IsFolder is true only for the folder.
  bool IsStudents() const;
  bool IsFolder() const;
  std::string ProgramPath(const std::string& program) const;
  // For isolated runs of the program "raft_tests": its judge, "raft_judge", and the tree's own
  // servers, "libraft_server.so".
  std::string JudgePath(const std::string& program) const;
  std::string ServersPath(const std::string& program) const;
  std::string NodeHostPath() const;
};

// The lab's folder: "raft" for the program "raft_tests".
std::string FolderOf(const std::string& program);

struct Catalog {
  // `tests`, and then the student's own tests.
  std::vector<Test> RunnableTests() const;
  std::vector<Test> TestsAndStepChecks() const;
  // The tests among which to look for a name. Step checks are included only if nothing else matches.
  std::vector<Test> CandidatesFor(const std::string& name) const;

  std::vector<Test> own_tests;  // own_tests.h explains them
  std::vector<Lab> labs;
  std::vector<Stage> stages;
  std::vector<Test> tests;             // stage by stage, in the programs' order
  Course course;                       // `stages` and `tests` follow it already
  std::vector<Test> step_checks = {};  // guided_steps.h explains them
  SeedPlan seed_plan = {};
};

// Both programs of a lab have the same tests.
enum class Lister { kTestProgram, kJudge };

// The user can repair an InvalidArgument or NotFound error. Any other error is a fault of the
// framework.
absl::StatusOr<Catalog> LoadCatalog(const Site& site, Lister lister = Lister::kTestProgram);
// LAB_STAFF begin
// The stages in `wanted` ("2A,2B") and their tests. An empty string selects all stages.
absl::StatusOr<Catalog> SelectStages(const Catalog& all, const std::string& wanted);

// The launcher builds only the labs that have grades, but a table of deadlines may name later stages.
// So the catalog of a grades folder gets all stages. Those of the other labs have no tests in it.
absl::Status AddUnbuiltStages(const Site& site, Catalog* catalog);
// LAB_STAFF end
absl::StatusOr<std::vector<Stage>> LoadStages(const Site& site);
absl::StatusOr<std::vector<UsualCost>> LoadCosts(const Site& site);

// The tests in the JSON lines that `program --list` printed.
absl::StatusOr<std::vector<Test>> ParseTestList(const std::string& lines,
                                                const std::string& program);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_CATALOG_H_
