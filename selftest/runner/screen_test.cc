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
#include "report/text/failure_story.h"
#include "report/text/layout.h"
#include "report/text/wrap.h"
#include "runner/campaign.h"
#include "selftest/runner/some_results.h"

namespace runner {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;
using Part = sim::ReportSection::Kind;

constexpr int kMostRows = 24;

TestResult BrokenBy(const std::string& name, const std::string& stage, Verdict verdict,
                    const std::string& rule) {
  TestResult result = MakeResult(name, stage, {verdict});
  Run& run = result.runs.front();
  run.rule = {.id = rule, .stage = stage};
  run.sections = {{Part::kMessage, "", {"The report of " + name}}};
  return result;
}

std::string ScreenOf(const std::vector<TestResult>& results,
                     const std::vector<sim::StoryEvent>& story = {}) {
  std::vector<runner::Test> tests;
  tests.reserve(results.size());
  for (const TestResult& result : results) tests.push_back(result.test);
  const std::vector<Stage> stages = {{.name = "2A", .lab = "2"}, {.name = "2B", .lab = "2"}};
  const Results all = MakeResults(results);
  const ScoreSheet sheet = MakeScoreSheet(stages, tests, results);
  setenv(sim::kColumnsVariable, "100", 1);
  std::string screen = ScreenText({.results = all,
                                   .sheet = sheet,
                                   .causes = OrderedCauses(all, sheet, tests),
                                   .story = story,
                                   .progress = StageRows(sheet),
                                   .next = "Next: test again\n"});
  unsetenv(sim::kColumnsVariable);
  return screen;
}

TEST(ScreenTest, HasOnlyTheReportOfTheSimplestTest) {
  const std::string screen = ScreenOf({BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first"),
                                       BrokenBy("Raft2B.Two", "2B", Verdict::kSafety, "second"),
                                       BrokenBy("Raft2B.Three", "2B", Verdict::kSafety, "second")});
  EXPECT_THAT(screen, HasSubstr("The report of Raft2A.One"));
  EXPECT_THAT(screen, testing::Not(HasSubstr("The report of Raft2B")));
  EXPECT_THAT(screen, HasSubstr("(rule first, costs 100.0 points in 2A)"));
  EXPECT_THAT(screen, HasSubstr("Also found: 1 other mistake (./lab report 2)."));
}

TEST(ScreenTest, ACheapRuleEarlierInTheRunDoesNotComeFirst) {
  TestResult result = BrokenBy("Raft2B.Cause", "2B", Verdict::kSafety, "votes");
  result.runs.front().is_excused = true;
  result.runs.front().behind = BrokenBy("Raft2B.Effect", "2B", Verdict::kSafety, "logs").runs;
  result.runs.front().behind.front().test = "Raft2B.Cause";
  const std::string screen = ScreenOf({result});
  EXPECT_THAT(screen, HasSubstr("(rule logs"));
  EXPECT_THAT(screen, HasSubstr("Earlier in this run, and possibly the cause"));
  EXPECT_THAT(screen, HasSubstr("The report of Raft2B.Effect"));
  // A line that is proven wrong needs no second suspect, unlike the line of a crash.
  sim::StoryEvent event = {.rows = {{.is_quoted = true}}};
  EXPECT_THAT(ScreenOf({result}, {event}), Not(HasSubstr("Earlier in this run")));
  event.has_stopped = true;
  EXPECT_THAT(ScreenOf({result}, {event}), HasSubstr("Earlier in this run"));
  result.runs.front().verdict = Verdict::kBudget;
  EXPECT_THAT(ScreenOf({result}), Not(HasSubstr("Earlier in this run")));
}

TEST(ScreenTest, ARaceOfAnotherRunGetsALine) {
  TestResult racing = MakeResult("Raft2A.Fine", "2A", {kPass});
  racing.runs.front().SetWarnings({{sim::Warning::Kind::kRace, "raft/raft.cc:7", "in any words"}});
  EXPECT_THAT(ScreenOf({BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first"), racing}),
              HasSubstr("Also found: a data race at raft/raft.cc:7."));
}

TEST(ScreenTest, ASingleMistakeNeedsNoList) {
  EXPECT_THAT(ScreenOf({BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first")}),
              testing::Not(HasSubstr("Also found")));
}

// Has thirty lines of each kind of evidence, such as "facts 0".
std::vector<sim::ReportSection> LongReport(const std::string& message) {
  std::vector<sim::ReportSection> report = {{Part::kHeadline, "", {"the headline"}},
                                            {Part::kMessage, "", {message}},
                                            {Part::kHint, "where to look", {"the hint"}}};
  for (const Part kind : {Part::kFacts, Part::kCode, Part::kStory, Part::kSeparateMistake,
                          Part::kSideFindings, Part::kStates, Part::kEvents, Part::kOutput}) {
    sim::ReportSection section = {kind, "a title"};
    const std::string name(labgob::EnumNames<Part>::names[static_cast<size_t>(kind)]);
    for (int i = 0; i < 30; ++i) section.lines.push_back(absl::StrCat(name, " ", i));
    sim::AddSection(section, &report);
  }
  sim::AddVariableEvidence({.options = "--var log"}, "./lab replay", &report);
  return report;
}

TEST(ScreenTest, FortyLongReportsLeaveOneStoryOnTheScreen) {
  const std::string words = absl::StrJoin(std::vector<std::string>(900, "word"), " ");
  for (const std::string& value : {words, std::string(5000, 'x')}) {
    std::vector<TestResult> results;
    for (int i = 0; i < 40; ++i) {
      results.push_back(
          BrokenBy(absl::StrCat("Raft2A.T", i), "2A", Verdict::kSafety, absl::StrCat("rule", i)));
      auto& report = results.back().runs.front().sections = LongReport("n0 is wrong: " + value);
      std::ranges::find(report, Part::kStory, &sim::ReportSection::kind)->lines.resize(9);
      sim::AddSection(sim::NoteOnMissingEvidence("this run is too long to record"), &report);
    }
    const std::string screen = ScreenOf(results);
    size_t rows = 0;
    for (const absl::string_view line : absl::StrSplit(screen, '\n'))
      rows += (line.size() + 99) / 100;
    EXPECT_LE(rows, kMostRows);
    for (const char* text : {"of 100.0 points", "n0 is wrong", "writes 8", "the hint",
                             "too long to record", "39 other mistakes", "Next: test again"})
      EXPECT_THAT(screen, HasSubstr(text));
    for (const char* text :
         {"facts", "code", "separate-mistake", "side-findings", "states", "events", "output"})
      EXPECT_THAT(screen, Not(HasSubstr(text)));
  }
}

TEST(StoryTest, TellsThePinnedFactAndLeavesTheRestToTheReport) {
  const runner::Run run = {
      .sections = {{Part::kHeadline, "at 0.5 s of virtual time", {"safety: Raft2A.One, seed 1"}},
                   {Part::kMessage, "", {"n0 is wrong.", "It must be right."}},
                   {Part::kFacts, "seen", {"n1 told it so.", "n2 is down."}, {0}},
                   {Part::kStory, "what happened", {"0.4s n0 gets Vote"}}}};
  const sim::FailureStory story = StoryOf(run);
  EXPECT_EQ(story.text,
            "n0 is wrong. It must be right. n1 told it so. (at 0.5 s of virtual time)\n\n    0.4s "
            "n0 gets Vote\n");
  EXPECT_EQ(sim::WholeReportText(story.rest),
            "safety: Raft2A.One, seed 1, at 0.5 s of virtual time\n  seen:\n    n2 is down.\n");
}

TEST(StoryTest, SaysOnceThatEvidenceIsMissing) {
  const sim::FailureStory story =
      StoryOf({.sections = {{Part::kMessage, "", {"n0 is wrong."}},
                            {Part::kWarnings, "warnings", {"n1 is slow."}},
                            sim::NoteOnMissingEvidence("the run is long")}});
  EXPECT_EQ(story.text, "n0 is wrong.\nSome evidence is missing, because the run is long.\n");
  EXPECT_THAT(sim::WholeReportText(story.rest),
              testing::AllOf(HasSubstr("n1 is slow."), Not(HasSubstr("missing"))));
}

TEST(StoryTest, OnlyAShortFactGetsAnExtraRow) {
  const std::string five_rows = absl::StrJoin(std::vector<std::string>(79, "word"), " ");
  const sim::FailureStory story =
      StoryOf({.sections = {{Part::kMessage, "", {five_rows, "It must be right."}},
                            {Part::kFacts, "seen", {"n1 told it so."}, {0}}}});
  EXPECT_THAT(story.text, testing::EndsWith("word. n1\ntold it so.\n"));
  EXPECT_EQ(std::ranges::count(story.text, '\n'), 6);

  const sim::FailureStory with_long_fact =
      StoryOf({.sections = {{Part::kMessage, "", {"n0 is wrong."}},
                            {Part::kFacts, "seen", {five_rows}, {0}}}});
  EXPECT_EQ(with_long_fact.text, "n0 is wrong.\n");
}

TEST(StoryTest, KeepsEachLineOfAMessageAndTheEndOfASentenceWithALongValue) {
  const std::string first = "got " + std::string(500, 'x') + " from n0";
  const sim::FailureStory story =
      StoryOf({.sections = {{Part::kMessage, "", {first, "expected: 4", "actual: 3"}}}});
  EXPECT_THAT(story.text,
              testing::AllOf(HasSubstr("x...x"), HasSubstr("from n0"), HasSubstr("actual: 3")));
  EXPECT_THAT(sim::WholeReportText(story.rest), HasSubstr(std::string(500, 'x')));
}

TEST(ScreenTest, TellsTheStoryAsPlainTextAndNeverTheLog) {
  TestResult result = BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first");
  std::vector<sim::ReportSection>& report = result.runs.front().sections;
  report.push_back({Part::kEvents, "events", {"n1 slept"}});
  EXPECT_THAT(ScreenOf({result}), Not(HasSubstr("n1 slept")));
  sim::AddSection({Part::kStory, "what happened", {"n0 sent \x1b[2J"}}, &report);
  EXPECT_THAT(ScreenOf({result}), testing::AllOf(HasSubstr("n0 sent"), Not(HasSubstr("\x1b"))));
}

TEST(ReportLayoutTest, RecordedEventsReplaceThoseOfTheJudge) {
  std::vector<sim::ReportSection> report = {{Part::kStory, "story", {"seen"}},
                                            {Part::kEvents, "log", {"logged"}}};
  sim::AddVariableEvidence({}, "", &report);
  EXPECT_EQ(report.size(), 2U);
  sim::AddVariableEvidence(
      {.sections = {{Part::kStory, "story", {"recorded"}}, {Part::kEvents, "more", {"other"}}}}, "",
      &report);
  EXPECT_EQ(sim::WholeReportText(report), "  story:\n    recorded\n  more:\n    other\n");
}

TEST(ScreenTest, ASubsetCountsTestsInsteadOfPoints) {
  const Results results = MakeResults({BrokenBy("Raft2A.One", "2A", Verdict::kSafety, "first"),
                                       MakeResult("Raft2A.Fine", "2A", {kPass})});
  EXPECT_EQ(SubsetRow(results, /*is_rerun=*/true), "1 of 2 failing tests now pass.\n");
}

TEST(ReportLayoutTest, TheWholeReportHasEveryLine) {
  const std::string text = sim::WholeReportText(LongReport(std::string(5000, 'x')));
  EXPECT_EQ(std::ranges::count(text, '\n'), 8 * 31 + 5);
  EXPECT_THAT(text, HasSubstr(std::string(5000, 'x')));
}

TEST(ReportLayoutTest, AnEventKeepsItsSourceLine) {
  EXPECT_EQ(sim::ShortReportText({{Part::kCode, "code", {"one", " a.cc:1", "two", " b.cc:2"}}}, 4),
            "  code:\n    one\n     a.cc:1 (2 more lines)\n");
}

TEST(ReportLayoutTest, ALogKeepsItsEnd) {
  EXPECT_EQ(sim::ShortReportText({{Part::kCausalChain, "story", {"a", "b", "c", "d"}}}, 3),
            "  story:\n    c\n    d\n");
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
}  // namespace runner
