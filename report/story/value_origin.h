// Part of Raftlab, under the MIT License (see LICENSE).
//
// Follows a value that has crashed a machine back to the field that supplied it, to the last write of
// that field, and to the message behind the write.

#ifndef RAFTLAB_REPORT_STORY_VALUE_ORIGIN_H_
#define RAFTLAB_REPORT_STORY_VALUE_ORIGIN_H_

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/failure.h"
#include "sim/variable_events.h"

namespace sim::variables {

struct ReadField {
  std::string path;
  std::string text;
};

struct ValueSource {
  const Write* write;
  const Detail* detail;
};

// The last writes of fields that the machine had just read, and the write that took the accessed item
// out of its container. The likeliest culprit comes first. `reads` begins with the latest.
std::vector<ValueSource> FindOrigins(NodeId node, const std::vector<ReadField>& reads,
                                     const std::optional<BadIndex>& access,
                                     std::span<const Write> writes);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_VALUE_ORIGIN_H_
