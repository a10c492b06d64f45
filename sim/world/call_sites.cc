// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/call_sites.h"

#include <algorithm>
#include <iterator>
#include <set>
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
std::string PlaceOfMark(const std::string& offsets) {
  const std::vector<CodeLine> lines = Symbolize(FramesOfMark(offsets));
  std::string place = lines.empty() ? kUnknownLine : lines.front().place;
  std::erase_if(place, [](char c) { return c == '"' || c == '\\'; });
  return place;
}

}  // namespace

void ResolveCallSites(const std::vector<std::string*>& texts) {
  static auto* const known = new std::set<std::string>;
  std::vector<Frame> frames;
  const auto ask = [&frames](const std::string& offsets) {
    if (known->size() == kMostMarks || !known->insert(offsets).second) return "";
    std::ranges::move(FramesOfMark(offsets), std::back_inserter(frames));
    if (known->size() % kMarksInLookUp == 0) LookUpFrames(std::exchange(frames, {}));
    return "";
  };
  for (const std::string* text : texts) WithEachMark(*text, ask);
  LookUpFrames(frames);
  if (known->empty()) return;
  for (std::string* text : texts) {
    *text = WithEachMark(*text, [](const std::string& offsets) {
      return known->contains(offsets) ? PlaceOfMark(offsets) : kUnknownLine;
    });
  }
}

}  // namespace sim
