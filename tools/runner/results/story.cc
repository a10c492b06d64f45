// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/story.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "runner/results/causes.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "sim/world/report_layout.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

using SectionKind = sim::ReportSection::Kind;
using Sections = std::vector<sim::ReportSection>;

constexpr int64_t kMostOpeningRows = 5;
constexpr int64_t kMostSuspectRows = 5;
constexpr int64_t kMostListingRows = 6;

sim::ReportSection* Find(Sections& report, SectionKind kind) {
  const auto section = std::ranges::find(report, kind, &sim::ReportSection::kind);
  return section == report.end() ? nullptr : &*section;
}

std::string TakeFirstLine(sim::ReportSection* section) {
  std::string line = std::move(section->lines.front());
  section->lines.erase(section->lines.begin());
  return line;
}

// A name, such as "n0" or "nextIndex", keeps its small letter.
std::string AsSentence(std::string text) {
  const size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
  if (end != text.npos && text[end] == ' ') text[0] = absl::ascii_toupper(text[0]);
  return text.ends_with('.') || text.ends_with('?') ? text : std::move(text) + ".";
}

// The headline ends with the moment: "safety: Raft2A.Votes, seed 1, at 0.341 s of virtual time".
std::string MomentOf(const sim::ReportSection& headline) {
  const std::string& line = headline.lines.front();
  const size_t seed = line.rfind(", seed ");
  const size_t comma = seed == line.npos ? seed : line.find(", ", seed + 1);
  return comma == line.npos ? "" : line.substr(comma + 2);
}

// The message's first sentence, and then the decisive fact or the message's second sentence.
std::string TakeOpening(const std::string& tag, Sections& report) {
  sim::ReportSection* const message = Find(report, SectionKind::kMessage);
  sim::ReportSection* const facts = Find(report, SectionKind::kFacts);
  const auto paragraph = [&tag](const std::string& text) {
    return sim::Wrapped(absl::StrCat(text, " ", tag), "");
  };
  const auto fits = [&](const std::string& text) {
    return sim::RowsOfText(paragraph(text)) <= kMostOpeningRows;
  };
  // A message that quotes a huge value stays in the report.
  constexpr size_t kMostBytes = 320;
  const std::string& whole = message->lines.front();
  std::string text = AsSentence(whole.size() > kMostBytes ? whole.substr(0, kMostBytes) + ".."
                                                          : TakeFirstLine(message));
  sim::ReportSection* const second = facts != nullptr && !facts->pinned.empty() ? facts : message;
  if (!second->lines.empty() && fits(absl::StrCat(text, " ", second->lines.front())))
    absl::StrAppend(&text, " ", AsSentence(TakeFirstLine(second)));
  // Cutting a line may split a UTF-8 sequence, which PlainText() repairs.
  return PlainText(paragraph(text));
}

// Leaves the section in the report if only a part of it is told.
std::string TakeExcerpt(sim::ReportSection* section, bool with_title, int64_t rows) {
  sim::ReportSection told = *section;
  if (!with_title) told.title.clear();
  const std::string text = sim::ShortReportText({told}, rows);
  if (text == sim::WholeReportText({told})) section->lines.clear();
  return PlainText(text);
}

// A C++ error or a failed assertion earlier in the run is more likely the cause than any event.
std::string TakeSuspect(Sections& report) {
  for (const SectionKind kind :
       {SectionKind::kGraveMisuse, SectionKind::kMisuse, SectionKind::kEarlierWarnings}) {
    if (sim::ReportSection* const section = Find(report, kind))
      return TakeExcerpt(section, /*with_title=*/true, kMostSuspectRows);
  }
  return "";
}

// Only a run whose variables were recorded has marked events. Any other one shows its best listing.
std::string TakeEvents(Sections& report) {
  if (sim::ReportSection* const events = Find(report, SectionKind::kWrites))
    return sim::WholeReportText({{events->kind, "", std::exchange(events->lines, {})}});
  for (const SectionKind kind : {SectionKind::kBacktrace, SectionKind::kDetail, SectionKind::kCode,
                                 SectionKind::kFibers, SectionKind::kStory, SectionKind::kEvents}) {
    if (sim::ReportSection* const section = Find(report, kind))
      return TakeExcerpt(section, /*with_title=*/kind == SectionKind::kFibers, kMostListingRows);
  }
  return "";
}

}  // namespace

std::vector<sim::ReportSection> PrintableReport(const Run& run) {
  Sections report = run.sections;
  if (Find(report, SectionKind::kHeadline) == nullptr) {
    const std::string headline =
        absl::StrFormat("%s: %s, seed %d", VerdictName(run.verdict), run.test, run.seed);
    sim::AddSection({SectionKind::kHeadline, "", {headline}}, &report);
    sim::AddSection({SectionKind::kCommand, "replay", {ReplayLine(run, run.strategy)}}, &report);
  }
  if (Find(report, SectionKind::kMessage) == nullptr)
    sim::AddSection({SectionKind::kMessage, "", {run.message}}, &report);
  for (sim::ReportSection& section : report) {
    section.title = PlainText(section.title);
    for (std::string& line : section.lines) line = PlainText(line);
  }
  return report;
}

Story StoryOf(const Run& run, const std::string& price) {
  Story story = {.rest = PrintableReport(run)};
  Sections& report = story.rest;
  std::vector<std::string> labels = {run.rule.id.empty() ? "" : "rule " + PlainText(run.rule.id),
                                     price, MomentOf(*Find(report, SectionKind::kHeadline))};
  std::erase(labels, "");
  const std::string tag = labels.empty() ? "" : absl::StrCat("(", absl::StrJoin(labels, ", "), ")");
  story.text = TakeOpening(tag, report);
  story.text += TakeSuspect(report);
  // After a grave C++ error, the events may show anything.
  if (Find(report, SectionKind::kGraveMisuse) == nullptr || run.verdict == Verdict::kCrash) {
    if (const std::string events = TakeEvents(report); !events.empty()) story.text += "\n" + events;
  }
  return story;
}

}  // namespace grading
