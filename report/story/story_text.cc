// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/story_text.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "report/text/layout.h"
#include "report/text/wrap.h"
#include "sim/world/symbolize.h"

namespace sim {
namespace {

using StoryLines = std::vector<std::string>;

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
  std::error_code ignored;
  fs::path source = folder / place.substr(0, colon);
  if (!fs::exists(source, ignored)) source = folder / "electives" / place.substr(0, colon);
  if (fs::last_write_time(source, ignored) > fs::last_write_time(program, ignored)) return "";
  std::ifstream file(source);
  std::string text;
  for (int line = 0; line < number; ++line) {
    if (!std::getline(file, text)) return "";
  }
  // A compiler may attribute a statement to the line of its last bracket.
  if (std::ranges::none_of(text, absl::ascii_isalnum)) return "";
  absl::StripAsciiWhitespace(&text);
  std::ranges::replace_if(text, std::not_fn(absl::ascii_isprint), '?');
  return text;
}

// The innermost frame is often a correct accessor, so the first caller in another file comes before it.
// But the lambda at the bottom of a stack usually does no more than start the fiber.
void AddCrash(const std::vector<CodeLine>& lines, StoryEvent* event) {
  if (lines.empty()) return;
  const auto outer = std::ranges::find_if(
      lines, [&lines](const CodeLine& it) { return it.file != lines.front().file; });
  StoryRow row = {"stops here:", {lines.front().name, lines.front().place}, {}, /*is_quoted=*/true};
  if (!std::ranges::all_of(outer, lines.end(), &CodeLine::is_lambda)) {
    event->rows.push_back(
        {std::exchange(row.text, ""), {outer->name, outer->place}, {}, /*is_quoted=*/true});
  } else if (outer == lines.begin() + 1 && outer != lines.end()) {
    row.caller = {outer->name, outer->place};
  }
  event->rows.push_back(std::move(row));
}

std::string TextOfCode(const StoryCode& code) {
  return code.function.empty() ? code.place : absl::StrCat(code.function, " (", code.place, ")");
}

// The place goes to the right of the first line that has room for it, or else on a line of its own.
void AddRow(const StoryRow& row, std::string quote, StoryLines* lines) {
  const size_t width = StoryWidths().row;
  StoryLines texts = {row.text};
  if (quote.size() + 2 > width) {
    const size_t end = std::min(quote.rfind(' ', width - 2), width - 2);
    texts.push_back("| " + quote.substr(0, end));
    quote = Abbreviated("   " + quote.substr(end), width - 2);
  }
  if (!quote.empty()) texts.push_back("| " + quote);
  std::erase(texts, "");

  const std::string code = TextOfCode(row.code);
  const auto room_for = [&](const std::string& right) {
    return std::ranges::find_if(texts,
                                [&](auto& it) { return it.size() + 2 + right.size() <= width; });
  };
  const bool has_own_line = !code.empty() && room_for(code) == texts.end();
  if (has_own_line) texts.emplace_back();
  // A helper may be correct. So its caller follows a quote, or fills a line that the place has to itself.
  const std::string with_caller = absl::StrCat(code, " in ", TextOfCode(row.caller));
  const bool wants_caller = !row.caller.place.empty() && (row.is_quoted || has_own_line);
  const bool names_caller = wants_caller && room_for(with_caller) != texts.end();
  const std::string& right = names_caller ? with_caller : code;
  if (!right.empty()) {
    std::string& left = room_for(right) != texts.end() ? *room_for(right) : texts.back();
    left += std::string(width - std::min(width, left.size() + right.size()), ' ') + right;
  }
  for (const std::string& text : texts) lines->push_back(std::string(kRowIndent, ' ') + text);
}

// The judge has seen where an output came from, but only as addresses.
void NameCodeOfOutputs(const std::vector<TracedOutput>& traced_outputs, StoryEvent* event) {
  for (StoryRow& row : event->rows) {
    if (row.act < 0 || row.act >= std::ssize(traced_outputs)) continue;
    const std::vector<CodeLine> lines = Symbolize(traced_outputs[row.act].origins.front().frames);
    if (!lines.empty()) row.code = {lines.front().name, lines.front().place};
  }
}

// `source_at` returns the text of a line, or "".
template <class Function>
StoryLines LinesOfEvent(const StoryEvent& event, Function source_at) {
  StoryLines lines;
  if (!event.heading.empty()) {
    lines.push_back(absl::StrFormat("%*.3fs %s", kTimeColumns - 2,
                                    static_cast<double>(event.at_ns) / 1e9, event.heading));
  }
  for (const StoryRow& row : event.rows) {
    const std::string quote = row.is_quoted ? source_at(row.code.place) : "";
    // Without its quote, a line that the sentence names would only be named again.
    if (!event.heading.empty() || !quote.empty()) AddRow(row, quote, &lines);
  }
  return lines;
}

}  // namespace

StoryWidths::StoryWidths() {
  constexpr size_t kUsualColumns = 100;
  const size_t columns = std::min(TerminalColumns().value_or(kUsualColumns), kUsualColumns);
  heading = columns - kSectionIndent - kTimeColumns;
  row = columns - kSectionIndent - kRowIndent;
}

size_t CountStoryRows(const StoryEvent& event) {
  constexpr size_t kRowsOfCrash = 3;
  const auto any_source = [](const std::string&) {
    return std::string(StoryWidths().row / 2, 'x');
  };
  return LinesOfEvent(event, any_source).size() + (event.has_stopped ? kRowsOfCrash : 0);
}

void LayOutEvents(bool quotes, RunResult* result) {
  std::vector<StoryEvent>& events = result->evidence.events;
  std::ranges::sort(events, {}, [](const StoryEvent& it) { return std::pair(it.at_ns, it.order); });
  const auto source_at = [quotes](const std::string& place) {
    return quotes && !OwnSourcePath(place).empty() ? SourceAt(place) : "";
  };
  ReportSection story = {ReportSection::Kind::kStory, "what happened"};
  ReportSection further = {ReportSection::Kind::kEvents, "further events"};
  for (StoryEvent& event : events) {
    if (event.has_stopped) AddCrash(Symbolize(result->frames, CodeOf::kLab), &event);
    NameCodeOfOutputs(result->traced_outputs, &event);
    std::ranges::move(LinesOfEvent(event, source_at),
                      std::back_inserter(event.is_marked ? story.lines : further.lines));
  }
  std::erase_if(events, std::not_fn(&StoryEvent::is_marked));
  if (!story.lines.empty()) result->evidence.sections.push_back(std::move(story));
  if (!further.lines.empty()) result->evidence.sections.push_back(std::move(further));
}

}  // namespace sim
