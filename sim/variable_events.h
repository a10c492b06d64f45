// Part of Raftlab, under the MIT License (see LICENSE).
//
// What the recorder of variables (variables/README.md) knows about a run: one stream of events. An event is
// a trigger, such as a message or a timer, with all that one machine does because of it. That includes the
// work of the fibers that the triggered fiber starts or wakes.
//
// The recorder owns all these objects, and they stay valid until the process ends.

#ifndef RAFTLAB_SIM_VARIABLE_EVENTS_H_
#define RAFTLAB_SIM_VARIABLE_EVENTS_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/border.h"

namespace sim::variables {

struct Moment {
  Nanos at = 0;       // on the world's clock, as in the log
  int64_t line = -1;  // the last line of the run's log so far
  Nanos step_at = 0;  // when the machine's step began, which is the time that the judge knows
};

// A line of the student's code. Equal lines have the same address.
struct SourceLine {
  // "raft/raft.cc:120"
  std::string Place() const { return number > 0 ? file + ':' + std::to_string(number) : file; }
  std::string ToString() const { return function + " (" + Place() + ')'; }
  bool IsInFunctionOf(const SourceLine& other) const {
    return function == other.function && file == other.file;
  }

  std::string function;
  std::string file;
  int number = 0;
};

// The student's statement behind a write or an output.
struct Site {
  std::string ToString() const {
    if (line == nullptr) return "(line unknown)";
    return line->ToString() + (caller != nullptr ? ", called from " + caller->ToString() : "");
  }
  auto operator<=>(const Site&) const = default;

  const SourceLine* line = nullptr;  // null if a compiled library has made the write
  const SourceLine* caller = nullptr;
  size_t depth = 0;  // the number of the student's functions on the stack
};

struct Trigger {
  enum class Kind : uint8_t {
    kUnknown,
    kBoot,
    kPowerCut,
    kTimer,  // of the fiber `name`
    kRequest,
    kReply,
    kLostCall,
    kCallOfTest,
    kReceipt,  // of the entry `request`, by the fiber `name` of a service (Recorder::BeginEventsAt)
  };

  Kind kind = Kind::kUnknown;
  std::string name = {};  // of a message: its method, without the service
  NodeId peer = kJudge;
  uint64_t message = 0;  // its number in the log
  int64_t line = -1;     // of its arrival, in the log
  bool is_duplicate = false;
  bool has_snapshot = false;  // on the disk, at a boot
  // As labgob has encoded them. Equal messages have the same address.
  std::string_view request = {};
  std::string_view reply = {};
};

struct Type;

// One changed value inside a field. Its path may lead into a container: `followers_[2].next_index`.
struct Detail {
  enum class Kind : uint8_t {
    kStarted,  // the field is new
    kReplaced,
    kAdded,  // to a map or a set
    kRemoved,
    kResized,  // a sequence; `before` has the removed items, and `after` the added ones
  };
  enum class Form : uint8_t {
    kNumber,
    kFlag,  // a bool, an enum, or a member of a set
    kString,
    kTime,  // a point in time
    kItem,  // of a map, if it has values of its own
    kOther,
  };

  Kind kind = Kind::kReplaced;
  Form form = Form::kOther;
  std::string path;
  std::string before;  // both are abbreviated, and empty if there is no value
  std::string after;
  const Type* type = nullptr;
  // Only of a sequence that is resized.
  size_t old_size = 0;
  size_t new_size = 0;
  size_t position = 0;
  // Only if the recorder compares by leaves.
  std::string_view bytes = {};               // the whole new string
  std::optional<std::string_view> key = {};  // in the innermost map that has strings as keys
  bool is_presence = false;                  // tells only that an item of a map or a set exists
};

struct Event;

// Who has made a write, when, where and why.
struct Context {
  // "on AppendEntries #11 from n1", or `in "applier", after AppendEntries #11 from n1`.
  std::string Cause() const;

  NodeId node = 0;
  Moment moment = {};
  const Event* event = nullptr;
  std::string_view fiber = {};  // its name; empty if only an audit has found the write
  bool is_woken = false;        // by another fiber, so it does not handle the trigger itself
  bool is_initial = false;      // the constructor has left this value
  Site site = {};
};

enum class Shape : uint8_t { kAbsent, kPlain, kSequence, kKeyed };

// One change of one field, which is a member that no container holds: `state_.log`.
struct FieldChange {
  bool is_container() const { return shape == Shape::kSequence || shape == Shape::kKeyed; }
  size_t size_before() const { return size + removed - added.size(); }

  std::string path = {};
  std::vector<size_t> position = {};  // the index of each member on the path, in its declaration
  Shape shape = Shape::kAbsent;       // a field is absent while the pointer to its struct is null
  std::string text = {};              // the new value, unless the field is a container
  Detail::Form form = Detail::Form::kOther;
  const Type* type = nullptr;
  uintptr_t address = 0;
  // In a container, `added` takes the place of `removed` items from `begin` on, and `size` items
  // remain. So no change repeats a long log.
  size_t size = 0;
  size_t begin = 0;
  size_t removed = 0;
  std::vector<std::string> added = {};
  std::vector<Detail> details = {};
};

// A constructor writes all fields, and so does a power cut.
struct Write : Context, FieldChange {
  size_t number = 0;  // of the writes before it, in the whole run
};

// An output of a machine: a request, a reply, a save, or a report to the test.
struct Action {
  Output::Kind kind = Output::Kind::kSend;
  Nanos at = 0;  // as in Output
  Site site = {};
  std::string_view name = {};   // the method, or the name of the report
  NodeId peer = kJudge;         // who gets it
  std::string_view bytes = {};  // as in Trigger; of a save, only its snapshot
  bool has_snapshot = false;    // of a save
  size_t writes_before = 0;     // in the whole run
};

struct Event {
  NodeId node = 0;
  Moment moment = {};
  Trigger trigger = {};
  std::vector<const Write*> writes = {};
  std::vector<Action> actions = {};
  size_t writes_before = 0;              // in the whole run
  const Event* previous_boot = nullptr;  // only of a boot
  // Of a boot or a receipt. A machine is *at rest* between its steps, unless a fiber is preempted, or
  // waits for a lock or a save. This is the number of the run's writes at its first rest after the
  // event, if that came before the next receipt.
  std::optional<size_t> writes_before_rest = {};
};

// Both lists are in the order of time. The writes of two events of one machine may alternate.
struct Stream {
  std::span<const Event* const> events;  // a timer that has no effect is left out
  std::span<const Write> writes;
};

inline std::string Context::Cause() const {
  using enum Trigger::Kind;
  const Trigger& trigger = event->trigger;
  if (is_initial) return "at its start";
  if (trigger.kind == kPowerCut) return "by a power cut";
  if (fiber.empty()) return "in one of its fibers";
  const std::string call = trigger.name + " #" + std::to_string(trigger.message);
  const std::string peer = 'n' + std::to_string(trigger.peer);
  std::string cause;
  if (trigger.kind == kTimer) cause = "the timer of \"" + trigger.name + '"';
  if (trigger.kind == kRequest) cause = call + " from " + peer;
  if (trigger.kind == kReply) cause = "the reply to " + call + " from " + peer;
  if (trigger.kind == kLostCall) cause = "the failure of " + call + " to " + peer;
  if (trigger.kind == kCallOfTest) cause = trigger.name + " from the test";
  const std::string in_fiber = "in \"" + std::string(fiber) + '"';
  if (cause.empty()) return in_fiber;
  return is_woken ? in_fiber + ", after " + cause : "on " + cause;
}

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLE_EVENTS_H_
