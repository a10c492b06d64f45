// Part of Raftlab, under the MIT License (see LICENSE).
//
// The message or timer that each fiber works on. A step may have several inputs, so the step alone
// does not tell. A fiber passes its cause on to the fibers that it starts or wakes.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_VARIABLES_CAUSES_H_
#define RAFTLAB_SIM_VARIABLES_CAUSES_H_

#include <map>
#include <string>
#include <tuple>

#include "sim/variable_recorder.h"

namespace sim::variables {

// Recorder explains the events.
class Causes {
 public:
  void Deliver(const Delivery& delivery);
  void TakeInput(const Turn& turn, Input::Kind kind, uint64_t id, std::string_view method);
  void WakeByTimer(const void* fiber);
  void WakeBy(const Turn& waker, const void* fiber);

  // "on AppendEntries #11 from n1", or `in "applier", after AppendEntries #11 from n1`.
  std::string Describe(const Turn& turn);
  Trigger TriggerOf(const Turn& turn) { return of_fiber_[turn.fiber].trigger; }

 private:
  struct Cause {
    std::string event;  // empty since the boot
    Trigger trigger;
    bool is_own_timer = false;
    bool is_inherited = false;
  };

  std::string EventOf(const Turn& turn);

  std::map<std::tuple<NodeId, Input::Kind, uint64_t>, Cause> waiting_;  // by their input
  std::map<const void*, Cause> of_fiber_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_CAUSES_H_
