// Part of Raftlab, under the MIT License (see LICENSE).
//
// Notices machines whose timers expire together again and again. They have drawn the same random numbers,
// or none, so no election can break their tie.

#ifndef RAFTLAB_SIM_WORLD_EQUAL_TIMEOUTS_H_
#define RAFTLAB_SIM_WORLD_EQUAL_TIMEOUTS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "sim/border.h"

namespace sim {

class EqualTimeouts {
 public:
  // Call this for each step that has no input, and thus was caused by a timer.
  void NoteTimeout(NodeId node, Nanos at, const StepResult& step);
  // Returns a sentence if the last timeouts of several machines were equal, shortly before `now`.
  std::optional<std::string> Describe(Nanos now) const;

 private:
  struct Timeout {
    Nanos at;
    uint64_t message;  // the hash of the first one that the machine sent
  };
  using Timeouts = std::deque<Timeout>;

  static bool AreEqual(const Timeouts& one, const Timeouts& other);

  std::map<NodeId, Timeouts> last_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_EQUAL_TIMEOUTS_H_
