// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/git.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr char kRepository[] = "/repository";  // in the sandbox
constexpr char kBundle[] = "/bundle";

}  // namespace

Git::Git(const Sandbox& sandbox, const std::string& repository) : sandbox_(sandbox) {
  spec_.environment = {{"GIT_CONFIG_NOSYSTEM", "1"}, {"GIT_CONFIG_GLOBAL", "/dev/null"},
                       {"GIT_ATTR_NOSYSTEM", "1"},   {"GIT_TERMINAL_PROMPT", "0"},
                       {"GIT_OPTIONAL_LOCKS", "0"},  {"HOME", "/nonexistent"}};
  spec_.read_only = {{.host = repository, .inside = kRepository}};
}

void Git::Fill(const std::string& bundle) {
  spec_.writable = std::move(spec_.read_only);
  spec_.read_only = {{.host = bundle, .inside = kBundle}};
  spec_.devices = true;  // /dev/urandom, for the names of temporary files
}

std::string Git::bundle() const { return sandbox_.PathOf(spec_, kBundle); }

absl::StatusOr<LimitedRun> Git::Run(const std::vector<std::string>& arguments, int64_t most) const {
  const SandboxLimits limits = {.cpu = absl::Seconds(30),
                                .wall = absl::Seconds(120),
                                .memory_bytes = int64_t{2} << 30,
                                .file_bytes = kLargestRepository,
                                .output_bytes = most};
  std::vector<std::string> command = {
      "git", "--no-replace-objects",     "--git-dir", sandbox_.PathOf(spec_, kRepository),
      "-c",  "core.hooksPath=/dev/null", "-c",        "core.fsmonitor=false",
      "-c",  "protocol.allow=never",     "-c",        "protocol.file.allow=always",
      "-c",  "safe.directory=*"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  auto run = RunLimited(sandbox_.Command(spec_, limits, command), limits, Streams::kOutput);
  if (!run.ok() || run->ok()) return run;
  ASSIGN_OR_RETURN(auto check,
                   RunLimited(sandbox_.Command(spec_, limits, {"git", "--version"}), limits));
  if (check.ok()) return run;
  return absl::UnavailableError(
      absl::StrCat("git does not run on this machine: it ", check.Why(), "."));
}

}  // namespace grading
