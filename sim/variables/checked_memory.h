// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads the student's memory, in which any pointer may be wrong.

#ifndef RAFTLAB_SIM_VARIABLES_CHECKED_MEMORY_H_
#define RAFTLAB_SIM_VARIABLES_CHECKED_MEMORY_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <unordered_set>

#include "sim/variable_recorder.h"

namespace sim::variables {

using Address = uintptr_t;
inline constexpr size_t kWord = sizeof(Address);

class CheckedMemory {
 public:
  explicit CheckedMemory(RunFacts& run);

  // True if the bytes are mapped, and are not known to be freed.
  bool IsAlive(Address address, size_t bytes);
  // Reads an unsigned number of up to 8 bytes. Returns 0 unless the bytes are alive.
  uint64_t Load(Address address, size_t bytes = kWord);

  // REQUIRES: the bytes have been alive. They stay mapped, because a run's heap never shrinks
  // (report/run.cc).
  static std::string_view View(Address address, size_t bytes) {
    return {reinterpret_cast<const char*>(address), bytes};
  }

 private:
  bool IsMapped(Address page);

  RunFacts& run_;
  int probe_[2] = {-1, -1};  // a pipe
  std::unordered_set<Address> mapped_pages_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_CHECKED_MEMORY_H_
