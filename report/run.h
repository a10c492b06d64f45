// Part of Raftlab, under the MIT License (see LICENSE).
//
// One run, in a forked child process. The parent never runs a world itself. So no run can disturb
// the next, all start from the same memory, and every problem in a run becomes its verdict.

#ifndef RAFTLAB_REPORT_RUN_H_
#define RAFTLAB_REPORT_RUN_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <sys/types.h>
#include <utility>
#include <vector>

#include "report/text/section.h"
#include "report/viewer/story.h"
#include "sim/failure.h"
#include "sim/limits.h"
#include "sim/races/uninitialised.h"
#include "sim/rules.h"
#include "sim/warning.h"
#include "sim/world/excuses.h"
#include "sim/world/world.h"

namespace sim {

struct RunOptions {
  uint64_t seed = 1;
  StrategyKind strategy = StrategyKind::kRandom;
  int cpu = -1;               // the processor to stay on; -1: any
  bool verbose = false;       // keep log lines for the report, or print them
  bool print_lines = false;   // print each line on standard output as it happens
  bool print_hashes = false;  // add the exact time and the run's hash to each line
  std::function<bool(Nanos, NodeId, Topic)> line_filter;  // lines to print; empty: all
  std::string replay_tape;   // text of a tape with the choices; empty: drawn from the seed
  bool record_tape = false;  // return the tape of the run
  World::Variation variation = {};
  bool record_run = false;   // return the recording of the run and its story. REQUIRES: verbose
  viewer::Story story = {};  // what other runs add to this run's own events and marks
  Nanos look_from = 0;       // return the lines between these two moments
  Nanos look_until = 0;
  bool finds_races = false;
  bool is_scored = false;  // its findings cost points, so they must not depend on earlier runs
};

struct RunResult {
  std::string WholeMessage() const { return explanation.After(message); }

  Verdict verdict = Verdict::kFrameworkFault;
  std::string message;  // as in Failure; empty on pass
  Explanation explanation;
  BrokenRule rule;
  std::vector<Slip> slips;  // before the end of the run
  Diagnosis diagnosis;
  bool may_be_memory_error = false;          // worth a run with AddressSanitizer
  bool is_about_saves = false;               // the subject of the rule
  std::string context;                       // the beginning of the message that names the cluster
  bool by_real_clock = false;                // as in Failure
  std::vector<std::string> detail;           // further lines
  std::vector<std::string> states;           // a table of the servers at the failure
  std::vector<std::string> fibers;           // that have waited for long, if work has not ended
  std::vector<TracedOutput> traced_outputs;  // whose code the report shows
  std::vector<Race> races;
  std::vector<Origin> misuse;           // a mistake of C++, and its cause; also among the warnings
  std::vector<Frame> frames;            // of the backtrace
  std::vector<std::string> last_news;   // the events that the report shows
  std::vector<std::string> backtrace;   // "raft/raft.cc:120 raft::Raft::Start()"
  std::vector<std::string> last_lines;  // the last events of each node, if verbose
  std::vector<Warning> warnings;
  std::vector<Warning> remarks;  // notes for a grader; no rule is broken
  std::string output;            // the end of the printed text, at most 64 KiB
  uint64_t hash = 0;
  uint64_t events = 0;
  Nanos virtual_time = 0;
  int64_t cpu_micros = 0;
  int64_t real_micros = 0;
  int64_t queued_micros = 0;  // ready to run while others had the processor
  // Estimated time that the run waited for isolated servers, as if no other process had used
  // the processor.
  int64_t waited_micros = 0;
  int64_t peak_kilobytes = 0;
  std::map<std::string, int64_t> stats;
  std::vector<std::string> situations;       // the ids of those that the run has reached
  std::vector<std::string> next_deviations;  // as in World
  std::string tape;
  int64_t index = 0;                // of the log entry that the failure is about, if any
  bool is_contradiction = false;    // events contradict each other, whatever the test expects
  bool is_about_operation = false;  // as in Failure
  std::string recording;
  std::vector<viewer::EventKey> chosen;  // the events of the evidence, of all ranks
  std::vector<viewer::ToldLine> story;   // the list in the picture
  std::vector<viewer::ToldLine> seen;    // between look_from and look_until, the most telling first
  // Reads of a fill pattern. After ExamineFindings (findings.h), only the uninitialised fields that were
  // sent or saved without changing the run.
  std::vector<races::Suspect> suspects;
  std::string variables;  // the answer to --var or --state, or else the first wrong write
  std::string why_no_variables;
  bool has_root_objects = false;  // a server in the run's own process has called ShowVariables
  std::vector<Occasions> occasions;
  std::vector<std::string> places = {};  // of the lines of `backtrace`: "raft/raft.cc:120"
  VariableEvidence evidence = {};
};

// Gives the result this rule and its verdict.
void SetBroken(const Rule& rule, RunResult* result);

// The work of a run in its world: add nodes, Run a test. Returns to pass, calls Fail to fail.
using RunBody = std::function<void(World&)>;

// A child process that executes one run.
class ChildRun {
 public:
  // Forks. REQUIRES: the parent has one thread.
  static ChildRun Start(const RunOptions& options, const RunBody& body);

  pid_t pid() const { return pid_; }
  // Waits for the child's end and reads its result. Call once.
  RunResult Collect();

 private:
  pid_t pid_ = -1;
  int result_fd_ = -1;
  int output_fd_ = -1;
  int64_t started_micros_ = 0;
};

// With `finds_races`, this may repeat the run, to see whether an uninitialised value matters.
RunResult RunInChild(const RunOptions& options, const RunBody& body);

// Runs the body in this process, for a debugger. It stops at the student's code behind a failure. Then
// it prints the report and exits.
[[noreturn]] void RunHere(const RunOptions& options, const RunBody& body);

// Runs the body twice, verbosely, and compares all events. Returns nullopt if they agree.
// Otherwise returns the last common event and the first two that differ.
// Appends the warnings of both runs to `warnings`, unless that is null.
std::optional<std::string> FindDivergence(RunOptions options, const RunBody& body,
                                          std::vector<Warning>* warnings = nullptr);

// The environment of programs that run tests or servers, by name and value. It only saves time.
// The loader binds all functions early, because every run is a fork. Large pages help runs with
// long logs. Without restartable sequences, a switch between processes is cheaper.
inline constexpr std::pair<const char*, const char*> kRunEnvironment[] = {
    {"LD_BIND_NOW", "1"},
    {"GLIBC_TUNABLES", "glibc.malloc.hugetlb=1:glibc.pthread.rseq=0"},
};

// Restarts the program once, in this environment and without address-space randomisation. So code
// that depends on addresses (hash maps, the order of pointers) behaves the same in every run.
// If the system forbids this, prints a note on standard error and continues.
void MakeRepeatable(char** argv);

}  // namespace sim

#endif  // RAFTLAB_REPORT_RUN_H_
