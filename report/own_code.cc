// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/own_code.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "report/text/warning_key.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

constexpr size_t kMostFrames = 3;

void LookUpOrigins(const std::vector<Origin>& origins) {
  std::vector<Frame> frames;
  for (const Origin& origin : origins) {
    frames.insert(frames.end(), origin.frames.begin(), origin.frames.end());
    frames.push_back(origin.start);
  }
  LookUpFrames(frames);
}

// The heading, and below it the innermost lines.
void AddOrigin(const std::string& heading, const Origin& origin, std::vector<std::string>* rows) {
  std::vector<CodeLine> lines = Symbolize(origin.frames);
  lines.erase(std::unique(lines.begin(), lines.end()), lines.end());
  // A lambda on the line that starts the fiber only repeats that line.
  const std::vector<CodeLine> start = Symbolize({origin.start});
  if (lines.size() > 1 && !start.empty() && lines.back().place == start.front().place)
    lines.pop_back();
  lines.resize(std::min(lines.size(), kMostFrames));
  rows->push_back(heading + ":");
  for (const CodeLine& line : lines) rows->push_back("  " + line.ToString());
  if (!start.empty()) rows->push_back("  in a fiber from " + start.front().ToString());
}

// Such as "raft/raft.cc:120".
std::string PlaceOfOrigin(const Origin& origin) {
  std::vector<CodeLine> lines = Symbolize(origin.frames);
  if (lines.empty()) lines = Symbolize({origin.start});
  return lines.empty() ? "" : lines.front().place;
}

std::string ShownPlaceOf(const Origin& origin) {
  const std::string place = PlaceOfOrigin(origin);
  return place.empty() ? "an unknown line" : place;
}

}  // namespace

ReportSection AccessesOfRace(const Race& race) {
  LookUpOrigins(race.traced.origins);
  ReportSection accesses = {ReportSection::Kind::kDetail};
  for (const Origin& origin : race.traced.origins) {
    AddOrigin(absl::StrFormat("%s the fiber \"%s\" %s", accesses.lines.empty() ? "First" : "Then",
                              origin.fiber, origin.note),
              origin, &accesses.lines);
  }
  return accesses;
}

std::string DescribeRace(const Race& race) {
  return absl::StrCat(kRaceWarning, "two fibers use the same memory, and no lock orders them.\n",
                      absl::StrJoin(AccessesOfRace(race).lines, "\n"));
}

std::string DescribeMisuse(const std::vector<Origin>& misuse) {
  LookUpOrigins(misuse);
  std::vector<std::string> rows;
  for (const Origin& origin : misuse) {
    if (!rows.empty() && Symbolize(origin.frames).empty()) break;
    AddOrigin(absl::StrCat(rows.empty() ? kMisuseWarning : "", origin.note), origin, &rows);
  }
  return absl::StrJoin(rows, "\n");
}

std::string DescribeRaceBriefly(const Race& race) {
  const std::vector<Origin>& origins = race.traced.origins;
  LookUpOrigins(origins);
  return absl::StrCat(kRaceWarning, "no lock orders ", ShownPlaceOf(origins.front()), " and ",
                      ShownPlaceOf(origins.back()));
}

// The field needs its value where it is declared. The line of the origin may only register a handler.
std::string DescribeHarmlessField(const Origin& origin) { return origin.note; }

// The text comes first, because it looks up all frames with one addr2line.
Warning WarningOfRace(const Race& race) {
  const std::string text = DescribeRace(race);
  return {.kind = Warning::Kind::kRace,
          .place = PlaceOfOrigin(race.traced.origins.front()),
          .text = text,
          .subject = PlaceOfOrigin(race.traced.origins.back())};
}

Warning WarningOfMisuse(const std::vector<Origin>& misuse) {
  const std::string text = DescribeMisuse(misuse);
  return {.kind = Warning::Kind::kMisuse, .place = PlaceOfOrigin(misuse.front()), .text = text};
}

Warning WarningOfHarmlessField(const Origin& origin) {
  return {.kind = Warning::Kind::kUninitialisedField, .text = DescribeHarmlessField(origin)};
}

}  // namespace sim
