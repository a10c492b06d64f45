// Part of Raftlab, under the MIT License (see LICENSE).
//
// The subcommands that students have. Each prints its results, and returns its exit code
// (terminal.h) or an error.

#ifndef RAFTLAB_RUNNER_COMMANDS_COMMANDS_H_
#define RAFTLAB_RUNNER_COMMANDS_COMMANDS_H_

#include <optional>
#include <string>
#include <vector>

#include "runner/campaign.h"
#include "runner/catalog.h"
#include "runner/feedback/isolation.h"

namespace runner {

// As typed; empty means not given.
struct ReplayOptions {
  std::string test;
  std::string seed;
  std::string strategy;
  std::string node;   // only this node's lines
  std::string from;   // virtual seconds
  std::string until;  // virtual seconds
  std::string html;   // a file to write
  bool gdb = false;
  bool debugged = false;  // a debugger has started this tool
  bool isolated = false;
  bool check_determinism = false;
  std::string stop_at;  // as in sim/world/excuses.h
  bool explain = false;
  std::string submission;                // the servers are those of this submission; only for staff
  bool no_sandbox = false;               // the submission may run on a machine without one
  std::vector<std::string> fields = {};  // of --var
  std::optional<std::string> state = {};  // virtual seconds; empty: the end of the run
  // The options that the tool only passes on, such as --log. tests/harness/runner.cc reads them.
  std::vector<std::string> for_test_program = {};
};

struct SearchOptions {
  std::vector<std::string> names;
  std::string seed = "1";
  std::string seconds = "60";
  std::string deviations = "2";
  std::string html;  // default: search.html in this folder
};

struct SubmitOptions {
  std::string stage;
  std::string out;  // default: handin-STAGE.zip in this folder
  bool no_tests = false;
};

// Builds a submission for the test, and isolates its servers. Only the staff's tool has this
// function, and the option `replay --submission`.
using IsolateSubmission = absl::StatusOr<Isolation> (*)(const std::string& submission,
                                                        bool no_sandbox, const Test& test,
                                                        const Site& site);
void SetIsolateSubmission(IsolateSubmission isolate);

absl::StatusOr<int> TestCommand(const CampaignOptions& options, const Site& site);
absl::StatusOr<int> ReportCommand(const std::string& typed_number, const Site& site);
absl::StatusOr<int> SubmitCommand(const SubmitOptions& options, const Site& site);
absl::StatusOr<int> ListCommand(const std::vector<std::string>& names, const Site& site);
absl::StatusOr<int> DoctorCommand(const Site& site);

// These run a test program.
absl::StatusOr<int> SearchCommand(const SearchOptions& options, const Site& site);
absl::StatusOr<int> ReplayCommand(const ReplayOptions& options, const Site& site);

// The command line that `replay` becomes, apart from gdb's; checks all options.
absl::StatusOr<std::vector<std::string>> ReplayArguments(const ReplayOptions& options,
                                                         const Test& test);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COMMANDS_COMMANDS_H_
