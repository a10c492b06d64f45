// Part of Raftlab, under the MIT License (see LICENSE).
//
// Generates semesters of uploads and marks for invariants_test.cc.

#ifndef RAFTLAB_SELFTEST_GRADING_GRADEBOOK_INVARIANTS_FIXTURE_H_
#define RAFTLAB_SELFTEST_GRADING_GRADEBOOK_INVARIANTS_FIXTURE_H_

#include <map>
#include <random>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/marks_view.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading::invariants {

inline constexpr int64_t kOneDay = int64_t{24} * 60 * 60;
inline constexpr int64_t kFirstDue = 1'790'899'199;  // 2026-10-01 23:59:59 UTC

inline constexpr int kNoCode = -1;

struct Upload {
  int team = 0;                       // 0 has two members, and 1 uses git
  std::map<std::string, int> points;  // by stage
  std::optional<UnixTime> time;
  int code = 0;
  int document = 0;  // 0 if it has none
};

using Values = std::map<std::string, double>;  // by the start of a line in the list of changes

inline Values ValuesOf(const Grade& grade) {
  Values values;
  const std::string who = grade.submission + " ";
  for (const StageScore& it : grade.sheet.stages) values[who + it.stage.name] = it.points;
  for (const AssignmentCell& it : grade.cells) {
    if (it.standing == Standing::kPoints) values[who + "assignment " + it.assignment] = it.points;
  }
  for (const MarkedWork& work : grade.marked) {
    for (const HandMark& it : work.marks) {
      if (it.is_marked) values[who + work.assignment + ", " + it.part] = EarnedPoints(work, it);
    }
  }
  for (const auto& [lab, percent] : grade.sheet.labs) {
    values[who + (lab == kWholeCourse ? "total" : "lab " + lab)] = percent;
  }
  return values;
}

class InvariantsTest : public SemesterFixture {
 protected:
  int Draw(int count) { return static_cast<int>(random_() % count); }
  std::string Digest(int file) const { return absl::StrFormat("%012x", file ^ renaming_); }
  std::vector<Assignment>& assignments() { return catalog_.course.grading.assignments; }

  // Three assignments of two stages, four days apart. In each, a design document has 30 points.
  void Begin(int free_days) {
    catalog_ = {};
    store_ = {.free_days_order = FreeDaysOrder::kProtectTotal};  // the order with the invariants
    sheet_.clear();
    SaveSheet();
    Course& course = catalog_.course;
    for (const std::string lab : {"1", "2", "3"}) {
      const std::vector<std::string> stages = {lab + "A", lab + "B"};
      for (const std::string& stage : stages) {
        catalog_.stages.push_back({.name = stage, .lab = lab, .percent = 50});
        course.stages.push_back({.name = stage, .share = 1});
      }
      const int64_t due = kFirstDue + 4 * kOneDay * std::ssize(assignments());
      assignments().push_back({"Task" + lab, stages, due, 0, "UTC"});
      course.markings.push_back({"Task" + lab, stages, {"DESIGN.md"}, {{"design", 30}}});
      // A stage counts as missing only once somebody has points in it.
      Submit({.team = 9, .points = {{stages[0], 100}, {stages[1], 100}}, .time = due});
    }
    course.grading.late = {{"percent a day", 10}, {"free days", static_cast<double>(free_days)}};
  }

  void Submit(const Upload& upload) {
    std::vector<Stage> stages = catalog_.stages;
    std::erase_if(stages, [&](const Stage& it) { return !upload.points.contains(it.name); });
    Receipt receipt = ReceiptOf({.handed_in = upload.time.value_or(0)}, {}, stages);
    if (upload.team == 1 && upload.time) {
      receipt.commit = absl::StrCat(*upload.time);
      receipt.ref = "HEAD";
    }
    if (upload.document != 0)
      receipt.documents = {{"DESIGN.md", "DESIGN.md", Digest(upload.document)}};
    for (const Stage& stage : stages) {
      StoredResult result = NewResult(absl::StrCat("team", upload.team), stage, receipt);
      result.owners = {absl::StrCat("email s", upload.team, "@example.edu")};
      result.digest = upload.code == kNoCode ? "" : Digest(upload.code);
      if (upload.code == kNoCode) result.files.clear();
      if (upload.team == 0) result.owners.emplace_back("email partner@example.edu");
      for (int test = 0; test < 10; ++test) {
        const int passed = 10 * test < upload.points.at(stage.name) ? 1 : 0;
        result.score.tests.push_back({.test = absl::StrCat("Test", test),
                                      .tally = {.passed = passed, .failed = 1 - passed},
                                      .weight = 10});
      }
      const auto same = std::ranges::find_if(store_.results, [&](const StoredResult& it) {
        return it.submission == result.submission && it.digest == result.digest &&
               it.stage() == stage.name;
      });
      if (same == store_.results.end()) {
        store_.results.push_back(std::move(result));
      } else {
        KeepReceipts(result, &*same);
      }
    }
  }

  void SaveSheet() {
    Write("marks/anna.csv",
          "submission,assignment,files,part,points\n" + absl::StrJoin(sheet_, ""));
  }

  // Marks all work that has no mark for its files yet. The old rows stay in the sheet.
  void Mark(const ClassGrades& grades, int points) {
    for (const Grade& grade : grades.grades) {
      for (const MarkedWork& work : grade.marked) {
        if (work.marks[0].is_marked && !work.marks[0].is_of_other_files) continue;
        sheet_.push_back(absl::StrCat(grade.student.email, ",", work.assignment, ",",
                                      VersionWord(work), ",design,", points, "\n"));
      }
    }
    SaveSheet();
  }

  // Begins a semester, and returns its uploads by time. None of them replaces another one.
  std::vector<Upload> DrawSemester(unsigned seed) {
    random_.seed(seed);
    Begin(Draw(4));
    for (CourseStage& stage : catalog_.course.stages) stage.share = 1 + Draw(9);
    std::vector<Upload> uploads;
    int files = 0;
    for (const Assignment& assignment : assignments()) {
      for (int team = 0; team < 2; ++team) {
        Upload upload = {.team = team};
        for (int day = Draw(2) * Draw(9); day < 10; day += 1 + Draw(8)) {
          const bool has_new_code = upload.points.empty() || Draw(4) != 0;
          if (has_new_code) {
            upload.code = ++files;
            for (const std::string& it : assignment.stages) upload.points[it] = 10 * Draw(11);
            if (Draw(3) == 0) upload.points.erase(assignment.stages[1]);
          }
          if (!has_new_code || Draw(2) == 0) upload.document = ++files;
          upload.time = assignment.due + day * kOneDay - files;
          uploads.push_back(upload);
        }
      }
    }
    std::ranges::sort(uploads, {}, &Upload::time);
    return uploads;
  }

  // The real order: all uploads, some without a document or without code, and then one sheet with a mark for each listed version.
  void PlaySemester(unsigned seed) {
    for (Upload upload : DrawSemester(seed)) {
      const int omitted = Draw(6);
      if (omitted < 2) upload.document = 0;
      if (omitted == 2) {
        upload.code = kNoCode;
        for (auto& [stage, points] : upload.points) points = 0;
      }
      Submit(upload);
    }
    const Semester semester = Count();
    for (const Grade& grade : semester.grades.grades) {
      std::vector<MarkedWork> listed = grade.marked;
      for (const WorkVersion& it : semester.rivals.at(grade.submission)) listed.push_back(it.work);
      for (const MarkedWork& work : listed) {
        sheet_.push_back(absl::StrCat(grade.student.email, ",", work.assignment, ",",
                                      VersionWord(work), ",design,", Draw(31), "\n"));
      }
    }
    SaveSheet();
  }

  void Adjust(const std::string& rows) {
    Write("adjustments.csv", "submission,stage,points\n" + rows);
  }

  void EditCourse() {
    Course& course = catalog_.course;
    const int edit = Draw(4);
    if (edit == 0) course.stages[Draw(6)].share += 1;
    if (edit == 1) course.markings[Draw(3)].parts[0].points += 1;
    if (edit == 2) assignments()[Draw(3)].due += kOneDay;
    if (edit == 3) course.grading.late = {{"percent a day", 5.0 * Draw(4)}, {"free days", 2}};
  }

  static Values AllValues(const ClassGrades& grades) {
    Values values;
    for (const Grade& grade : grades.grades) values.merge(ValuesOf(grade));
    return values;
  }

  double Cell(size_t assignment) { return GradeOf("team2").cells.at(assignment).points; }

  std::mt19937 random_;
  int renaming_ = 0;  // changes the order of all digests
  std::vector<std::string> sheet_;
};

}  // namespace grading::invariants

#endif  // RAFTLAB_SELFTEST_GRADING_GRADEBOOK_INVARIANTS_FIXTURE_H_
