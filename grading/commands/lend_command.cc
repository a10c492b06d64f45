// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/lend_command.h"

#include <iostream>
#include <limits>

#include "grading/stage_build.h"
#include "grading/submissions/compile/machine_faults.h"
#include "grading/submissions/crypto.h"
#include "labgob/json.h"
#include "runner/results/terminal.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr int kFirstSeeds = 3;  // the seed plan gives them to every test

struct LendOptions {
  std::string submission;
  std::string stage;
  std::string key;
  bool no_sandbox = false;
};

struct Loan {
  std::string judge;
  std::vector<std::string> arguments;
  std::vector<Test> tests;  // of the stage
  std::vector<uint64_t> seeds;
};
BOOST_DESCRIBE_STRUCT(Loan, (), (judge, arguments, tests, seeds))

absl::StatusOr<int> LendJudge(const LendOptions& options, const Site& site) {
  RETURN_IF_ERROR(CheckSandbox(FindSandbox(), options.no_sandbox));
  ASSIGN_OR_RETURN(const Catalog all, LoadCatalog(site));
  ASSIGN_OR_RETURN(const Catalog catalog, SelectStages(all, options.stage));
  Loan loan{.tests = catalog.tests};
  if (!options.key.empty()) {
    HideFromSandbox(options.key);
    ASSIGN_OR_RETURN(const std::string key, ReadKeyFile(options.key));
    const std::string of_stage = StageKey(key, loan.tests.at(0).stage);
    // A grading may follow the seed plan, or name a number of seeds.
    loan.seeds = DerivePlannedSeeds(of_stage);
    loan.seeds.resize(kFirstSeeds);
    for (const uint64_t seed : DeriveSeeds(of_stage, kFirstSeeds)) loan.seeds.push_back(seed);
  }
  const Test& test = loan.tests.at(0);
  const absl::StatusOr<Isolation> isolation =
      BuildServers(options.submission, options.no_sandbox, test, site);
  if (!isolation.ok()) {
    const int code = Complain(isolation.status());
    return code == kUsage ? kFailed : code;
  }
  loan.judge = site.JudgePath(test.program);
  loan.arguments = isolation->arguments();
  std::cout << labgob::ToLine(loan) << std::flush;
  std::cin.ignore(std::numeric_limits<std::streamsize>::max());
  return kPassed;
}

}  // namespace

Action PrepareLendJudge(Arguments& line) {
  LendOptions options;
  line.Read("SUBMISSION", &options.submission);
  line.Read("STAGE", &options.stage);
  line.Read("--key", &options.key);
  line.Read("--no-sandbox", &options.no_sandbox);
  return [options](const Site& site) { return LendJudge(options, site); };
}

}  // namespace grading
