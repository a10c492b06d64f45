// Part of Raftlab, under the MIT License (see LICENSE).
//
// The border between the student's side and the judge's side. Everything that crosses it is a
// plain value or bytes, in one of the structs below. No pointer and no callback into a student's
// object crosses it. The student's side can run in this process or in another one, and the run is
// the same.
//
// The judge's side has the clock, the network, the disks, the tests and the oracles (world.h).
// The student's side has the student's objects and their fibers (machine.h). The two sides meet in
// steps. The judge hands inputs to one node at one moment of virtual time. The node runs until it
// is quiet. Then the judge acts on the node's outputs in order.

#ifndef RAFTLAB_SIM_BORDER_H_
#define RAFTLAB_SIM_BORDER_H_

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace sim {

// Virtual nanoseconds since the run began.
using Nanos = int64_t;
inline constexpr Nanos kNever = std::numeric_limits<Nanos>::max();

// The number of a simulated machine, 0 to n-1. The judge has a number of its own.
using NodeId = int;
inline constexpr NodeId kJudge = -1;

// The input of a node's boot: everything that survived its last crash, and the test's settings.
struct BootImage {
  NodeId node = 0;
  int servers = 0;  // number of nodes in the cluster
  int life = 1;     // number of boots so far, including this one
  std::string state;
  std::string snapshot;
  std::string config;  // labgob bytes in the lab's own format
};

// From the judge to the student's side.
struct Input {
  enum class Kind : uint8_t {
    kRequest,   // a remote call arrives: `id` for the reply, `method`, `bytes` = arguments
    kReply,     // the reply to the call that this node sent as `id`
    kLost,      // no reply to the call `id` will ever arrive
    kSlowDisk,  // from now on, sim::SaveState takes up to `id` nanoseconds
    kWindows,  // the machine reports its windows (windows.h) if `id` is 1, and no longer if it is 0
    // A fiber stops at the window `method` when the machine passes it for the `id`th time. With `id` 0,
    // a stop at that window lasts until the next kWindows.
    kStop,
  };
  Kind kind = Kind::kRequest;
  uint64_t id = 0;
  std::string method;
  std::string bytes;
};

// One frame of a backtrace. The judge resolves it to file and line.
struct Frame {
  std::string module;   // path of the program or library
  uint64_t offset = 0;  // of the instruction, within the module
};

// The student's code behind an output.
struct Origin {
  std::string fiber;          // its name
  std::string note = {};      // about a race: the kind of the access, and the fiber's locks
  std::vector<Frame> frames;  // innermost first
  Frame start = {};           // the call of sim::Go, or of Service::Handle
  Nanos at = 0;  // the machine's clock in that code; known only in the run's own process
  bool is_memory_error = false;  // this code has made a proven one (races/misuse.h)
};

// From the student's side to the judge.
struct Output {
  enum class Kind : uint8_t {
    kSend,     // a remote call leaves: `id`, `to`, `method`, `bytes` = arguments;
               // `extra` is its place in the program, for the log
    kReply,    // the answer to request `id`: `bytes`
    kPersist,  // `bytes` replace the state on disk; `extra` replaces the snapshot if `has_extra`
    kEvent,    // an event of the lab (an applied entry): `method` is its name, `bytes` its data
    kLog,      // a line of the student's log: `method` is the topic, `bytes` the text
    kWarning,  // a warning for the student, not a failure: `bytes` is a sentence (warning_outputs.h)
    kRace,     // the two `origins` race; `bytes` are equal for all races of one mistake
    kMisuse,   // the notes of the `origins` tell a mistake of C++ (races/misuse.h)
    kWindow,   // a fiber is at the window `method` for the `id`th time; it stops if `has_extra`
  };
  Kind kind = Kind::kSend;
  Nanos at = 0;
  uint64_t id = 0;
  NodeId to = kJudge;
  bool has_extra = false;
  std::string method;
  std::string bytes;
  std::string extra;
  std::vector<Origin> origins = {};  // of a race, and of each output of a run with a log
};

// The result of a step.
struct StepResult {
  std::vector<Output> outputs;
  Nanos clock = 0;            // the node is busy until this time
  Nanos next_timer = kNever;  // time of the next step, unless an input arrives earlier
};

}  // namespace sim

#endif  // RAFTLAB_SIM_BORDER_H_
