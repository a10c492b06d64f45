// Part of Raftlab, under the MIT License (see LICENSE).
//
// Carries out a solution's plan in the sandbox. Each unit is compiled by a child process, or taken from the
// objects that the builds of one command share. The plan gets the same answers with any number of jobs,
// and whichever build has compiled a shared object.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILE_COMPILER_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILE_COMPILER_H_

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/submissions/compile/shared_units.h"
#include "grading/submissions/compile/student_build.h"
#include "grading/submissions/compile/toolchain.h"
#include "runner/solution/plan.h"
#include "runner/system/process.h"

namespace grading {

// What a child process reports, and what the file of a shared unit contains.
struct CompiledUnit {
  CompilerRun run;
  std::string object;  // only of a shared unit
  int error_code = 0;  // of an absl::Status
  std::string error;
};

class SandboxedCompiler : public SolutionCompiler {
 public:
  // `scratch` is an empty folder. All runs together may use five times the CPU time of the request's limits.
  SandboxedCompiler(const Sandbox& sandbox, const StudentBuildRequest& request,
                    const std::string& scratch);
  ~SandboxedCompiler() override;

  // Makes the folders.
  absl::Status Prepare();

  // Adds a file to those that the submission's compiler sees.
  absl::Status Write(const std::string& path, std::string_view text);
  // The submission's compiler sees neither the files nor the object of this unit.
  void Share(const Unit& unit, SharedUnit shared);
  // The same for the other units of each of these labs (FindLabsBelow).
  void ShareLabs(std::map<std::string, SharedUnit> labs) { labs_below_ = std::move(labs); }

  absl::Status Announce(const std::vector<Unit>& units) override;
  absl::StatusOr<Compilation> Compile(const Unit& unit) override;
  absl::StatusOr<Compilation> Link(const std::vector<Unit>& units, bool first_wins) override;
  std::string Demangle(const std::string& symbol) const override;

  // Is called when the plan first asks for a unit.
  void OnCompile(std::function<void(const Unit&)> on_compile) {
    on_compile_ = std::move(on_compile);
  }

  // Includes the shared units, so that it does not depend on the order of the submissions.
  double cpu_seconds() const { return cpu_seconds_; }

  // Has a compiler reached its limit, or have all of them used up the budget?
  bool HasHitLimit() const { return stopped_runs_ > 0 || IsOverBudget(); }

 private:
  struct Job {
    Unit unit;
    std::string stem;  // of the object
    const SharedUnit* shared = nullptr;
    std::string shared_file;  // empty unless the unit is shared
    std::string kept_file;    // a copy of that file for later commands, or empty
    std::optional<Child> child;
    std::string report;  // the child's output so far
    bool is_done = false;
    CompiledUnit result;
    bool is_charged = false;  // the plan has asked for it
  };

  const SharedUnit* SharedOf(const Unit& unit) const;
  Job& JobOf(const Unit& unit);
  absl::Status Await(Job* job);
  absl::Status StartJobs();
  absl::Status TryToStart(Job* job);
  absl::Status Fork(Job* job);
  absl::Status PollJobs();
  absl::Status Finish(Job* job, std::string_view report);
  absl::StatusOr<CompiledUnit> CompileOwn(const Job& job) const;
  absl::StatusOr<CompiledUnit> CompileShared(const Job& job) const;
  bool IsOverBudget() const;
  void Charge(const CompilerRun& run);

  const StudentBuildRequest& request_;
  const std::string scratch_;
  Toolchain toolchain_;
  const std::string shared_objects_;  // a folder
  std::function<void(const Unit&)> on_compile_;
  std::map<Unit, SharedUnit> shared_;
  std::map<std::string, SharedUnit> labs_below_;
  std::map<Unit, Job> jobs_;
  std::list<Job*> queued_;
  std::list<Job*> running_;
  double cpu_seconds_ = 0;
  int stopped_runs_ = 0;  // by a limit
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILE_COMPILER_H_
