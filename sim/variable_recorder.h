// Part of Raftlab, under the MIT License (see LICENSE).
//
// The interface between a run and the plugin that records variables (variables/README.md).
//
// The plugin has its own heap. So neither side may free or resize what the other has allocated, and
// strings cross as views. A returned view is valid until the next call of the same object.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_VARIABLE_RECORDER_H_
#define RAFTLAB_SIM_VARIABLE_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/border.h"

namespace sim::variables {

// What the user has asked for.
struct Query {
  enum class Kind { kPicture, kChanges, kState, kWrites };  // kWrites has no text: see Writes()
  Kind kind = Kind::kPicture;
  std::vector<std::string> names = {};  // parts of paths; empty: all fields
  std::set<NodeId> nodes = {};          // empty: all machines
  Nanos from = 0;
  Nanos until = kNever;  // for kState, the time of the state
};

struct Answer {
  std::string_view text;    // JSON for the picture, and otherwise lines for a terminal
  bool is_refusal = false;  // the text says why the query has no answer
};

struct Moment {
  Nanos at = 0;       // on the world's clock, as in the log
  int64_t line = -1;  // the last line of the run's log so far
  Nanos step_at =
      0;  // the beginning of the machine's step, which is the time that the judge gives its outputs
};

struct Type;

// A change for people. Its path may lead into a container: `followers_[2].next_index`.
struct Detail {
  std::string path;
  std::string words;       // "3 -> 4"
  const Type* type;        // of the value at the path
  std::string value = {};  // the new one, if it has replaced another as a whole
};

// The message that a fiber works on.
struct Trigger {
  Input::Kind kind = Input::Kind::kRequest;
  uint64_t message = 0;  // its number in the log; 0 for a timer, or for a call of the test
};

inline constexpr char kPlaceOfConstructor[] = "(the constructor)";

// One change of one field (variables/changes.h). A constructor writes all fields.
struct Write {
  NodeId node = 0;
  Moment moment;
  std::string_view path;
  std::string_view text;  // the new value; empty for a container, and for a field that has gone
  // In a container without keys, `added` takes the place of `removed` items, from `begin` on.
  bool is_sequence = false;
  size_t begin = 0;
  size_t removed = 0;
  std::span<const std::string> added;
  size_t size = 0;          // of a container, after the write
  uintptr_t container = 0;  // its address
  std::span<const Detail> details;
  std::string_view place;  // the student's statement; empty for a power cut
  std::string_view cause;
  Trigger trigger;
};

// A number, flag or string of a root object, at any depth.
struct Leaf {
  std::string_view path;  // empty if there is none
  std::string_view text;
};

// A *leaf* is a value without parts, at any depth: `shards_[3].values["k"]`. These events list the changes of
// all leaves, in their exact order with a machine's other work. Equal strings have the same address.
struct LeafEvent {
  enum class Kind : uint8_t {
    kInitial,  // the constructor has left this value
    kWrite,
    kRemoval,
    kOutput,  // the machine reports an event to the test: `path` is its name, and `bytes` its content
    kIdle,    // a step has ended, and no fiber is preempted or waits for a lock
    kPowerOff,
  };
  enum class Form : uint8_t {
    kNumber,
    kFlag,  // a bool, an enum, or a member of a set
    kString,
    kItem,  // of a map, if it has leaves of its own
    kOther,
  };

  Kind kind = Kind::kWrite;
  NodeId node = 0;
  Moment moment = {};
  std::string_view fiber = {};
  std::string_view place = {};
  std::string_view path = {};
  Form form = Form::kOther;
  std::string_view text = {};   // abbreviated
  std::string_view bytes = {};  // the whole string
  std::optional<std::string_view> key =
      {};  // of the innermost map around it that has strings as keys
};

// A fiber that begins to run. The default stands for the end of a step.
struct Turn {
  const void* fiber = nullptr;
  NodeId node = kJudge;
  std::string_view name = {};
  const char* stack = nullptr;  // its lowest byte
  size_t stack_bytes = 0;
  bool is_last_fiber_delayed = false;  // the fiber before it is preempted, or waits for a lock
};

// A message that the network hands to a machine.
struct Delivery {
  Input::Kind kind = Input::Kind::kRequest;
  NodeId node = 0;
  NodeId peer = 0;
  uint64_t input = 0;    // its Input::id
  uint64_t message = 0;  // its number in the log
  std::string_view method;
};

// The recorder's questions to the run.
class RunFacts {
 public:
  virtual Moment Now() = 0;
  // What the machine's own clock showed at this time of the world. They differ only in a scenario.
  virtual Nanos MachineTimeAt(NodeId node, Nanos at) = 0;
  // Knows only small blocks. A large block has the fill pattern of freed memory.
  virtual bool IsFreed(uintptr_t address) = 0;
  // Returns the path as reports show it, or "" if the file is not the student's.
  virtual std::string_view OwnPath(std::string_view path) = 0;
  // Returns labgob's description of the bytes, or "" if labgob has not encoded them.
  virtual std::string_view Decode(std::string_view bytes) = 0;

 protected:
  ~RunFacts() = default;
};

// The events of one run. No function may be called while another one is running.
class Recorder {
 public:
  // See sim::internal::AddRootObject.
  virtual void AddRoot(const void* object, std::string_view name, const void* function) = 0;
  virtual void PowerOff(NodeId node) = 0;
  virtual void BeginTurn(const Turn& turn) = 0;
  // The running fiber is about to write or to free these bytes. `frame` is a frame pointer of it.
  virtual void BeforeWrite(const void* address, size_t bytes, const void* frame) = 0;

  // These four give each fiber the cause of its work.
  virtual void Deliver(const Delivery& delivery) = 0;
  virtual void TakeInput(Input::Kind kind, uint64_t id, std::string_view method) = 0;
  virtual void WakeByTimer(const void* fiber) = 0;
  virtual void WakeByRunningFiber(const void* fiber) = 0;

  // A state ends with the machine `accused`, which then stays on the screen. It may be kJudge.
  virtual Answer Finish(NodeId accused) = 0;
  // All changes in their order, or none if the first ones are lost. They stay valid until the process
  // ends. REQUIRES: Finish() was called, and the query is of the kind kPicture or kWrites.
  virtual std::span<const Write> Writes() = 0;

  // These two have the same requirement. The first has no change, only the context of the last turn.
  virtual Write LastTurn() = 0;
  virtual Leaf LeafAt(NodeId node, const void* address) = 0;

  // Does not look into classes with this name. REQUIRES: there is no root yet.
  virtual void MakeOpaque(std::string_view class_name) = 0;
  // Also records LeafEvents. REQUIRES: there is no root yet.
  virtual void TraceLeaves() = 0;
  virtual void NoteOutput(std::string_view name, std::string_view bytes) = 0;
  // Valid until the process ends. REQUIRES: Finish() was called.
  virtual std::span<const LeafEvent> Leaves() = 0;

 protected:
  ~Recorder() = default;  // a recorder lives as long as the run's process
};

// The plugin's only symbol. REQUIRES: both arguments outlive the recorder.
using MakeRecorder = Recorder*(const Query& query, RunFacts& run);
inline constexpr char kMakeRecorderSymbol[] = "raftlab_make_recorder";

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLE_RECORDER_H_
