// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a lab's inspector (recorded_variables.h) knows about a failure, and how it points at events.

#ifndef RAFTLAB_REPORT_STORY_INCIDENT_H_
#define RAFTLAB_REPORT_STORY_INCIDENT_H_

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/failure.h"
#include "sim/variable_events.h"
#include "sim/world/traced_outputs.h"

namespace sim::variables {

// The failure that events are chosen for. The default stands for none.
struct Incident {
  std::string_view rule = {};  // its id
  NodeId accused = kJudge;     // kJudge if no machine is
  bool has_stopped = false;    // the accused machine has not finished its last step
  bool is_about_saves = false;
  bool has_listing = false;         // its own, such as the operations that contradict each other
  bool is_about_operation = false;  // its outputs are the last calls of the accused operations
  Verdict verdict = Verdict::kPass;
  Diagnosis diagnosis = {};
  std::vector<TracedOutput> traced_outputs = {};
  std::vector<int64_t> lines = {};       // as in Failure
  std::vector<std::string> places = {};  // the source lines that its sentence names
  std::optional<BadIndex> bad_index = {};
  std::optional<EventMark> earlier_violation = {};  // of a safety rule, which was excused

  // Timers are reset all the time, and matter only if something is late or too frequent.
  bool is_about_time() const {
    return verdict == Verdict::kLiveness || verdict == Verdict::kBudget;
  }
};

// An event, and perhaps the part of it that matters.
struct SelectedEvent {
  static SelectedEvent Of(const Write& write, const Detail* detail = nullptr) {
    return {.event = write.event, .write = &write, .detail = detail};
  }

  const Event* event = nullptr;
  const Write* write = nullptr;
  const Detail* detail = nullptr;  // of that write; null stands for all
  const Action* action = nullptr;
  std::string words = {};  // a lab's own for that action, such as "calls Reduce()"
  // The run shows that the machine went wrong here. Only the write of such a mark is quoted.
  bool is_decisive = false;
};

// Marks the machine's last save that has replaced its snapshot, if there is one up to `until`.
std::optional<SelectedEvent> LastNewSnapshot(const Stream& stream, NodeId node, Nanos until);

// What only a service's inspector knows.
struct ServiceWords {
  struct Receipt {
    std::string name;     // "entry 5"
    std::string command;  // as labgob has encoded it
  };

  std::map<NodeId, std::string> groups = {};  // of the servers that have one: "group 100"
  std::function<Receipt(std::string_view bytes)> receipt = {};
};

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_INCIDENT_H_
