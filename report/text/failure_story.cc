// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/text/failure_story.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "report/text/layout.h"
#include "report/text/wrap.h"

namespace sim {
namespace {

using SectionKind = ReportSection::Kind;
using Sections = std::vector<ReportSection>;

constexpr int64_t kMostOpeningRows = 5;
constexpr int64_t kMostListingRows = 6;
// For an assertion's own text, or a grave C++ error. No events follow them.
constexpr int64_t kMostOwnRows = 13;
constexpr char kMissingEvidenceTitle[] = "missing evidence";

ReportSection* Find(Sections& report, SectionKind kind) {
  const auto section = std::ranges::find(report, kind, &ReportSection::kind);
  return section == report.end() ? nullptr : &*section;
}

std::string TakeFirstLine(ReportSection* section) {
  std::string line = std::move(section->lines.front());
  section->lines.erase(section->lines.begin());
  return line;
}

// A name, such as "n0" or "nextIndex", keeps its small letter.
std::string AsSentence(std::string text) {
  if (text.empty()) return text;
  const size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
  if (end != text.npos && text[end] == ' ') text[0] = absl::ascii_toupper(text[0]);
  if (text.ends_with(':')) text.pop_back();  // the rule's id comes before the list
  return text.ends_with('.') || text.ends_with('?') ? text : std::move(text) + ".";
}

// Only a quoted value makes a word so long. A server may also put any number of words into a message.
std::string WithShortWords(const std::string& text) {
  constexpr size_t kEnd = 24;
  constexpr size_t kMostBytes = 400;
  std::vector<std::string> words = absl::StrSplit(text, ' ');
  for (std::string& word : words) {
    if (word.size() > 3 * kEnd) word.replace(kEnd, word.size() - 2 * kEnd, "...");
  }
  return Abbreviated(absl::StrJoin(words, " "), kMostBytes);
}

// Leaves the section in the report if only a part of it is told.
std::string TakeExcerpt(ReportSection* section, bool with_title, int64_t rows) {
  ReportSection told = *section;
  if (!with_title) told.title.clear();
  const std::string text = ShortReportText({told}, rows);
  if (text == WholeReportText({told})) section->lines.clear();
  return text;
}

// A short fact may be all that points to the cause, so it is worth one more row.
int64_t MostRowsWith(const std::string& fact) {
  constexpr size_t kShortFactBytes = 160;
  return kMostOpeningRows + (fact.size() <= kShortFactBytes ? 1 : 0);
}

// The message's first line and its listing; or else as much of the message as fits before the decisive fact.
std::string TakeOpening(const std::string& tag, Sections& report) {
  ReportSection* const message = Find(report, SectionKind::kMessage);
  ReportSection* const facts = Find(report, SectionKind::kFacts);
  const auto paragraph = [&tag](const std::string& text) {
    return Wrapped(absl::StrCat(text, " ", tag), "");
  };
  const auto fits = [&](const std::string& text, int64_t rows = kMostOpeningRows) {
    return RowsOfText(paragraph(text)) <= rows;
  };
  std::string text = AsSentence(WithShortWords(TakeFirstLine(message)));
  if (ReportSection* const listing = Find(report, SectionKind::kListing))
    return paragraph(text) + TakeExcerpt(listing, /*with_title=*/false, kMostListingRows);

  const bool has_fact = facts != nullptr && !facts->pinned.empty();
  const bool tells_fact =
      has_fact && fits(text + " " + facts->lines.front(), MostRowsWith(facts->lines.front()));
  const std::string fact = tells_fact ? " " + TakeFirstLine(facts) : "";
  const bool has_evidence = has_fact || Find(report, SectionKind::kStory) != nullptr;
  for (ReportSection* const more :
       {message, has_evidence ? nullptr : Find(report, SectionKind::kCitation)}) {
    while (more != nullptr && !more->lines.empty() &&
           fits(absl::StrCat(text, " ", more->lines.front(), fact)))
      absl::StrAppend(&text, " ", AsSentence(TakeFirstLine(more)));
  }
  return paragraph(text + fact);
}

// A C++ error or a failed assertion earlier in the run is more likely the cause than any event.
std::string TakeSuspect(Sections& report) {
  for (const SectionKind kind :
       {SectionKind::kGraveMisuse, SectionKind::kMisuse, SectionKind::kEarlierWarnings}) {
    if (ReportSection* const section = Find(report, kind))
      return TakeExcerpt(section, /*with_title=*/true,
                         kind == SectionKind::kGraveMisuse ? kMostOwnRows : kMostListingRows);
  }
  return "";
}

// A failure that depends on no event shows its own listing, if it has one.
std::string TakeEvents(bool has_list, Sections& report) {
  if (ReportSection* const events = Find(report, SectionKind::kStory))
    return WholeReportText({{events->kind, "", std::exchange(events->lines, {})}});
  if (has_list) return "";
  for (const SectionKind kind : {SectionKind::kBacktrace, SectionKind::kDetail,
                                 SectionKind::kFibers, SectionKind::kCausalChain}) {
    if (ReportSection* const section = Find(report, kind))
      return TakeExcerpt(section, /*with_title=*/kind == SectionKind::kFibers,
                         kind == SectionKind::kDetail ? kMostOwnRows : kMostListingRows);
  }
  return "";
}

std::string TakeNoteOnMissingEvidence(Sections& report) {
  const auto note = std::ranges::find(report, kMissingEvidenceTitle, &ReportSection::title);
  return note == report.end() ? "" : Wrapped(TakeFirstLine(&*note), "");
}

}  // namespace

ReportSection NoteOnMissingEvidence(const std::string& reason) {
  return {SectionKind::kWarnings,
          kMissingEvidenceTitle,
          {absl::StrCat("Some evidence is missing, because ", reason, ".")}};
}

FailureStory StoryOf(std::vector<ReportSection> report, const StoryLabels& run) {
  std::vector<std::string> labels = {run.rule.empty() ? "" : "rule " + run.rule, run.price,
                                     Find(report, SectionKind::kHeadline)->title};
  std::erase(labels, "");
  const std::string tag = labels.empty() ? "" : absl::StrCat("(", absl::StrJoin(labels, ", "), ")");
  std::vector<std::string>& message = Find(report, SectionKind::kMessage)->lines;
  const std::string first = message.front();
  const bool has_list = Find(report, SectionKind::kListing) != nullptr;
  std::string text = TakeOpening(tag, report);
  if (WithShortWords(first) != first) message.insert(message.begin(), first);  // with whole values
  text += TakeSuspect(report);
  // After a grave C++ error, the events may show anything.
  if (Find(report, SectionKind::kGraveMisuse) == nullptr || run.is_crash) {
    if (const std::string events = TakeEvents(has_list, report); !events.empty())
      text += "\n" + events;
  }
  text += TakeNoteOnMissingEvidence(report);
  const ReportSection* const hint = Find(report, SectionKind::kHint);
  return {
      absl::StrCat(run.test, run.is_crash ? " crashes" : " fails", " with seed ", run.seed, "."),
      std::move(text), hint != nullptr ? absl::StrJoin(hint->lines, " ") + "\n" : "",
      std::move(report)};
}

}  // namespace sim
