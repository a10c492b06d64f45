// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/report_repeats.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/world/report.h"

namespace sim {
namespace {

// ---- Events. ----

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

// ---- The rule. ----

// The beginnings of the longer words, so that "votes" and "voted" are the same.
std::set<std::string> StemsOf(const std::string& sentence) {
  constexpr size_t kStem = 4;
  const std::string lower = absl::AsciiStrToLower(sentence);
  std::set<std::string> stems;
  for (const absl::string_view word : absl::StrSplit(lower, absl::ByAnyChar(" ,.:;()'-"))) {
    if (word.size() >= kStem) stems.emplace(word.substr(0, kStem));
  }
  return stems;
}

// A digit belongs to a fact of this run, unless it stands in parentheses, as a citation does.
bool HasNumbersOfRun(const std::string& sentence) {
  int depth = 0;
  for (const char c : sentence) {
    if (c == '(' || c == ')') depth += c == '(' ? 1 : -1;
    if (depth == 0 && absl::ascii_isdigit(static_cast<unsigned char>(c))) return true;
  }
  return false;
}

bool RestatesRule(const std::string& sentence, const std::string& rule) {
  const bool cites =
      absl::StrContains(sentence, "section ") || absl::StrContains(sentence, "Figure ");
  if (!cites || HasNumbersOfRun(sentence) || rule.empty()) return false;
  const std::set<std::string> of_sentence = StemsOf(sentence);
  const std::set<std::string> of_rule = StemsOf(rule);
  const auto shared = std::ranges::count_if(
      of_rule, [&](const std::string& stem) { return of_sentence.contains(stem); });
  return 2 * shared >= std::min(std::ssize(of_sentence), std::ssize(of_rule));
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

std::string WithoutRule(const std::string& sentences, const std::string& rule) {
  std::string kept;
  for (std::string rest = sentences; !rest.empty();) {
    std::string sentence;
    std::tie(sentence, rest) = SplitSentences(rest);
    if (!RestatesRule(sentence, rule)) absl::StrAppend(&kept, kept.empty() ? "" : " ", sentence);
  }
  return kept;
}

}  // namespace sim
