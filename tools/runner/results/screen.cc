// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/screen.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "report/text/layout.h"
#include "report/text/wrap.h"
#include "runner/results/points_text.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"

namespace runner {
namespace {

using SectionKind = sim::ReportSection::Kind;
using Sections = std::vector<sim::ReportSection>;

constexpr size_t kMostStageRows = 4;

bool HasSection(const Sections& report, SectionKind kind) {
  return std::ranges::count(report, kind, &sim::ReportSection::kind) > 0;
}

// The first warning of this kind in any run, or null. A violated rule is among the mistakes instead.
const sim::Warning* FirstWarning(const Results& results, sim::Warning::Kind kind) {
  for (const TestResult& test : results.tests) {
    for (const Run& run : test.runs) {
      const auto found = std::ranges::find(run.warning_records, kind, &sim::Warning::kind);
      if (found != run.warning_records.end() && !IsViolation(*found, run)) return &*found;
    }
  }
  return nullptr;
}

// Names the most serious warning that the story does not show.
std::string OtherWarning(const Results& results, const Sections& report) {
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
      {Kind::kPolling, "a polling loop"}};
  const bool shows_misuse =
      HasSection(report, SectionKind::kGraveMisuse) || HasSection(report, SectionKind::kMisuse);
  for (const auto& [kind, name] : kSerious) {
    const sim::Warning* const warning = FirstWarning(results, kind);
    if (warning == nullptr || (kind == Kind::kMisuse && shows_misuse)) continue;
    return absl::StrCat(name, warning->place.empty() ? "" : " at ", warning->place);
  }
  return "";
}

// A run continues after it violates a protocol rule, and that violation may have led to this failure.
// It is only named if it counts among the `causes`.
std::string EarlierViolation(const std::vector<Cause>& causes) {
  const Cause& cause = causes.front();
  const Run& shown = cause.first();
  const TestResult& test = *std::ranges::find(cause.tests, &shown, &Cause::In::first)->test;
  const Run& first = *std::ranges::find(test.runs, shown.seed, &Run::seed);
  if (first.rule == shown.rule || first.verdict != Verdict::kSafety) return "";
  if (std::ranges::count(causes, CauseOf(first), &Cause::key) == 0) return "";
  return absl::StrCat(
      "Earlier in this run, and possibly the cause: ", FirstSentence(first.message).first, "\n");
}

bool IsCrash(const Cause& cause) { return cause.first().verdict == Verdict::kCrash; }

// Mentions what else the tests have found. A crash and a serious warning get their places.
std::string AlsoRow(const Screen& screen, const Sections& report) {
  if (screen.results.faulty_tests() > 0)
    return "Raftlab itself failed in some runs. Add --rows to see them.\n";
  std::vector<std::string> items;
  const std::vector<Cause>& causes = screen.causes;
  if (causes.size() > 1) {
    items.push_back(absl::StrCat(
        Plural(causes.size() - 1, "other mistake"), " (", tests::LabCommand(), " report 2",
        causes.size() > 2 ? absl::StrCat(" to ", causes.size()) : "", ")"));
  }
  const auto crash = std::ranges::find_if(causes, IsCrash);
  if (crash != causes.begin() && crash != causes.end()) {
    const Run& run = crash->first();
    items.push_back(run.places.empty() ? "a crash in " + run.test
                                       : "a crash at " + run.places.front());
  }
  if (std::string warning = OtherWarning(screen.results, report); !warning.empty())
    items.push_back(std::move(warning));
  if (std::string warnings = CompilerWarningsIn(causes.front().first()); !warnings.empty())
    items.push_back(std::move(warnings));
  return items.empty() ? "" : absl::StrCat("Also found: ", absl::StrJoin(items, ", "), ".\n");
}

// As in "costs 4.0 points in 2A". Empty if no stage has run completely.
std::string PriceOf(const Results& results, const ScoreSheet& sheet, const Cause& cause) {
  // Rounding depends on the order of the causes, so this uses the same order as PointsText().
  std::vector<std::string> prices;
  for (const StageScore& score : sheet.stages) {
    const double price = ShownPrices(FindCauses(results), score).at(cause.key);
    if (price > 0) prices.push_back(absl::StrFormat("%.1f points in %s", price, score.stage.name));
  }
  return prices.empty() ? "" : "costs " + absl::StrJoin(prices, ", ");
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
    return test.runs.size() < results.seeds.size() && test.losses() == std::ssize(test.runs);
  });
  if (stopped == 0) return "";
  return absl::StrCat(Plural(stopped, "test"),
                      " failed in every run, so the remaining seeds were skipped.\n");
}

std::string MistakeTitle(const Results& results, const ScoreSheet& sheet, const Cause& cause) {
  const std::string price = PriceOf(results, sheet, cause);
  return absl::StrCat(cause.name(), " (", price, price.empty() ? "" : "; ", "seen in ",
                      Plural(cause.tests.size(), "test"), ")");
}

std::string CompilerWarningsIn(const Run& run) {
  const auto found =
      std::ranges::find(run.sections, SectionKind::kCompiler, &sim::ReportSection::kind);
  return found != run.sections.end() ? Plural(found->lines.size(), "compiler warning") : "";
}

sim::FailureStory StoryOf(const Run& run, const std::string& price) {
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
  sim::FailureStory story = sim::StoryOf(
      std::move(report), {run.test, run.seed, run.verdict == Verdict::kCrash, run.rule.id, price});
  story.text = PlainText(story.text);
  return story;
}

bool QuotesWrongLine(const std::vector<sim::StoryEvent>& story) {
  return std::ranges::any_of(story, [](const sim::StoryEvent& event) {
    return !event.has_stopped && std::ranges::any_of(event.rows, &sim::StoryRow::is_quoted);
  });
}

std::string ScreenText(const Screen& screen) {
  const Cause& cause = screen.causes.front();
  const Run& run = cause.first();
  const sim::FailureStory story = StoryOf(run, PriceOf(screen.results, screen.sheet, cause));
  const std::string title = screen.place.empty() ? story.title : screen.place + ": " + story.title;
  const std::string earlier = QuotesWrongLine(screen.story) ? "" : EarlierViolation(screen.causes);
  const std::string below = earlier + story.guess + AlsoRow(screen, run.sections) + screen.next;
  return absl::StrCat(Fitted(PlainText(screen.progress)),
                      Paint(run.verdict, Fitted(PlainText(title)), screen.colour), "\n", story.text,
                      "\n", Fitted(PlainText(below)));
}

}  // namespace runner
