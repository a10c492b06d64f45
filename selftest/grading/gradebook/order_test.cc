// Part of Raftlab, under the MIT License (see LICENSE).
//
// Made-up terms on each platform and with git, graded in different orders. The downloads and tables
// are real files. The runs of the tests and the commits are made up.

#include <array>
#include <map>
#include <random>

#include "grading/reports/review.h"
#include "grading/submissions/downloads.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

enum class Source { kCanvas, kMoodle, kGradescope, kFolders, kGit };

constexpr int64_t kDay = int64_t{24} * 60 * 60;
constexpr int64_t kDue = 1'790'899'199;  // 2026-10-01 23:59:59 UTC

struct Upload {
  int64_t time = 0;
  int number = 0;
  std::string files;  // the student's place, '.', a version, '.', and its points

  int points() const { return std::stoi(files.substr(files.rfind('.') + 1)); }
};

// By a student's address: the points, the files that count, and whether a look is needed.
using Outcome = std::map<std::string, std::tuple<double, std::string, bool>>;

class OrderTest : public SemesterFixture, public testing::WithParamInterface<Source> {
 protected:
  // The names are similar, and two are the same.
  static constexpr std::array kNames = {"Wei Li", "Li Wei", "Wei Li", "Wei Lin", "Ada"};
  static constexpr std::array kLogins = {"li", "wei-li", "li2", "l-i", "a-li"};
  // The grader downloads on these days after the deadline.
  static constexpr std::array kDownloads = {-3, 0, 1, 3, 12};

  size_t Draw(size_t count) { return random_() % count; }
  static std::string Address(size_t student) { return absl::StrCat("s", student, "@example.edu"); }

  void MakeSemester(unsigned seed) {
    random_.seed(seed);
    catalog_.tests = SomeTests();
    std::filesystem::remove_all(folder_);
    std::string roster = "Student,ID,SIS Login ID,Email\n";
    for (size_t i = 0; i < kNames.size(); ++i) {
      absl::StrAppend(&roster, kNames[i], ",", 4000 + i, ",", kLogins[i], ",", Address(i), "\n");
      uploads_[i].clear();
      int64_t time = kDue + 1 - 5 * kDay;
      for (int version = 0; version < 6; ++version) {
        time += 60 * static_cast<int64_t>(1 + Draw(size_t{3} * 24 * 60));
        std::string files = absl::StrCat(i, ".", version, ".", std::array{0, 40, 60, 100}[Draw(4)]);
        if (version > 0 && Draw(4) == 0) files = uploads_[i][Draw(uploads_[i].size())].files;
        uploads_[i].push_back({time, 9000 + 10 * version + static_cast<int>(i), files});
      }
    }
    Write("roster.csv", roster);
    free_days_ = static_cast<int>(Draw(3));
    Write("deadlines.csv",
          absl::StrCat("what,submission,value\n2A,,2026-10-01\npercent a day,,10\n", "free days,,",
                       free_days_, "\n"));
    for (const int day : kDownloads) WriteDownload(day);
  }

  std::vector<Upload> UploadsUntil(size_t student, int day) const {
    std::vector<Upload> uploads = uploads_[student];
    std::erase_if(uploads, [&](const Upload& it) { return it.time > kDue + day * kDay; });
    return uploads;
  }

  void WriteDownload(int day) {
    std::string worksheet = "Identifier,Full name,Email address,Last modified (submission)\n";
    std::string metadata;
    for (size_t i = 0; i < kNames.size(); ++i) {
      const std::vector<Upload> uploads = UploadsUntil(i, day);
      if (uploads.empty()) continue;
      const Upload& last = uploads.back();
      const std::map<Source, std::string> entries = {
          {Source::kCanvas, absl::StrCat(KeyOf(kNames[i]), last.time > kDue ? "_LATE_" : "_",
                                         4000 + i, "_", last.number, "_")},
          {Source::kMoodle, absl::StrCat(kNames[i], "_", 500 + i, "_assignsubmission_file/")},
          {Source::kGradescope, absl::StrCat("submission_", last.number, "/")},
          {Source::kFolders, absl::StrCat(kLogins[i], "/")},
          {Source::kGit, absl::StrCat("cs-lab-2-", kLogins[i], "/")}};
      Write(absl::StrCat(day, "/", entries.at(GetParam()), "raft.cc"),
            absl::StrCat(i, " ", last.files));
      absl::StrAppend(&worksheet, "Participant ", 500 + i, ",", kNames[i], ",", Address(i), ",",
                      TimeText(last.time), "\n");
      absl::StrAppend(&metadata, "submission_", last.number,
                      ":\n  :submitters:\n  - :name: ", kNames[i], "\n    :email: ", Address(i),
                      "\n  :created_at: ", TimeText(last.time), "\n");
    }
    if (metadata.empty()) return;
    if (GetParam() == Source::kMoodle) Write(absl::StrCat(day, "/worksheet.csv"), worksheet);
    if (GetParam() == Source::kGradescope)
      Write(absl::StrCat(day, "/", "submission_metadata.yml"), metadata);
  }

  // The wrong judge fails a test of the versions with an even number, whatever their work.
  int PointsOfFiles(const std::string& files) const {
    const int points = Upload{.files = files}.points();
    const bool is_hit = judge_ == "wrong" && (files[2] - '0') % 2 == 0;
    return is_hit && points >= 60 ? points - 60 : points;
  }

  // As `./lab grade grades/received` does.
  void RegradeStored() {
    Count();
    for (size_t i = 0; i < store_.results.size(); ++i) {
      Regrade(i, judge_, PointsOfFiles(store_.results[i].digest));
    }
  }

  // Changes the weight of a test, or drops one.
  void ChangeTheCourse() {
    catalog_.tests[0].points = std::array{10, 40, 90}[Draw(3)];
    if (Draw(3) == 0) catalog_.tests.erase(catalog_.tests.begin() + static_cast<int>(Draw(2)));
  }

  // What the tests give now for the files that count, by a student's address.
  std::map<std::string, std::string> PointsOfTests() {
    std::map<std::string, std::string> points;
    for (const Grade& grade : Class().grades) {
      if (grade.origins.empty()) continue;
      points[grade.student.email] = Number(BasisOf(grade.sheet.stages[0]).points);
    }
    return points;
  }

  // Stores a result as grade_one.cc does.
  void Keep(const SubmissionPath& from, const std::string& files, const ChosenCommit& git) {
    StoredResult result = HandIn(from.name, "2A", PointsOfFiles(files));
    store_.results.pop_back();
    result.owners = from.owners;
    result.has_namesake = from.has_namesake;
    result.digest = files;
    result.judge = judge_;
    result.receipts = {ReceiptOf(from, git, {result.score.stage})};
    std::erase_if(store_.results, [&](const StoredResult& old) {
      const bool is_same = old.submission == from.name && old.digest == files;
      if (is_same) KeepReceipts(old, &result);
      return is_same;
    });
    store_.results.push_back(std::move(result));
  }

  // `commit` is empty for the last one.
  void KeepCommit(const SubmissionPath& from, const std::vector<Upload>& uploads,
                  const std::string& commit) {
    std::vector<Commit> history;
    for (const Upload& it : uploads) {
      history.push_back({absl::StrCat(it.number), it.time, it.number});
      const bool is_last = &it == &uploads.back();
      if (commit.empty() ? !is_last : commit != history.back().id) continue;
      Keep(from, it.files,
           {.time = it.time,
            .number = it.number,
            .commit = history.back().id,
            .ref = "HEAD",
            .history = is_last ? history : std::vector<Commit>()});
    }
  }

  void GradeDownload(int day) {
    Count();  // a command begins so
    const auto found = FindSubmissions(folder_ / absl::StrCat(day), {"raft/raft.cc"});
    if (!found.ok()) return;  // nobody has handed in yet
    std::map<std::string, std::pair<SubmissionPath, std::vector<Upload>>> repositories;
    for (const SubmissionPath& one : found->submissions) {
      size_t student = 0;
      std::string files;
      std::ifstream(one.loose.empty() ? one.path + "/raft.cc" : one.loose[0].path) >> student >>
          files;
      if (GetParam() != Source::kGit) {
        Keep(one, files, {});
        continue;
      }
      repositories[one.name] = {one, UploadsUntil(student, day)};
      KeepCommit(one, UploadsUntil(student, day), "");
    }
    std::set<NeededCommit> tried;
    for (size_t before = 1; before != tried.size();) {
      before = tried.size();
      for (const NeededCommit& it : CountOnly().commits) {
        if (!repositories.contains(it.submission) || !tried.insert(it).second) continue;
        const auto& [from, uploads] = repositories.at(it.submission);
        KeepCommit(from, uploads, it.commit);
      }
    }
  }

  Outcome GradeAll(const std::vector<int>& days) {
    store_ = {};
    for (const int day : days) GradeDownload(day);
    return Now();
  }

  Outcome Now() {
    Outcome outcome;
    for (const Grade& grade : Class().grades) {
      if (grade.origins.empty()) continue;
      const auto row =
          std::tuple(grade.sheet.stages[0].points, grade.origins[0].files, NeedsReview(grade));
      EXPECT_TRUE(outcome.emplace(grade.student.email, row).second) << grade.submission;
    }
    return outcome;
  }

  // The points of the last punctual commit, or of a better one that was the last of a late day.
  double PointsOfRepository(size_t student) const {
    double best = 0;
    for (int day = 0; day <= kDownloads.back(); ++day) {
      const std::vector<Upload> uploads = UploadsUntil(student, day);
      const int percent = 100 - 10 * std::max(0, day - free_days_);
      if (!uploads.empty()) best = std::max(best, uploads.back().points() * percent / 100.0);
    }
    return best;
  }

  const std::vector<int> weekly_ = {kDownloads.begin(), kDownloads.end()};
  std::mt19937 random_;
  std::array<std::vector<Upload>, kNames.size()> uploads_;
  int free_days_ = 0;
  std::string judge_ = "right";
};

TEST_P(OrderTest, TheOrderOfGradingsDoesNotMatterAndNobodyGetsAnothersFiles) {
  for (unsigned seed = 1; seed <= 8 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    MakeSemester(seed);
    const Outcome weekly = GradeAll(weekly_);
    ASSERT_EQ(weekly.size(), kNames.size());
    for (size_t i = 0; i < kNames.size(); ++i) {
      const auto& [points, files, needs_a_look] = weekly.at(Address(i));
      EXPECT_THAT(files, testing::StartsWith(absl::StrCat(i, ".")));
      if (GetParam() != Source::kGit) continue;
      EXPECT_DOUBLE_EQ(points, PointsOfRepository(i));
      EXPECT_FALSE(needs_a_look);
    }
    EXPECT_EQ(GradeAll({weekly_.rbegin(), weekly_.rend()}), weekly);
    std::vector<int> days = weekly_;
    days.push_back(days[Draw(days.size())]);
    for (size_t i = 1; i < days.size(); ++i) std::swap(days[i], days[Draw(i + 1)]);
    EXPECT_EQ(GradeAll(days), weekly);
    if (GetParam() == Source::kGit) {
      EXPECT_EQ(GradeAll({weekly_.back()}), weekly);
    }
  }
}

TEST_P(OrderTest, NothingAfterTheDeadlineLowersAPunctualGrade) {
  for (unsigned seed = 21; seed <= 28 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    MakeSemester(seed);
    const Outcome punctual = GradeAll({-3, 0});
    for (const int day : {1, 3, 12}) {
      GradeDownload(day);
      const Outcome now = Now();
      for (const auto& [student, before] : punctual) {
        EXPECT_GE(std::get<0>(now.at(student)), std::get<0>(before)) << student;
      }
    }
  }
}

TEST_P(OrderTest, ADecisionNeedsALookExactlyIfOtherFilesCount) {
  int reviews = 0, others = 0;
  for (unsigned seed = 41; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    MakeSemester(seed);
    const Outcome first = GradeAll({-3});
    std::string rows = "submission,stage,points\n";
    for (const auto& [student, before] : first) {
      absl::StrAppend(&rows, student, ",2A,", std::array{"ok", "+5", "-10%", "set 70"}[Draw(4)],
                      "\n");
    }
    Write("adjustments.csv", rows);
    for (const int day : {3, 0}) GradeDownload(day);
    for (const Grade& grade : Class().grades) {
      if (!first.contains(grade.student.email)) continue;
      const bool has_other_files =
          grade.origins[0].files != std::get<1>(first.at(grade.student.email));
      EXPECT_EQ(std::ranges::count(grade.findings, kOldDecision, &Finding::kind),
                has_other_files ? 1 : 0);
      EXPECT_TRUE(!has_other_files || NeedsReview(grade));
      ++(has_other_files ? reviews : others);
    }
  }
  EXPECT_GT(reviews, 5);
  EXPECT_GT(others, 5);
}

TEST_P(OrderTest, AWrongTestLeavesNoTraceWithoutALook) {
  int mended = 0;
  for (unsigned seed = 61; seed <= 65 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    MakeSemester(seed);
    judge_ = "right";
    const Outcome right = GradeAll(weekly_);
    judge_ = "wrong";
    GradeAll(weekly_);
    judge_ = "right";
    GradeDownload(weekly_.back());  // as if no stored files could be graded again
    for (const auto& [student, now] : Now()) {
      const bool is_right = std::get<0>(now) == std::get<0>(right.at(student));
      EXPECT_TRUE(is_right || std::get<2>(now)) << student;
      mended += is_right ? 0 : 1;
    }
    RegradeStored();
    EXPECT_EQ(Now(), right);
  }
  // A repository has all versions, so its download alone mends the grade.
  EXPECT_EQ(mended > 0, GetParam() != Source::kGit);
}

TEST_P(OrderTest, AChangeOfWeightsCountsAsIfItHadAlwaysHeld) {
  for (unsigned seed = 81; seed <= 84 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    MakeSemester(seed);
    GradeAll(weekly_);
    ChangeTheCourse();
    const Outcome changed = Now();
    for (const auto& [student, always] : GradeAll(weekly_)) {
      // Another commit may count now, which only a grading of the repository can show.
      const bool lacks_a_commit = GetParam() == Source::kGit && std::get<2>(changed.at(student));
      EXPECT_TRUE(lacks_a_commit || changed.at(student) == always) << student;
    }
  }
}

TEST_P(OrderTest, PointsByHandNeedALookIfTheTestsGiveOtherPoints) {
  int changed = 0;
  for (unsigned seed = 101; seed <= 106 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    MakeSemester(seed);
    judge_ = "wrong";
    GradeAll(weekly_);
    const auto before = PointsOfTests();
    std::string rows = "submission,stage,points\n,2A,+1\n";
    if (seed % 3 != 0) {
      rows = "submission,stage,points\n";
      for (const auto& [student, points] : before) {
        absl::StrAppend(&rows, student, ",2A,", std::array{"+5", "-5", "+10%", "set 70"}[Draw(4)],
                        "\n");
      }
    }
    Write("adjustments.csv", rows);
    Count();
    if (seed % 2 == 0) {
      ChangeTheCourse();
    } else {
      judge_ = "right";
      RegradeStored();
    }
    const Outcome now = Now();
    for (const auto& [student, points] : PointsOfTests()) {
      if (points == before.at(student)) continue;
      ++changed;
      EXPECT_TRUE(std::get<2>(now.at(student))) << student;
    }
  }
  EXPECT_GT(changed, 5);
}

INSTANTIATE_TEST_SUITE_P(Sources, OrderTest,
                         testing::Values(Source::kCanvas, Source::kMoodle, Source::kGradescope,
                                         Source::kFolders, Source::kGit));

}  // namespace
}  // namespace grading
