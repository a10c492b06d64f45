// Part of Raftlab, under the MIT License (see LICENSE).
//
// All that the judge knows about one job. It knows the files, and the calls of Map and Reduce. It
// cannot read the solution's messages, so it never knows which tasks the coordinator has given out.

#ifndef RAFTLAB_TESTS_MAPREDUCE_JOB_STATE_H_
#define RAFTLAB_TESTS_MAPREDUCE_JOB_STATE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labrpc/network.h"
#include "mapreduce/host.h"
#include "mapreduce/program.h"
#include "sim/border.h"
#include "tests/mapreduce/workload.h"

namespace tests {

// One run of a task on one worker. It begins with its first call of Map or Reduce. An attempt at a
// partition without keys is seen only when it makes its final file.
struct Attempt {
  Task task;
  int number = 1;  // among the attempts at this task
  sim::NodeId worker = 0;
  int life = 0;  // of the worker
  sim::Nanos began = 0;
  std::set<std::string> arguments;  // the input file, or the keys so far
  size_t calls_left = 0;            // that have not returned
  int writes = 0;
  // A message of the worker has reached the coordinator since the last write. It may be a report.
  bool is_heard = false;

  bool has_result() const { return calls_left == 0; }
};

struct SharedFile {
  std::string text = {};
  sim::NodeId writer = sim::kJudge;  // of the last piece
  const Attempt* attempt = nullptr;  // the writer's, if it has one
  bool is_partial = false;           // a further piece of a Write or an Append is missing
  bool is_mixed = false;             // more than one attempt has written under this name
  // The act that gave the file its name (sim/world/traced_outputs.h).
  int64_t traced = -1;
};

struct JobMachine {
  enum class Power : uint8_t { kNotStarted, kRunning, kPaused, kCrashed };

  Power power = Power::kNotStarted;
  int life = 0;
  sim::Nanos booted_at = 0;
  bool has_failed = false;  // it has crashed or paused in this job
  bool has_returned = false;
  bool has_left_run = false;  // also if a step's check has ignored an early return
  bool is_too_late = false;   // it has booted after the last final file, and need not return
  sim::Nanos busy_until = 0;  // the time of its boot, or the end of its calls of Map and Reduce
  int open_calls = 0;
  int64_t reads = 0;
  Attempt* attempt = nullptr;  // the last one, until the worker reads for another task
  // The files that it has read for its present task. nullopt stands for a missing file.
  std::map<std::string, std::optional<SharedFile>> read;
  std::string last_read;  // empty after a write
  int unanswered = 0;     // requests that it has got, without a reply while the call was open
  std::optional<labrpc::Call> last_call;  // from or to this machine
};

struct JobState {
  Workload workload;
  sim::Nanos began = 0;
  bool has_good_network = true;
  bool checks_final_files = false;  // at every moment; otherwise only when Run() returns
  // For the checks of early steps. The coordinator's Run() may return at any time, as the skeleton's does,
  // and a worker's may return after the map tasks.
  bool may_end_early = false;

  std::vector<JobMachine> machines;
  std::map<std::string, SharedFile> files;
  // The first file of one task that another task has replaced, for reports.
  struct Collision {
    std::string name;
    Task first;
    Task second;
    std::vector<int64_t> traced_outputs;  // that gave the two files this name
  };
  std::optional<Collision> collision;
  std::deque<Attempt> attempts;
  std::map<int, sim::Nanos> mapped;  // the first time that Map has returned, by task
  std::set<std::string> reduced;     // keys
  std::set<int> complete;            // partitions whose final files have been right
  sim::Nanos completed_at = sim::kNever;

  bool HasFault() const;
  bool HasAnyReturned() const;
  bool IsMapped() const { return std::ssize(mapped) == workload.shape().maps; }
  bool IsComplete() const { return completed_at != sim::kNever; }
  // True if Run() has returned wherever it must.
  bool IsOver() const;
  // The first running machine whose Run() must still return.
  std::optional<sim::NodeId> FindLingering() const;
  std::vector<const Attempt*> AttemptsAt(Task task) const;
  // True if the attempt's worker has not crashed since.
  bool IsAlive(const Attempt& attempt) const;
  // Null if there is no such file.
  const SharedFile* Find(const std::string& name) const;
};

// An event of a job, after it has taken effect.
struct JobStep {
  enum Kind : uint8_t {
    kBegin,   // the first call of Map or Reduce in an attempt
    kCall,    // a further call of Reduce
    kResult,  // such a call returns
    kRead,    // or a List
    kWrite,   // one piece of a Write or an Append; a Rename; a Remove
    kReturn,  // of Run()
  };

  Kind kind = kBegin;
  sim::NodeId machine = 0;
  const mapreduce::Request& request;
  const Attempt* attempt = nullptr;  // kBegin, kCall and kResult always have one
  bool completes = false;            // a final file is complete for the first time
};

// The name of the file that has new contents after this request.
const std::string& TargetOf(const mapreduce::Request& request);

// Any bytes, in quotes and printable letters. A long text is cut.
std::string InQuotes(std::string_view bytes);

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_JOB_STATE_H_
