// Part of Raftlab, under the MIT License (see LICENSE).
//
// A test program runs all tests of a lab, each (test, seed) in a child process. It has four modes.
//
//   raft_tests [GoogleTest's flags] [--seeds N | --seed S] [--jobs J] [--strategy NAME]
//       A GoogleTest program, for ctest and editors (google_test.h).
//   raft_tests --list | --list-situations | --worker --jobs J
//       The program that ./lab uses (worker.h).
//   raft_tests --replay Suite.Test --seed S ...
//       One run with its log (replay.h).
//   raft_tests --search 'Raft2B.*' ...
//       All runs of some scenarios with a few deviations (search.h).

#ifndef RAFTLAB_TESTS_HARNESS_RUNNER_H_
#define RAFTLAB_TESTS_HARNESS_RUNNER_H_

#include <string>
#include <vector>

#include "report/run.h"
#include "report/text/section.h"
#include "tests/harness/registry.h"

namespace tests {

// The body of a test in the form that report/run.h expects.
sim::RunBody BodyOf(const LabTest& test);

// The words of a replay command before the test's name: "./lab replay", unless a host changes them.
std::string& ReplayWords();

// The lines of --help about the flags that only this program's host has.
std::string& HelpOfHost();

// Returns `./lab replay Raft2A.InitialElection --seed 17`, with all options that are not defaults.
std::string ReplayCommand(const LabTest& test, const sim::RunOptions& options);

// The option --stop-at that a replay of the result needs, or "". A plain replay stops at the first rule of conduct, and
// never at a rule of a later stage.
std::string StopOfReplay(const LabTest& test, const sim::RunOptions& options,
                         const sim::RunResult& result);

struct ConfirmedRun {
  sim::RunResult result;
  std::string report;                             // for people; empty on pass and skip
  std::string stop_at = {};                       // the option that a replay of the failure needs
  std::vector<sim::ReportSection> sections = {};  // the whole report, which `report` shortens
};

// Repeats a failed run with a full log, to confirm the verdict before a student loses points. Every
// tenth run that passed is repeated, too. If the two runs differ, the verdict is
// kNondeterministic.
ConfirmedRun Confirm(const LabTest& test, const sim::RunOptions& options,
                     const sim::RunResult& first);

int Main(int argc, char** argv);

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_RUNNER_H_
