// Part of Raftlab, under the MIT License (see LICENSE).
//
// A window is an instant between two critical sections of a fiber: its start, a lock or an unlock.
// Many bugs need an input in exactly one such instant. So the judge can have a machine report its
// windows, and stop a fiber at one of them (tests/cluster/deviations.h).
//
// A window is named by its source line, as in "unlock@raft/raft.cc:40".

#ifndef RAFTLAB_SIM_WINDOWS_H_
#define RAFTLAB_SIM_WINDOWS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/border.h"
#include "sim/fiber.h"

namespace sim {

// The windows of one machine.
class Windows {
 public:
  enum class Kind : uint8_t { kStart, kLock, kUnlock };

  // A fiber stays stopped for at most this time. It is far below the limits of all rules about time.
  static constexpr Nanos kLongestStop = 20'000'000;

  bool is_on() const { return is_on_; }
  // Returns false if the input is for the machine's program.
  bool Take(const Input& input);
  // Reports the window, and stops the calling fiber if the judge has asked for that.
  void Pass(Kind kind, Place place);
  // Called before the inputs of a step are handled, and after that. Resume returns true if a fiber continues.
  void NoteInput() { has_input_ = stopped_count_ > 0; }
  bool Resume();

 private:
  bool is_on_ = false;
  std::map<std::string, uint64_t> passed_;
  std::set<std::pair<std::string, uint64_t>> stops_;
  WaitQueue stopped_;
  int stopped_count_ = 0;
  bool has_input_ = false;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WINDOWS_H_
