// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab serve`: the student's service as real processes, for real clients.

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <string>

#include "absl/strings/str_cat.h"
#include "command_line/arguments.h"
#include "command_line/last_resort.h"
#include "command_line/shell_word.h"
#include "serve/command/cluster.h"
#include "serve/command/locks.h"
#include "serve/command/options.h"
#include "serve/disk/data_folder.h"
#include "serve/lab.h"
#include "serve/say.h"

namespace serve {
namespace {

std::string LabNumbers() {
  std::string labs;
  for (const auto& [number, unused] : Labs())
    absl::StrAppend(&labs, labs.empty() ? "" : ", ", number);
  return labs;
}

void ReadOptions(command_line::Arguments& line, Options* options) {
  line.Read("--lab", &options->lab);
  line.Read("--servers", &options->servers, 1, 9);
  line.Read("--max-raft-state", &options->max_raft_state, 0);
  line.Read("--port", &options->port, 1, 64'000);
  line.Read("--hosts", &options->hosts);
  line.Read("--self", &options->self);
  line.Read("--listen", &options->listen);
  line.Read("--moved", &options->moved);
  line.Read("--page", &options->page);
  line.Read("--restart", &options->restart);
  line.Read("--without", &options->without);
  line.Read("--fresh", &options->fresh);
  line.Read("--data", &options->data);
}

// Returns a sentence if the options contradict each other.
std::string FindWrongUse(const Options& options) {
  const auto machines = static_cast<int>(options.hosts.size());
  if ((machines == 0) != (options.self < 0) || options.self >= std::max(1, machines)) {
    return "--hosts and --self must be used together, as in --hosts ada,bob,eve --self 0.";
  }
  if (options.page && machines > 0) {
    return "--page shows servers on one machine, so it cannot be combined with --hosts.";
  }
  if (!options.listen.empty() && machines == 0) return "--listen requires --hosts.";
  if (!Labs().contains(options.lab)) {
    return absl::StrCat("--lab ", options.lab, ": there are ", LabNumbers(), ".");
  }
  if (options.listen.empty() && options.restart < 0 && IsLoopback(options.interface()) &&
      !std::ranges::all_of(options.hosts, IsLoopback)) {
    return absl::StrCat("on this machine, ", options.interface(),
                        " is a loopback address, which the other hosts cannot reach. Give this "
                        "machine's address in the network with --listen.");
  }
  return "";
}

uint64_t RandomMark() {
  std::random_device random;
  return uint64_t{random()} << 32 | random() | 1;
}

StartPlan PlanOf(const Options& options, int members) {
  StartPlan plan = {.data = options.data,
                    .lab = options.lab,
                    .servers = options.servers,
                    .members = members,
                    .hosts = options.hosts,
                    .port = options.port,
                    .without = {options.without.begin(), options.without.end()},
                    .fresh = options.fresh,
                    .moved = options.moved};
  for (int server = 0; server < members; ++server) {
    if (options.IsHere(server)) plan.here.insert(server);
  }
  return plan;
}

absl::Status LockAndPrepare(const StartPlan& plan, DataFolder* data) {
  if (!std::ranges::includes(plan.here, plan.without)) {
    return absl::FailedPreconditionError("--without takes numbers of servers on this machine.");
  }
  if (plan.here == plan.without) {
    return absl::FailedPreconditionError("no server is left for this machine.");
  }
  Locks locks;
  absl::Status status = MakeFolders(RealFiles(), plan.data);
  if (status.ok()) status = Locks::LockData(plan.data);
  const auto lock_disks = [&] {
    for (const int server : plan.here) {
      if (status.ok()) status = locks.LockDisk(data->FolderOf(server));
    }
  };
  lock_disks();
  if (status.ok()) status = data->Prepare();
  lock_disks();  // the new ones
  return status;
}

int Main(int argc, char** argv) {
  command_line::InstallLastResort();
  // An installed program is not in the build folder, which the launcher names.
  const char* named = std::getenv("RAFTLAB_BUILD");
  const std::filesystem::path build =
      named != nullptr ? named
                       : std::filesystem::canonical("/proc/self/exe").parent_path().parent_path();
  Options options = {.data = build / "serve/disks", .build = build};
  command_line::Arguments line("serve", {argv + 1, argv + argc});
  ReadOptions(line, &options);
  if (const absl::Status status = line.Check(); !status.ok()) {
    Say(std::string(status.message()));
    return absl::IsInvalidArgument(status) ? kWrongUse : kFault;
  }
  if (line.PrintHelpIfAsked()) return 0;
  if (const std::string wrong = FindWrongUse(options); !wrong.empty()) {
    Say(wrong);
    return kWrongUse;
  }
  if (options.data != build.parent_path() / "release/serve/disks") {
    options.same_cluster =
        " --data " + command_line::ForShell(std::filesystem::absolute(options.data));
  }
  if (options.restart >= 0) {
    const std::optional<pid_t> cluster = Locks::HolderOf(options.data);
    if (cluster && AskToRestart(*cluster, options.restart)) return 0;
    Say(absl::StrCat("no cluster is running in ", options.data, ": ./lab serve",
                     options.same_cluster, " starts one."));
    return kWrongUse;
  }
  Lab lab = Labs().at(options.lab)(options.servers, options.max_raft_state);
  const StartPlan plan = PlanOf(options, static_cast<int>(lab.server_configs.size()));
  DataFolder data(RealFiles(), plan, RandomMark);
  if (const absl::Status status = LockAndPrepare(plan, &data); !status.ok()) {
    Say(std::string(status.message()));
    return absl::IsFailedPrecondition(status) ? kWrongUse : kFault;
  }
  return RunCluster(options, lab, data);
}

}  // namespace
}  // namespace serve

int main(int argc, char** argv) { return serve::Main(argc, argv); }
