// Part of Raftlab, under the MIT License (see LICENSE).
//
// Single runs of the compiler, the linker and nm in the sandbox. They see the system's headers and two folders:
// one with sources, and one with objects.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILE_TOOLCHAIN_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILE_TOOLCHAIN_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/model/runner_names.h"
#include "runner/solution/plan.h"
#include "runner/solution/source_set.h"
#include "runner/system/run_limited.h"
#include "runner/system/sandbox.h"

namespace grading {

struct CompilerRun {
  Compilation compilation;
  double cpu_seconds = 0;
  bool hit_limit = false;
};

// An error of these functions is never the student's fault. From the deadline on, it is DeadlineExceeded.
class Toolchain {
 public:
  struct Settings {
    Sandbox sandbox;
    SandboxLimits limits;  // for each run
    absl::Time deadline;
    std::string shared_folder;
  };

  Toolchain(Settings settings, const std::string& folder);

  // Creates the folders for sources and objects, and makes the precompiled header available.
  absl::Status Prepare();

  const Settings& settings() const { return settings_; }
  const std::string& sources() const { return sources_; }  // on the host
  const std::string& objects() const { return objects_; }

  // Writes the object `stem`.o. Several processes may compile at once if their stems differ.
  absl::StatusOr<CompilerRun> Compile(const Unit& unit, const SourceSet& source_set,
                                      const std::string& stem) const;
  // Writes the file `library`, and leaves no copy of it among the objects.
  absl::StatusOr<CompilerRun> Link(const std::vector<std::string>& stems, bool first_wins,
                                   const std::string& library) const;
  std::string Demangle(const std::string& symbol) const;

 private:
  bool BindPrecompiled(const std::string& file);
  absl::Status ExportLibrary(const std::string& library, Compilation* linked) const;
  absl::StatusOr<CompilerRun> RunCompiler(std::vector<std::string> arguments) const;
  absl::StatusOr<LimitedRun> RunTool(const std::vector<std::string>& program) const;
  absl::StatusOr<LimitedRun> Run(const std::vector<std::string>& program,
                                 const SandboxLimits& limits) const;
  std::string InObjects(const std::string& name) const;  // as the compiler names it

  Settings settings_;
  const std::string sources_;
  const std::string objects_;
  SandboxSpec spec_;
};

absl::Status CheckBuildDeadline(absl::Time deadline);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILE_TOOLCHAIN_H_
