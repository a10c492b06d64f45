// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/own_code.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "report/text/warning_key.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

constexpr size_t kMostFrames = 3;

struct Code {
  std::vector<std::string> lines;  // innermost first
  std::string start;
};

std::vector<Code> CodeOf(const std::vector<Origin>& origins) {
  std::vector<std::vector<Frame>> backtraces;
  for (const Origin& origin : origins) {
    backtraces.push_back(origin.frames);
    backtraces.push_back({origin.start});
  }
  std::vector<std::vector<std::string>> lines = SymbolizeOwn(backtraces);
  std::vector<Code> code;
  for (size_t i = 0; i < lines.size(); i += 2) {
    lines[i].erase(std::unique(lines[i].begin(), lines[i].end()), lines[i].end());
    // A lambda on the line that starts the fiber only repeats that line.
    const std::string started_at = OwnPlaceOfFrames(backtraces[i + 1]);
    if (lines[i].size() > 1 && lines[i].back().starts_with(started_at + " ")) lines[i].pop_back();
    lines[i].resize(std::min(lines[i].size(), kMostFrames));
    code.push_back({std::move(lines[i]), lines[i + 1].empty() ? "" : lines[i + 1].front()});
  }
  return code;
}

// Such as "raft/raft.cc:120".
std::string PlaceOfOrigin(const Origin& origin) {
  const std::string place = OwnPlaceOfFrames(origin.frames);
  return place.empty() ? OwnPlaceOfFrames({origin.start}) : place;
}

std::string ShownPlaceOf(const Origin& origin) {
  const std::string place = PlaceOfOrigin(origin);
  return place.empty() ? "an unknown line" : place;
}

}  // namespace

std::string DescribeRace(const Race& race) {
  const std::vector<Code> code = CodeOf(race.act.origins);
  std::string text =
      absl::StrCat(kRaceWarning, "two fibers use the same memory, and no lock orders them.");
  for (size_t i = 0; i < code.size(); ++i) {
    const Origin& origin = race.act.origins[i];
    absl::StrAppendFormat(&text, "\n%s the fiber \"%s\" %s:", i == 0 ? "First" : "Then",
                          origin.fiber, origin.note);
    for (const std::string& line : code[i].lines) absl::StrAppend(&text, "\n  ", line);
    if (!code[i].start.empty()) absl::StrAppend(&text, "\n  in a fiber from ", code[i].start);
  }
  return text;
}

std::string DescribeMisuse(const std::vector<Origin>& misuse) {
  if (misuse.empty()) return "";
  const std::vector<Code> code = CodeOf(misuse);
  std::string text = kMisuseWarning;
  for (size_t i = 0; i < code.size() && (i == 0 || !code[i].lines.empty()); ++i) {
    absl::StrAppend(&text, i == 0 ? "" : "\n", misuse[i].note, ":");
    for (const std::string& line : code[i].lines) absl::StrAppend(&text, "\n  ", line);
    if (!code[i].start.empty()) absl::StrAppend(&text, "\n  in a fiber from ", code[i].start);
  }
  return text;
}

std::string DescribeRaceBriefly(const Race& race) {
  const std::vector<Origin>& origins = race.act.origins;
  CodeOf(origins);  // looks up both accesses with one addr2line
  return absl::StrCat(kRaceWarning, "no lock orders ", ShownPlaceOf(origins.front()), " and ",
                      ShownPlaceOf(origins.back()));
}

// The field needs its value where it is declared. The line of the origin may only register a handler.
std::string DescribeHarmlessField(const Origin& origin) { return origin.note; }

// The text comes first, because it looks up all frames with one addr2line.
Warning WarningOfRace(const Race& race) {
  const std::string text = DescribeRace(race);
  return {.kind = Warning::Kind::kRace,
          .place = PlaceOfOrigin(race.act.origins.front()),
          .text = text,
          .subject = PlaceOfOrigin(race.act.origins.back())};
}

Warning WarningOfMisuse(const std::vector<Origin>& misuse) {
  const std::string text = DescribeMisuse(misuse);
  return {.kind = Warning::Kind::kMisuse, .place = PlaceOfOrigin(misuse.front()), .text = text};
}

Warning WarningOfHarmlessField(const Origin& origin) {
  return {.kind = Warning::Kind::kUninitialisedField, .text = DescribeHarmlessField(origin)};
}

}  // namespace sim
