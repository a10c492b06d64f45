// Part of Raftlab, under the MIT License (see LICENSE).
//
// The interface between a run and the plugin that records variables (variables/README.md).
//
// The plugin has its own heap. So neither side may free or resize what the other has allocated, and
// strings cross as views. A returned view is valid until the next call of the same object.

#ifndef RAFTLAB_SIM_VARIABLE_RECORDER_H_
#define RAFTLAB_SIM_VARIABLE_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/border.h"
#include "sim/variable_events.h"

namespace sim::variables {

// What the user has asked for.
struct Query {
  enum class Kind { kPicture, kChanges, kState, kEvents };  // kEvents has no text: see Events()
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

// A value in a root object, at any depth.
struct Leaf {
  std::string_view path;  // empty if there is none
  std::string_view text;  // only of a number, flag or string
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
  std::string_view request = {};
  std::string_view reply = {};
  bool is_duplicate = false;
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

  // These five give each fiber the trigger of its work.
  virtual void Boot(bool has_snapshot) = 0;
  virtual void Deliver(const Delivery& delivery) = 0;
  virtual void TakeInput(const Input& input) = 0;
  virtual void WakeByTimer(const void* fiber) = 0;
  virtual void WakeByRunningFiber(const void* fiber) = 0;
  // `returns` are the return addresses of the code behind the output, innermost first.
  virtual void NoteOutput(const Output& output, std::span<const void* const> returns) = 0;

  // A state ends with the machine `accused`, which then stays on the screen. It may be kJudge.
  virtual Answer Finish(NodeId accused) = 0;
  // These two require that Finish() was called. Only a query for events has the list of events. The
  // picture has the writes, unless its first ones are lost.
  virtual Stream Events() = 0;
  // The one that a machine was working on when the run ended, or null.
  virtual const Event* LastEvent() = 0;

  // The value that owns this byte, as of the last snapshot. A container owns its pointers and its size.
  virtual Leaf LeafAt(NodeId node, const void* address) = 0;

  // These three serve the inspection of a service, and require that there is no root yet.
  // Does not look into classes with this name.
  virtual void MakeOpaque(std::string_view class_name) = 0;
  // Each Detail is then a *leaf*, which is a value without parts: `shards_[3].values["k"]`.
  virtual void CompareByLeaves() = 0;
  // A fiber that makes this report to the test has received an entry, which triggers a new event.
  virtual void BeginEventsAt(std::string_view report) = 0;

 protected:
  ~Recorder() = default;  // a recorder lives as long as the run's process
};

// The plugin's only symbol. REQUIRES: both arguments outlive the recorder.
using MakeRecorder = Recorder*(const Query& query, RunFacts& run);
inline constexpr char kMakeRecorderSymbol[] = "raftlab_make_recorder";

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLE_RECORDER_H_
