// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/compile/machine_faults.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <system_error>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/submissions/compile/student_build.h"
#include "runner/feedback/isolation.h"
#include "runner/solution/diagnostics.h"
#include "runner/solution/source_set.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// It needs each program of the compiler, and finds the headers without the time for reading them.
constexpr char kTrialSource[] = R"(
#if !__has_include(<vector>) || !__has_include("absl/status/statusor.h") || \
    !__has_include(<boost/pfr.hpp>) || !__has_include(<boost/describe.hpp>)
#error "the headers of libstdc++, Abseil or Boost are missing"
#endif
int Trial() { return 0; }
)";

absl::Status TryCompiler(const Sandbox& sandbox) {
  ASSIGN_OR_RETURN(const ScratchFolder folder, ScratchFolder::Make());
  RETURN_IF_ERROR(CheckRoom(folder.path()));
  RETURN_IF_ERROR(WriteNewFile(folder.path(), "trial.cc", kTrialSource));
  RETURN_IF_ERROR(GiveToSandbox(folder.path()));
  SandboxSpec spec = {.writable = {{.host = folder.path(), .inside = "/build"}},
                      .working_folder = "/build",
                      .environment = {{"LC_ALL", "C"}, {"CCACHE_DISABLE", "1"}}};
  const std::string prefix = std::filesystem::path(CompilerPath()).parent_path().parent_path();
  if (!absl::StartsWith(prefix + "/", "/usr/")) spec.read_only.push_back({prefix, prefix});
  return TryInSandbox(sandbox, spec, StudentBuildRequest().limits,
                      {CompilerPath(), "-std=c++20", "-shared", "trial.cc", "-o", "trial.so"},
                      "the compiler does not work");
}

}  // namespace

absl::Status CheckSandbox(const FoundSandbox& found, bool no_sandbox) {
  if (found.warning.empty() || no_sandbox) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      found.warning, " ", found.cure,
      " --no-sandbox continues without one; use it only for submissions that you trust."));
}

absl::Status TryMachine(const Site& site) {
  const Sandbox sandbox = FindSandbox().sandbox;
  absl::Status status = TryIsolation(site, sandbox);
  if (status.ok()) status = TryCompiler(sandbox);
  if (status.ok()) return status;
  return absl::UnavailableError(absl::StrCat("nothing was graded, because ", status.message()));
}

absl::Status CheckRoom(const std::string& folder, int64_t bytes) {
  std::string path = folder + "/room-XXXXXX";
  const int file = mkostemp(path.data(), O_CLOEXEC);
  const int error = file < 0 ? errno : posix_fallocate(file, 0, bytes);
  if (file >= 0) {
    close(file);
    unlink(path.c_str());
  }
  if (error == 0) return absl::OkStatus();
  return MachineFault(absl::StrCat("this machine cannot write to ", folder, ": ",
                                   std::generic_category().message(error)));
}

bool BlamesTheMachine(std::string_view output) {
  // A compiler that runs out of memory has met the limit that each submission gets.
  using enum MachineTrouble;
  return ReportsTrouble(output, {kKilled, kDisk, kSystem});
}

bool DriverReportsKill(const std::string& output) {
  const std::vector<std::string> lines = absl::StrSplit(output, '\n');
  return std::ranges::any_of(lines, [](const std::string& line) {
    // The driver's lines begin with "g++: ", and a diagnostic begins with "raft.cc:1:2: ".
    return ReportsTrouble(line, {MachineTrouble::kKilled}) &&
           line.find_first_of(": ") == line.find(": ");
  });
}

}  // namespace grading
