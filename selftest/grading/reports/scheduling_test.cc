// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests how a class shares its jobs and its time. The runs come from fake_tests.

#include <algorithm>
#include <cstdlib>
#include <numeric>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "absl/time/clock.h"
#include "grading/grade_class.h"
#include "grading/rounds.h"

namespace grading {
namespace {

TEST(SharesOfJobs, AllJobsStayInUseUntilTheLastSubmission) {
  for (int jobs = 1; jobs <= 64; ++jobs) {
    for (int submissions = 1; submissions <= jobs; ++submissions) {
      for (std::vector<int> shares(submissions, 1); !shares.empty();) {
        shares = GrowShares(shares, jobs);
        ASSERT_EQ(std::reduce(shares.begin(), shares.end()), jobs);
        ASSERT_LE(std::ranges::max(shares) - std::ranges::min(shares), 1);
        shares.erase(shares.begin() + jobs % std::ssize(shares));
      }
    }
  }
}

TEST(ProgressOfAClass, NeverFallsAndIgnoresKeptResultsInItsEstimate) {
  const absl::Time start = absl::UnixEpoch();
  const absl::Time now = start + absl::Minutes(3);
  ClassProgress progress(start);
  progress.Expect(10);
  progress.Finish("ada", /*has_run=*/false);
  progress.Advance("bob", 0);
  EXPECT_EQ(progress.Line(now), "1 of 10 graded; bob starting");
  progress.Finish("bob", /*has_run=*/true);
  progress.Advance("eve", 0.5);
  progress.Advance("eve", 0.1);
  EXPECT_EQ(progress.Line(now), "2 of 10 graded, about 15 min left; eve 50%");
}

TEST(SeedPlan, AStageThatLosesATestGetsAllSeeds) {
  const std::vector<grading::Test> listed = {{.name = "Raft2A.X", .stage = "2A", .points = 1},
                                             {.name = "Raft2A.Y", .stage = "2A", .points = 1},
                                             {.name = "Raft2B.X", .stage = "2B", .points = 1}};
  std::vector<grading::Test> without_points = listed;
  without_points[1].points = 0;
  for (const auto& of_course : {std::vector{listed[0], listed[2]}, without_points}) {
    SeedPlan plan = {{"Raft2A.X", 3}, {"Raft2A.Y", 3}, {"Raft2B.X", 3}};
    WidenForLostTests(listed, of_course, &plan);
    EXPECT_EQ(plan, (SeedPlan{{"Raft2B.X", 3}}));
  }
}

class FakeGrading : public testing::Test {
 protected:
  FakeGrading() { campaign_.launches["fake"] = {.path = FAKE_TESTS}; }

  // Grades one test with ten seeds, when this multiple of the budget is `used` already.
  TestResult GradeAfter(double used) {
    const std::vector<uint64_t> seeds = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};
    Campaign campaign = campaign_;
    campaign.tests = {{.name = "Raft2A.X", .stage = "2A", .program = "fake"}};
    const absl::Duration length = absl::Hours(1000);
    Rounds rounds(campaign, {{"2A", seeds}}, {length, absl::Now() - used * length}, site_,
                  [](int, int) {});
    EXPECT_TRUE(rounds.Run().ok());
    return rounds.TakeResults().at(0);
  }

  const Site site_;
  Campaign campaign_ = {.strategy = "mix"};
};

TEST_F(FakeGrading, TimeBeforeTheRunsCountsAgainstTheBudget) {
  EXPECT_EQ(GradeAfter(0.9).runs.size(), 10);
  EXPECT_EQ(GradeAfter(1.1).runs.size(), 5);
  const TestResult late = GradeAfter(1.4);
  EXPECT_TRUE(late.runs.empty());
  EXPECT_EQ(late.missing, 5);
  EXPECT_EQ(late.lost, 0);
}

TEST_F(FakeGrading, EachTestIsWatchedOnceLocallyAndAtTheGrader) {
  using Seeds = std::vector<uint64_t>;
  Seeds watched;
  campaign_.on_answer = [&](const Job& job, const auto&) {
    EXPECT_TRUE(job.race_is_rule);
    if (job.finds_races) watched.push_back(job.seed);
  };
  GradeAfter(0);
  EXPECT_EQ(watched, Seeds{2});

  campaign_.tests = {{.name = "Raft2A.X", .stage = "2A", .program = "fake"}};
  campaign_.prints_table = false;
  const std::pair<Seeds, uint64_t> cases[] = {
      {{1}, 1}, {{1, 2, 3, 4, 5, 6, 7, 8}, 2}, {{11, 12, 13, 14, 15, 16, 17}, 12}, {{2, 5}, 2}};
  for (const auto& [seeds, expected] : cases) {
    watched.clear();
    campaign_.seeds = seeds;
    RunCampaign(campaign_, site_);
    EXPECT_EQ(watched, Seeds{expected});
  }
}

TEST_F(FakeGrading, TheSeedPlanGivesTheSameRunsLocallyAndAtTheGrader) {
  setenv("FAKE_RULES", "Raft2A.Fails:4:safety;Raft2A.Passes:6:safety;Raft2A.Skips:1:skip", 1);
  campaign_.seed_plan = {{"Raft2A.Passes", 5}, {"Raft2A.Fails", 4}, {"Raft2A.Skips", 3}};
  for (const char* name : {"Raft2A.Passes", "Raft2A.Fails", "Raft2A.Skips", "Raft2A.OfACourse"})
    campaign_.tests.push_back({.name = name, .stage = "2A", .program = "fake"});
  campaign_.seeds = *ParseSeedsOrPlan(kPlannedSeeds);
  campaign_.prints_table = false;
  Rounds rounds(campaign_, {{"2A", campaign_.seeds}}, {}, site_, [](int, int) {});
  ASSERT_TRUE(rounds.Run().ok());
  for (const auto& results : {rounds.TakeResults(), RunCampaign(campaign_, site_).tests}) {
    std::vector<size_t> runs;
    for (const TestResult& result : results) {
      runs.push_back(result.runs.size());
      EXPECT_EQ(result.missing + result.lost, 0);
    }
    EXPECT_EQ(runs, (std::vector<size_t>{5, 20, 20, 20}));
  }
  unsetenv("FAKE_RULES");
}

TEST_F(FakeGrading, ASlowStageRunsLastAndAloneLosesSeeds) {
  setenv("FAKE_SLOW", "Raft2A.Slow", 1);
  const std::vector<uint64_t> seeds = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};
  std::vector<std::string> order;
  campaign_.on_answer = [&](const Job& job, const auto&) { order.push_back(job.test); };
  campaign_.tests = {{.name = "Raft2A.Slow", .stage = "2A", .program = "fake"},
                     {.name = "Raft2B.X", .stage = "2B", .program = "fake"}};
  const absl::Duration length = absl::Hours(1000);
  Rounds rounds(campaign_, {{"2A", seeds}, {"2B", seeds}}, {length, absl::Now() - 1.1 * length},
                site_, [](int, int) {});
  ASSERT_TRUE(rounds.Run().ok());
  const std::vector<TestResult> results = rounds.TakeResults();
  EXPECT_EQ(results.at(0).lost, 5);
  EXPECT_EQ(results.at(1).lost, 0);
  EXPECT_EQ(std::count(order.begin(), order.begin() + 6, "Raft2B.X"), 5);
}

}  // namespace
}  // namespace grading
