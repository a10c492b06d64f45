// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of `./lab doctor` that needs compiled programs. tools/launcher/doctor/ reads its line of JSON.

#include <string>

#include <boost/describe.hpp>

#include "labgob/json.h"
#include "runner/commands/commands.h"
#include "runner/feedback/isolation.h"
#include "runner/results/terminal.h"

namespace runner {
namespace {

// Each field has sentences, or is empty if all is well.
struct IsolationTrial {
  std::string no_sandbox;
  std::string cure_of_sandbox;
  std::string no_isolation;
};
BOOST_DESCRIBE_STRUCT(IsolationTrial, (), (no_sandbox, cure_of_sandbox, no_isolation))

}  // namespace

absl::StatusOr<int> DoctorCommand(const Site& site) {
  const FoundSandbox found = FindSandbox();
  const absl::Status isolation = TryIsolation(site, found.sandbox);
  Print(labgob::ToLine(IsolationTrial{.no_sandbox = found.warning,
                                      .cure_of_sandbox = found.cure,
                                      .no_isolation = std::string(isolation.message())}));
  return kPassed;
}

}  // namespace runner
