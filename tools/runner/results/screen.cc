// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/screen.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "runner/results/causes.h"
#include "runner/results/points_text.h"
#include "runner/results/report_sections.h"
#include "runner/results/report_text.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "sim/world/warning_key.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

// Both limits leave room for the launcher's lines, and the first one for the early notice.
constexpr int64_t kMostRows = 71;
constexpr int64_t kRowsOfLastScreen = 26;
constexpr size_t kMostStageRows = 8;

int64_t LinesIn(const std::string& text) { return std::ranges::count(text, '\n'); }

// A message may quote long values, so it is cut after `most` rows.
std::string MessageRows(const std::string& message, size_t most) {
  std::vector<std::string> rows =
      absl::StrSplit(sim::Wrapped(PlainText(message), "  "), '\n', absl::SkipEmpty());
  if (rows.size() > most) {
    rows.resize(most);
    rows.back() = "  ...";
  }
  return absl::StrJoin(rows, "\n") + "\n";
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

std::string MistakeLine(const Screen& screen, const Cause& cause) {
  // Rounding depends on the order of the causes, so this uses the same order as PointsText().
  std::vector<std::string> prices;
  for (const StageScore& score : screen.sheet.stages) {
    const double price = ShownPrices(FindCauses(screen.results), score).at(cause.key);
    if (price > 0) prices.push_back(absl::StrFormat("%.1f points in %s", price, score.stage.name));
  }
  const auto failed =
      std::ranges::count_if(cause.tests, [](const Cause::In& in) { return in.losses > 0; });
  const auto others = std::ssize(cause.tests) - failed;
  std::vector<std::string> facts;
  if (!prices.empty()) facts.push_back("costs " + absl::StrJoin(prices, ", "));
  if (failed > 0) facts.push_back("fails " + Plural(failed, "test"));
  if (others > 0) facts.push_back("tolerated in " + Plural(others, "test"));
  return absl::StrCat(cause.name(), ": ", absl::StrJoin(facts, "; "), "\n");
}

std::string MistakeList(const Screen& screen) {
  constexpr size_t kMostMistakes = 5;
  const std::vector<Cause>& causes = screen.causes;
  if (causes.size() == 1) return "\n" + MistakeLine(screen, causes.front());
  std::string text = "\nYour mistakes. Each command prints one report, without the log:\n";
  for (size_t i = 0; i < std::min(causes.size(), kMostMistakes); ++i) {
    absl::StrAppend(&text, i + 1, ". ", MistakeLine(screen, causes[i]));
    if (i > 0)
      absl::StrAppend(&text, "     ", ReportCommand(causes[i].first(), screen.results), "\n");
  }
  if (causes.size() > kMostMistakes)
    absl::StrAppend(&text, "and ", causes.size() - kMostMistakes, " more, which --rows lists\n");
  return text;
}

// One line, unless the report has the race.
std::string RaceLine(const Results& results, const Run& shown) {
  if (shown.report.find(sim::kRaceWarning) != std::string::npos) return "";
  for (const TestResult& test : results.tests) {
    for (const Run& run : test.runs) {
      const auto is_race = [](const std::string& text) {
        return text.starts_with(sim::kRaceWarning);
      };
      if (std::ranges::any_of(run.warnings, is_race))
        return absl::StrCat("warning: a data race: ", ReportCommand(run, results), "\n");
    }
  }
  return "";
}

std::string TitleLine(const Run& run, const std::string& title, bool colour) {
  return Paint(run.verdict, absl::StrCat("==== ", PlainText(title), " ===="), colour) + "\n";
}

std::string NextCommands(const Screen& screen) {
  const Run& run = screen.causes.front().first();
  const std::string& stage = screen.causes.front().tests.front().test->test.stage;
  const bool is_scored = std::ranges::any_of(
      screen.sheet.stages, [&stage](const StageScore& it) { return it.stage.name == stage; });
  const std::string test = absl::StrCat(tests::LabCommand(), " test ", is_scored ? stage : run.test,
                                        run.isolated ? " --isolated" : "");
  if (!screen.step.empty())
    return absl::StrCat("Next: write or fix the step above, then run ", test, "\n");
  return absl::StrCat("To see this run: ", ReplayLine(run, screen.results.strategy),
                      " --html run.html\n", "Next: fix the mistake, then run ", test,
                      " --failed\n");
}

// A run continues after it violates a protocol rule, and that violation is evidence, too.
std::string EarlierViolation(const Cause& cause) {
  const Run& shown = cause.first();
  const TestResult& test = *std::ranges::find(cause.tests, &shown, &Cause::In::first)->test;
  const Run& first = *std::ranges::find(test.runs, shown.seed, &Run::seed);
  if (&first == &shown) return "";
  return MessageRows(
      "Earlier in this run, and possibly unrelated: " + FirstSentence(first.message).first, 3);
}

std::string Ending(const Screen& screen, const std::string& mistakes) {
  const Cause& cause = screen.causes.front();
  const Run& run = cause.first();
  const bool is_finished = screen.step.empty();
  const std::string title = is_finished ? "Fix this first: " : "Fails without this step: ";
  const std::string report = Fitted(PlainText(run.report));
  const std::string next = Fitted(NextCommands(screen));
  std::string last = Fitted(StageRows(screen.sheet)) +
                     TitleLine(run, title + cause.name(), screen.colour) +
                     MessageRows(run.message, 6);
  const auto room = [&] { return kRowsOfLastScreen - LinesIn(last + next); };
  // If nothing happens because a step is missing, the report can only name unrelated lines.
  if (is_finished || run.verdict != Verdict::kLiveness)
    last += SourceExcerpt(report, std::clamp<int64_t>(room(), 2, 8));
  if (const std::string earlier = EarlierViolation(cause); LinesIn(earlier) <= room())
    last += earlier;
  // The guess is about code that exists, so it would mislead a student who has not written the step.
  const std::string guess = SectionOf(report, sim::kGuessTitle);
  if (is_finished && LinesIn(guess) <= room()) last += guess;
  const std::string overview = is_finished ? mistakes : screen.step;
  return absl::StrCat(Fitted(screen.remarks + overview), "\n", last, next);
}

}  // namespace

std::vector<Cause> OrderedCauses(const Results& results, const ScoreSheet& sheet,
                                 const Run* symptom) {
  std::vector<Cause> causes = FindCauses(results);
  std::map<std::string, double> prices;
  for (const StageScore& score : sheet.stages) {
    for (const auto& [key, price] : ShownPrices(causes, score)) prices[key] += price;
  }
  // At equal prices, the earlier test decides.
  Sort(causes, {}, [&prices](const Cause& cause) {
    return std::pair(-prices[cause.key], cause.tests.front().test);
  });
  // A rule that is only violated in the middle of runs has no report, so it cannot lead the list.
  const auto first = std::ranges::find_if(causes, [symptom](const Cause& cause) {
    return symptom != nullptr ? cause.key == CauseOf(*symptom) : !cause.first().report.empty();
  });
  if (first != causes.end()) std::rotate(causes.begin(), first, first + 1);
  if (symptom != nullptr) {  // the step's own test gives the simplest report
    std::ranges::stable_partition(causes.front().tests, [symptom](const Cause::In& in) {
      return in.first->test == symptom->test;
    });
  }
  return causes;
}

std::string EarlyNoticeText(const Run& run) {
  return absl::StrCat(run.test, " failed. Wait for the report, or press Ctrl-C to get it now.\n",
                      MessageRows(FirstSentence(run.message).first, 3));
}

std::string StoppedTestsText(const Results& results) {
  const auto is_stopped = [&results](const TestResult& test) {
    return test.runs.size() < results.seeds.size();
  };
  const auto first = std::ranges::find_if(results.tests, is_stopped);
  if (first == results.tests.end()) return "";
  return absl::StrCat(Plural(std::ranges::count_if(results.tests, is_stopped), "test"),
                      " failed in every run, so the remaining seeds were skipped. To run them:\n  ",
                      tests::LabCommand(), " test ", first->test.name, " --seeds ",
                      results.seeds.front(), "..", results.seeds.back(), "\n");
}

std::string EndingText(const Screen& screen) { return Ending(screen, /*mistakes=*/""); }

std::string ShortenedCausesText(const Screen& screen, const std::string& rest) {
  constexpr int64_t kFewestRows = 26;  // the evidence matters more than the limit
  const std::string text = CausesText(screen.results, screen.causes, screen.colour);
  const std::string report = PlainText(screen.causes.front().first().report);
  const int64_t others = LinesIn(text + rest + EndingText(screen)) - LinesIn(report);
  const int64_t room = std::max(kFewestRows, kMostRows - screen.other_rows - others);
  return absl::StrReplaceAll(text, {{report, ShortenedReport(report, room)}});
}

std::string ScreenText(const Screen& screen) {
  const Results& results = screen.results;
  const Run& run = screen.causes.front().first();
  std::string warnings = RaceLine(results, run);
  const std::string misuse = FirstMisuse(results);
  if (!misuse.empty() && run.report.find(sim::kMisuseWarning) == std::string::npos)
    absl::StrAppend(&warnings, "warning, from another run: ", PlainText(misuse), "\n");
  if (!WarningsText(results, /*all_notes=*/false).empty() || results.faulty_tests() > 0)
    warnings += "Add --rows to see all warnings.\n";
  const std::string rest = Fitted(warnings) + Ending(screen, PlainText(MistakeList(screen)));
  const int64_t room = kMostRows - screen.other_rows - LinesIn(rest) - 1;
  const std::string report =
      run.report.empty() ? "For the report, run " + ReportCommand(run, results) + "\n" : run.report;
  return absl::StrCat("\n", ShortenedReport(Fitted(PlainText(report)), room), rest);
}

}  // namespace grading
