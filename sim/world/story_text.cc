// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/story_text.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/report_layout.h"
#include "sim/world/symbolize.h"
#include "sim/world/wrap.h"

namespace sim {
namespace {

using StoryLines = std::vector<std::string>;

constexpr size_t kMostStoryEvents = 5;
// With the rows around it, a story of this length fills the usual screen of 16 rows.
constexpr size_t kUsualStoryRows = 9;
// The second event may go beyond that, because one event alone rarely shows a contradiction.
constexpr size_t kMostStoryRows = 12;

// A report indents each line of a section by up to four columns.
constexpr size_t kSectionIndent = 4;
constexpr size_t kTimeColumns = 9;
constexpr size_t kRowIndent = kTimeColumns + 2;

// Empty if the file is missing, or is newer than the program. A known bug keeps its sources beside its
// shared object, and ./lab names the folder of all other sources.
std::string SourceAt(const std::string& place) {
  namespace fs = std::filesystem;
  const size_t colon = place.rfind(':');
  int number = 0;
  if (colon == place.npos || !absl::SimpleAtoi(place.substr(colon + 1), &number)) return "";
  const bool is_loaded = ModuleOfServers() != ".";
  const fs::path program = is_loaded ? ModuleOfServers() : "/proc/self/exe";
  const char* const root = std::getenv("RAFTLAB_ROOT");
  const fs::path folder =
      is_loaded ? program.parent_path() : fs::path(root != nullptr ? root : ".");
  const fs::path source = folder / place.substr(0, colon);
  std::error_code ignored;
  if (fs::last_write_time(source, ignored) > fs::last_write_time(program, ignored)) return "";
  std::ifstream file(source);
  std::string text;
  for (int line = 0; line < number; ++line) {
    if (!std::getline(file, text)) return "";
  }
  absl::StripAsciiWhitespace(&text);
  std::ranges::replace_if(text, std::not_fn(absl::ascii_isprint), '?');
  return text;
}

// "raft/raft.cc:120 raft::Raft::Start()" has the function "Start".
StoryRow RowOfFrame(const std::string& frame, const std::string& place) {
  std::string function = frame.substr(std::min(place.size() + 1, frame.size()));
  function = function.substr(0, function.find('('));
  if (const size_t scope = function.rfind("::"); scope != function.npos) {
    const size_t name = function.rfind(' ', scope) + 1;  // behind "a lambda in", if it has that
    function.erase(name, scope + 2 - name);
  }
  return {.function = function, .place = place, .is_quoted = true};
}

// The innermost frame is often a correct accessor, so the first caller in another file follows it.
void AddCrash(const StoryLines& backtrace, const StoryLines& places, StoryEvent* event) {
  const auto file_of = [](const std::string& place) { return place.substr(0, place.rfind(':')); };
  if (places.empty()) return;
  const auto outer = std::ranges::find_if(
      places, [&](const std::string& it) { return file_of(it) != file_of(places.front()); });
  const size_t first = event->rows.size();
  if (outer != places.end())
    event->rows.push_back(RowOfFrame(backtrace[outer - places.begin()], *outer));
  event->rows.push_back(RowOfFrame(backtrace.front(), places.front()));
  event->rows[first].text = "stops here:";
}

// The place goes to the right of the first line that has room for it, or else on a line of its own.
void AddRow(const StoryRow& row, StoryLines* lines) {
  const size_t width = StoryWidths().row;
  StoryLines texts = {row.text};
  std::string quote = row.is_quoted ? SourceAt(row.place) : "";
  if (quote.size() + 2 > width) {
    const size_t end = std::min(quote.rfind(' ', width - 2), width - 2);
    texts.push_back("| " + quote.substr(0, end));
    quote = layout_internal::Abbreviated("   " + quote.substr(end), width - 2);
  }
  if (!quote.empty()) texts.push_back("| " + quote);
  std::erase(texts, "");

  const std::string code =
      row.place.empty() ? "" : absl::StrCat(row.function, " (", row.place, ")");
  const auto room_for = [&](const std::string& right) {
    return std::ranges::find_if(texts,
                                [&](auto& it) { return it.size() + 2 + right.size() <= width; });
  };
  if (!code.empty() && room_for(code) == texts.end()) texts.emplace_back();
  // A helper may be correct, so a quoted row names its caller if that costs no further line.
  const std::string with_caller = absl::StrCat(code, " in ", row.caller);
  const bool names_caller =
      row.is_quoted && !row.caller.empty() && room_for(with_caller) != texts.end();
  const std::string& right = names_caller ? with_caller : code;
  if (!right.empty()) {
    std::string& left = room_for(right) != texts.end() ? *room_for(right) : texts.back();
    left += std::string(width - std::min(width, left.size() + right.size()), ' ') + right;
  }
  for (const std::string& text : texts) lines->push_back(std::string(kRowIndent, ' ') + text);
}

StoryLines LinesOfEvent(const StoryEvent& event) {
  StoryLines lines = {absl::StrFormat("%*.3fs %s", kTimeColumns - 2,
                                      static_cast<double>(event.at_ns) / 1e9, event.heading)};
  for (const StoryRow& row : event.rows) AddRow(row, &lines);
  return lines;
}

StoryLines InOrderOfTime(std::vector<StoryEvent> events) {
  std::ranges::sort(events, {}, [](const StoryEvent& it) { return std::pair(it.at_ns, it.order); });
  StoryLines lines;
  for (const StoryEvent& event : events)
    std::ranges::move(LinesOfEvent(event), std::back_inserter(lines));
  return lines;
}

}  // namespace

StoryWidths::StoryWidths() {
  constexpr size_t kUsualColumns = 100;
  const size_t columns = std::min(TerminalColumns().value_or(kUsualColumns), kUsualColumns);
  heading = columns - kSectionIndent - kTimeColumns;
  row = columns - kSectionIndent - kRowIndent;
}

void LayOutEvents(const StoryLines& backtrace, const StoryLines& places,
                  VariableEvidence* evidence) {
  std::vector<StoryEvent> story;
  std::vector<StoryEvent> further;
  size_t rows = 0;
  for (StoryEvent& event : std::exchange(evidence->events, {})) {
    if (event.has_stopped) AddCrash(backtrace, places, &event);
    const size_t needed = rows + LinesOfEvent(event).size();
    const bool has_room =
        story.empty() ||
        needed <= (story.size() == 1 ? kMostStoryRows : kUsualStoryRows + story.size() / 2);
    const bool is_told = event.is_marked && has_room && story.size() < kMostStoryEvents;
    if (is_told) rows = needed;
    (is_told ? story : further).push_back(std::move(event));
  }
  using enum ReportSection::Kind;
  if (!story.empty())
    evidence->sections.push_back({kWrites, "what happened", InOrderOfTime(story)});
  if (!further.empty())
    evidence->sections.push_back({kEvents, "further events", InOrderOfTime(further)});
}

}  // namespace sim
