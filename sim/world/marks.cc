// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/marks.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/threads/places.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

constexpr size_t kMostMarks = 400;
constexpr size_t kMarksInLookUp = 40;  // a request to the node host has a limited size
constexpr size_t kLongestMark = threads::kFramesInMark * 9;
constexpr char kUnknownLine[] = "(an unknown line)";

// Returns the text with `replace(offsets)` in place of each mark.
template <class Function>
std::string WithEachMark(std::string_view text, Function replace) {
  std::string result;
  for (size_t at; (at = text.find(threads::kMarkBegin)) != text.npos;) {
    result += text.substr(0, at);
    text.remove_prefix(at + threads::kMarkBegin.size());
    const size_t end = text.substr(0, kLongestMark).find_first_not_of("0123456789abcdef.");
    if (end == text.npos || !text.substr(end).starts_with(threads::kMarkEnd)) {
      result += threads::kMarkBegin;
      continue;
    }
    result += replace(std::string(text.substr(0, end)));
    text.remove_prefix(end + threads::kMarkEnd.size());
  }
  return result.append(text);
}

std::vector<Frame> FramesOfMark(const std::string& offsets) {
  std::vector<Frame> frames;
  for (const auto word : absl::StrSplit(offsets, '.')) {
    uint64_t offset = 0;
    if (frames.size() < threads::kFramesInMark && absl::SimpleHexAtoi(word, &offset))
      frames.push_back({ModuleOfServers(), offset});
  }
  return frames;
}

// The place may go into JSON, so it has no quotes.
std::string PlaceIn(const std::vector<std::string>& lines) {
  if (lines.empty()) return kUnknownLine;
  std::string place = lines[0].substr(0, lines[0].find(' ', lines[0].find(':')));
  std::erase_if(place, [](char c) { return c == '"' || c == '\\'; });
  return place;
}

}  // namespace

void ReplaceMarks(const std::vector<std::string*>& texts) {
  static auto* const places = new std::map<std::string, std::string>;
  std::vector<std::string*> asked;
  std::vector<std::vector<Frame>> backtraces;
  const auto look_up = [&] {
    const auto lines = SymbolizeOwn(std::exchange(backtraces, {}));
    for (size_t i = 0; i < lines.size(); ++i) *asked[i] = PlaceIn(lines[i]);
    asked.clear();
  };
  const auto ask = [&](const std::string& offsets) {
    if (places->size() == kMostMarks || places->contains(offsets)) return "";
    asked.push_back(&(*places)[offsets]);
    backtraces.push_back(FramesOfMark(offsets));
    if (asked.size() == kMarksInLookUp) look_up();
    return "";
  };
  for (const std::string* text : texts) WithEachMark(*text, ask);
  if (!asked.empty()) look_up();
  if (places->empty()) return;
  for (std::string* text : texts) {
    *text = WithEachMark(*text, [](const std::string& offsets) {
      return places->contains(offsets) ? places->at(offsets) : kUnknownLine;
    });
  }
}

}  // namespace sim
