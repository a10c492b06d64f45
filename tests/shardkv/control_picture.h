// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts the calls of the controller's clerks into the picture and the story of a run.

#ifndef RAFTLAB_TESTS_SHARDKV_CONTROL_PICTURE_H_
#define RAFTLAB_TESTS_SHARDKV_CONTROL_PICTURE_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/world/world.h"
#include "tests/cluster/call_diagnosis.h"

namespace tests {

// A recording knows operations by number, and the key/value history has the small numbers.
inline constexpr int64_t kFirstControlNumber = 1'000'000'000;

// REQUIRES: the trace's last line tells the last of these calls.
inline void RecordControlBegins(sim::World& world, const std::vector<ClientWork>& calls) {
  if (viewer::Recording* recording = world.recording())
    recording->Began(calls.back().node, calls.back().name,
                     kFirstControlNumber + std::ssize(calls) - 1);
}

inline void RecordControlReturns(sim::World& world, const ClientWork& call,
                                 const std::string& result) {
  world.trace().Line(world.now(), call.node, sim::Topic::kCmnd, call.name + " " + result);
  if (viewer::Recording* recording = world.recording())
    recording->Returned(call.node, call.name, result);
}

// A test checks each Query at once. So the story tells the calls that returned last, and ends at that Query.
inline void SuspectLastControls(sim::World& world, const std::vector<ClientWork>& calls) {
  constexpr size_t kMostCalls = 3;
  if (world.recording() == nullptr) return;
  std::vector<size_t> returned;
  for (size_t i = 0; i < calls.size(); ++i) {
    if (calls[i].returned != sim::kNever) returned.push_back(i);
  }
  std::ranges::stable_sort(returned, std::greater(),
                           [&calls](size_t i) { return calls[i].returned; });
  returned.resize(std::min(returned.size(), kMostCalls));
  for (const size_t i : returned)
    world.recording()->Suspect(kFirstControlNumber + static_cast<int64_t>(i));
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_CONTROL_PICTURE_H_
