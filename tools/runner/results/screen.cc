// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/screen.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "runner/results/points_text.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "sim/world/report_layout.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

using SectionKind = sim::ReportSection::Kind;
using Sections = std::vector<sim::ReportSection>;

constexpr size_t kMostStageRows = 4;
// In a small terminal, the rows above the report scroll away before the evidence is cut further.
constexpr int64_t kFewestReportRows = 16;

bool HasSection(const Sections& report, SectionKind kind) {
  return std::ranges::count(report, kind, &sim::ReportSection::kind) > 0;
}

// The first warning of this kind in any run, or null.
const sim::Warning* FirstWarning(const Results& results, sim::Warning::Kind kind) {
  for (const TestResult& test : results.tests) {
    for (const Run& run : test.runs) {
      const auto found = std::ranges::find(run.warning_records, kind, &sim::Warning::kind);
      if (found != run.warning_records.end()) return &*found;
    }
  }
  return nullptr;
}

// Names the most serious warning that the report does not show.
std::string WarningRow(const Results& results, const Sections& report) {
  using Kind = sim::Warning::Kind;
  constexpr std::pair<Kind, const char*> kSerious[] = {
      {Kind::kMisuse, "a C++ error"},
      {Kind::kRace, "a data race"},
      {Kind::kUninitialisedField, "an uninitialised field"},
      {Kind::kAssertion, "a failed assertion"},
      {Kind::kHeldLock, "a wait with a locked mutex"},
      {Kind::kLogFormat, "a wrong log format"},
      {Kind::kRefusal, "a forbidden system call"},
      {Kind::kRealFile, "a read of a real file"},
      {Kind::kPolling, "a polling loop"},
      {Kind::kOther, "unusual behaviour"}};
  if (results.faulty_tests() > 0)
    return "Raftlab itself failed in some runs. Add --rows to see them.\n";
  const bool shows_misuse =
      HasSection(report, SectionKind::kGraveMisuse) || HasSection(report, SectionKind::kMisuse);
  for (const auto& [kind, name] : kSerious) {
    const sim::Warning* const warning = FirstWarning(results, kind);
    if (warning == nullptr || (kind == Kind::kMisuse && shows_misuse)) continue;
    return absl::StrCat("Warning in some runs: ", name, warning->place.empty() ? "" : " at ",
                        warning->place, " (--rows shows all).\n");
  }
  return "";
}

// A run continues after it violates a protocol rule, and that violation may have led to this failure.
sim::ReportSection EarlierViolation(const Cause& cause) {
  const Run& shown = cause.first();
  const TestResult& test = *std::ranges::find(cause.tests, &shown, &Cause::In::first)->test;
  const Run& first = *std::ranges::find(test.runs, shown.seed, &Run::seed);
  if (first.rule == shown.rule) return {};
  const std::string sentence = PlainText(FirstSentence(first.message).first);
  if (first.verdict == Verdict::kSafety)
    return {SectionKind::kEarlierWarnings,
            "this came before the failure, and may be its cause",
            {sentence}};
  return {SectionKind::kSeparateMistake,
          "earlier in this run, possibly a separate mistake",
          {sentence}};
}

// Leaves the context of the failure to `./lab report`, unless there is no better evidence.
Sections EvidenceOf(const Cause& cause) {
  Sections report = PrintableReport(cause.first());
  std::set<SectionKind> left_out = {SectionKind::kCommand};
  for (const SectionKind kind : {SectionKind::kGraveMisuse, SectionKind::kFacts, SectionKind::kCode,
                                 SectionKind::kBacktrace, SectionKind::kWrites}) {
    if (HasSection(report, kind))
      left_out.insert({SectionKind::kStates, SectionKind::kEvents, SectionKind::kOutput});
  }
  if (cause.first().verdict == Verdict::kCrash) left_out.insert(SectionKind::kRule);  // obvious
  std::erase_if(report, [&](const sim::ReportSection& it) { return left_out.contains(it.kind); });
  sim::AddSection(EarlierViolation(cause), &report);
  return report;
}

bool IsCrash(const Cause& cause) { return cause.first().verdict == Verdict::kCrash; }

// Locates a crash whose report is not on the screen.
std::string CrashRow(const std::vector<Cause>& causes) {
  const auto crash = std::ranges::find_if(causes, IsCrash);
  if (crash == causes.begin() || crash == causes.end()) return "";
  const Run& run = crash->first();
  return absl::StrCat("Your code also crashes",
                      run.places.empty() ? "" : " at " + run.places.front(), " in ", run.test, ": ",
                      tests::LabCommand(), " report ", crash - causes.begin() + 1, "\n");
}

std::string OtherMistakesRow(const std::vector<Cause>& causes) {
  constexpr size_t kLastNamed = 3;
  std::vector<std::string> items;
  for (size_t i = 1; i < std::min(causes.size(), kLastNamed); ++i)
    items.push_back(absl::StrCat(i + 1, ". ", causes[i].name()));
  if (causes.size() > kLastNamed)
    items.push_back(absl::StrCat("and ", causes.size() - kLastNamed, " more"));
  return items.empty() ? "" : absl::StrCat("Other failures: ", absl::StrJoin(items, ", "), "\n");
}

std::string CommandsRow(size_t mistakes) {
  const std::string lab = tests::LabCommand();
  const std::string number = mistakes > 1 ? absl::StrCat(" 1 (up to ", mistakes, ")") : "";
  return absl::StrCat("Whole report: ", lab, " report", number, "    Timeline: ", lab,
                      " replay --html run.html\n");
}

}  // namespace

std::vector<Cause> OrderedCauses(const Results& results, const ScoreSheet& sheet,
                                 const std::vector<Test>& simplest_first) {
  std::vector<Cause> causes = FindCauses(results);
  std::map<std::string, double> prices;
  for (const StageScore& score : sheet.stages) {
    for (const auto& [key, price] : ShownPrices(causes, score)) prices[key] += price;
  }
  std::map<std::string, size_t> ranks;
  for (const Test& test : simplest_first) ranks.try_emplace(test.name, ranks.size());
  for (Cause& cause : causes)
    Sort(cause.tests, {}, [&ranks](const Cause::In& in) { return ranks[in.test->test.name]; });
  const int failed_tests = results.failed_tests();
  Sort(causes, {}, [&](const Cause& cause) {
    const Run& run = cause.first();
    const bool hides_others = IsCrash(cause) && 2 * std::ssize(cause.tests) > failed_tests;
    return std::tuple(!hides_others, ranks[run.test], run.is_excused, -prices[cause.key]);
  });
  return causes;
}

std::string StageRows(const ScoreSheet& sheet) {
  std::vector<std::string> rows;
  std::vector<std::string> complete;
  for (const StageScore& score : sheet.stages) {
    if (sheet.stages.size() > kMostStageRows && score.points == score.possible) {
      complete.push_back(score.stage.name);
      continue;
    }
    const auto passed = std::ranges::count_if(
        score.tests, [](const TestScore& it) { return it.graded && it.tally.failed == 0; });
    const auto open = std::ranges::count(score.tests, false, &TestScore::graded);
    rows.push_back(absl::StrFormat("%-6s %5.1f of %5.1f points  %2d of %2d tests pass%s\n",
                                   score.stage.name, ShownPoints(score), score.possible, passed,
                                   score.tests.size(),
                                   open > 0 ? absl::StrCat(", ", open, " inconclusive") : ""));
    rows.back() += MissingTaskLines(score, "       ");
  }
  const size_t more = rows.size() - std::min(rows.size(), kMostStageRows);
  rows.resize(rows.size() - more);
  if (more > 0)
    rows.push_back(absl::StrCat("and ", Plural(more, "later stage"), " with failures\n"));
  if (!complete.empty())
    rows.push_back(absl::StrCat("full points: ", absl::StrJoin(complete, " "), "\n"));
  return absl::StrJoin(rows, "");
}

std::string SubsetRow(const Results& results, bool is_rerun) {
  const auto passed = std::ranges::count(results.tests, Verdict::kPass, &TestResult::Summary);
  const auto not_run = std::ranges::count_if(
      results.tests, [](const TestResult& test) { return test.runs.empty(); });
  const int64_t ran = std::ssize(results.tests) - not_run;
  if (!is_rerun) return absl::StrCat(Plural(ran, "test"), " ran, and ", passed, " passed.\n");
  if (ran == 1) return passed == 1 ? "The failing test now passes.\n" : "The test still fails.\n";
  return absl::StrCat(passed, " of ", ran, " failing tests now pass.\n");
}

std::string StoppedTestsText(const Results& results) {
  const auto stopped = std::ranges::count_if(results.tests, [&results](const TestResult& test) {
    return test.runs.size() < results.seeds.size();
  });
  if (stopped == 0) return "";
  return absl::StrCat(Plural(stopped, "test"),
                      " failed in every run, so the remaining seeds were skipped.\n");
}

std::string MistakeTitle(const Results& results, const ScoreSheet& sheet, const Cause& cause) {
  // Rounding depends on the order of the causes, so this uses the same order as PointsText().
  std::vector<std::string> prices;
  for (const StageScore& score : sheet.stages) {
    const double price = ShownPrices(FindCauses(results), score).at(cause.key);
    if (price > 0) prices.push_back(absl::StrFormat("%.1f points in %s", price, score.stage.name));
  }
  const std::string cost =
      prices.empty() ? "" : absl::StrCat("costs ", absl::StrJoin(prices, ", "), "; ");
  return absl::StrCat(cause.name(), " (", cost, "seen in ", Plural(cause.tests.size(), "test"),
                      ")");
}

std::vector<sim::ReportSection> PrintableReport(const Run& run) {
  Sections report = run.sections;
  if (!HasSection(report, SectionKind::kHeadline)) {
    const std::string headline =
        absl::StrFormat("%s: %s, seed %d", VerdictName(run.verdict), run.test, run.seed);
    sim::AddSection({SectionKind::kHeadline, "", {headline}}, &report);
    sim::AddSection({SectionKind::kCommand, "replay", {ReplayLine(run, run.strategy)}}, &report);
  }
  if (!HasSection(report, SectionKind::kMessage))
    sim::AddSection({SectionKind::kMessage, "", {run.message}}, &report);
  for (sim::ReportSection& section : report) {
    section.title = PlainText(section.title);
    for (std::string& line : section.lines) line = PlainText(line);
  }
  return report;
}

std::string ScreenText(const Screen& screen) {
  const Cause& cause = screen.causes.front();
  const Sections report = EvidenceOf(cause);
  const std::string above = Fitted(PlainText(screen.progress + WarningRow(screen.results, report)));
  const std::string heading =
      screen.title.empty() ? "Fix this first: " + MistakeTitle(screen.results, screen.sheet, cause)
                           : screen.title;
  const std::string title = Fitted(PlainText(absl::StrCat("==== ", heading, " ====")));
  const std::string below =
      Fitted(PlainText(CrashRow(screen.causes) + OtherMistakesRow(screen.causes) +
                       CommandsRow(screen.causes.size()) + screen.next));
  const int64_t room = screen.rows - sim::RowsOfText(absl::StrCat(above, title, "\n", below));
  // Abbreviating a line may split a UTF-8 sequence, which PlainText() repairs.
  return absl::StrCat(above, Paint(cause.first().verdict, title, screen.colour), "\n",
                      PlainText(sim::ShortReportText(report, std::max(room, kFewestReportRows))),
                      below);
}

}  // namespace grading
