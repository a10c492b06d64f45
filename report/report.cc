// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/report.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "report/own_code.h"
#include "report/text/layout.h"
#include "report/text/warning_key.h"
#include "report/text/wrap.h"
#include "sim/races/misuse.h"
#include "sim/warning.h"
#include "sim/world/scripted_run.h"

namespace sim {
namespace {

using Lines = std::vector<std::string>;

using SectionKind = ReportSection::Kind;

constexpr size_t kMostEvents = 16;
constexpr size_t kMostPrintedLines = 10;
// A server controls some of a report's text, and a folder may contain thousands of reports.
constexpr size_t kMostSectionBytes = size_t{16} << 10;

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

// Each of the texts may have several lines.
Lines LinesOf(const Lines& texts) { return LinesOf(absl::StrJoin(texts, "\n")); }

ReportSection WithinByteLimit(ReportSection section) {
  size_t room = kMostSectionBytes;
  for (size_t i = 0; i < section.lines.size(); ++i) {
    std::string& line = section.lines[i];
    if (line.size() > room) {
      line.replace(room, line.npos, " (...)");
      section.lines.resize(i + 1);
      break;
    }
    room -= line.size();
  }
  return section;
}

ReportSection FactsOf(const Diagnosis& diagnosis) {
  ReportSection facts = {SectionKind::kFacts, kFactsTitle, LinesOf(diagnosis.seen)};
  const std::string summary = diagnosis.summary.value_or(facts.lines.empty() ? "" : facts.lines[0]);
  if (summary.empty()) return facts;
  std::erase(facts.lines, summary);
  facts.lines.insert(facts.lines.begin(), summary);
  facts.pinned = {0};
  return facts;
}

ReportSection HintOf(const Diagnosis& diagnosis) {
  return {SectionKind::kHint, kGuessTitle,
          LinesOf(diagnosis.step.empty() ? "" : kGuessPrefix + diagnosis.step)};
}

ReportSection MessageOf(const RunResult& result) {
  const Explanation& more = result.explanation;
  const char* end = more.advice.empty() && more.citation.empty() ? "" : ".";
  if (!more.listing.empty()) end = ":";
  return {SectionKind::kMessage, "", LinesOf(absl::StrCat(result.message, end, "\n", more.advice))};
}

ReportSection MisuseOf(const RunResult& result) {
  const Lines lines = LinesOf(DescribeMisuse(result.misuse));
  if (!races::IsCertain(result.misuse))
    return {SectionKind::kMisuse, "this may be the cause", lines};
  return {SectionKind::kGraveMisuse,
          "fix this first, because it may be the cause of everything below", lines};
}

// One text for each mistake, of those that may explain the failure or of all others.
Lines WarningLines(const std::vector<Warning>& warnings, bool may_explain_failure) {
  Lines texts;
  std::set<std::string> mistakes;
  for (const Warning& warning : warnings) {
    const bool has_own_section = warning.kind == Warning::Kind::kMisuse ||
                                 warning.kind == Warning::Kind::kUninitialisedField;
    if (has_own_section || warning.may_explain_failure() != may_explain_failure) continue;
    if (mistakes.insert(IdentityOf(warning)).second) texts.push_back(warning.text);
  }
  return LinesOf(texts);
}

ReportSection OtherWarningsOf(const std::vector<Warning>& warnings) {
  return {SectionKind::kWarnings, "warnings",
          WarningLines(warnings, /*may_explain_failure=*/false)};
}

std::string MomentOfEnd(const RunResult& result) {
  const auto step = result.stats.find(kStepOfScenario);
  if (step != result.stats.end()) return absl::StrCat("in step ", step->second);
  return absl::StrFormat("at %.3f s of virtual time",
                         static_cast<double>(result.virtual_time) / 1e9);
}

// The further events of the evidence replace this end of the log.
ReportSection LastLinesOf(const RunResult& result) {
  // The calls of a simulated disk (lab S) are no events of a machine, so only the log tells them.
  const bool tells_disk = result.is_about_saves && result.evidence.events.empty();
  return {tells_disk ? SectionKind::kCausalChain : SectionKind::kEvents, "the events before it",
          LinesOf(LastOf(result.last_news, kMostEvents))};
}

// A racing access reads whole values here, but it may act on a stale one. Nothing tells whether it has.
ReportSection SideFindingsOf(const RunResult& result) {
  constexpr size_t kMostRaces = 2;
  Lines lines;
  for (const Race& race : result.races) {
    if (lines.size() == kMostRaces) break;
    lines.push_back(result.verdict == Verdict::kPass ? DescribeRace(race)
                                                     : DescribeRaceBriefly(race));
  }
  for (const races::Suspect& field : result.suspects)
    lines.push_back(DescribeHarmlessField(field.origin));
  const bool may_be_cause =
      !result.races.empty() && run_rules::DetectorRule(result.rule.id) == nullptr;
  return {
      SectionKind::kSideFindings,
      may_be_cause ? "also found, and may be the cause" : "also found, possibly a separate mistake",
      LinesOf(lines)};
}

}  // namespace

std::string FormatWarnings(const std::vector<Warning>& warnings) {
  return WholeReportText({OtherWarningsOf(warnings)});
}

std::vector<ReportSection> BuildReport(const RunResult& result, const std::string& name,
                                       const RunOptions& options, const std::string& replay) {
  const std::string headline =
      absl::StrFormat("%s: %s, seed %d", VerdictName(result.verdict), name, options.seed);
  const BrokenRule& rule = result.rule;

  std::vector<ReportSection> report;
  const auto add = [&report](ReportSection section) {
    AddSection(WithinByteLimit(std::move(section)), &report);
  };
  add({SectionKind::kHeadline, MomentOfEnd(result), {headline}});
  add({SectionKind::kEarlierWarnings, "this came before the failure, and may be its cause",
       WarningLines(result.warnings, /*may_explain_failure=*/true)});
  add(MisuseOf(result));
  add(MessageOf(result));
  add({SectionKind::kListing, "", LinesOf(result.explanation.listing)});
  add({SectionKind::kCitation, "", LinesOf(result.explanation.citation)});
  add({SectionKind::kDetail, "", LinesOf(Folded(result.detail))});
  add({SectionKind::kRule, absl::StrCat("rule ", rule.id, " (", rule.source, ")"),
       LinesOf(rule.sentence)});
  add(FactsOf(result.diagnosis));
  add({SectionKind::kFibers, "blocked fibers", LinesOf(result.fibers)});
  add({SectionKind::kBacktrace, "where it happened", LinesOf(Folded(result.backtrace))});
  add(SideFindingsOf(result));
  add({SectionKind::kStates, "server state, inferred from messages", LinesOf(result.states)});
  add(LastLinesOf(result));
  add(OtherWarningsOf(result.warnings));
  add({SectionKind::kOutput, "the program printed",
       LastOf(LinesOf(result.output), kMostPrintedLines)});
  if (result.has_root_objects)
    add({SectionKind::kStateCommand, "your variables", {replay + " --state"}});
  add({SectionKind::kCommand, "replay", {replay}});
  // After a grave C++ error, any variable may be wrong, and a hint would lead to correct code.
  if (!races::IsCertain(result.misuse)) {
    add(HintOf(result.diagnosis));
    VariableEvidence evidence = result.evidence;
    for (ReportSection& section : evidence.sections) section = WithinByteLimit(std::move(section));
    AddVariableEvidence(evidence, replay, &report);
  }
  return report;
}

std::string FormatReport(const RunResult& result, const std::string& name,
                         const RunOptions& options, const std::string& replay) {
  return ShortReportText(BuildReport(result, name, options, replay), kRowsOfStoredReport);
}

}  // namespace sim
