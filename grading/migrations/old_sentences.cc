// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/old_sentences.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/reports/stored_sections.h"

namespace grading {
namespace {

sim::Warning RecordOfOldWarning(const std::string& text) {
  using Kind = sim::Warning::Kind;
  constexpr std::pair<std::string_view, Kind> kBeginnings[] = {
      {"failed assertion: ", Kind::kAssertion},
      {"a server asked the operating system for ", Kind::kRefusal},
      {"a server reads the real file ", Kind::kRealFile},
      {"mistake of C++: ", Kind::kMisuse},
      {"data race: ", Kind::kRace},
      {"the mutex locked at ", Kind::kHeldLock}};
  for (const auto& [beginning, kind] : kBeginnings) {
    if (text.starts_with(beginning)) return {.kind = kind, .text = text};
  }
  return {.text = text};
}

sim::Warning RecordOfOldNote(const std::string& text) {
  sim::Warning note = {.text = text};
  if (absl::StrContains(text, " is none of the ")) note.kind = sim::Warning::Kind::kUnknownRpc;
  if (absl::StrContains(text, " has a field that the paper does not have"))
    note.kind = sim::Warning::Kind::kExtraField;
  return note;
}

std::string PlaceIn(const std::string& report) {
  constexpr std::string_view kTitle = "where it happened:\n    ";
  const size_t title = report.find(kTitle);
  if (title == std::string::npos) return "";
  const size_t line = title + kTitle.size();
  return report.substr(line, report.find('\n', line) - line);
}

// The report without its beginning. The page already has the message.
std::string_view AfterMessage(std::string_view report, std::string_view message) {
  const auto is_letter = [](unsigned char c) { return absl::ascii_isalnum(c) || c >= 0x80; };
  size_t i = report.find('\n');
  for (const char c : message) {  // the report has other spaces and marks between sentences
    if (!is_letter(c)) continue;
    while (i < report.size() && !is_letter(report[i])) ++i;
    if (i >= report.size() || absl::ascii_tolower(report[i]) != absl::ascii_tolower(c))
      return report;
    ++i;
  }
  const size_t next = report.find('\n', i);
  return next == report.npos ? "" : report.substr(next + 1);
}

// Only the log is separated. The rest is already laid out, and becomes one section.
std::vector<sim::ReportSection> SectionsOfOldReport(const Run& run) {
  constexpr std::string_view kLog = "  the events before it:\n";
  const size_t log = run.report.find(kLog);
  if (log == std::string::npos) return {};
  const auto lines_of = [](std::string_view text) -> std::vector<std::string> {
    return absl::StrSplit(std::string(text), '\n', absl::SkipEmpty());
  };
  const std::string_view report = run.report;
  sim::ReportSection events = {.kind = sim::ReportSection::Kind::kEvents};
  for (const std::string& line : lines_of(report.substr(log + kLog.size()))) {
    if (!line.starts_with("  replay: ")) events.lines.emplace_back(absl::StripPrefix(line, "    "));
  }
  sim::ReportSection facts = {.kind = sim::ReportSection::Kind::kDetail};
  for (const std::string& line : lines_of(AfterMessage(report.substr(0, log), run.message)))
    facts.lines.emplace_back(absl::StripPrefix(line, "  "));
  return {std::move(facts), std::move(events)};
}

// The length of the test's name with which `text` begins, or 0.
size_t LengthOfTestName(std::string_view text, const ScoreSheet& sheet) {
  // A name ends before one of these marks. Without the mark, it could be a part of a longer name.
  constexpr std::string_view kMarks = " ,.)";
  for (const StageScore& stage : sheet.stages) {
    for (const TestScore& score : stage.tests) {
      const size_t length = score.test.size();
      if (text.size() <= length || !text.starts_with(score.test)) continue;
      if (kMarks.find(text[length]) != kMarks.npos) return length;
    }
  }
  return 0;
}

std::vector<TestMention> MentionsIn(std::string_view text, const ScoreSheet& sheet) {
  std::vector<TestMention> mentions;
  for (size_t offset = 0; offset < text.size(); ++offset) {
    const size_t length = LengthOfTestName(text.substr(offset), sheet);
    if (length > 0) mentions.push_back({offset, length});
    offset += length;
  }
  return mentions;
}

}  // namespace

void RecoverFactsFromSentences(int format, Grade* grade) {
  ForEachRun(&grade->results, [format](Run& run) {
    if (format < 5) run.place = PlaceIn(run.report);
    run.sections = SectionsOfOldReport(run);
    for (const std::string& text : run.warnings)
      run.warning_records.push_back(RecordOfOldWarning(text));
    for (const std::string& text : run.notes) run.note_records.push_back(RecordOfOldNote(text));
  });
  KeepShownSections(&grade->results);
  for (Finding& finding : grade->findings)
    finding.mentions = MentionsIn(finding.text, grade->sheet);
}

}  // namespace grading
