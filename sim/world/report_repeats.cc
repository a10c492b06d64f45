// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/report_repeats.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace sim {
namespace {

struct ListedEvent {
  std::string line;
  std::string time;
  std::string key;  // the line without its time, and without the number of its message
};

std::vector<ListedEvent> EventsInLines(const std::vector<std::string>& lines) {
  std::vector<ListedEvent> events;
  for (const std::string& line : lines) {
    const std::string text(absl::StripLeadingAsciiWhitespace(line));
    const std::string time = text.substr(0, text.find(' '));
    std::string key = text.substr(time.size());
    if (const size_t id = key.find('#'); id != key.npos)
      key.erase(id, key.find_first_not_of("0123456789", id + 1) - id);
    events.push_back({line, time, key});
  }
  return events;
}

// How often the `length` events from `first` on come in a row.
size_t RoundsOfCycle(const std::vector<ListedEvent>& events, size_t first, size_t length) {
  size_t end = first + length;
  while (end < events.size() && events[end].key == events[end - length].key) ++end;
  return (end - first) / length;
}

}  // namespace

std::vector<std::string> FoldedEvents(const std::vector<std::string>& lines) {
  constexpr size_t kLongestCycle = 6;
  constexpr size_t kFewestFolded = 3;  // events; the fold takes a line itself
  const std::vector<ListedEvent> events = EventsInLines(lines);
  std::vector<std::string> folded;
  for (size_t next = 0; next < events.size();) {
    size_t length = 1;
    size_t rounds = 1;
    for (size_t tried = 1; tried <= kLongestCycle; ++tried) {
      const size_t found = RoundsOfCycle(events, next, tried);
      const bool folds_more = found * tried >= std::max(kFewestFolded, rounds * length + 1);
      if (found > 1 && folds_more) std::tie(length, rounds) = std::pair(tried, found);
    }
    if (rounds > 1) {
      folded.push_back(absl::StrFormat("%9s  (the next %s: at least %d times since %s)", "...",
                                       length == 1 ? "line" : absl::StrCat(length, " lines"),
                                       rounds, events[next].time));
    }
    next += rounds * length;
    for (size_t i = next - length; i < next; ++i) folded.push_back(events[i].line);
  }
  return folded;
}

}  // namespace sim
