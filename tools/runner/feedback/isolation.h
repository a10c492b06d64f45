// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs with the judge outside. A judge's program replaces the test program, and the servers run in
// a sandbox. A server gets a new process at every start and reboot.

#ifndef RAFTLAB_RUNNER_FEEDBACK_ISOLATION_H_
#define RAFTLAB_RUNNER_FEEDBACK_ISOLATION_H_

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/system/files.h"
#include "runner/system/sandbox.h"

namespace runner {

class Isolation {
 public:
  // For the servers in the shared object `library`. Copies the library and its loader to a folder
  // that the sandbox can read. The destructor deletes the copies. Fails where TryIsolation() fails.
  static absl::StatusOr<Isolation> Make(const Site& site, const Sandbox& sandbox,
                                        const std::string& library);

  // The last arguments of a judge's program.
  const std::vector<std::string>& arguments() const { return arguments_; }

 private:
  Isolation(ScratchFolder folder, std::vector<std::string> arguments)
      : folder_(std::move(folder)), arguments_(std::move(arguments)) {}

  ScratchFolder folder_;
  std::vector<std::string> arguments_;
};

// Starts a server's process without any student's code. An error is a fault of the machine.
absl::Status TryIsolation(const Site& site, const Sandbox& sandbox);

// Isolates the tree's own servers of these programs. Prints a warning to standard error if there
// is no sandbox.
absl::StatusOr<std::map<std::string, Isolation>> IsolateOwnServers(
    const Site& site, const std::vector<std::string>& programs);

// The command that starts the judge of `program`.
Launch JudgeOf(const Site& site, const std::string& program, const Isolation& isolation);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_FEEDBACK_ISOLATION_H_
