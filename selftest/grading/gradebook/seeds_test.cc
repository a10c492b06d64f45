// Part of Raftlab, under the MIT License (see LICENSE).
//
// Students learn a seed only when nobody can use it any more. The fixture's day is 2027-02-01.

#include "grading/reports/stored_sections.h"
#include "selftest/grading/gradebook/fixture.h"
#include "selftest/grading/student_channels.h"

namespace grading {
namespace {

class SecretSeedsTest : public SemesterFixture {
 protected:
  SecretSeedsTest() {
    Write("roster.csv", "login\nada\nbob\n");
    FailWithLargeSeeds("2A");
  }

  // Each stage gets the same seeds, which begin with kDigits.
  void FailWithLargeSeeds(const std::string& stage) {
    constexpr uint64_t kBase = 8'867'816'627'171'000;
    Results& runs = HandIn("ada", stage, 0).runs;
    for (uint64_t& seed : runs.seeds) seed += kBase;
    ForEachRun(&runs, [](grading::Run& run) {
      run.seed += kBase;
      run.report = run.message = absl::StrCat("broken with seed ", run.seed);
    });
  }

  std::map<std::string, std::string> ChannelsWith(const std::string& rows) {
    Write("deadlines.csv", "2A,,2027-01-30\n" + rows);
    const Semester semester = CountOnly();
    return ChannelsOf(semester.grades, semester.secret_seeds);
  }

  bool ShowsSeeds(const std::string& rows) {
    return ChannelsWith(rows).at("html").find(kDigits) != std::string::npos;
  }

  static constexpr char kDigits[] = "88678166";
};

TEST_F(SecretSeedsTest, NoChannelHasASeedDuringAnExtension) {
  for (const auto& [channel, text] : ChannelsWith("2A,bob,2027-02-10 12:00\n")) {
    EXPECT_THAT(text, testing::Not(testing::ContainsRegex("88678166|10000000000"))) << channel;
    if (channel == "classroom50") continue;  // it has no replay commands
    EXPECT_THAT(text, testing::HasSubstr("has passed (2027-02-10 12:00)")) << channel;
  }
}

TEST_F(SecretSeedsTest, AWriterThatGetsNoDeadlinesShowsNoSeed) {
  ASSERT_TRUE(ShowsSeeds(""));
  for (const auto& [channel, text] : ChannelsOf(CountOnly().grades))
    EXPECT_THAT(text, testing::Not(testing::HasSubstr(kDigits))) << channel;
}

TEST_F(SecretSeedsTest, TheSeedsAppearAfterTheLastChance) {
  EXPECT_TRUE(ShowsSeeds(""));
  EXPECT_TRUE(ShowsSeeds("2A,bob,2027-01-31 12:00\n"));
  EXPECT_TRUE(ShowsSeeds("2B,,2027-03-01\n"));
  EXPECT_TRUE(ShowsSeeds("free days,,3\nlast day 2A,,2027-01-31 12:00\n"));
  EXPECT_FALSE(ShowsSeeds("free days,,3\n"));
  EXPECT_FALSE(ShowsSeeds("grace minutes,,3000\n"));
  EXPECT_FALSE(ShowsSeeds("last day 2A,,2027-02-05\n"));
}

TEST_F(SecretSeedsTest, AnExtensionCountsBeforeItsStudentIsKnown) {
  EXPECT_FALSE(ShowsSeeds("2A,cy,2027-02-10\n"));
}

TEST_F(SecretSeedsTest, ASharedSeedWaitsForTheLaterStage) {
  FailWithLargeSeeds("2B");
  EXPECT_FALSE(ShowsSeeds("2B,,2027-03-01\n"));
}

}  // namespace
}  // namespace grading
