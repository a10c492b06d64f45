// Part of Raftlab, under the MIT License (see LICENSE).
//
// Knows the event that each fiber works on. A step may have several inputs, so the step alone does not
// tell. A fiber passes its event on to the fibers that it starts or wakes.

#ifndef RAFTLAB_SIM_VARIABLES_EVENT_LOG_H_
#define RAFTLAB_SIM_VARIABLES_EVENT_LOG_H_

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_set>
#include <vector>

#include "sim/variable_recorder.h"

namespace sim::variables {

// Recorder explains the functions that have the same names there.
class EventLog {
 public:
  struct Work {
    std::shared_ptr<Event> event;
    bool is_woken = false;
  };

  // Unless `keeps_events`, an event has no bytes and no actions, and lives only as long as a change needs
  // it. `writes` counts those of the run.
  EventLog(RunFacts& run, bool keeps_events, const size_t& writes)
      : run_(run), keeps_events_(keeps_events), writes_(writes) {}

  void Boot(const Turn& turn, bool has_snapshot);
  void Deliver(const Delivery& delivery);
  void TakeInput(const Turn& turn, const Input& input);
  void WakeByTimer(const void* fiber) { of_fiber_[fiber] = {}; }
  void WakeBy(const Turn& waker, const void* fiber);
  void BeginEventsAt(std::string_view report) { receipt_ = report; }
  bool IsReceipt(const Output& output) const;
  void AddAction(const Turn& turn, const Output& output, const Site& site);
  void EndTurn(const Turn& ended, const Turn& next);
  void PowerOff(NodeId node) { machines_.erase(node); }

  const Work& WorkOf(const Turn& turn);
  std::shared_ptr<Event> Begin(NodeId node, Trigger trigger);
  // Adds the event to the list, unless it is there.
  void Keep(const std::shared_ptr<Event>& event);
  std::string_view Intern(std::string_view text) { return *strings_.emplace(text).first; }

  const std::vector<const Event*>& events() const { return listed_; }

 private:
  struct Machine {
    Event* last_receipt = nullptr;  // or else the boot
    std::set<const void*> delayed_fibers;
    std::map<uint64_t, const Event*> open_requests;  // by Input::id
  };

  const std::shared_ptr<Event>& Assign(const Turn& turn, Trigger trigger);
  std::string_view KeepBytes(std::string_view bytes);

  RunFacts& run_;
  const bool keeps_events_;
  const size_t& writes_;
  std::string receipt_;
  std::map<std::tuple<NodeId, Input::Kind, uint64_t>, Trigger> delivered_;  // by their input
  std::map<const void*, Work> of_fiber_;  // without an event after a timer, until somebody asks
  std::map<NodeId, Machine> machines_;
  std::map<NodeId, const Event*> last_boots_;
  std::unordered_set<std::shared_ptr<Event>> kept_;
  std::vector<const Event*> listed_;
  std::unordered_set<std::string> strings_;
  size_t kept_bytes_ = 0;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_EVENT_LOG_H_
