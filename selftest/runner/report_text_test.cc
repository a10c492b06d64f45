// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/report_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runner/results/causes.h"
#include "selftest/runner/some_results.h"

namespace runner {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(ReportTextTest, TheTableIsAligned) {
  const TestResult passed = MakeResult("Raft2A.X", "2A", {kPass, kPass});
  const TestResult failed =
      MakeResult("Raft2A.LongerName", "2A", {kPass, Verdict::kLinearizability});
  const TestTable table({passed.test, failed.test}, /*colour=*/false);
  EXPECT_EQ(
      table.Header() + table.Row(passed) + table.Row(failed),
      R"(test              verdict             passed virtual s real ms servers    RPCs       bytes commits
Raft2A.X          pass                   2/2      7.50     4.0       3   1,234   1,234,567      11
Raft2A.LongerName linearizability        1/2      7.50     4.0       3   1,234   1,234,567      11
)");
}

TEST(ReportTextTest, ColourDoesNotMoveColumns) {
  const TestResult result = MakeResult("Raft2A.X", "2A", {kPass});
  const std::string row = TestTable({result.test}, /*colour=*/true).Row(result);
  EXPECT_THAT(row, HasSubstr("\x1b[32mpass            \x1b[0m "));
}

TEST(ReportTextTest, AFailureShowsItsLowestSeedAndHowOften) {
  const TestResult result =
      MakeResult("Raft2B.Backup", "2B",
                 {kPass, Verdict::kLiveness, Verdict::kSafety, Verdict::kSafety, kPass});
  EXPECT_EQ(FailureText(result, "mix", /*colour=*/false), R"(
==== Raft2B.Backup: liveness, seed 2 ====
seed 2: liveness broken
wanted 1, got 2

3 of 5 seeds failed: safety 2 (seeds 3, 4), liveness 1 (seed 2)
replay it: ./lab replay Raft2B.Backup --seed 2
)");
  EXPECT_THAT(FailureText(result, "pct", false), HasSubstr("--seed 2 --strategy pct\n"));
  EXPECT_EQ(FailureText(MakeResult("Raft2A.X", "2A", {kPass}), "mix", false), "");
}

TEST(CausesTest, AMessageBeginsWithWhatHappened) {
  using Parts = std::pair<std::string, std::string>;
  EXPECT_EQ(FirstSentence("n0 voted at 0.3 s; a server votes once. See Figure 2"),
            Parts("n0 voted at 0.3 s.", "A server votes once. See Figure 2"));
  EXPECT_EQ(FirstSentence("It hangs. Why?"), Parts("It hangs.", "Why?"));
  EXPECT_EQ(FirstSentence("only this"), Parts("only this", ""));
}

TEST(ReportTextTest, OneCauseIsOneReport) {
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass, Verdict::kSafety}),
                                 MakeResult("Raft2A.Y", "2A", {kPass, kPass}),
                                 MakeResult("Raft2B.Z", "2B", {Verdict::kSafety, Verdict::kHang})});
  results.tests[0].runs[1].message = "n1 voted for n0 in term 3. One vote a term";
  results.tests[2].runs[0].message = "n2 voted for n1 in term 7, too. One vote a term";
  const std::string text = CausesText(results, FindCauses(results), /*colour=*/false);
  EXPECT_THAT(text, HasSubstr("==== Raft2A.X: safety, seed 2 ===="));
  EXPECT_THAT(text, HasSubstr("tests with this failure: Raft2A.X (1 of 2), Raft2B.Z (1 of 2)\n"
                              "replay it: ./lab replay Raft2A.X --seed 2\n"));
  EXPECT_THAT(text, Not(HasSubstr("Raft2B.Z: safety")));
  EXPECT_THAT(text, HasSubstr("==== Raft2B.Z: hang, seed 2 ===="));
  results.tests.resize(2);
  results.tests.erase(results.tests.begin());
  EXPECT_EQ(CausesText(results, FindCauses(results), false), "");
}

TEST(CausesTest, TheRuleAndThePlaceDecideAndNotTheWords) {
  const Verdict fails = Verdict::kSafety;
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {fails, fails, fails})});
  std::vector<runner::Run>& runs = results.tests[0].runs;
  runs[0].rule.id = runs[1].rule.id = "raft.one-vote";
  runs[1].message = "other words";
  runs[2].rule.id = "raft.one-leader";
  ASSERT_EQ(FindCauses(results).size(), 2u);
  EXPECT_EQ(FindCauses(results)[0].tests[0].runs, 2);
  EXPECT_THAT(FirstFailureText(runs[0], "mix", false), HasSubstr("rule: raft.one-vote\n"));
  runs[1].place = "raft/raft.cc:7";
  EXPECT_EQ(FindCauses(results).size(), 3u);
  EXPECT_EQ(FindCauses(results, /*by_place=*/false).size(), 2u);
}

TEST(ReportTextTest, FarMoreThanOursIsNamed) {
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass, kPass})});
  results.tests[0].runs[0].rpcs = results.tests[0].runs[1].rpcs = 3001;
  EXPECT_THAT(CostsText(results, {{.test = "Raft2A.X", .rpcs = 1000}}),
              HasSubstr("  Raft2A.X: 3,001 RPCs (ours: 1,000)\n"));
  const std::string usual = CostsText(results, {{.test = "Raft2A.X", .rpcs = 1001}});
  EXPECT_THAT(usual, HasSubstr("1,001 RPCs"));
  EXPECT_THAT(usual, Not(HasSubstr("far more")));
  results.tests[0].runs[0].rpcs = 1;  // only another seed is expensive
  EXPECT_THAT(CostsText(results, {{.test = "Raft2A.X", .rpcs = 1}}), Not(HasSubstr("far more")));
  EXPECT_EQ(CostsText(results, {}), "");
}

TEST(ReportTextTest, AFaultOfOursIsSaidToBeOurs) {
  const TestResult result = MakeResult("Raft2A.X", "2A", {kPass, Verdict::kFrameworkFault});
  EXPECT_THAT(FailureText(result, "mix", false), HasSubstr("not your code's fault"));
}

TEST(ReportTextTest, AStudentsBytesDoNotReachTheTerminal) {
  TestResult result = MakeResult("Raft2A.X", "2A", {Verdict::kCrash});
  result.runs[0].report = "\x1b]0;title\x07";
  EXPECT_THAT(FailureText(result, "mix", false), Not(HasSubstr("\x1b")));
}

TEST(ReportTextTest, TheSummaryCounts) {
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass, kPass}),
                                 MakeResult("Raft2A.Y", "2A", {kPass, Verdict::kHang})});
  EXPECT_EQ(SummaryText(results),
            "\n2 tests, 4 runs: 1 passed, 1 failed in 1 run in 1.2 s; virtual 30 s\n");
  results.tests.pop_back();
  EXPECT_EQ(
      SummaryText(results),
      "\n1 test, 2 runs: 1 passed in 1.2 s; virtual 15 s\n"
      "0 failures in 2 seeds: a bug that appears in more than 78% of the seeds would have been "
      "seen with 95% confidence. Data races and memory errors were sought with one seed.\n");
}

TEST(ReportTextTest, WhatWasNotRunIsNotClaimed) {
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass, kPass})});
  results.seeds.push_back(3);
  results.interrupted_by = 2;
  EXPECT_THAT(SummaryText(results), HasSubstr("Interrupted before the last run.\n"));
  EXPECT_THAT(SummaryText(results), Not(HasSubstr("confidence")));
}

TEST(ReportTextTest, ConfidenceIsTheRuleOfThree) {
  EXPECT_THAT(ConfidenceText(200), HasSubstr("in more than 1.5% of the seeds"));
  EXPECT_THAT(ConfidenceText(10), HasSubstr("in more than 26% of the seeds"));
  EXPECT_THAT(ConfidenceText(10'000), HasSubstr("in more than 0.030% of the seeds"));
}

TEST(ReportTextTest, SeedsInFewWords) {
  EXPECT_EQ(SeedRanges({7}), "7");
  EXPECT_EQ(SeedRanges({1, 2, 3, 4, 7, 9, 10}), "1-4, 7, 9, 10");
  EXPECT_EQ(SeedRanges({1, 3, 5, 7, 9, 11, 13, 15, 17, 19}),
            "1, 3, 5, 7, 9, 11, 13, 15 and 2 more");
}

TEST(ReportTextTest, WarningsDifferByLinesAndNotByTimes) {
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass, kPass})});
  results.tests[0].runs[0].SetWarnings({{.text = "n0 polls at a.cc:10 since 0.3 s"}});
  results.tests[0].runs[1].SetWarnings(
      {{.text = "n2 polls at a.cc:10 since 12.5 s"}, {.text = "n2 polls at a.cc:20 since 1.0 s"}});
  EXPECT_EQ(WarningsText(results), R"(
warning: n0 polls at a.cc:10 since 0.3 s
  in 2 runs, first: ./lab replay Raft2A.X --seed 1

warning: n2 polls at a.cc:20 since 1.0 s
  in 1 run, first: ./lab replay Raft2A.X --seed 2
)");
}

TEST(ReportTextTest, KindPlaceAndSubjectIdentifyAWarning) {
  using Kind = sim::Warning::Kind;
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass, kPass})});
  results.tests[0].runs[0].warning_records = {{Kind::kRefusal, "a.cc:1", "no dup2", "dup2"},
                                              {Kind::kOther, "", "mistake of C++: so a test says"}};
  results.tests[0].runs[1].warning_records = {{Kind::kRefusal, "a.cc:1", "reworded", "dup2"},
                                              {Kind::kRefusal, "a.cc:1", "no dup3", "dup3"},
                                              {Kind::kMisuse, "a.cc:1", "freed"}};
  EXPECT_THAT(WarningsText(results), HasSubstr("no dup2\n  in 2 runs"));
  EXPECT_THAT(WarningsText(results), HasSubstr("no dup3\n  in 1 run"));
  EXPECT_EQ(FirstMisuse(results), "freed");
}

TEST(ReportTextTest, WarningsAreSaidOnce) {
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass, kPass})});
  results.tests[0].runs[0].SetWarnings({{.text = "a mutex is held"}});
  results.tests[0].runs[1].SetWarnings({{.text = "a mutex is held"}});
  results.tests[0].runs[1].faults = {"no memory"};
  results.tests.push_back(MakeResult("Raft2A.Y", "2A", {kPass, Verdict::kSkip, Verdict::kSkip}));
  for (auto& run : results.tests[1].runs) run.message = "nobody campaigned";
  EXPECT_EQ(WarningsText(results), R"(
warning: a mutex is held
  in 2 runs, first: ./lab replay Raft2A.X --seed 1

repeated after a framework fault: no memory
  in 1 run, first: ./lab replay Raft2A.X --seed 2

skipped: Raft2A.Y: nobody campaigned
  in 2 runs, first: ./lab replay Raft2A.Y --seed 2
)");
}

TEST(ReportTextTest, ANoteThatAsksForNothingAppearsOnlyOnRequest) {
  Results results = MakeResults({MakeResult("Raft2A.X", "2A", {kPass})});
  results.tests[0].runs[0].note_records = {
      {.kind = sim::Warning::Kind::kExtraField, .text = "Args has a field beyond the paper"},
      {.kind = sim::Warning::Kind::kUnknownRpc, .text = "the paper lacks Raft.Ping"},
      {.text = "the scenario stops: n1 is none of the leaders"}};
  EXPECT_THAT(WarningsText(results, /*all_notes=*/true), HasSubstr("has a field"));
  EXPECT_THAT(WarningsText(results, /*all_notes=*/false), Not(HasSubstr("paper")));
  EXPECT_THAT(WarningsText(results, /*all_notes=*/false), HasSubstr("the scenario stops"));
}

TEST(ReportTextTest, TheScoreSheet) {
  Stage stage;
  stage.name = "2A";
  stage.lab = "2";
  stage.percent = 25;
  stage.title = "Leader election";
  const ScoreSheet sheet =
      MakeScoreSheet({stage}, {MakeTest("Raft2A.X", "2A", 60), MakeTest("Raft2A.Y", "2A", 40)},
                     {MakeResult("Raft2A.X", "2A", {kPass, Verdict::kHang}),
                      MakeResult("Raft2A.Y", "2A", {Verdict::kFrameworkFault})});
  EXPECT_EQ(ScoreSheetText(sheet), R"(
test         passed           points  title
Raft2A.X        1/2     15.0 of 60.0  Title of Raft2A.X
Raft2A.Y        0/0       open: 40.0  Title of Raft2A.Y
deduction                        -0.8  outcome: hang takes 5% of 15.00
stage 2A               14.2 of 100.0  Leader election, 25% of lab 2

lab 2: 14.2%
)");
}

}  // namespace
}  // namespace runner
