// Part of Raftlab, under the MIT License (see LICENSE).
//
// The subcommands that only staff have. Each prints its results, and returns its exit code
// (terminal.h) or an error. An empty option was not given.

#ifndef RAFTLAB_GRADING_COMMANDS_H_
#define RAFTLAB_GRADING_COMMANDS_H_

#include <string>
#include <vector>

#include "grading/model/runner_names.h"
#include "grading/submissions/crypto.h"
#include "runner/campaign.h"
#include "runner/catalog.h"

namespace grading {

// What the options, the course and the folder decide together (choices.h).
struct Choices {
  std::string raft;
  std::string strategy;
  StagePolicies countings;
  std::vector<StageSeeds> seeds;
  std::vector<std::string> warned_stages;  // as in Campaign
};
BOOST_DESCRIBE_STRUCT(Choices, (), (raft, strategy, countings, seeds, warned_stages))

struct GradeOptions {
  CampaignOptions campaign;
  std::vector<std::string> submissions;
  std::string stages;    // "2A,2B"
  std::string counting;  // one of kScoringPolicyNames; empty: each stage keeps its policy
  std::string raft;      // the Raft below the services: "own", "reference"
  std::string out;
  std::string key;     // path of the course key
  std::string budget;  // real seconds for each submission
  std::string branch;  // of repositories
  std::string tag;
  std::string collected;    // the time of the submissions that have none from a platform
  bool no_sandbox = false;  // grade even without a sandbox
  bool withdraw = false;    // take back the entry that `submissions` or these options name
  int entry = 0;            // of the log; a plan stores it
  Choices chosen;
  // On several machines (parts.h):
  bool plan = false;
  int part = 0;
  bool merge = false;
};

struct AutograderOptions {
  std::string stage;       // the last stage to grade
  std::string stages;      // only these stages: "2A,2B"
  std::string seeds;       // per test
  std::string minutes;     // the platform's time limit
  std::string visibility;  // for tests that are not public
  std::string key_file;    // the course key, the source of the seeds
  std::string out;         // default: autograder.zip in this folder
};

struct ExportOptions {
  std::string format;
  std::string out_dir;     // the folder that `grade --out` wrote
  std::string submission;  // for formats of one submission
  std::string roster;
  std::string course;
  std::string stage;                 // for formats of one stage
  bool anonymous = false;            // codes in place of names
  std::string out;                   // a file; default: standard output
  std::vector<std::string> titles;   // titles of gradebook columns: "2A=Lab 2A (12345)"
  std::vector<std::string> maxima;   // their points: "2A=20"
  std::vector<std::string> graders;  // only for marks
  // Only for mail:
  std::string from;
  std::string domain;
  // Only for Gradescope:
  std::string visibility;  // for hidden tests
  bool secret_seeds = false;
  bool leaderboard = false;
};

struct MutantsOptions {
  std::vector<std::string> names;  // mutants and controls; empty means all
  std::vector<std::string> tests;  // as for ./lab test; empty means all
  std::string stage;
  std::string seeds;
  std::string jobs;
  std::string out;     // a folder; default: in the build folder
  std::string zoo;     // a folder; default: tests/
  std::string sample;  // selects the sample for `quick` and `generate`; default: the commit
  std::string draws;   // of the seeded solutions, as in --seeds
  int generate = 0;    // the number of edits to draw; `names` are then labs and variants
  bool quick = false;
  bool write_witnesses = false;
  bool rates = false;
  bool no_variants = false;
  bool build_only = false;  // build them and print the paths, but run nothing
};

// Checks the argument of --visibility.
absl::Status CheckVisibility(const std::string& visibility);

absl::StatusOr<int> GradeCommand(const GradeOptions& options, const Site& site);
absl::StatusOr<int> ExportCommand(const ExportOptions& options, const Site& site);
absl::StatusOr<int> MutantsCommand(const MutantsOptions& options, const Site& site);
// These commands also replace this process by another program.
absl::StatusOr<int> GradescopeCommand(const AutograderOptions& options, const Site& site);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COMMANDS_H_
