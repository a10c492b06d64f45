// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the judge's programs. All arguments after --node-host are the command for the node host.

#include "sim/isolation/remote_host.h"

#include <algorithm>

#include "sim/isolation/host_process.h"
#include "tests/harness/host.h"

namespace tests {

std::unique_ptr<sim::Host> MakeHost(sim::World& world) {
  return std::make_unique<sim::RemoteHost>(world.host_options());
}

std::string PrepareHosts(std::vector<std::string>* arguments) {
  const auto flag = std::find(arguments->begin(), arguments->end(), "--node-host");
  if (flag == arguments->end()) {
    return "--node-host is missing: it takes the command that starts the servers' processes. "
           "`./lab test --isolated` sets it";
  }
  const absl::Status started = sim::StartNodeHost({flag + 1, arguments->end()});
  arguments->erase(flag, arguments->end());
  return std::string(started.message());
}

void ReleaseHosts() { sim::StopNodeHost(); }

std::string HostFlag() { return " --isolated"; }

}  // namespace tests
