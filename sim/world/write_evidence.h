// Part of Raftlab, under the MIT License (see LICENSE).
//
// The parts of an inspector (recorded_variables.h) that know no protocol.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_WRITE_EVIDENCE_H_
#define RAFTLAB_SIM_WORLD_WRITE_EVIDENCE_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/variable_recorder.h"

namespace sim::variables {

// An access outside a container. Only operator[] reveals the container's address.
struct BadIndex {
  int64_t index = 0;
  size_t size = 0;
  const void* container = nullptr;
};

// The failure that an inspector collects evidence for. The default stands for none.
struct Incident {
  std::string_view rule = {};  // its id
  NodeId accused = kJudge;     // kJudge if no machine is
  bool has_stopped = false;    // the accused machine has not finished its last step
  std::optional<BadIndex> bad_index = {};
};

// The writes of the machine since it last started, latest first. Empty if it is off.
std::vector<const Write*> LatestWritesOf(NodeId node, std::span<const Write> writes);

// "matchIndex[2]: 3 -> 4", or "log shrank from size 9 to 2".
std::string ChangeText(const Write& write);
// Two lines of a report: the machine, the time, the cause and `what`; then the student's statement.
std::vector<std::string> WriteLines(const Write& write, const std::string& what);
// "--var log,term --node 1"
std::string TraceOptions(const std::vector<std::string_view>& paths, NodeId node);

struct IndexedContainer {
  std::string_view path;
  std::vector<std::string> lines;  // about the last write that shrank or replaced it
  const Write* removal = nullptr;  // that write, if the index was valid before it
};

// `latest` comes from LatestWritesOf. Returns nothing if the container is not a field, or in doubt.
std::optional<IndexedContainer> FindContainer(const BadIndex& access,
                                              const std::vector<const Write*>& latest);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_WRITE_EVIDENCE_H_
