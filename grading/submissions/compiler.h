// Part of Raftlab, under the MIT License (see LICENSE).
//
// The compiler, the linker and nm in the sandbox. They see the system's headers and two folders: one
// with sources, and one with objects.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILER_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILER_H_

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/sdk.h"
#include "runner/solution/plan.h"
#include "runner/system/run_limited.h"
#include "runner/system/sandbox.h"

namespace grading {

class SandboxedCompiler : public SolutionCompiler {
 public:
  // `scratch` is an empty folder, and Link() writes the file `library`. All runs together may use five times
  // the CPU time of `limits`.
  SandboxedCompiler(const Sandbox& sandbox, const SandboxLimits& limits, const Sdk& sdk,
                    const std::string& scratch, std::string library);

  // Makes the folders.
  absl::Status Prepare();

  absl::Status Write(const std::string& path, std::string_view text);
  absl::Status Remove(const std::string& path);

  absl::StatusOr<Compilation> Compile(const Unit& unit, Assertions assertions) override;
  absl::StatusOr<Compilation> Link(const std::vector<Unit>& units, Assertions assertions,
                                   bool first_wins) override;
  std::string Demangle(const std::string& symbol) const override;

  // Puts the objects so far out of the compiler's reach, except during Link(). They then serve both
  // settings of the assertions, because their sources will be gone.
  absl::Status HideObjects();

  // Is called before each run of the compiler.
  void OnCompile(std::function<void(const Unit&)> on_compile) {
    on_compile_ = std::move(on_compile);
  }

  double cpu_seconds() const { return cpu_seconds_; }

 private:
  using Key = std::pair<Unit, Assertions>;

  Key KeyOf(const Unit& unit, Assertions assertions) const;
  absl::StatusOr<Compilation> CompileFile(const std::string& file, Assertions assertions,
                                          const std::string& stem);
  absl::StatusOr<Compilation> LinkObjects(const std::vector<Unit>& units, Assertions assertions,
                                          bool first_wins);
  absl::Status MoveHiddenObjects(const std::string& from, const std::string& to) const;
  absl::StatusOr<Compilation> Run(std::vector<std::string> arguments);
  absl::StatusOr<LimitedRun> RunTool(const std::vector<std::string>& command) const;
  std::string Why(const LimitedRun& run) const;
  std::string InObjects(const std::string& name) const;  // as the compiler names it

  const Sandbox& sandbox_;
  const SandboxLimits limits_;
  const Sdk& sdk_;
  const std::string sources_;  // on the host
  const std::string objects_;
  const std::string hidden_;
  const std::string library_;
  SandboxSpec spec_;
  std::function<void(const Unit&)> on_compile_;
  std::map<Key, Compilation> done_;
  std::map<Key, std::string> stems_;  // of the objects
  std::set<Unit> hidden_units_;
  double cpu_seconds_ = 0;
  int stopped_runs_ = 0;  // by a limit
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILER_H_
