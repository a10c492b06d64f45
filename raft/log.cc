// Part of Raftlab, under the MIT License (see LICENSE).
//
// [2B] Only this file converts between an index of the log and a position in `entries`.

#include "raft/log.h"

#include <algorithm>

#include "sim/check.h"

namespace raft {

int64_t Log::first_index() const {
  if (snapshot_index > 0) return snapshot_index + 1;  // [2D]
  return 1;
}

const LogEntry& Log::At(int64_t index) const {
  SIM_REQUIRE(index >= first_index() && index <= last_index(), "the log does not hold this entry");
  return entries[static_cast<size_t>(index - first_index())];
}

int64_t Log::TermAt(int64_t index) const {
  if (index >= first_index()) return At(index).term;
  SIM_REQUIRE(index == first_index() - 1, "the log does not hold this entry");
  if (snapshot_index > 0) return snapshot_term;  // [2D]
  return 0;                                      // index 0, which comes before every entry
}

int64_t Log::FirstOfTermAt(int64_t index) const {
  const int64_t term = TermAt(index);
  while (index > first_index() && TermAt(index - 1) == term) --index;
  return index;
}

int64_t Log::LastOfTerm(int64_t term, int64_t index) const {
  index = std::min(index, last_index());
  while (index >= first_index() && TermAt(index) > term) --index;
  return index >= first_index() - 1 && TermAt(index) == term ? index : 0;
}

std::vector<LogEntry> Log::From(int64_t index, int64_t most) const {
  const auto first = entries.begin() + (index - first_index());
  return {first, first + std::min(most, entries.end() - first)};
}

void Log::TruncateFrom(int64_t index) {
  entries.resize(static_cast<size_t>(index - first_index()));
}

void Log::CompactThrough(int64_t index, int64_t term) {  // [2D]
  const int64_t dropped = std::min(index - snapshot_index, static_cast<int64_t>(entries.size()));
  entries.erase(entries.begin(), entries.begin() + dropped);
  snapshot_index = index;
  snapshot_term = term;
}

}  // namespace raft
