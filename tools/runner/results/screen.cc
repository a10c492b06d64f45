// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/screen.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "runner/results/causes.h"
#include "runner/results/points_text.h"
#include "runner/results/report_sections.h"
#include "runner/results/report_text.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "sim/world/warning_key.h"

namespace grading {
namespace {

constexpr int64_t kMostLines = 78;  // StoppedTestsText() may add two
constexpr size_t kMostStageRows = 8;

struct Mistake {
  const Cause* cause;
  std::string name;
  double price = 0;
  std::vector<std::string> prices = {};  // such as "12.5 in 2A"
};

int64_t LinesIn(const std::string& text) { return std::ranges::count(text, '\n'); }

// The most expensive mistake comes first. At equal prices, that of the earlier stage does.
std::vector<Mistake> MistakesOf(const std::vector<Cause>& causes, const ScoreSheet& sheet) {
  std::vector<Mistake> mistakes;
  for (const Cause& cause : causes) mistakes.push_back({&cause, cause.name()});
  for (const StageScore& score : sheet.stages) {
    const std::map<std::string, double> prices = ShownPrices(causes, score);
    for (Mistake& mistake : mistakes) {
      const double price = prices.at(mistake.cause->key);
      mistake.price += price;
      if (price > 0)
        mistake.prices.push_back(absl::StrFormat("%.1f in %s", price, score.stage.name));
    }
  }
  std::ranges::stable_sort(mistakes, {}, [&sheet](const Mistake& it) {
    const auto stage = std::ranges::find(sheet.stages, it.cause->tests.front().test->test.stage,
                                         [](const StageScore& score) { return score.stage.name; });
    return std::pair(-it.price, stage - sheet.stages.begin());
  });
  return mistakes;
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
                                   open > 0 ? absl::StrCat(", ", open, " have open points") : ""));
    rows.back() += MissingTaskLines(score, "       ");
  }
  const size_t more = rows.size() - std::min(rows.size(), kMostStageRows);
  rows.resize(rows.size() - more);
  if (more > 0)
    rows.push_back(absl::StrCat("and ", Plural(more, "later stage"), " with failures\n"));
  if (!complete.empty())
    rows.push_back(absl::StrCat("all points: ", absl::StrJoin(complete, " "), "\n"));
  return absl::StrJoin(rows, "");
}

std::string RuleRow(const Mistake& mistake) {
  const std::vector<Cause::In>& tests = mistake.cause->tests;
  const std::string names = absl::StrCat(
      tests.front().test->test.name, tests.size() > 1 ? absl::StrCat(" +", tests.size() - 1) : "");
  return absl::StrFormat("%-26s %-30s %s\n", mistake.name, names,
                         mistake.prices.empty() ? "nothing" : absl::StrJoin(mistake.prices, ", "));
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
        return absl::StrCat("\nwarning: a data race: ", ReplayLine(run, results.strategy), "\n");
    }
  }
  return "";
}

std::string TitleLine(const Run& run, const std::string& title, bool colour) {
  return Paint(run.verdict, absl::StrCat("==== ", PlainText(title), " ===="), colour) + "\n";
}

std::string ReportWithReplay(const Run& run, const std::string& strategy) {
  std::string report = PlainText(run.report.empty() ? run.message + "\n" : run.report);
  if (report.find("\n  replay: ") != std::string::npos) return report;
  return absl::StrCat(report, "  replay: ", ReplayLine(run, strategy), "\n");
}

int64_t EarlyLines(const Run* early) {
  return early != nullptr ? LinesIn(EarlyReportText(*early, /*colour=*/false)) : 0;
}

// `other_lines` is the room that the rest of the screen needs at least.
std::string ReportOf(const Results& results, const Run& chosen, const Run* early,
                     const std::string& title, int64_t other_lines, bool colour) {
  const bool is_above = IsReportedEarly(chosen, early);
  const Run& run = is_above ? *early : chosen;
  // The report's own run has had all checks. So the findings of other runs come after it.
  const std::string misuse =
      run.report.find(sim::kMisuseWarning) == std::string::npos ? FirstMisuse(results) : "";
  const std::string head = "\n" + TitleLine(run, title, colour);
  const std::string tail = absl::StrCat(
      RaceLine(results, run),
      misuse.empty() ? "" : "\nwarning, from another run: " + PlainText(misuse) + "\n");
  if (is_above) {
    return absl::StrCat(head, "Its report is above.\n  replay: ", ReplayLine(run, results.strategy),
                        "\n", tail);
  }
  // The early report is still on the screen. A shortened one ends with its replay, which has all of it.
  const int64_t room = kMostLines - other_lines - LinesIn(head + tail) - EarlyLines(early);
  return head + ShortenedReport(ReportWithReplay(run, results.strategy), room) + tail;
}

}  // namespace

const Run& RunToMendFirst(const Results& results, const ScoreSheet& sheet) {
  const std::vector<Cause> causes = FindCauses(results);
  return MistakesOf(causes, sheet).front().cause->beginning();
}

std::string EarlyReportText(const Run& run, bool colour) {
  return absl::StrCat(TitleLine(run, "The first failure", colour),
                      ReportWithReplay(run, run.strategy), "\n");
}

bool IsReportedEarly(const Run& run, const Run* early) {
  if (early == nullptr || run.place != early->place) return false;
  return run.rule.id.empty() ? run.message == early->message : run.rule.id == early->rule.id;
}

std::string StoppedTestsText(const Results& results) {
  const auto is_stopped = [&results](const TestResult& test) {
    return test.runs.size() < results.seeds.size();
  };
  const auto first = std::ranges::find_if(results.tests, is_stopped);
  if (first == results.tests.end()) return "";
  return absl::StrCat(Plural(std::ranges::count_if(results.tests, is_stopped), "test"),
                      " failed in each run, and got no more seeds. To run all seeds of a test:\n  ",
                      tests::LabCommand(), " test ", first->test.name, " --seeds ",
                      results.seeds.front(), "..", results.seeds.back(), "\n");
}

std::string UnfinishedScreenText(const Results& results, const ScoreSheet& sheet, const Run& shown,
                                 bool colour, const Run* early) {
  constexpr int64_t kLinesOfStep = 10;  // the text of the missing step follows
  const std::string rows = StageRows(sheet);
  return rows +
         ReportOf(results, shown, early, "This fails so far", LinesIn(rows) + kLinesOfStep, colour);
}

std::string ScreenText(const Results& results, const ScoreSheet& sheet, bool colour,
                       const Run* early) {
  const std::vector<Cause> causes = FindCauses(results);
  const std::vector<Mistake> mistakes = MistakesOf(causes, sheet);
  const Mistake& dearest = mistakes.front();
  const Run& first = dearest.cause->beginning();
  const std::string name = &first == &dearest.cause->first()
                               ? dearest.name
                               : absl::StrCat(first.rule.id, ", which comes before ", dearest.name);
  const bool has_more = !WarningsText(results).empty() || results.faulty_tests() > 0;
  const std::string end =
      absl::StrCat("\nAdd --html run.html to a replay for a picture. Add --rows here for each test",
                   has_more ? " and each warning.\n" : ".\n");
  std::string rules =
      absl::StrFormat("%s\n%-26s %-30s %s\n", StageRows(sheet), "broken rule", "tests", "costs");
  std::string others = mistakes.size() > 1 ? "\nThe reports of the other mistakes:\n" : "";
  constexpr int64_t kLinesOfTwoMistakes = 4;  // a row and a replay for each
  const std::string report =
      ReportOf(results, first, early, "Fix this first: " + name,
               LinesIn(rules + others + end) + kLinesOfTwoMistakes + 1, colour);
  // One line is for the number of the mistakes that find no room, and one for the first replay.
  const int64_t room = kMostLines - LinesIn(rules + report + others + end) - EarlyLines(early) - 2;
  const size_t shown =
      std::min(mistakes.size(), static_cast<size_t>(std::max<int64_t>(1, (room + 1) / 2)));
  for (size_t i = 0; i < shown; ++i) {
    rules += PlainText(RuleRow(mistakes[i]));
    if (&mistakes[i].cause->first() != &first)
      absl::StrAppend(&others, "  ", ReplayLine(mistakes[i].cause->first(), results.strategy),
                      "\n");
  }
  if (shown < mistakes.size())
    absl::StrAppend(&rules, "and ", Plural(mistakes.size() - shown, "more broken rule"), "\n");
  return rules + report + others + end;
}

}  // namespace grading
