// Part of Raftlab, under the MIT License (see LICENSE).
//
// The compiler, the linker and nm in the sandbox. They see the system's headers and two folders: one
// with sources, and one with objects.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILER_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILER_H_

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/sdk.h"
#include "runner/system/run_limited.h"
#include "runner/system/sandbox.h"

namespace grading {

// One run of the compiler. An error of a function below is never the student's fault.
struct Compilation {
  std::string failure;  // "ended with exit code 1"; empty after a success
  std::string output;
  bool output_cut = false;
  std::string symbols;         // the output of `nm --format=posix`
  std::set<std::string> read;  // the source and its headers

  bool ok() const { return failure.empty(); }
};

class SandboxedCompiler {
 public:
  // `scratch` is an empty folder. All runs together may use five times the CPU time of `limits`.
  SandboxedCompiler(const Sandbox& sandbox, const SandboxLimits& limits, const Sdk& sdk,
                    const std::string& scratch);

  // Makes the folders.
  absl::Status Prepare();

  absl::Status Write(const std::string& path, std::string_view text);
  absl::Status Remove(const std::string& path);

  // A second call for the same source returns the first result.
  absl::StatusOr<Compilation> Compile(const std::string& source);

  // Puts the objects so far out of the compiler's reach, until Link().
  absl::Status HideObjects();

  // Links the objects of the sources to the file `library`. With `first_wins`, several objects may
  // define a symbol.
  absl::StatusOr<Compilation> Link(const std::vector<std::string>& sources, bool first_wins,
                                   const std::string& library);

  std::string Demangle(const std::string& symbol) const;

  double cpu_seconds() const { return cpu_seconds_; }

 private:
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
  SandboxSpec spec_;
  std::map<std::string, Compilation> done_;   // by source
  std::map<std::string, std::string> stems_;  // of the objects, by source
  double cpu_seconds_ = 0;
  int stopped_runs_ = 0;  // by a limit
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILER_H_
