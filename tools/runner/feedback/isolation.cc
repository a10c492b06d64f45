// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/isolation.h"

#include <filesystem>
#include <iterator>
#include <system_error>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "report/run.h"
#include "runner/results/terminal.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

constexpr char kNodeHost[] = "/lab/node_host";  // in the sandbox
constexpr char kLibrary[] = "/lab/libserver.so";

// Limits for the process that starts the servers. Each server's process limits itself further
// (sim/isolation/lockdown.cc), and cannot fork. Without bubblewrap, the kernel counts the processes of all
// jobs together.
constexpr SandboxLimits kServerLimits = {.cpu = absl::ZeroDuration(),
                                         .wall = absl::ZeroDuration(),
                                         .memory_bytes = 0,
                                         .file_bytes = int64_t{64} << 20,
                                         .tmp_bytes = 1 << 20,
                                         .processes = 16384,
                                         .open_files = 1024,
                                         .output_bytes = 0};

absl::StatusOr<std::string> CopyReadable(const std::string& from, const std::string& folder) {
  namespace fs = std::filesystem;
  const std::string to = absl::StrCat(folder, "/", fs::path(from).filename().string());
  std::error_code error;
  fs::copy_file(from, to, error);
  if (!error) {
    fs::permissions(to,
                    fs::perms::owner_all | fs::perms::group_read | fs::perms::group_exec |
                        fs::perms::others_read | fs::perms::others_exec,
                    error);
  }
  if (error) return MachineFault(absl::StrCat("cannot copy ", from, ": ", error.message()));
  return to;
}

// Copies the node host into the folder, and tries it without any server. So a machine that cannot
// isolate servers shows here, and never as a failed run. Returns the sandbox's spec with that copy.
absl::StatusOr<SandboxSpec> PrepareNodeHost(const Site& site, const Sandbox& sandbox,
                                            const std::string& folder) {
  ASSIGN_OR_RETURN(const auto host, CopyReadable(site.NodeHostPath(), folder));
  SandboxSpec spec = {
      .read_only = {{host, kNodeHost}},
      .working_folder = "/",
      .environment = {std::begin(sim::kRunEnvironment), std::end(sim::kRunEnvironment)},
  };
  RETURN_IF_ERROR(TryInSandbox(sandbox, spec, kServerLimits,
                               {sandbox.PathOf(spec, kNodeHost), "--try"},
                               "servers cannot be isolated"));
  return spec;
}

}  // namespace

absl::Status TryIsolation(const Site& site, const Sandbox& sandbox) {
  ASSIGN_OR_RETURN(const ScratchFolder folder, ScratchFolder::Make());
  return PrepareNodeHost(site, sandbox, folder.path()).status();
}

absl::StatusOr<Isolation> Isolation::Make(const Site& site, const Sandbox& sandbox,
                                          const std::string& library) {
  ASSIGN_OR_RETURN(ScratchFolder folder, ScratchFolder::Make());
  ASSIGN_OR_RETURN(SandboxSpec spec, PrepareNodeHost(site, sandbox, folder.path()));
  ASSIGN_OR_RETURN(const auto copy, CopyReadable(library, folder.path()));
  spec.read_only.push_back({copy, kLibrary});
  std::vector<std::string> arguments = {"--node-host"};
  const std::vector<std::string> command = sandbox.Command(
      spec, kServerLimits, {sandbox.PathOf(spec, kNodeHost), sandbox.PathOf(spec, kLibrary)});
  arguments.insert(arguments.end(), command.begin(), command.end());
  return Isolation(std::move(folder), std::move(arguments));
}

absl::StatusOr<std::map<std::string, Isolation>> IsolateOwnServers(
    const Site& site, const std::vector<std::string>& programs) {
  const FoundSandbox found = FindSandbox();
  if (!found.warning.empty()) Complain(absl::UnavailableError(found.warning));
  std::map<std::string, Isolation> isolations;
  for (const std::string& program : programs) {
    ASSIGN_OR_RETURN(auto isolation,
                     Isolation::Make(site, found.sandbox, site.ServersPath(program)));
    isolations.emplace(program, std::move(isolation));
  }
  return isolations;
}

Launch JudgeOf(const Site& site, const std::string& program, const Isolation& isolation) {
  return {site.JudgePath(program), isolation.arguments(), Launch::Kind::kIsolated};
}

}  // namespace runner
