// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/kill_matrix.h"

#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "grading/known_bugs/kill_matrix_report.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// The seed at which a test fails, with the verdict and the cost.
struct Failing {
  uint64_t seed = 0;
  Verdict verdict = Verdict::kSafety;
  double cpu_ms = 100;
  std::string rule = "raft.one-leader";
};
using Failures = std::map<std::string, Failing>;

MutantPlan SamplePlan() {
  MutantPlan plan;
  for (const char* test : {"Raft2A.A", "Raft2A.B", "Raft2B.C"}) {
    Test& added = plan.tests.emplace_back();
    added.name = test;
    added.stage = added.name.substr(4, 2);
  }
  return plan;
}

Mutant Bug(int hard, const std::string& stage = "2A") {
  return {.name = "E1_bug",
          .number = "E1",
          .title = "a <bug>",
          .rule = "a rule",
          .kind = "safety",
          .hard = hard,
          .stage = stage,
          .killed_by = "a test",
          .reported_as = {"raft.one-vote", "raft.one-leader"}};
}

// Continues `result` with the runs that are still wanted. A run costs 100 ms unless it fails.
void RunOn(const MutantPlan& plan, const Mutant& mutant, const Failures& failures,
           MutantResult* result) {
  for (const MutantRun& run : AllRuns(plan)) {
    if (!IsWanted(plan, mutant, *result, run)) continue;
    const std::string test = plan.tests[run.test].name;
    Run done;
    done.test = test;
    done.seed = run.seed;
    done.cpu_ms = 100;
    const auto failing = failures.find(test);
    if (failing != failures.end() && failing->second.seed == run.seed) {
      done.verdict = failing->second.verdict;
      done.message = "there are two leaders";
      done.rule.id = failing->second.rule;
      done.cpu_ms = failing->second.cpu_ms;
    }
    Record(mutant, done, &result->tests[run.test]);
  }
}

MutantResult RunAll(const MutantPlan& plan, const Mutant& mutant, const Failures& failures) {
  MutantResult result = NothingYet(plan, mutant);
  RunOn(plan, mutant, failures, &result);
  return result;
}

std::vector<uint64_t> SeedsOf(const MutantResult& result) {
  std::vector<uint64_t> seeds;
  for (const MutantTest& test : result.tests) seeds.push_back(test.seeds());
  return seeds;
}

TEST(KillMatrixTest, EveryTestRunsToItsKillOrTwentySeeds) {
  const Mutant bug = Bug(1);
  const MutantResult result = RunAll(SamplePlan(), bug, {{"Raft2A.B", {1}}, {"Raft2B.C", {7}}});
  EXPECT_THAT(SeedsOf(result), ElementsAre(20, 1, 7));
  EXPECT_EQ(FateOf(bug, result), Fate::kKilled);
}

TEST(KillMatrixTest, WhatNothingKillsRunsToTheEnd) {
  const MutantResult result = RunAll(SamplePlan(), Bug(1), {});
  EXPECT_THAT(SeedsOf(result), ElementsAre(100, 100, 100));
  EXPECT_EQ(FateOf(Bug(1), result), Fate::kSurvived);
  EXPECT_EQ(FateOf(Bug(3), result), Fate::kSurvived);
}

TEST(KillMatrixTest, ALateKillIsNoKill) {
  EXPECT_EQ(FateOf(Bug(1), RunAll(SamplePlan(), Bug(1), {{"Raft2A.B", {2}}})), Fate::kLate);
  EXPECT_EQ(FateOf(Bug(2), RunAll(SamplePlan(), Bug(2), {{"Raft2A.B", {20}}})), Fate::kKilled);
  EXPECT_EQ(FateOf(Bug(2), RunAll(SamplePlan(), Bug(2), {{"Raft2A.B", {21}}})), Fate::kLate);
  EXPECT_EQ(FateOf(Bug(3), RunAll(SamplePlan(), Bug(3), {{"Raft2A.B", {100}}})), Fate::kKilled);
}

TEST(KillMatrixTest, TheTestsOfItsStageMustKillIt) {
  const Failures others = {{"Raft2B.C", {1}}};
  EXPECT_EQ(FateOf(Bug(1), RunAll(SamplePlan(), Bug(1), others)), Fate::kElsewhere);
  EXPECT_THAT(SeedsOf(RunAll(SamplePlan(), Bug(2), others)), ElementsAre(20, 20, 1));
  // The tests of the mutant's stage get all the seeds that they may need.
  const MutantResult result = RunAll(SamplePlan(), Bug(3), {{"Raft2B.C", {1}}, {"Raft2A.A", {50}}});
  EXPECT_THAT(SeedsOf(result), ElementsAre(50, 20, 1));
  EXPECT_EQ(FateOf(Bug(3), result), Fate::kKilled);
}

TEST(KillMatrixTest, FewerSeedsThanNeededLeaveItOpen) {
  MutantPlan plan = SamplePlan();
  plan.seeds = 19;
  EXPECT_EQ(FateOf(Bug(2), RunAll(plan, Bug(2), {})), Fate::kOpen);
  EXPECT_EQ(FateOf(Bug(1), RunAll(plan, Bug(1), {})), Fate::kSurvived);
  EXPECT_EQ(FateOf(Bug(2), NothingYet(plan, Bug(2))), Fate::kOpen);
  EXPECT_TRUE(IsBad(Fate::kOpen));
}

TEST(KillMatrixTest, QuickStopsAtTheFirstKill) {
  MutantPlan plan = SamplePlan();
  plan.quick = true;
  EXPECT_THAT(SeedsOf(RunAll(plan, Bug(1), {})), ElementsAre(1, 1, 0));
  EXPECT_THAT(SeedsOf(RunAll(plan, Bug(1), {{"Raft2A.A", {1}}})), ElementsAre(1, 0, 0));
  EXPECT_THAT(SeedsOf(RunAll(plan, Bug(3), {})), ElementsAre(100, 100, 0));
  EXPECT_EQ(FateOf(Bug(1), RunAll(plan, Bug(1), {})), Fate::kSurvived);
  const Mutant control{.name = "odd", .control = true};
  EXPECT_THAT(SeedsOf(RunAll(plan, control, {})), ElementsAre(3, 3, 3));
  EXPECT_EQ(FateOf(Bug(3), RunAll(plan, Bug(3), {})), Fate::kSurvived);
}

TEST(KillMatrixTest, AWitnessMustBeOfTheStageAndInTime) {
  MutantPlan plan = SamplePlan();
  const auto runs = [&plan](const Witness& witness) {
    Mutant bug = Bug(2);
    bug.witness = witness;
    return !NothingYet(plan, bug).witness.test.empty();
  };
  EXPECT_FALSE(runs({"Raft2A.B", 20}));
  plan.quick = true;
  EXPECT_TRUE(runs({"Raft2A.B", 20}));
  EXPECT_FALSE(runs({"Raft2A.B", 21}));
  EXPECT_FALSE(runs({"Raft2B.C", 1}));
  EXPECT_FALSE(runs({"Raft2A.Renamed", 1}));
}

TEST(KillMatrixTest, OnlyAKillInTimeIsANewWitness) {
  Mutant bug = Bug(2);
  const MutantResult result = RunAll(SamplePlan(), bug, {{"Raft2A.B", {3}}, {"Raft2B.C", {1}}});
  EXPECT_EQ(NewWitness(bug, result), (Witness{"Raft2A.B", 3}));
  EXPECT_EQ(NewWitness(bug, RunAll(SamplePlan(), bug, {{"Raft2A.B", {21}}})), std::nullopt);
  bug.witness = {"Raft2A.B", 3};
  EXPECT_EQ(NewWitness(bug, result), std::nullopt);
}

TEST(KillMatrixTest, ALongerRunGoesOnFromAShorterOne) {
  const Failures failures = {{"Raft2A.B", {3}}, {"Raft2B.C", {30}}};
  MutantPlan plan = SamplePlan();
  plan.quick = true;
  MutantResult result = RunAll(plan, Bug(1), failures);
  for (const uint64_t seeds : {1, 2, 4, 17, 100}) {
    plan = SamplePlan();
    plan.seeds = seeds;
    RunOn(plan, Bug(1), failures, &result);
  }
  EXPECT_EQ(result, RunAll(SamplePlan(), Bug(1), failures));
}

TEST(KillMatrixTest, WhatHangsIsLetGoOnceItIsKilled) {
  const Failing hang{1, Verdict::kHang, 40'000};
  EXPECT_THAT(SeedsOf(RunAll(SamplePlan(), Bug(1), {{"Raft2A.A", hang}})), ElementsAre(1, 0, 0));
  // The runs go on if only tests of other stages have killed the mutant.
  EXPECT_THAT(SeedsOf(RunAll(SamplePlan(), Bug(1, "2B"), {{"Raft2A.A", hang}})),
              ElementsAre(1, 20, 20));
}

TEST(KillMatrixTest, TheCostOfAKillIsThatOfTheRoundsUntilThen) {
  // Seed 1 of A and B, seeds 2 to 5 of A, and seeds 2 to 4 of B.
  const MutantResult result = RunAll(SamplePlan(), Bug(3), {{"Raft2A.B", {4}}, {"Raft2A.A", {6}}});
  const auto kill = FirstKill(result, "2A");
  ASSERT_TRUE(kill.has_value());
  EXPECT_EQ(kill->test->test, "Raft2A.B");
  EXPECT_NEAR(kill->cpu_seconds, 0.9, 1e-9);
  EXPECT_FALSE(FirstKill(result, "2B").has_value());
}

TEST(KillMatrixTest, WhatIsUncertainIsNeitherKillNorPass) {
  const Failures uncertain = {{"Raft2A.A", {1, Verdict::kNondeterministic}},
                              {"Raft2A.B", {1, Verdict::kFrameworkFault}}};
  const MutantResult result = RunAll(SamplePlan(), Bug(1), uncertain);
  EXPECT_EQ(FateOf(Bug(1), result), Fate::kSurvived);
  EXPECT_THAT(result.tests[0].uncertain,
              ElementsAre("seed 1: nondeterministic: there are two leaders"));
  EXPECT_THAT(ZooSummary(SamplePlan(), {{Bug(1), result}}),
              HasSubstr("neither kill nor pass: Raft2A.B, seed 1: framework-fault"));
}

TEST(KillMatrixTest, AControlRunsTheTestsOfItsStages) {
  MutantPlan plan = SamplePlan();
  for (auto& test : plan.tests) test.program = "raft_tests";
  const Mutant control{.name = "odd", .folder = "raft", .control = true, .last_stage = "2A"};
  EXPECT_EQ(PlanFor(plan, control).tests.size(), 2u);
}

TEST(KillMatrixTest, AControlMustPass) {
  const Mutant control{.name = "odd", .control = true};
  EXPECT_EQ(FateOf(control, RunAll(SamplePlan(), control, {})), Fate::kKilled);
  for (const Verdict verdict : {Verdict::kLiveness, Verdict::kNondeterministic}) {
    EXPECT_EQ(FateOf(control, RunAll(SamplePlan(), control, {{"Raft2B.C", {9, verdict}}})),
              Fate::kFailed);
  }
  EXPECT_EQ(
      FateOf(control, RunAll(SamplePlan(), control, {{"Raft2B.C", {9, Verdict::kFrameworkFault}}})),
      Fate::kFault);
}

TEST(KillMatrixTest, AControlMustEarnAllPoints) {
  const Mutant control{.name = "odd", .control = true};
  const Failing skip{1, Verdict::kSkip};
  const Failures three = {{"Raft2A.A", skip}, {"Raft2A.B", skip}, {"Raft2B.C", skip}};
  MutantPlan plan = SamplePlan();
  plan.seeds = 1;
  EXPECT_EQ(FateOf(control, RunAll(plan, control, {{"Raft2A.A", skip}})), Fate::kSkips);
  EXPECT_TRUE(IsBad(Fate::kSkips));
  // Rare skips leave enough runs for a grade. The summary still lists them.
  plan.seeds = 5;
  const MutantResult rare = RunAll(plan, control, three);
  EXPECT_EQ(FateOf(control, rare), Fate::kKilled);
  EXPECT_THAT(ZooSummary(plan, {{control, rare}}), HasSubstr("odd: Raft2B.C, 1 of 5; seed 1: "));
}

TEST(KillMatrixTest, ADrawRunsMoreSeedsOnlyAfterASkip) {
  const Mutant draw{.name = "seeded", .control = true, .draw = 17};
  const MutantResult result = RunAll(SamplePlan(), draw, {{"Raft2A.A", {1, Verdict::kSkip}}});
  EXPECT_EQ(result.tests.front().seeds(), kUsualSeeds);
  EXPECT_EQ(result.tests.back().seeds(), 1);
  EXPECT_EQ(FateOf(draw, result), Fate::kKilled);
  const MutantResult failed = RunAll(SamplePlan(), draw, {{"Raft2A.A", {1, Verdict::kSafety}}});
  EXPECT_THAT(MutantLine({draw, failed}, 0), HasSubstr("Raft2A.A seed 17,"));
}

TEST(KillMatrixTest, AnyTestMayKillAGeneratedEdit) {
  Mutant edit = Bug(2);
  edit.kind = "generated";
  for (const char* test : {"Raft2A.A", "Raft2B.C"}) {
    EXPECT_EQ(FateOf(edit, RunAll(SamplePlan(), edit, {{test, {3, Verdict::kSafety}}})),
              Fate::kKilled);
  }
  EXPECT_EQ(FateOf(edit, RunAll(SamplePlan(), edit, {})), Fate::kSurvived);
  EXPECT_FALSE(IsBad(FateOf(edit, {.problem = "does not compile"})));
}

TEST(KillMatrixTest, WhatCannotBeBuiltIsBroken) {
  MutantResult result = NothingYet(SamplePlan(), Bug(2));
  result.problem = "does not apply";
  result.output = "Hunk #1 FAILED";
  EXPECT_EQ(FateOf(Bug(2), result), Fate::kBroken);
  EXPECT_TRUE(IsBad(Fate::kBroken));
  EXPECT_THAT(ZooSummary(SamplePlan(), {{Bug(2), result}}),
              HasSubstr("  it does not apply:\n    Hunk"));
}

TEST(KillMatrixTest, OnlyAListedRuleMayReportABug) {
  const Mutant bug = Bug(1);
  const Failing other{.seed = 1, .rule = "raft.election"};
  const MutantResult result = RunAll(SamplePlan(), bug, {{"Raft2A.A", other}, {"Raft2B.C", {1}}});
  EXPECT_EQ(FateOf(bug, result), Fate::kMisnamed) << "a test of another stage does not count";
  EXPECT_TRUE(IsBad(Fate::kMisnamed));
  EXPECT_THAT(ZooSummary(SamplePlan(), {{bug, result}}), HasSubstr("names raft.election, but"));
  EXPECT_EQ(NewRule(bug, result), std::nullopt);

  MutantResult both = RunAll(SamplePlan(), bug, {{"Raft2A.A", other}, {"Raft2A.B", {1}}});
  EXPECT_EQ(FateOf(bug, both), Fate::kKilled);
  both.witness = both.tests[0];
  EXPECT_EQ(FateOf(bug, both), Fate::kMisnamed);
  EXPECT_EQ(NamesTheRule(bug, NothingYet(SamplePlan(), bug)), std::nullopt);
}

TEST(KillMatrixTest, AnIdAcceptsOnlyItsOwnRuleAndItsNarrowerCases) {
  const auto fate = [](const std::string& listed, const std::string& reported) {
    Mutant bug = Bug(1);
    bug.reported_as = {listed};
    return FateOf(bug, RunAll(SamplePlan(), bug, {{"Raft2A.A", {.seed = 1, .rule = reported}}}));
  };
  EXPECT_EQ(fate("raft.agreement", "raft.agreement"), Fate::kKilled);
  EXPECT_EQ(fate("raft.agreement", "raft.agreement.alone"), Fate::kKilled);
  EXPECT_EQ(fate("raft.agreement.alone", "raft.agreement.alone"), Fate::kKilled);
  EXPECT_EQ(fate("raft.agreement.alone", "raft.agreement"), Fate::kMisnamed);
  EXPECT_EQ(fate("raft.election.alone", "raft.election.alone-with-pre-vote"), Fate::kMisnamed);
  EXPECT_EQ(fate("raft.election", "raft.election-rpcs"), Fate::kMisnamed);
  EXPECT_EQ(fate("raft.timer-reset", "raft.heartbeat-rate"), Fate::kMisnamed);
}

TEST(KillMatrixTest, AnyRuleMayReportABugWithoutIds) {
  Mutant bug = Bug(1);
  bug.reported_as.clear();
  const MutantResult result = RunAll(SamplePlan(), bug, {{"Raft2A.A", {1}}});
  EXPECT_EQ(FateOf(bug, result), Fate::kKilled);
  EXPECT_EQ(NewRule(bug, result), "raft.one-leader");
  EXPECT_EQ(NewRule(bug, RunAll(SamplePlan(), bug, {{"Raft2A.A", {.seed = 1, .rule = ""}}})),
            std::nullopt);
}

TEST(KillMatrixTest, AloneIsWhatAllOthersRanOnInVain) {
  const std::vector<ZooEntry> zoo = {
      {Bug(1), RunAll(SamplePlan(), Bug(1), {{"Raft2A.A", {1}}})},
      {Bug(1), RunAll(SamplePlan(), Bug(1), {{"Raft2A.A", {1}}, {"Raft2A.B", {1}}})},
      // B and C did not run.
      {Bug(1), RunAll(SamplePlan(), Bug(1), {{"Raft2A.A", {1, Verdict::kHang, 40'000}}})}};
  const auto worths = WorthOfTests(SamplePlan().tests, zoo);
  EXPECT_EQ(worths[0].kills, 3);
  EXPECT_THAT(worths[0].alone, ElementsAre("E1_bug"));
  EXPECT_EQ(worths[1].kills, 1);
  EXPECT_THAT(worths[1].alone, IsEmpty());
  const std::string text = ZooSummary(SamplePlan(), zoo);
  EXPECT_THAT(text, HasSubstr("Raft2A.B      1      0  kills nothing alone"));
  EXPECT_THAT(text, HasSubstr("3 known bugs: 3 killed."));
  EXPECT_THAT(text, HasSubstr("names a listed rule for 3 of 3 (100%)"));
  EXPECT_THAT(text, HasSubstr("including 40 s in runs that hung"));
}

TEST(KillMatrixTest, AResultIsReadBackAsItWasWritten) {
  MutantResult result = RunAll(SamplePlan(), Bug(1), {{"Raft2A.A", {1}}});
  result.digest = "abc";
  const auto read = MutantFromJson(MutantJson(result));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(*read, result);
  EXPECT_FALSE(MutantFromJson("{}").ok());
  EXPECT_THAT(KillMatrixJson(SamplePlan().tests, {{Bug(1), result}}),
              HasSubstr("\"fate\": \"killed\""));
}

TEST(KillMatrixTest, ThePageIsEscaped) {
  const MutantResult result = RunAll(SamplePlan(), Bug(1), {{"Raft2A.A", {1}}});
  const std::string page = KillMatrixHtml(SamplePlan(), {{Bug(1), result}}, "quick & <dirty>");
  EXPECT_THAT(page, HasSubstr("a &lt;bug&gt;"));
  EXPECT_THAT(page, Not(HasSubstr("<bug>")));
  EXPECT_THAT(page, Not(HasSubstr("<dirty>")));
}

}  // namespace
}  // namespace grading
