// Part of Raftlab, under the MIT License (see LICENSE).
//
// Made-up repositories with two stages, in which students do ordinary things in any combination.

#include <algorithm>
#include <array>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "grading/migrations/old_results.h"
#include "grading/reports/review.h"
#include "selftest/grading/gradebook/fixture.h"
#include "selftest/grading/student_channels.h"

namespace grading {
namespace {

class GitSemesterTest : public SemesterFixture {
 protected:
  static constexpr int64_t kHour = 3600;
  static constexpr int64_t kDueOf2A = 1'790'899'199;  // 2026-10-01 23:59:59 UTC

  struct Work {
    int of_2a = 0;
    int of_2b = 0;
    bool builds = true;
    bool is_ours = false;
  };

  void Begin(const std::string& rows) {
    Write("deadlines.csv",
          "what,submission,value\n2A,,2026-10-01\n2B,,2026-10-05\npercent a day,,10\n" + rows);
    store_ = {};
    history_.clear();
    works_.clear();
    Add(-100, {});
  }

  // `hours` count from the first deadline.
  Commit& Add(int64_t hours, const Work& work) {
    const int64_t number = std::ssize(history_) + 1;
    works_.push_back(work);
    return history_.emplace_back(Commit{absl::StrCat(number), kDueOf2A + hours * kHour, number});
  }

  void GradeCommit(const std::string& id, const std::string& stage) {
    const Commit& commit = history_[std::stoul(id) - 1];
    const Work& work = works_[std::stoul(id) - 1];
    std::erase_if(store_.results, [&](const StoredResult& it) { return it.digest == stage + id; });
    const int points = stage == "2A" ? work.of_2a : work.of_2b;
    StoredResult& result = HandIn("ada", stage, work.builds ? points : 0);
    result.build.ok = work.builds;
    result.digest = stage + id;
    result.receipts = {{.stages = {"2A", "2B"},
                        .assignment = "2B",
                        .time = commit.time,
                        .number = commit.number,
                        .commit = id,
                        .ref = "HEAD",
                        .history = &commit == &history_.back() ? history_ : std::vector<Commit>(),
                        .has_our_solution = work.is_ours && stage == "2A"}};
  }

  // As `./lab grade` does.
  Grade GradeRepository() {
    for (const char* stage : {"2A", "2B"}) GradeCommit(history_.back().id, stage);
    std::set<NeededCommit> tried;
    for (size_t before = 1; before != tried.size();) {
      before = tried.size();
      for (const NeededCommit& it : CountOnly().commits) {
        if (tried.insert(it).second) GradeCommit(it.commit, it.stage);
      }
    }
    return GradeOf("ada");
  }
  double Total() { return TotalPercent(GradeRepository()).value_or(-1); }
  std::string Row() {
    GradeRepository();
    return Rows()[0];
  }

  std::vector<Commit> history_;
  std::vector<Work> works_;
};

TEST_F(GitSemesterTest, NoOrdinaryStepLowersTheTotalAndOurSolutionEarnsNothing) {
  for (unsigned seed = 1; seed <= 40 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 draw(seed);
    Begin(absl::StrCat("free days,,", draw() % 4, "\n",
                       draw() % 2 ? "last day 2A,,2026-10-04\n" : ""));
    Work own;
    double total = 0;
    for (int64_t hours = -50; hours < 170; hours += 12 + static_cast<int64_t>(draw() % 30)) {
      const size_t step = draw() % 6;
      if (step == 0) own.of_2a = own.of_2a == 0 ? 40 : 60;
      if (step == 1) own.of_2b = own.of_2b == 0 ? 70 : 100;
      if (step == 2) {  // a partner commits on the skeleton, and pulls later
        history_.back().followed = kDueOf2A + (hours + 11) * kHour;
        Add(hours, {});
        Add(hours + 11, own);
      } else if (step == 3 && hours > 0) {
        Add(hours, {100, own.of_2b, true, /*is_ours=*/true});
      } else {
        Add(hours, {own.of_2a, own.of_2b, /*builds=*/step != 4});
      }
      const double before = std::exchange(total, Total());
      EXPECT_GE(total, before - 1e-9) << hours;
      EXPECT_LE(PointsOf("ada")[0], own.of_2a);
    }
    store_ = {};
    EXPECT_DOUBLE_EQ(Total(), total) << "one grading at the end of the term";
  }
}

TEST_F(GitSemesterTest, AFixOfAnOldStageLeavesTheFreeDaysToTheNextOne) {
  Begin("free days,,2\n");
  Add(-1, {60, 0});
  Add(40, {100, 0});
  Add(96 + 40, {100, 100});
  EXPECT_EQ(Row(), "ada 2A=80 2B=100");
  for (StoredResult& result : store_.results) {
    result.receipts[0].policy = ReceiptIn({.is_of_format_6 = true}).policy;
  }
  EXPECT_EQ(Rows()[0], "ada 2A=100 2B=80") << "a stored grade keeps its points";
}

TEST_F(GitSemesterTest, ARewrittenDateNeedsALook) {
  Begin("");
  Add(40, {100, 100}).authored = kDueOf2A - kHour;
  EXPECT_EQ(Row(), "ada 2A=80 2B=100 look");
  const std::string dates = "first made at " + TimeText(kDueOf2A - kHour) +
                            ". It was rewritten at " + TimeText(kDueOf2A + 40 * kHour);
  ExpectInEachChannel(Class(), dates);
}

TEST_F(GitSemesterTest, AStudentLearnsThatBetterWorkDoesNotCountButNotTheSuspicion) {
  Begin("");
  Add(-5, {60, 0});
  Add(5, {.of_2a = 100, .is_ours = true});
  GradeRepository();
  ExpectInEachChannel(Class(), "It does not count, and was referred to the staff");
  ExpectInNoChannel(Class(), "our solution");
}

TEST_F(GitSemesterTest, NothingCountsAfterTheLastDay) {
  Begin("last day 2A,,2026-10-02 12:00\n");
  Add(10, {60, 0});
  Add(14, {100, 100});
  EXPECT_EQ(Row(), "ada 2A=54 2B=100");
}

TEST_F(GitSemesterTest, TheZoneOfTheDeadlineCountsTheDays) {
  Begin("2A,ada,2026-10-24 23:59 Europe/Berlin\n");
  Add(0, {100, 0}).time = ParseTime("2026-10-25 23:30 Europe/Berlin")->first_second;
  EXPECT_EQ(LatenessOf(GradeRepository(), "2A"), "1 day late");
}

TEST_F(GitSemesterTest, RealTimeDecidesNoGradeWithoutALook) {
  HandInWithCrashes("ada", "2A", 60).runs.tests[1].runs[0].rule.id = "run.real-time";
  EXPECT_TRUE(NeedsReview(GradeOf("ada")));
}

TEST_F(GitSemesterTest, TeamsSurviveANewExportOfTheRoster) {
  HandIn("team", "2A", 100);
  Write("roster.csv", "Student,Email,submission\nAda,a@example.edu,team\nBob,b@example.edu,team\n");
  const std::vector<std::string> rows = Rows();
  store_.settings.roster = Class().roster;
  Write("roster.csv", "Student,Email\nAda,a@example.edu\nBob,b@example.edu\n");
  EXPECT_EQ(Rows(), rows);
}

}  // namespace
}  // namespace grading
