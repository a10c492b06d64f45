// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the items of a container in memory. The layouts of nodes and iterators are part of the ABI of
// libstdc++, so they are assumed here, and not looked up.

#ifndef RAFTLAB_SIM_VARIABLES_CONTAINERS_H_
#define RAFTLAB_SIM_VARIABLES_CONTAINERS_H_

#include <vector>

#include "sim/variables/checked_memory.h"
#include "sim/variables/type.h"

namespace sim::variables {

// This limit also ends a walk through nodes whose links form a cycle.
inline constexpr size_t kMostItems = 20'000;

struct Items {
  enum class Status { kWhole, kDamaged, kTooMany };
  Status status = Status::kWhole;
  std::vector<Address> addresses;  // in the container's order; complete only with kWhole
};

Items FindItems(const Type& container, Address address, CheckedMemory& memory);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_CONTAINERS_H_
