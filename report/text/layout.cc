// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/text/layout.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "report/text/wrap.h"

namespace sim {

int64_t RowsOfText(const std::string& text) {
  const size_t columns = TerminalColumns().value_or(text.size());
  int64_t rows = std::ranges::count(text, '\n');
  for (const absl::string_view line : absl::StrSplit(text, '\n', absl::SkipEmpty()))
    rows += static_cast<int64_t>((line.size() - 1) / columns);
  return rows;
}

std::string Abbreviated(const std::string& line, size_t most) {
  return line.size() > most ? line.substr(0, most - 3) + "..." : line;
}

namespace {

using Kind = ReportSection::Kind;

// A shortened report hands out its rows in this order: what went wrong, the story and a guess, and then
// their background. A section takes whole lines until it has the number of rows given here. All sections
// then share the remaining rows equally.
constexpr std::pair<Kind, int64_t> kPriorities[] = {
    {Kind::kHeadline, 1},     {Kind::kCommand, 1},
    {Kind::kStateCommand, 1}, {Kind::kVariablesCommand, 1},
    {Kind::kMessage, 6},      {Kind::kListing, 6},
    {Kind::kCitation, 2},     {Kind::kGraveMisuse, 9},
    {Kind::kMisuse, 5},       {Kind::kEarlierWarnings, 3},
    {Kind::kStory, 14},       {Kind::kBacktrace, 4},
    {Kind::kHint, 3},         {Kind::kFacts, 9},
    {Kind::kDetail, 6},       {Kind::kRule, 2},
    {Kind::kCausalChain, 10}};

bool IsCommand(Kind kind) { return kind >= Kind::kVariablesCommand; }

// The last lines of these sections matter most.
bool IsTimeline(Kind kind) {
  return kind == Kind::kCausalChain || kind == Kind::kEvents || kind == Kind::kOutput;
}

// Such lines have columns or source paths, which wrapping would tear apart.
bool IsPreformatted(Kind kind, const std::string& line) {
  const bool is_listing = kind == Kind::kCode || kind == Kind::kBacktrace || kind == Kind::kStory;
  const bool may_be_table = kind == Kind::kDetail || kind == Kind::kStates;
  if (is_listing || may_be_table) return true;
  return IsTimeline(kind) || line.starts_with(' ');
}

std::string TextOfLine(const ReportSection& section, const std::string& line) {
  // The title of a headline is the moment of the failure, such as "at 0.341 s of virtual time".
  if (section.kind == Kind::kHeadline)
    return Fitted(section.title.empty() ? line : absl::StrCat(line, ", ", section.title)) + "\n";
  if (section.kind >= Kind::kMessage && section.kind <= Kind::kCitation) return Wrapped(line, "  ");
  if (IsCommand(section.kind))
    return FittedCommand(absl::StrCat("  ", section.title, ": ", line)) + "\n";
  return IsPreformatted(section.kind, line) ? Fitted("    " + line) + "\n" : Wrapped(line, "    ");
}

std::string TextOfSection(const ReportSection& section) {
  if (section.lines.empty()) return "";
  const bool has_inline_title = IsCommand(section.kind) || section.kind == Kind::kHeadline;
  const bool has_title_row = !section.title.empty() && !has_inline_title;
  std::string text = has_title_row ? Fitted("  " + section.title) + ":\n" : "";
  for (const std::string& line : section.lines) text += TextOfLine(section, line);
  return text;
}

// The part of a section that a shortened report shows.
class Excerpt {
 public:
  // A line may quote a long value, so it is abbreviated to `rows_per_line`, and an event to one row.
  Excerpt(ReportSection section, int64_t rows_per_line) : whole_(std::move(section)) {
    constexpr size_t kColumnsOfPipe = 140;
    const size_t width = TerminalColumns().value_or(kColumnsOfPipe) - 4;
    const size_t most = IsTimeline(kind()) ? width : width * static_cast<size_t>(rows_per_line);
    for (std::string& line : whole_.lines) {
      if (!IsCommand(kind())) line = Abbreviated(line, most);
    }
  }

  Kind kind() const { return whole_.kind; }
  const std::string& text() const { return text_; }

  // Shows one more line and subtracts its rows from `room`. Returns false if none is left or fits.
  bool Grow(int64_t* room) {
    if (shown_ == whole_.lines.size()) return false;
    const size_t count = shown_ + (IntroducesNextLine(shown_) ? 2 : 1);
    std::string longer = TextOfSection({kind(), whole_.title, LinesToShow(count)});
    const int64_t cost = RowsOfText(longer) - RowsOfText(text_);
    if (cost > *room) return false;
    *room -= cost;
    shown_ = count;
    text_ = std::move(longer);
    return true;
  }

 private:
  // An event is of little use without the source line below it.
  bool IntroducesNextLine(size_t i) const {
    if (IsTimeline(kind()) || i + 1 == whole_.lines.size()) return false;
    return whole_.lines[i + 1].find_first_not_of(' ') > whole_.lines[i].find_first_not_of(' ');
  }

  std::vector<std::string> LinesToShow(size_t count) const {
    if (IsTimeline(kind()))
      return {whole_.lines.end() - static_cast<ptrdiff_t>(count), whole_.lines.end()};
    std::vector<std::string> lines(whole_.lines.begin(),
                                   whole_.lines.begin() + static_cast<ptrdiff_t>(count));
    if (const size_t more = whole_.lines.size() - count; more > 0)
      absl::StrAppend(&lines.back(), " (", more, more == 1 ? " more line)" : " more lines)");
    return lines;
  }

  ReportSection whole_;
  size_t shown_ = 0;  // lines
  std::string text_;
};

}  // namespace

void AddSection(ReportSection section, std::vector<ReportSection>* report) {
  if (section.lines.empty()) return;
  const auto place = std::ranges::upper_bound(*report, section.kind, {}, &ReportSection::kind);
  report->insert(place, std::move(section));
}

void AddVariableEvidence(const VariableEvidence& evidence, const std::string& replay,
                         std::vector<ReportSection>* report) {
  using enum ReportSection::Kind;
  for (const ReportSection::Kind kind : {kHint, kDetail, kStory, kEvents}) {
    const auto is_of_kind = [kind](const ReportSection& it) { return it.kind == kind; };
    if (std::ranges::any_of(evidence.sections, is_of_kind)) std::erase_if(*report, is_of_kind);
  }
  for (ReportSection& section : *report) {
    if (section.kind == kStateCommand && !evidence.state_options.empty())
      section.lines = {absl::StrCat(replay, " ", evidence.state_options)};
  }
  for (const ReportSection& section : evidence.sections) {
    const auto known =
        std::ranges::find(*report, ReportSection::Kind::kFacts, &ReportSection::kind);
    if (section.kind != ReportSection::Kind::kFacts || known == report->end()) {
      AddSection(section, report);
      continue;
    }
    known->lines.insert(known->lines.begin(), section.lines.begin(), section.lines.end());
    known->pinned = section.pinned;
  }
  std::vector<std::pair<std::string, std::string>> aliases;
  for (size_t i = 0; i + 1 < evidence.aliases.size(); i += 2)
    aliases.emplace_back(evidence.aliases[i], evidence.aliases[i + 1]);
  for (ReportSection& section : *report) {
    if (section.kind != ReportSection::Kind::kFacts) continue;
    for (std::string& line : section.lines) absl::StrReplaceAll(aliases, &line);
  }
  if (evidence.options.empty()) return;
  AddSection({.kind = ReportSection::Kind::kVariablesCommand,
              .title = "each write",
              .lines = {absl::StrCat(replay, " ", evidence.options)}},
             report);
}

std::string WholeReportText(const std::vector<ReportSection>& report) {
  std::string text;
  for (const ReportSection& section : report) text += TextOfSection(section);
  return text;
}

std::string ShortReportText(const std::vector<ReportSection>& report, int64_t rows) {
  std::vector<Excerpt> excerpts;
  excerpts.reserve(report.size());
  for (const ReportSection& section : report)
    excerpts.emplace_back(section, /*rows_per_line=*/std::max<int64_t>(rows / 5, 3));

  for (const auto& [kind, share] : kPriorities) {
    for (Excerpt& excerpt : excerpts) {
      if (excerpt.kind() != kind) continue;
      while (RowsOfText(excerpt.text()) < share && excerpt.Grow(&rows)) {
      }
    }
  }
  for (bool has_grown = true; has_grown;) {
    has_grown = false;
    for (Excerpt& excerpt : excerpts) {
      if (excerpt.Grow(&rows)) has_grown = true;
    }
  }

  std::string text;
  for (const Excerpt& excerpt : excerpts) text += excerpt.text();
  return text;
}

}  // namespace sim
