// Part of Raftlab, under the MIT License (see LICENSE).
//
// The line between ./lab and a test program. Each line is one of these structs as JSON
// (labgob/json.h).
//
//   --list              prints a Test for each test
//   --worker --jobs J   reads Jobs, runs at most J at a time, and prints an Answer for each at its
//                       end. The program ends after the last job when its input ends.
//
// A Run travels unchanged from here to reports and grades, so a new field is added in one place.

#ifndef RAFTLAB_TESTS_HARNESS_RUN_RECORD_H_
#define RAFTLAB_TESTS_HARNESS_RUN_RECORD_H_

#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "report/text/section.h"
#include "sim/rule.h"
#include "sim/verdict.h"
#include "sim/warning.h"

namespace tests {

struct Test {
  std::string name;   // "Raft2A.InitialElection"
  std::string stage;  // "2A"
  std::string title;
  double points = 0;    // in proportion to the other tests of the stage
  bool hidden = false;  // graded, but in no handout
  std::string program;  // "raft_tests"; known to ./lab

  bool operator==(const Test&) const = default;
};
BOOST_DESCRIBE_STRUCT(Test, (), (name, stage, title, points, hidden, program))

struct Job {
  int64_t id = -1;
  std::string test;
  uint64_t seed = 1;
  std::string strategy = "mix";
  bool log = false;  // keep the log lines for the report
  // The fields below may be missing in a line. sim/world/excuses.h explains the first two.
  std::string stop_at = {};
  bool is_strict = false;
  bool finds_races = false;
  bool race_is_rule = false;  // and so is a memory error; otherwise both are only warnings
};
BOOST_DESCRIBE_STRUCT(Job, (),
                      (id, test, seed, strategy, log, stop_at, is_strict, finds_races,
                       race_is_rule))

// The launcher sets this variable if a replay needs its option --preset.
inline std::string LabCommand() {
  const char* const preset = std::getenv("RAFTLAB_REPLAY_PRESET");
  return preset != nullptr ? std::string("./lab --preset ") + preset : "./lab";
}

// One test with one seed, until its first broken rule.
struct Run {
  std::string test;
  uint64_t seed = 0;
  std::string strategy;   // as asked for: "mix"
  std::string schedule;   // the strategy of this seed: "pct"
  bool isolated = false;  // each server in a process of its own
  sim::Verdict verdict = sim::Verdict::kPass;
  std::string message;  // one sentence; empty on pass
  sim::BrokenRule rule;
  std::string place;  // of a failure in the code: the first line of its backtrace, or empty
  bool may_be_memory_error = false;
  std::string report;  // the whole explanation for a student, ready to print
  std::string hash;
  uint64_t events = 0;
  double virtual_seconds = 0;
  double cpu_ms = 0;
  double real_ms = 0;
  double waited_ms = 0;  // part of real_ms: the wait for isolated servers
  int64_t peak_kb = 0;
  int servers = 0;
  int64_t rpcs = 0;
  int64_t bytes = 0;
  int64_t commits = 0;
  std::vector<std::string> warnings;
  std::vector<std::string> notes;   // for the grader
  std::vector<std::string> faults;  // the framework's faults in earlier attempts; known to ./lab
  std::string stop_at;              // a replay needs this option, unless it is empty
  bool is_excused = false;          // the rule is one of conduct, and the run went on
  // The rest of an excused run: each further excused rule, and then its end, unless it has passed.
  std::vector<Run> behind;
  std::vector<sim::Occasions> occasions;  // of the whole run, so its parts in `behind` have none
  std::vector<sim::ReportSection> sections = {};  // the report as data
  // The documented keys `warnings` and `notes` are the texts of these records.
  std::vector<sim::Warning> warning_records = {};
  std::vector<sim::Warning> note_records = {};
  std::vector<std::string> places = {};  // of the backtrace, innermost first: "raft/raft.cc:120"

  void SetWarnings(const std::vector<sim::Warning>& records) {
    warnings = sim::TextsOfWarnings(records);
    warning_records = records;
  }

  bool Violates(const sim::Rule& wanted) const {
    for (const Run& later : behind) {
      if (later.rule.id == wanted.id) return true;
    }
    return rule.id == wanted.id;
  }

  // The verdict that counts for the test's points.
  sim::Verdict LastVerdict() const {
    const Run& last = behind.empty() ? *this : behind.back();
    return last.is_excused ? sim::Verdict::kPass : last.verdict;
  }

  bool operator==(const Run&) const = default;
};
BOOST_DESCRIBE_STRUCT(Run, (),
                      (test, seed, strategy, schedule, isolated, verdict, message, rule, place,
                       may_be_memory_error, report, hash, events, virtual_seconds, cpu_ms, real_ms,
                       waited_ms, peak_kb, servers, rpcs, bytes, commits, warnings, notes, faults,
                       stop_at, is_excused, behind, occasions, sections, warning_records,
                       note_records, places))

struct Answer {
  int64_t id = -1;  // the job's
  Run run;
  bool has_restart = false;  // of a machine, in this run
  // The run's last warnings describe these data races. A race has the same id in all runs.
  std::vector<std::string> race_ids = {};
  int64_t variants = 0;  // of the test, as far as this run knows (seed_variants.h)
};
BOOST_DESCRIBE_STRUCT(Answer, (), (id, run, has_restart, race_ids, variants))

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_RUN_RECORD_H_
