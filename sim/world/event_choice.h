// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the events that the report of a failure tells. Each source of evidence *marks* events of the
// recorded stream: a lab's inspector, the rule and its diagnosis, the origin of a value after a crash
// (value_origin.h), and the history of an object (object_history.h). The latest events of the accused
// machines fill in only if nothing is marked. Nothing here knows a protocol, or the name of a field.

#ifndef RAFTLAB_SIM_WORLD_EVENT_CHOICE_H_
#define RAFTLAB_SIM_WORLD_EVENT_CHOICE_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/failure.h"
#include "sim/variable_recorder.h"
#include "sim/world/acts.h"
#include "sim/world/value_origin.h"

namespace sim::variables {

// The failure that events are chosen for. The default stands for none.
struct Incident {
  std::string_view rule = {};  // its id
  NodeId accused = kJudge;     // kJudge if no machine is
  bool has_stopped = false;    // the accused machine has not finished its last step
  bool is_about_saves = false;
  bool has_listing = false;  // its own, such as the operations that contradict each other
  std::optional<BadIndex> bad_index = {};
  Verdict verdict = Verdict::kPass;
  Diagnosis diagnosis = {};
  std::vector<Act> acts = {};
  std::vector<int64_t> lines = {};  // as in Failure

  bool is_about_snapshot() const { return rule.find("snapshot") != rule.npos; }

  // Timers are reset all the time, and matter only if something is late or too frequent.
  bool is_about_time() const {
    return verdict == Verdict::kLiveness || verdict == Verdict::kBudget;
  }
};

// An event, and perhaps the part of it that matters.
struct Mark {
  static Mark Of(const Write& write, const Detail* detail = nullptr) {
    return {.event = write.event, .write = &write, .detail = detail};
  }

  const Event* event = nullptr;
  const Write* write = nullptr;
  const Detail* detail = nullptr;  // of that write; null stands for all
  const Action* action = nullptr;
  std::string words = {};  // a lab's own for that action, such as "calls Reduce()"
  bool is_decisive = false;
};

// In each list, the most important mark comes first.
struct ChosenEvents {
  std::vector<Mark> story;
  std::vector<Mark> further;
};

// Completes the marks of a lab's inspector. If those explain the failure, they get little company.
// REQUIRES: the recorder has finished.
ChosenEvents ChooseEvents(Recorder& recorder, const Incident& incident, std::vector<Mark> marks,
                          bool is_explained);

// Marks the wanted changes of the latest events, but skips an event whose statements have all run again
// later. The latest comes first.
std::vector<Mark> LatestDistinct(const Stream& stream, Nanos until, size_t most,
                                 absl::FunctionRef<bool(const Write&, const Detail&)> is_wanted);

// A test that starts over with empty disks calls this with the last line of its log.
void ForgetEarlierEvents(int64_t line);
// These two look only at the time since then.
bool IsRestart(const Event& event);
Stream EventsOfThisTry(Recorder& recorder);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_EVENT_CHOICE_H_
