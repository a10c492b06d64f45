// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/points_text.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "runner/results/deductions.h"
#include "runner/results/main_task.h"
#include "runner/results/points.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"

namespace runner {
namespace {

constexpr char kMeaningOfSkip[] = R"(
A skipped run did not reach the situation that its test needs. It counts neither for nor against you.
If more than half of a test's runs do not count, the test is inconclusive and the staff decides.
)";

double RoundedDown(double points) { return std::floor(points * 10 + 1e-6) / 10; }

std::string StageLine(const StageScore& score, const std::vector<Test>& tests,
                      double hidden_points) {
  std::string line =
      absl::StrFormat("  %s: %.1f of %.1f", score.stage.name, ShownPoints(score), score.possible);
  const auto all = std::ranges::count(tests, score.stage.name, &Test::stage);
  if (std::ssize(score.tests) < all) {
    absl::StrAppend(&line, ", for ", score.tests.size(), " of its ", all, " tests");
  }
  double open_points = 0;
  std::vector<std::string> open_tests;
  for (const TestScore& test : score.tests) {
    if (test.graded) continue;
    open_points += test.weight;
    open_tests.push_back(test.test);
  }
  if (!open_tests.empty()) {
    absl::StrAppendFormat(&line, "; %.1f inconclusive (%s)", open_points,
                          absl::StrJoin(open_tests, ", "));
  }
  if (hidden_points > 0) {
    double sum = hidden_points;
    for (const Test& test : tests) sum += test.stage == score.stage.name ? test.points : 0;
    absl::StrAppendFormat(&line, "; hidden tests give %.1f more", 100 * hidden_points / sum);
  }
  return line + "\n";
}

// The kind of a rule that does not fail each test that breaks it, as the stage's policy counts it.
const char* KindOf(const sim::BrokenRule& rule, const StageScore& score) {
  if (!rule.is_conduct || score.way == ScoringPolicy::kStrict) return "";
  const bool is_main_task = rule.is_own_work && rule.stage == score.stage.name;
  if (!is_main_task || score.way != ScoringPolicy::kByShare) return " (conduct)";
  const sim::Occasions* const occasions = OccasionsOf(score, rule.id);
  return occasions == nullptr || IsMissing(*occasions) ? " (main task)" : " (conduct)";
}

// A line for each mistake that the stage's tests have seen, the most expensive first.
std::string MistakeLines(const StageScore& score, const std::vector<Cause>& causes) {
  std::vector<std::pair<double, std::string>> lines;
  const std::map<std::string, double> prices = ShownPrices(causes, score);
  for (const Cause& cause : causes) {
    int64_t seen = 0;
    int64_t failed = 0;
    for (const Cause::In& in : cause.tests) {
      if (in.test->test.stage != score.stage.name) continue;
      ++seen;
      failed += in.losses > 0 ? 1 : 0;
    }
    if (seen == 0) continue;
    const Run& run = cause.first();
    const double price = prices.at(cause.key);
    lines.emplace_back(
        price,
        absl::StrFormat(
            "    %5.1f lost to %s%s: %s\n", price, cause.name(), KindOf(run.rule, score),
            failed == seen ? "fails " + Plural(failed, "test")
                           : absl::StrCat("seen in ", Plural(seen, "test"), ", fails ", failed)));
  }
  Sort(lines, std::greater(), [](const auto& line) { return line.first; });
  std::string text;
  for (const auto& [price, line] : lines) text += line;
  return PlainText(text);
}

}  // namespace

std::string MissingTaskLines(const StageScore& score, std::string_view indent) {
  std::string text;
  if (score.way != ScoringPolicy::kByShare || score.deductions.empty()) return text;
  for (const sim::Occasions& task : score.occasions) {
    if (!IsMissing(task)) continue;
    absl::StrAppend(&text, std::string(indent), "the main task (", task.rule, ") was ",
                    HowOftenDone(task), "\n");
  }
  return PlainText(text);
}

double ShownPoints(const StageScore& score) {
  return score.points < score.possible ? RoundedDown(score.points) : score.points;
}

std::map<std::string, double> ShownPrices(const std::vector<Cause>& causes,
                                          const StageScore& score) {
  std::map<std::string, double> prices;
  double left = score.possible;
  double shown = std::round(left * 10) / 10;
  for (const Cause& cause : causes) {
    const double price = PriceOf(cause, score);
    left -= price;
    prices[cause.key] = price > 0 ? std::exchange(shown, RoundedDown(left)) - RoundedDown(left) : 0;
  }
  return prices;
}

ScoreSheet OwnScoreSheet(const std::vector<Stage>& stages, std::vector<Test> tests,
                         const Results& results, const std::map<std::string, double>& hidden_points,
                         const StagePolicies& countings) {
  for (const auto& [stage, points] : hidden_points)
    tests.push_back({.stage = stage, .points = points, .hidden = true});
  return MakeScoreSheet(stages, tests, results.tests, countings);
}

std::string PointsText(const std::vector<Stage>& stages, const std::vector<Test>& tests,
                       const Results& results, const std::map<std::string, double>& hidden_points,
                       const StagePolicies& countings, bool has_grader) {
  if (results.interrupted_by != 0 || !results.fault.empty()) return "";
  const bool has_skips = std::ranges::any_of(
      results.tests, [](const TestResult& test) { return test.Count(Verdict::kSkip) > 0; });
  const std::vector<Cause> causes = FindCauses(results);
  const ScoreSheet sheet = OwnScoreSheet(stages, tests, results, hidden_points, countings);
  if (sheet.stages.empty()) return "";  // only the student's own tests have run
  std::string text = has_skips ? kMeaningOfSkip : "";
  absl::StrAppend(&text, "\nPoints for these runs.",
                  has_grader ? " The grader uses other seeds, and may have hidden tests.\n" : "\n");
  for (const StageScore& score : sheet.stages) {
    const auto hidden = hidden_points.find(score.stage.name);
    text += StageLine(score, tests, hidden == hidden_points.end() ? 0 : hidden->second);
    text += MistakeLines(score, causes) + MissingTaskLines(score, "          ");
  }
  return text;
}

}  // namespace runner
