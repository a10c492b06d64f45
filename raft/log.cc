// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/log.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "raft/constants.h"
#include "sim/check.h"

namespace raft {

const LogEntry& Log::At(int64_t index) const {
  SIM_REQUIRE(index > snapshot_index && index <= last_index(), "the log does not hold this entry");
  return entries[static_cast<size_t>(index - snapshot_index - 1)];
}

int64_t Log::TermAt(int64_t index) const {
  return index == snapshot_index ? snapshot_term : At(index).term;
}

int64_t Log::FirstOfTermAt(int64_t index) const {
  const int64_t term = TermAt(index);
  while (index - 1 > snapshot_index && TermAt(index - 1) == term) --index;
  return index;
}

int64_t Log::LastOfTerm(int64_t term, int64_t index) const {
  index = std::min(index, last_index());
  while (index > snapshot_index && TermAt(index) > term) --index;
  return index >= snapshot_index && index > 0 && TermAt(index) == term ? index : 0;
}

std::vector<LogEntry> Log::From(int64_t index, int64_t most) const {
  const auto first = entries.begin() + (index - snapshot_index - 1);
  return {first, first + std::min(most, entries.end() - first)};
}

void Log::TruncateFrom(int64_t index) {
  entries.resize(static_cast<size_t>(index - snapshot_index - 1));
}

void Log::CompactThrough(int64_t index, int64_t term) {
  const int64_t dropped = std::min(index - snapshot_index, static_cast<int64_t>(entries.size()));
  entries.erase(entries.begin(), entries.begin() + dropped);
  snapshot_index = index;
  snapshot_term = term;
}

}  // namespace raft
