// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests the pool with fake_tests, which misbehaves on request.

#include "runner/pool.h"

#include <cstdlib>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "selftest/runner/folder_fixture.h"

namespace runner {
namespace {

using ::testing::HasSubstr;

class PoolTest : public FolderFixture {
 protected:
  void SetUp() override { setenv("FAKE_STATE", folder_.c_str(), 1); }
  void TearDown() override {
    for (const char* name : {"FAKE_RULES", "FAKE_STATE"}) unsetenv(name);
  }

  // Runs one test with the seeds 1 to `seeds`. `rules` is the value of FAKE_RULES.
  absl::Status Run(const std::string& rules, int seeds) {
    setenv("FAKE_RULES", rules.c_str(), 1);
    std::vector<Job> jobs;
    for (int seed = 1; seed <= seeds; ++seed) {
      jobs.push_back({.test = "Raft2A.X", .seed = static_cast<uint64_t>(seed), .strategy = "mix"});
    }
    options_.program = FAKE_TESTS;
    Pool pool(
        options_, jobs,
        [&](runner::Run run) {
          const uint64_t seed = run.seed;
          EXPECT_TRUE(runs_.emplace(seed, std::move(run)).second) << "twice: seed " << seed;
        },
        [] {});
    return pool.Run();
  }

  PoolOptions options_ = {.program = FAKE_TESTS, .jobs = 2};
  std::map<uint64_t, runner::Run> runs_;
};

TEST_F(PoolTest, RunsWhatIsWantedThen) {
  // Runs every job until the first failure, and then every hundredth.
  options_.jobs = 1;
  options_.wanted = [&](size_t job) { return !runs_.contains(7) || job % 100 == 0; };
  EXPECT_TRUE(Run("Raft2A.X:7:safety", 500).ok());
  EXPECT_EQ(runs_.size(), 7u + 4u);
  EXPECT_FALSE(runs_.contains(8));
  EXPECT_TRUE(runs_.contains(401));
}

TEST_F(PoolTest, UsesJobsThatBecomeFree) {
  // The first worker never answers its second job, so only a second worker can do the rest.
  options_.jobs_now = [&] { return runs_.empty() ? 1 : 2; };
  options_.most_worker_ends = 1;
  EXPECT_THAT(std::string(Run("*:2:mute;*:9:exit", 9).message()), HasSubstr("exit code 4"));
  EXPECT_EQ(runs_.size(), 7u);
}

TEST_F(PoolTest, ARaceHasOneTextInAllWorkers) {
  EXPECT_TRUE(Run("*:*:race", 2).ok());
  ASSERT_EQ(runs_[1].warnings.size(), 1u);
  EXPECT_EQ(runs_[1].warnings, runs_[2].warnings);
}

TEST_F(PoolTest, RunsAll) {
  EXPECT_TRUE(Run("Raft2A.X:7:safety", 500).ok());
  EXPECT_EQ(runs_.size(), 500u);
  EXPECT_EQ(runs_[7].verdict, Verdict::kSafety);
  EXPECT_EQ(runs_[8].verdict, Verdict::kPass);
  EXPECT_EQ(runs_[8].rpcs, 1008);
}

TEST_F(PoolTest, ARunThatKillsTheWorkerOnceIsRepeated) {
  EXPECT_TRUE(Run("*:5:die-once;*:19:fault-once", 20).ok());
  EXPECT_EQ(runs_.size(), 20u);
  EXPECT_EQ(runs_[5].verdict, Verdict::kPass);
  ASSERT_EQ(runs_[5].faults.size(), 1u);
  EXPECT_THAT(runs_[5].faults[0], HasSubstr("was killed by signal 9 (Killed)"));
  EXPECT_EQ(runs_[19].verdict, Verdict::kPass);
  EXPECT_EQ(runs_[19].faults.size(), 1u);
}

TEST_F(PoolTest, ARunThatAlwaysKillsTheWorkerIsAFaultAndTheOthersPass) {
  EXPECT_TRUE(Run("*:5:die", 20).ok());
  EXPECT_EQ(runs_.size(), 20u);
  for (const auto& [seed, run] : runs_) {
    EXPECT_EQ(run.verdict, seed == 5 ? Verdict::kFrameworkFault : Verdict::kPass) << seed;
  }
}

TEST_F(PoolTest, AWorkerThatBreaksTheProtocolIsReplaced) {
  EXPECT_TRUE(Run("*:5:junk", 10).ok());
  EXPECT_EQ(runs_[5].verdict, Verdict::kFrameworkFault);
  EXPECT_THAT(runs_[5].message,
              HasSubstr("a line that is not a result (it is not JSON, or only part of it): Hello"));
  EXPECT_EQ(runs_[10].verdict, Verdict::kPass);
}

TEST_F(PoolTest, AnUnknownVerdictBreaksTheProtocol) {
  EXPECT_TRUE(Run("*:1:excellent", 2).ok());
  EXPECT_THAT(runs_[1].message, HasSubstr("run.verdict is none of the known words"));
}

TEST_F(PoolTest, ASilentWorkerIsReplaced) {
  options_.silence = absl::Milliseconds(200);
  EXPECT_TRUE(Run("*:2:mute", 3).ok());
  EXPECT_THAT(runs_[2].message, HasSubstr("said nothing for 200ms"));
  EXPECT_EQ(runs_[3].verdict, Verdict::kPass);
}

TEST_F(PoolTest, GivesUpOnAWorkerThatNeverWorks) {
  const absl::Status status = Run("*:*:exit", 50);
  EXPECT_THAT(
      std::string(status.message()),
      HasSubstr("ended with exit code 4; after 10 such exits, the remaining runs are skipped."));
  EXPECT_LT(runs_.size(), 50u);
}

}  // namespace
}  // namespace runner
