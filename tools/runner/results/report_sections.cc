// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/report_sections.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/world/report_titles.h"
#include "sim/world/warning_key.h"

namespace grading {
namespace {

struct ReportPart {
  std::string title;               // empty for a line outside of the sections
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
    const bool goes_on = is_body(i) && !parts.empty() && !parts.back().title.empty();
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

// 0 for the section that tells most. A section without a rank goes first.
ptrdiff_t RankOfSection(const ReportPart& part) {
  constexpr const char* kTelling[] = {
      sim::kGraveMisuseTitle, sim::kWrongWriteTitle, sim::kCausesTitle,   sim::kMisuseTitle,
      sim::kGuessTitle,       sim::kBacktraceTitle,  sim::kCompilerTitle, sim::kEvidenceTitle};
  if (part.title.empty()) return -1;
  return std::find(std::begin(kTelling), std::end(kTelling), part.title) - std::begin(kTelling);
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
    const auto least = std::max_element(parts.rbegin(), parts.rend(), [](auto& one, auto& other) {
      return RankOfSection(one) < RankOfSection(other);
    });
    if (least->title.empty()) break;
    size -= std::ssize(least->lines);
    parts.erase(std::next(least).base());
  }
  return TextOfReport(parts);
}

}  // namespace grading
