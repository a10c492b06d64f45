// Part of Raftlab, under the MIT License (see LICENSE).
//
// Made-up semesters with any allowed order of stages, with assignments, teams, sections, excuses and
// missing work. ExpectedPoints() and ExpectedTotal() calculate their grades without Raftlab's code.

#include <map>
#include <optional>
#include <random>
#include <set>

#include "absl/strings/str_join.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/review.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace semester {
namespace {

constexpr int64_t kOneDay = int64_t{24} * 60 * 60;
constexpr int64_t kFirstDue = 1'790'899'199;  // 2026-10-01 23:59:59 UTC
constexpr size_t kStudents = 6;

struct Task {
  std::vector<std::string> stages;
  int64_t due = 0;
};

struct Work {
  int points = 0;
  int64_t time = 0;
};

struct Learner {
  bool is_in_late_section = false;    // whose deadlines are a day later
  std::map<std::string, Work> work;   // by stage
  std::map<std::string, Work> again;  // handed in once more, with the next assignment
  std::set<std::string> excused;
  std::set<std::string> docked;  // a row takes 10 points
};

class SemesterTest : public SemesterFixture {
 protected:
  size_t Draw(size_t count) { return random_() % count; }
  static std::string Address(size_t student) { return absl::StrCat("s", student, "@example.edu"); }

  // ---- The made-up facts. ----

  std::vector<std::string> DrawOrderOfStages() {
    const std::map<std::string, std::set<std::string>> needs = {
        {"1A", {}},     {"1B", {"1A"}}, {"2A", {}}, {"2B", {"2A"}},      {"2C", {"2B"}},
        {"2D", {"2C"}}, {"3A", {"2C"}}, {"PA", {}}, {"3B", {"3A", "2D"}}};
    std::vector<std::string> order;
    std::set<std::string> done;
    while (order.size() < needs.size()) {
      const auto& [stage, needed] = *std::next(needs.begin(), std::ssize(needs) - 1 - Draw(9));
      if (std::ranges::includes(done, needed) && done.insert(stage).second) order.push_back(stage);
    }
    catalog_ = {};
    for (const std::string& stage : done) {
      weights_[stage] = 1 + static_cast<double>(Draw(9));
      catalog_.stages.push_back(
          {.name = stage, .lab = stage.substr(0, 1), .percent = weights_[stage]});
    }
    return order;
  }

  void DrawPlan() {
    tasks_.clear();
    for (const std::string& stage : DrawOrderOfStages()) {
      if (tasks_.empty() || Draw(3) != 0) {
        tasks_.push_back({.due = kFirstDue + 7 * kOneDay * std::ssize(tasks_)});
      }
      tasks_.back().stages.push_back(stage);
    }
    has_course_ = Draw(3) != 0;
    has_times_ = Draw(3) != 0;
    free_days_ = static_cast<int>(Draw(4));
    grace_minutes_ = Draw(2) == 0 ? 0 : 15;
    reached_ = tasks_.size() - Draw(std::min<size_t>(3, tasks_.size()));
    now_ = absl::FromUnixSeconds(tasks_[reached_ - 1].due + (Draw(2) == 0 ? 3 * kOneDay : 3600));
  }

  void WritePlan() {
    const bool is_in_course = has_course_ && Draw(2) == 0;
    Course& course = catalog_.course;
    std::string table = "what,submission,value\n";
    for (const Task& task : tasks_) {
      const std::string name = absl::StrJoin(task.stages, "+");
      absl::StrAppend(&table, name, ",section late,", task.due + kOneDay, "\n");
      if (is_in_course) {
        course.grading.assignments.push_back({name, task.stages, task.due, 0, "UTC"});
      } else {
        absl::StrAppend(&table, name, ",,", task.due, "\n");
      }
      for (const std::string& stage : task.stages) {
        if (has_course_) course.stages.push_back({.name = stage, .share = weights_[stage]});
      }
    }
    for (const auto& [what, value] : std::map<std::string, int>{
             {"percent a day", 10}, {"free days", free_days_}, {"grace minutes", grace_minutes_}}) {
      if (is_in_course) {
        course.grading.late.push_back({what, static_cast<double>(value)});
      } else {
        absl::StrAppend(&table, what, ",,", value, "\n");
      }
    }
    Write("deadlines.csv", table);
  }

  // Stores what `./lab grade --stages` would store for one upload of a team.
  void Store(const std::vector<size_t>& team, const std::map<std::string, Work>& upload) {
    std::vector<Stage> stages = catalog_.stages;
    std::erase_if(stages, [&](const Stage& it) { return !upload.contains(it.name); });
    const int64_t number = ++clock_;
    for (const Stage& stage : stages) {
      const Work& work = upload.at(stage.name);
      const SubmissionPath from = {.handed_in = has_times_ ? work.time : 0, .number = number};
      StoredResult result =
          NewResult(absl::StrCat("team", team.front()), stage, ReceiptOf(from, {}, stages));
      result.digest = absl::StrCat("files", number);
      for (const size_t student : team) result.owners.push_back("email " + Address(student));
      for (int test = 0; test < 10; ++test) {
        const int passed = 10 * test < work.points ? 1 : 0;
        result.score.tests.push_back({.test = absl::StrCat("Test", test),
                                      .tally = {.passed = passed, .failed = 1 - passed},
                                      .weight = 10});
      }
      store_.results.push_back(std::move(result));
      graded_.insert(stage.name);
    }
  }

  void DrawWork(const std::vector<size_t>& team) {
    const std::vector<int64_t> delays = {-3600, -60, 0, 600, 3600, kOneDay + 600, 3 * kOneDay};
    Learner all;
    // Some teams are early with an assignment that is not due yet.
    for (size_t i = 0; i < std::min(tasks_.size(), reached_ + Draw(2)); ++i) {
      const int64_t time = tasks_[i].due + (has_times_ ? delays[Draw(delays.size())] : 0);
      std::map<std::string, Work> upload;
      for (const std::string& stage : tasks_[i].stages) {
        if (Draw(5) != 0) all.work[stage] = upload[stage] = {10 * static_cast<int>(Draw(11)), time};
      }
      for (const std::string& stage : i == 0 ? Task().stages : tasks_[i - 1].stages) {
        const bool was_on_time =
            all.work.contains(stage) && all.work[stage].time <= tasks_[i - 1].due;
        const bool has_new_work = !upload.empty();
        if (was_on_time && has_new_work && Draw(2) == 0)
          all.again[stage] = upload[stage] = {100, time};
      }
      if (!upload.empty()) Store(team, upload);
    }
    for (const size_t student : team) learners_[student] = all;
  }

  void DrawClass() {
    store_ = {};
    graded_.clear();
    learners_.assign(kStudents, {});
    for (size_t first = 0; first < kStudents;) {
      std::vector<size_t> team = {first++};
      while (first < kStudents && Draw(3) == 0) team.push_back(first++);
      DrawWork(team);
    }
    std::string roster = "email,section\n";
    for (size_t i = 0; i < kStudents; ++i) {
      learners_[i].is_in_late_section = i == 0 || Draw(4) == 0;
      absl::StrAppend(&roster, Address(i),
                      learners_[i].is_in_late_section ? ",late\n" : ",usual\n");
    }
    Write("roster.csv", roster);
    Write("adjustments.csv", "submission,stage,points\n");
  }

  // The grader copies the names from the first column of grades.csv.
  void DrawAdjustments() {
    std::string table = "submission,stage,points\n";
    for (const Grade& grade : Class().grades) {
      Learner& learner = learners_[grade.roster_row];
      for (const Stage& stage : catalog_.stages) {
        if (Draw(12) == 0) {
          learner.excused.insert(stage.name);
          absl::StrAppend(&table, grade.submission, ",", stage.name, ",excused\n");
        } else if (learner.work.contains(stage.name) && Draw(4) == 0) {
          learner.docked.insert(stage.name);
          absl::StrAppend(&table, grade.submission, ",", stage.name, ",-10\n");
        }
      }
    }
    Write("adjustments.csv", table);
  }

  // ---- The independent calculation. ----

  int64_t EndOf(const Task& task, const Learner& learner) const {
    return task.due + (learner.is_in_late_section ? kOneDay : 0) + int64_t{60} * grace_minutes_;
  }

  // The points of each stage that counts. A missing stage has 0.
  std::map<std::string, double> ExpectedPoints(const Learner& learner,
                                               const Grade* moved = nullptr) const {
    std::map<std::string, double> points;
    int64_t free_days = free_days_;
    for (const Task& task : tasks_) {
      const int64_t end = EndOf(task, learner);
      const auto days = [&](const Work& it) { return (it.time - end + kOneDay - 1) / kOneDay; };
      const auto worth = [&](const Work& it, int64_t free) {
        const int64_t paid = std::clamp<int64_t>(days(it) - free, 0, 10);
        return it.points * static_cast<double>(10 - paid) / 10;
      };
      // If free days have moved, each task gets those that its report shows, while any are left.
      int64_t granted = moved == nullptr ? free_days : 0;
      for (const std::string& stage : task.stages) {
        const Origin* const origin = moved == nullptr ? nullptr : OriginOf(*moved, stage);
        if (origin != nullptr)
          granted = std::clamp<int64_t>(std::llround(origin->free_days), granted, free_days);
      }
      int64_t used = 0;
      for (const std::string& stage : task.stages) {
        if (learner.excused.contains(stage)) continue;
        if (!learner.work.contains(stage)) {
          if (graded_.contains(stage) && absl::ToUnixSeconds(now_) > end) points[stage] = 0;
          continue;
        }
        used = std::clamp<int64_t>(days(learner.work.at(stage)), used, granted);
        double best = worth(learner.work.at(stage), granted);
        // Without a time, work that comes with the next assignment does not count.
        if (has_times_ && learner.again.contains(stage)) {
          best = std::max(best, worth(learner.again.at(stage), 0));
        }
        points[stage] = std::max(0.0, best - (learner.docked.contains(stage) ? 10 : 0));
      }
      free_days -= used;
    }
    return points;
  }

  std::optional<double> MeanOf(const std::map<std::string, double>& points,
                               const std::function<bool(const std::string&)>& is_in) const {
    double sum = 0, weights = 0;
    for (const auto& [stage, earned] : points) {
      if (!is_in(stage)) continue;
      sum += earned * weights_.at(stage);
      weights += weights_.at(stage);
    }
    return weights == 0 ? std::nullopt : std::optional(sum / weights);
  }

  // A course weighs all stages. Otherwise each lab counts the same.
  double ExpectedTotal(const std::map<std::string, double>& points) const {
    if (has_course_) return MeanOf(points, [](const std::string&) { return true; }).value_or(0);
    double sum = 0, labs = 0;
    for (const char lab : {'1', '2', '3', 'P'}) {
      const auto mean = MeanOf(points, [&](const std::string& it) { return it[0] == lab; });
      sum += mean.value_or(0);
      labs += mean ? 1 : 0;
    }
    return sum / labs;
  }

  // The best total that the student could have had by withholding some of the late stages.
  double BestTotalWithLessWork(const Learner& learner) const {
    std::vector<Learner> variants = {learner};
    for (const Task& task : tasks_) {
      for (const std::string& stage : task.stages) {
        const auto work = learner.work.find(stage);
        if (work == learner.work.end() || work->second.time <= EndOf(task, learner)) continue;
        for (Learner variant : std::vector(variants)) {
          variant.work[stage] = {.points = 0, .time = task.due};
          variants.push_back(std::move(variant));
        }
      }
    }
    double best = 0;
    for (const Learner& it : variants) best = std::max(best, ExpectedTotal(ExpectedPoints(it)));
    return best;
  }

  // ---- The comparison. ----

  void CheckCell(const AssignmentCell& cell, const Task& task, const Learner& learner,
                 const std::map<std::string, double>& points) {
    bool is_whole = true, has_work = false;
    for (const std::string& stage : task.stages) {
      is_whole &= points.contains(stage) || learner.excused.contains(stage);
      has_work |= points.contains(stage) && learner.work.contains(stage);
    }
    const auto mean = MeanOf(
        points, [&](const std::string& it) { return std::ranges::count(task.stages, it) > 0; });
    Standing standing = has_work ? Standing::kPoints : Standing::kMissing;
    if (!mean) standing = Standing::kExcused;
    if (!is_whole) {
      const bool is_due = absl::ToUnixSeconds(now_) > EndOf(task, learner);
      standing = is_due ? Standing::kNotGraded : Standing::kNotDue;
    }
    ++seen_[standing];
    EXPECT_EQ(StandingName(cell.standing), StandingName(standing)) << cell.assignment;
    EXPECT_NEAR(cell.points, standing == Standing::kPoints ? mean.value_or(0) : 0, 1e-9)
        << cell.assignment;
  }

  void CheckPoints(const Grade& grade, const Learner& learner) {
    // protect-total leaves the order of the deadlines only if that order would punish more work.
    const double least = BestTotalWithLessWork(learner);
    const bool may_move = store_.free_days_order == FreeDaysOrder::kProtectTotal;
    std::map<std::string, double> points = ExpectedPoints(learner);
    if (may_move && least > ExpectedTotal(points) + 1e-9) {
      EXPECT_GE(TotalPercent(grade).value_or(0), least - 1e-9);
      points = ExpectedPoints(learner, &grade);
    }
    ASSERT_EQ(grade.cells.size(), tasks_.size());
    for (size_t i = 0; i < tasks_.size(); ++i)
      CheckCell(grade.cells[i], tasks_[i], learner, points);
    if (const std::optional<double> total = TotalPercent(grade)) {
      EXPECT_NEAR(*total, ExpectedTotal(points), 1e-9);
    } else {
      EXPECT_THAT(StagesThatAre(Standing::kPoints, grade), testing::IsEmpty());
    }
  }

  void CheckGrade(const Grade& grade) {
    SCOPED_TRACE(grade.submission);
    const Learner& learner = learners_[grade.roster_row];
    CheckPoints(grade, learner);
    std::vector<std::string> looks;
    for (const auto& [stage, work] : learner.again) {
      const bool would_gain = work.points > learner.work.at(stage).points;
      if (!has_times_ && would_gain && !learner.excused.contains(stage)) looks.push_back(stage);
    }
    EXPECT_EQ(StagesToReview(grade), looks);
    looks_ += looks.size();
  }

  std::mt19937 random_;
  std::map<std::string, double> weights_;  // by stage
  std::vector<Task> tasks_;
  size_t reached_ = 0;  // the number of assignments that are due for the class
  bool has_course_ = false;
  bool has_times_ = false;
  int free_days_ = 0;
  int grace_minutes_ = 0;
  std::vector<Learner> learners_;
  std::set<std::string> graded_;
  std::map<Standing, int> seen_;
  size_t looks_ = 0;
};

TEST_F(SemesterTest, EachCellAndTotalIsAsCalculated) {
  for (unsigned seed = 1; seed <= 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    random_.seed(seed);
    DrawPlan();
    WritePlan();
    DrawClass();
    DrawAdjustments();
    for (const FreeDaysOrder order : {FreeDaysOrder::kDeadline, FreeDaysOrder::kProtectTotal}) {
      SCOPED_TRACE(FreeDaysOrderName(order));
      store_.free_days_order = order;
      const ClassGrades grades = CountOnly().grades;
      ASSERT_EQ(grades.grades.size(), kStudents);
      for (const Grade& grade : grades.grades) CheckGrade(grade);
    }
  }
  EXPECT_EQ(seen_.size(), std::size(kStandingNames) - 1) << "all but \"not marked yet\"";
  EXPECT_GT(looks_, 100U);
}

}  // namespace
}  // namespace semester
}  // namespace grading
