// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/report_sections.h"

#include <algorithm>
#include <fnmatch.h>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/system/sort.h"
#include "sim/world/report_titles.h"
#include "sim/world/warning_key.h"

namespace grading {
namespace {

struct ReportPart {
  std::string title;               // empty for any other line, and the details below it
  std::vector<std::string> lines;  // with the title's
};
using ReportParts = std::vector<ReportPart>;

ReportParts PartsOfReport(const std::string& report) {
  const std::vector<std::string> lines = absl::StrSplit(report, '\n', absl::SkipEmpty());
  const auto is_body = [&lines](size_t i) {
    return i < lines.size() && lines[i].starts_with("   ");
  };
  ReportParts parts;
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string& line = lines[i];
    const bool is_title =
        !is_body(i) && line.starts_with("  ") && line.ends_with(':') && is_body(i + 1);
    const bool goes_on = is_body(i) && !parts.empty();
    if (!goes_on) parts.push_back({.title = is_title ? line.substr(2, line.size() - 3) : ""});
    parts.back().lines.push_back(line);
  }
  return parts;
}

std::string TextOfReport(const ReportParts& parts) {
  std::string text;
  for (const ReportPart& part : parts) {
    for (const std::string& line : part.lines) absl::StrAppend(&text, line, "\n");
  }
  return text;
}

// 0 for the most useful section. Sections that are not listed here share the last rank.
ptrdiff_t RankOfSection(const ReportPart& part) {
  constexpr const char* kTitles[] = {sim::kGraveMisuseTitle,
                                     sim::kWrongWriteTitle,
                                     sim::kCausesTitle,
                                     sim::kMisuseTitle,
                                     sim::kGuessTitle,
                                     sim::kBacktraceTitle,
                                     "",
                                     "your code at these events",
                                     sim::kEvidenceTitle,
                                     "how it came to this",
                                     sim::kCompilerTitle};
  return std::ranges::find(kTitles, part.title) - std::begin(kTitles);
}

// As in "raft/raft.cc:120".
bool NamesSourceLine(const std::string& line) {
  return fnmatch("*.@(cc|cpp|cxx|h|hh|hpp|inc):[0-9]*", line.c_str(), FNM_EXTMATCH) == 0;
}

// The guess, or else the place where it would stand.
ReportParts::iterator PlaceOfGuess(ReportParts* parts) {
  const auto guess = std::ranges::find(*parts, sim::kGuessTitle, &ReportPart::title);
  if (guess != parts->end()) return guess;
  return std::ranges::find_if(*parts, [](const ReportPart& part) {
    return part.title == sim::kEventsTitle ||
           part.lines.front().starts_with("  your variables: ") ||
           part.lines.front().starts_with("  replay: ");
  });
}

}  // namespace

std::string WithSection(const std::string& report, const std::string& title,
                        const std::vector<std::string>& lines) {
  constexpr ptrdiff_t kFewestEvents = 3;
  if (lines.empty()) return report;
  ReportPart added{.title = title, .lines = {absl::StrCat("  ", title, ":")}};
  for (const std::string& line : lines) added.lines.push_back(line);
  ReportParts parts = PartsOfReport(report);
  const auto events = std::ranges::find(parts, sim::kEventsTitle, &ReportPart::title);
  if (events != parts.end()) {
    const ptrdiff_t spare = std::max<ptrdiff_t>(std::ssize(events->lines) - 1 - kFewestEvents, 0);
    const auto oldest = events->lines.begin() + 1;
    events->lines.erase(oldest, oldest + std::min(spare, std::ssize(added.lines)));
  }
  parts.insert(PlaceOfGuess(&parts), added);
  return TextOfReport(parts);
}

std::string ShortenedReport(const std::string& report, int64_t most) {
  int64_t size = std::ranges::count(report, '\n');
  if (size <= most) return report;
  ReportParts parts = PartsOfReport(report);
  while (size > most && !parts.empty()) {
    // Of sections with equal ranks, the last one goes first.
    const auto least = std::ranges::max_element(
        parts.rbegin(), parts.rend(), {},
        [](const ReportPart& part) { return part.title.empty() ? -1 : RankOfSection(part); });
    if (least->title.empty()) break;
    if (least->title == sim::kEventsTitle && size - most < std::ssize(least->lines) - 1) {
      least->lines.erase(least->lines.begin() + 1, least->lines.begin() + 1 + (size - most));
      break;
    }
    size -= std::ssize(least->lines);
    parts.erase(std::next(least).base());
  }
  return TextOfReport(parts);
}

std::string SourceExcerpt(const std::string& report, int64_t most) {
  ReportParts parts = PartsOfReport(report);
  Sort(parts, {}, RankOfSection);
  for (ReportPart& part : parts) {
    std::vector<std::string>& lines = part.lines;
    const auto source = std::find_if(lines.begin() + 1, lines.end(), NamesSourceLine);
    if (source == lines.end()) continue;
    if (part.title.empty()) lines.front() = "  details:";
    if (source - lines.begin() >= most) lines.erase(lines.begin() + 1, source);
    // A cut comes after a source line, so that no event is left without its code.
    const bool is_cut = std::ssize(lines) > most;
    while (std::ssize(lines) > most || (is_cut && !NamesSourceLine(lines.back()))) lines.pop_back();
    return TextOfReport({part});
  }
  return "";
}

std::string SectionOf(const std::string& report, const std::string& title) {
  ReportParts parts = PartsOfReport(report);
  std::erase_if(parts, [&title](const ReportPart& part) { return part.title != title; });
  return TextOfReport(parts);
}

}  // namespace grading
