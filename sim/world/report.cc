// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/report.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/races/misuse.h"
#include "sim/warning.h"
#include "sim/world/own_code.h"
#include "sim/world/report_repeats.h"
#include "sim/world/report_titles.h"
#include "sim/world/scripted_run.h"
#include "sim/world/warning_key.h"
#include "sim/world/wrap.h"

namespace sim {
namespace {

using Lines = std::vector<std::string>;

constexpr size_t kMostLines = 60;
constexpr size_t kMostLinesOnScreen = 46;  // ./lab test adds tables, and a short second report
constexpr size_t kMostEvents = 16;
constexpr size_t kMostPinned = 8;
constexpr size_t kMostPrintedLines = 10;
constexpr size_t kMostColumns = 140;

// A part of a report that may be shortened.
struct Section {
  std::string title;
  Lines lines;
  size_t fewest = 3;                  // lines that stay
  bool keeps_end = false;             // the last lines matter most
  std::set<std::string> pinned = {};  // with `keeps_end`, these lines go last
  size_t cut = 0;

  size_t size() const { return lines.size() + (lines.empty() || title.empty() ? 0 : 1); }
  size_t spare() const { return lines.size() - std::min(lines.size(), fewest); }
};

Lines LinesOf(const std::string& text) { return absl::StrSplit(text, '\n', absl::SkipEmpty()); }

Lines LastOf(const Lines& lines, size_t most) {
  return {lines.end() - static_cast<ptrdiff_t>(std::min(lines.size(), most)), lines.end()};
}

// Of many lines that differ only in their numbers, keeps the first.
Lines Folded(const Lines& lines) {
  constexpr int kMany = 4;
  std::map<std::string, int> alike;
  for (const std::string& line : lines) ++alike[KeyOfWarning(line)];
  Lines folded;
  for (const std::string& line : lines) {
    int& count = alike[KeyOfWarning(line)];
    if (count > 0 && count < kMany) folded.push_back(line);
    if (count >= kMany)
      folded.push_back(absl::StrCat(line, " (and ", std::exchange(count, 0) - 1, " like it)"));
  }
  return folded;
}

void CutOneLine(Section* section) {
  Lines& lines = section->lines;
  ++section->cut;
  if (!section->keeps_end) return lines.pop_back();
  const auto unpinned = std::ranges::find_if(
      lines, [section](const std::string& line) { return !section->pinned.contains(line); });
  lines.erase(unpinned != lines.end() ? unpinned : lines.begin());
}

// Takes lines from the longest sections, until the sections fit.
void Fit(size_t most, std::vector<Section>* sections) {
  size_t size = 0;
  for (const Section& section : *sections) size += section.size();
  for (; size > most; --size) {
    Section& longest = *std::ranges::max_element(*sections, {}, &Section::spare);
    if (longest.spare() == 0) return;
    CutOneLine(&longest);
  }
}

std::string TextOf(const Section& section) {
  if (section.lines.empty()) return "";
  std::string text = section.title.empty() ? "" : absl::StrCat("  ", section.title, ":\n");
  const size_t columns = TerminalColumns().value_or(kMostColumns);
  for (const std::string& line : section.lines) {
    const bool is_last = &line == &section.lines.back();
    std::string more;
    if (is_last && section.cut > 0 && !section.keeps_end) {
      more = absl::StrCat(" (", section.cut, section.cut == 1 ? " more line)" : " more lines)");
    }
    const bool is_long = section.keeps_end && line.size() > columns;  // the replay has whole events
    absl::StrAppend(&text, is_long ? line.substr(0, columns - 3) + "..." : line, more, "\n");
  }
  return text;
}

Lines Indented(const Lines& lines) {
  Lines indented;
  for (const std::string& text : lines) {
    for (const std::string& line : LinesOf(text)) indented.push_back("    " + line);
  }
  return indented;
}

// Lines of code are indented, and stay whole.
Lines WrappedNotes(const std::string& text) {
  std::string wrapped;
  for (const std::string& line : LinesOf(text))
    wrapped += line.starts_with(' ') ? "    " + line + "\n" : Wrapped(line, "    ");
  return LinesOf(wrapped);
}

Lines FactsOf(const Diagnosis& diagnosis) {
  return LinesOf(diagnosis.seen.empty() ? ""
                                        : Wrapped(absl::StrJoin(diagnosis.seen, "\n"), "    "));
}

Lines HintOf(const Diagnosis& diagnosis) {
  return LinesOf(diagnosis.step.empty() ? "" : Wrapped("Our guess: " + diagnosis.step, "    "));
}

std::vector<std::string> LinesOf(const std::vector<ToldEvent>& story) {
  std::vector<std::string> lines;
  for (const ToldEvent& told : story) {
    lines.push_back(
        absl::StrFormat("%8.3fs %s", static_cast<double>(told.at) / 1e9, told.sentence));
  }
  return lines;
}

std::string MomentOfEnd(const RunResult& result) {
  const auto step = result.stats.find(kStepOfScenario);
  if (step != result.stats.end()) return absl::StrCat("in step ", step->second);
  return absl::StrFormat("at %.3f s of virtual time",
                         static_cast<double>(result.virtual_time) / 1e9);
}

// The story if the run has one, and otherwise its last events.
Section EventsOf(const RunResult& result) {
  if (result.story.empty())
    return {.title = kEventsTitle,
            .lines = Indented(LastOf(FoldedEvents(result.last_news), kMostEvents)),
            .fewest = 0,
            .keeps_end = true};
  // A shortened story must still have the operations that the headline names, and their likely cause.
  std::vector<ToldEvent> kept;
  std::ranges::copy_if(result.story, std::back_inserter(kept), &ToldEvent::is_before_answer);
  const size_t before_answer = kept.size();
  std::ranges::copy_if(result.story, std::back_inserter(kept), &ToldEvent::is_accused);
  const Lines pinned = Indented(LinesOf(kept));
  return {.title = "how it came to this",
          .lines = Indented(LinesOf(result.story)),
          .fewest = std::min(pinned.size(), kMostPinned + before_answer),
          .keeps_end = true,
          .pinned = {pinned.begin(), pinned.end()}};
}

Section PrintedBy(const RunResult& result) {
  return {.title = "the program printed",
          .lines = Indented(LastOf(LinesOf(result.output), kMostPrintedLines)),
          .keeps_end = true};
}

// Fibers switch only at locks and waits, so a racing access reads and writes whole values, as it would
// with a lock of its own. A race is therefore no better a lead than the diagnosis.
Section SideFindingsOf(const RunResult& result) {
  constexpr size_t kMostRaces = 2;
  Lines lines;
  for (const Race& race : result.races) {
    if (lines.size() == kMostRaces) break;
    lines.push_back(result.verdict == Verdict::kPass ? DescribeRace(race)
                                                     : DescribeRaceBriefly(race));
  }
  for (const races::Suspect& field : result.suspects)
    lines.push_back(DescribeHarmlessField(field.origin));
  return {"also found, but probably not the cause", Indented(lines)};
}

std::pair<std::string, std::string> Split(const std::string& message, bool at_semicolon) {
  int depth = 0;
  bool quoted = false;
  for (size_t i = 0; i + 2 < message.size(); ++i) {
    const char c = message[i];
    if (c == '"') quoted = !quoted;
    if (!quoted && (c == '(' || c == ')')) depth += c == '(' ? 1 : -1;
    // A sentence may begin with the name of a server.
    const bool begins = absl::ascii_isupper(message[i + 2]) ||
                        (message[i + 2] == 'n' && absl::ascii_isdigit(message[i + 3]));
    const bool ends = (at_semicolon && c == ';') || (c == '.' && begins);
    if (quoted || depth != 0 || !ends || message[i + 1] != ' ') continue;
    std::string rest = message.substr(i + 2);
    if (!begins) rest[0] = absl::ascii_toupper(rest[0]);
    return {message.substr(0, i) + ".", rest};
  }
  return {message, ""};
}

}  // namespace

std::pair<std::string, std::string> SplitMessage(const std::string& message) {
  return Split(message, /*at_semicolon=*/true);
}

std::pair<std::string, std::string> SplitSentences(const std::string& message) {
  return Split(message, /*at_semicolon=*/false);
}

std::string FormatDiagnosis(const Diagnosis& diagnosis) {
  return TextOf({kEvidenceTitle, FactsOf(diagnosis)}) + TextOf({kGuessTitle, HintOf(diagnosis)});
}

std::string FormatWarnings(const std::vector<std::string>& warnings) {
  std::string out;
  if (!warnings.empty()) out += "  warnings:\n";
  std::set<std::string> warned;
  for (const std::string& warning : warnings) {
    if (warned.insert(KeyOfWarning(warning)).second) out += Wrapped(warning, "    ");
  }
  return out;
}

std::string FormatReport(const RunResult& result, const std::string& name,
                         const RunOptions& options, const std::string& replay) {
  std::string out = absl::StrFormat(
      "%s: %s, seed %d, %s schedule, %s\n", VerdictName(result.verdict), name, options.seed,
      StrategyName(ResolveStrategy(options.strategy, options.seed)), MomentOfEnd(result));
  const auto [event, rest] = SplitMessage(result.message);
  const BrokenRule& rule = result.rule;
  // After a grave mistake of C++, a guess at the protocol would lead to correct code.
  const std::string misuse = DescribeMisuse(result.misuse);
  const bool is_grave = races::IsCertain(result.misuse);
  Lines causes;
  Lines warnings;
  for (const Warning& warning : RecordsOfWarnings(result.warnings, result.warning_records)) {
    const bool has_own_section = warning.kind == Warning::Kind::kMisuse ||
                                 warning.kind == Warning::Kind::kUninitialisedField;
    if (!has_own_section)
      (warning.may_explain_failure() ? causes : warnings).push_back(warning.text);
  }
  std::vector<Section> sections = {
      {kCausesTitle, WrappedNotes(absl::StrJoin(causes, "\n")), 6},
      {is_grave ? kGraveMisuseTitle : kMisuseTitle, WrappedNotes(misuse), 12},
      {"", LinesOf(Wrapped(event, "  ") + Wrapped(WithoutRule(rest, rule.sentence), "  ")), 8},
      {"", Indented(Folded(result.detail))},
      {absl::StrCat("rule ", rule.id, " (", rule.source, ")"),
       LinesOf(Wrapped(rule.sentence, "    ")), 4},
      {kEvidenceTitle, FactsOf(result.diagnosis), 10},
      {"fibers that have waited for long", WrappedNotes(absl::StrJoin(result.fibers, "\n")), 4},
      {"your code at these events", Indented(DescribeActs(result.acts)), 8},
      {kBacktraceTitle, Indented(Folded(result.backtrace))},
      {kWrongWriteTitle, is_grave ? Lines() : WrappedNotes(result.variables), 6},
      {kGuessTitle, is_grave ? Lines() : HintOf(result.diagnosis), 4},
      SideFindingsOf(result),
      {"the servers at that moment, as their messages show them", Indented(result.states), 1},
      EventsOf(result),
      {"", LinesOf(FormatWarnings(warnings))},
      PrintedBy(result)};
  const size_t fixed_lines = result.has_root_objects ? 3 : 2;
  Fit((TerminalColumns().has_value() ? kMostLinesOnScreen : kMostLines) - fixed_lines, &sections);
  for (const Section& section : sections) out += TextOf(section);
  if (result.has_root_objects) absl::StrAppend(&out, "  your variables: ", replay, " --state\n");
  absl::StrAppend(&out, "  replay: ", replay, "\n");
  return out;
}

}  // namespace sim
