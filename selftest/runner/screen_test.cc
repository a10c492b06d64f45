// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/screen.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "runner/campaign.h"
#include "runner/results/report_sections.h"
#include "selftest/runner/some_results.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

TestResult BrokenBy(const std::string& name, const std::string& stage, Verdict verdict,
                    const std::string& rule) {
  TestResult result = MakeResult(name, stage, {verdict});
  Run& run = result.runs.front();
  run.rule = {.id = rule, .stage = stage};
  run.report = "the report of " + name + std::string(52, '\n');
  return result;
}

std::string ScreenOf(const std::vector<TestResult>& results, const std::string& step = "") {
  std::vector<grading::Test> tests;
  tests.reserve(results.size());
  for (const TestResult& result : results) tests.push_back(result.test);
  const std::vector<Stage> stages = {{.name = "2A", .lab = "2"}, {.name = "2B", .lab = "2"}};
  const Results all = MakeResults(results);
  const ScoreSheet sheet = MakeScoreSheet(stages, tests, results);
  setenv(sim::kColumnsVariable, "100", 1);
  std::string screen = ScreenText(
      {.results = all, .sheet = sheet, .causes = OrderedCauses(all, sheet, nullptr), .step = step});
  unsetenv(sim::kColumnsVariable);
  return screen;
}

TEST(ScreenTest, HasOnlyTheReportOfTheMostExpensiveMistake) {
  const std::string screen = ScreenOf({BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first"),
                                       MakeResult("Raft2A.Fine", "2A", {kPass}),
                                       BrokenBy("Raft2B.Two", "2B", Verdict::kSafety, "second")});
  EXPECT_THAT(screen, HasSubstr("the report of Raft2B.Two"));
  EXPECT_THAT(screen, testing::Not(HasSubstr("the report of Raft2A.One")));
  EXPECT_THAT(screen, HasSubstr("./lab replay Raft2A.One --seed 1 --from 1e9\n"));
  EXPECT_THAT(screen, HasSubstr("1. second: costs 100.0 points in 2B; fails 1 test\n2. first"));
}

TEST(ScreenTest, ACheapRuleEarlierInTheRunDoesNotComeFirst) {
  TestResult result = BrokenBy("Raft2B.Cause", "2B", Verdict::kSafety, "votes");
  result.runs.front().is_excused = true;
  result.runs.front().behind = BrokenBy("Raft2B.Effect", "2B", Verdict::kSafety, "logs").runs;
  result.runs.front().behind.front().test = "Raft2B.Cause";
  const std::string screen = ScreenOf({result});
  EXPECT_THAT(screen, HasSubstr("Fix this first: logs ="));
  EXPECT_THAT(screen, HasSubstr("Earlier in this run"));
  EXPECT_THAT(screen, HasSubstr("the report of Raft2B.Effect"));
}

TEST(ScreenTest, ARaceOfAnotherRunGetsALine) {
  TestResult racing = MakeResult("Raft2A.Fine", "2A", {kPass});
  racing.runs.front().warnings = {"data race: two fibers write term_"};
  EXPECT_THAT(ScreenOf({BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first"), racing}),
              HasSubstr("a data race: ./lab replay Raft2A.Fine --seed 1"));
}

TEST(ScreenTest, ASingleMistakeNeedsNoList) {
  EXPECT_THAT(ScreenOf({BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first")}),
              testing::Not(HasSubstr("Your mistakes")));
}

// 46 lines, as in a terminal.
std::string LongReport(const std::string& test) {
  std::string report = "safety: " + test + "\n  n0 is wrong.\n  what the judge saw:\n";
  for (int i = 0; i < 20; ++i) report += "    a fact\n";
  report += "  where to look:\n    the guess of " + test + "\n  the events before it:\n";
  for (int i = 0; i < 19; ++i) absl::StrAppend(&report, "    event ", i, "\n");
  return report + "  replay: ./lab replay " + test + "\n";
}

TEST(ScreenTest, FortyLongReportsStillEndOnTheFailure) {
  const std::string words = absl::StrJoin(std::vector<std::string>(30, "word"), " ");
  std::vector<TestResult> results;
  for (int i = 0; i < 40; ++i) {
    const std::string name = absl::StrCat("Raft2A.", std::string(60, 'T'), i);
    results.push_back(BrokenBy(name, "2A", Verdict::kSafety, absl::StrCat("rule", i)));
    grading::Run& run = results.back().runs.front();
    run.message = "n0 is wrong. " + words;
    run.report = WithSection(LongReport(name), "where it happened",
                             {"    raft/log.cc:7 " + words, "    \"" + std::string(120, 'x')});
  }
  for (const std::string& step : {std::string(), "a long step" + std::string(15, '\n')}) {
    const std::vector<std::string> rows =
        absl::StrSplit(EarlyNoticeText({.message = words}) + ScreenOf(results, step), '\n');
    ASSERT_GE(rows.size(), 30u);
    EXPECT_LE(rows.size(), 80u);
    EXPECT_THAT(rows, testing::Each(SizeIs(testing::Le(100))));
    const std::string last = absl::StrJoin(rows.end() - 30, rows.end(), "\n");
    for (const char* text : {"n0 is wrong.", "raft/log.cc:7", "of 100.0 points", "./lab test 2A"})
      EXPECT_THAT(last, HasSubstr(text));
  }
}

TEST(ReportSectionsTest, TheExcerptPrefersTheWrongWriteAndKeepsItsSourceLine) {
  const std::string report =
      "  where it happened:\n    a.cc:1\n  the first write that went wrong:\n    one\n    two\n    "
      "at b.h:2\n";
  EXPECT_EQ(SourceExcerpt(report, 2), "  the first write that went wrong:\n    at b.h:2\n");
  EXPECT_EQ(SourceExcerpt(LongReport("T"), 8), "");
}

TEST(ReportSectionsTest, ANewSectionStandsBeforeTheGuessInPlaceOfOldEvents) {
  const std::string report = WithSection(LongReport("T"), "news", {"    one", "    two"});
  EXPECT_THAT(report, HasSubstr("  news:\n    one\n    two\n  where to look:\n"));
  EXPECT_THAT(report, HasSubstr("  the events before it:\n    event 3\n"));
  EXPECT_EQ(std::ranges::count(report, '\n'), 46);
}

// Twelve tests of a stage, of which some fail.
std::vector<TestResult> FirstSeed(int failing, Verdict verdict, int rules = 1) {
  std::vector<TestResult> results;
  results.reserve(12);
  for (int i = 0; i < 12; ++i) {
    const std::string name = absl::StrCat("Raft2A.T", i);
    results.push_back(i < failing ? BrokenBy(name, "2A", verdict, absl::StrCat("rule", i % rules))
                                  : MakeResult(name, "2A", {kPass}));
  }
  return results;
}

TEST(StuckTestsTest, TwoThirdsOfAStageMustWaitInVainByOneRule) {
  EXPECT_THAT(StuckTests(FirstSeed(8, Verdict::kLiveness)), SizeIs(8));
  EXPECT_THAT(StuckTests(FirstSeed(7, Verdict::kLiveness)), IsEmpty());
  EXPECT_THAT(StuckTests(FirstSeed(12, Verdict::kLiveness, /*rules=*/2)), IsEmpty());
  EXPECT_THAT(StuckTests(FirstSeed(12, Verdict::kSafety)), IsEmpty());
}

bool IsFlood(Verdict verdict, uint64_t events, int runs) {
  FloodWatch watch({{.test = "Raft2A.One", .rpcs = 200}});
  for (int i = 0; i < runs; ++i)
    watch.Note({.test = "Raft2A.One", .verdict = verdict, .events = events});
  return watch.has_flood();
}

TEST(FloodWatchTest, NeedsSeveralLongRunsAndABrokenBudget) {
  EXPECT_TRUE(IsFlood(Verdict::kBudget, 50'000, 3));
  EXPECT_FALSE(IsFlood(Verdict::kBudget, 50'000, 2));
  EXPECT_FALSE(IsFlood(Verdict::kBudget, 5'000, 3));
  EXPECT_FALSE(IsFlood(Verdict::kLiveness, 50'000, 3));
  EXPECT_FALSE(IsFlood(kPass, 50'000, 3));
}

}  // namespace
}  // namespace grading
