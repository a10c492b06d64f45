// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/class_checks.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/gradebook/choice_findings.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/review.h"
#include "grading/students/owners.h"
#include "grading/submissions/crypto.h"
#include "grading/tables/times.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

// One student's grade in the stage that is checked.
struct Entrant {
  const StudentGrade* student;
  StageGrade* grade;

  const StoredResult& result() const { return *grade->result(); }
  bool Has(const char* kind) const {
    return std::ranges::count(grade->notices, kind, &Notice::kind) > 0;
  }
};
using Entrants = std::vector<Entrant>;

// A word that is equal for two results exactly if they had the same tests, or the same seeds.
using Condition = std::string (*)(const StoredResult&);

std::string TestsWord(const StoredResult& result) {
  return absl::StrCat(result.judge, " ", Sha256Hex(absl::StrJoin(TestNames(result), " ")));
}

std::string SeedsWord(const StoredResult& result) {
  return Sha256Hex(absl::StrJoin(result.runs.seeds, " "));
}

std::string OptionsWord(const StoredResult& result) {
  return absl::StrCat(std::string(ScoringPolicyName(result.score.way)), " ", result.runs.strategy);
}

// The most frequent word. Of two equally frequent ones, that of the later grading wins.
std::string UsualWord(const Entrants& entrants, Condition word_of) {
  std::map<std::string, std::pair<int, std::optional<UnixTime>>> uses;
  for (const Entrant& it : entrants) {
    auto& [count, last] = uses[word_of(it.result())];
    ++count;
    last = std::max(last, it.result().graded);
  }
  return std::ranges::max_element(uses, {}, [](const auto& it) { return it.second; })->first;
}

void MarkMinority(const Entrants& entrants, Condition word_of, const std::string& what) {
  const std::string usual = UsualWord(entrants, word_of);
  for (const Entrant& it : entrants) {
    const std::string own = word_of(it.result());
    if (own == usual) continue;
    // An unknown judge gave each submission its own seeds.
    if (word_of == SeedsWord && it.result().judge == kUnknownJudge) continue;
    it.grade->notices.push_back(
        {Finding::Severity::kWarning, kOtherTests, absl::StrCat(own, " ", usual),
         absl::StrCat(it.grade->name(), " was graded with other ", what,
                      " than for the rest of the class. Grade the whole class again, so that all "
                      "have the same ",
                      what, ".")});
  }
}

// After the repair of a test, a download may have only a few students. The others are then the
// majority, but the old test may have cost them points.
void MarkLossesInOlderTests(const Entrants& entrants) {
  const StoredResult& newest =
      std::ranges::max(entrants, {}, [](const Entrant& it) { return it.result().graded; }).result();
  const std::string newest_tests = TestsWord(newest), usual = UsualWord(entrants, TestsWord);
  if (newest_tests == usual) return;
  for (const Entrant& it : entrants) {
    const StoredResult& result = it.result();
    const bool is_older = TestsWord(result) == usual && result.graded < newest.graded;
    if (!is_older || result.score.points >= 100) continue;
    it.grade->notices.push_back(
        {Finding::Severity::kWarning, kOlderTests, newest_tests,
         absl::StrCat(result.stage(), " has lost points in tests that have changed since.")});
  }
}

void CompareConditions(Entrants entrants) {
  std::erase_if(entrants, [](const Entrant& it) { return it.result().runs.tests.empty(); });
  if (entrants.empty()) return;
  MarkMinority(entrants, TestsWord, "tests");
  MarkMinority(entrants, SeedsWord, "seeds");
  MarkMinority(entrants, OptionsWord, "options --counting and --strategy");
  MarkLossesInOlderTests(entrants);
}

// Canvas's mark for lateness is about the later assignment, so it says nothing about this stage.
void MarkLaterArrivals(const Entrants& entrants, const Assignments& assignments) {
  if (entrants.empty()) return;
  std::string first = entrants.front().grade->version->receipt.assignment;
  for (const Entrant& it : entrants) {
    first = assignments.Earlier(first, it.grade->version->receipt.assignment);
  }
  for (const Entrant& it : entrants) {
    const std::string& assignment = it.grade->version->receipt.assignment;
    if (assignments.AreJoined(assignment, first)) continue;
    if (!IsFromCanvas(it.result().owners)) continue;
    for (Notice& notice : it.grade->notices) {
      if (notice.kind != kNoTime) continue;
      notice = {Finding::Severity::kWarning, kLateWithoutTime, assignment,
                absl::StrCat(it.grade->name(), " came only together with ", assignment,
                             ", so it may be late.")};
    }
  }
}

// The first collection of plain folders counts as on time, but one that was added to it after the deadline may be
// late.
void MarkStragglers(const Entrants& entrants) {
  if (entrants.empty()) return;
  // The median, because a grader may have tried one submission before the class.
  std::vector<std::optional<UnixTime>> arrivals;
  for (const Entrant& it : entrants) arrivals.push_back(it.result().arrived);
  Sort(arrivals);
  const std::optional<UnixTime> of_class = arrivals[(arrivals.size() - 1) / 2];
  for (const Entrant& it : entrants) {
    const StoredResult& result = it.result();
    const Receipt& receipt = it.grade->version->receipt;
    if (!it.Has(kNoTime) || it.Has(kLateWithoutTime) || receipt.number || receipt.rank) continue;
    if (result.arrived <= std::max(of_class, it.grade->deadline)) continue;
    it.grade->notices.push_back(
        {Finding::Severity::kWarning, kLateWithoutTime, "undated",
         it.grade->name() +
             " may be late: it came after the rest of the class, and its time is unknown."});
  }
}

bool IsLate(const CountedVersion& version) {
  return version.time ? version.late_days > 0 : version.receipt.late;
}

void QuestionPoints(const std::string& stage, const Assignment& assignment,
                    const Entrants& entrants, Remarks* remarks) {
  constexpr size_t kSmallestClass = 3;
  size_t graded = 0, late = 0, zeros = 0;
  std::vector<std::string> above, unordered;
  for (const Entrant& it : entrants) {
    const StageScore& score = it.grade->score;
    if (score.possible == 0) continue;
    if (score.points > 100.005) {
      above.push_back(absl::StrCat(it.student->name, " (", Number(score.points), ")"));
    }
    if (it.Has(kNoOrder)) unordered.push_back(it.student->name);
    if (!it.grade->version) continue;
    ++graded;
    late += IsLate(*it.grade->version) ? 1 : 0;
    zeros += score.points == 0 ? 1 : 0;
  }
  const auto remark = [&](bool holds, const auto&... words) {
    if (holds) remarks->push_back(PrintedOnce({absl::StrCat(words...), {stage}}));
  };
  remark(!above.empty(), "More than 100 points in ", stage, ": ", SomeOf(above, 5), ".");
  remark(!unordered.empty(), "No time says which version of ", assignment.name,
         " is the last, so the best one counts for: ", SomeOf(unordered, 5), ".");
  if (graded < kSmallestClass) return;
  remark(3 * late > 2 * graded, late, " of ", graded, " students are late with ", assignment.name,
         ". Are its deadline and its time zone right?");
  remark(zeros == graded && late < graded, "Everybody has 0 points in ", stage,
         ". Is it the right download, and the right stage?");
}

// Canvas gives no times, but flags late uploads, so its others are on time. The remark replaces the
// notices, which would put the same note on each grade.
void RemarkOnTimes(const Assignment& assignment, const Entrants& entrants, Remarks* remarks) {
  std::vector<std::string> names;
  for (const Entrant& it : entrants) {
    if (it.Has(kNoTime) && !IsFromCanvas(it.result().owners))
      names.push_back(it.student->identifier);
    std::erase_if(it.grade->notices, [](const Notice& notice) { return notice.kind == kNoTime; });
  }
  if (names.empty()) return;
  remarks->push_back(PrintedOnce(
      {absl::StrCat(assignment.name, " has a deadline, but the time is missing for ",
                    Plural(std::ssize(names), "submission"), ": ", SomeOf(names, 5),
                    ". Their late days cannot be counted. Grade again with --collected or Moodle's "
                    "worksheet, or add a row such as \"handed in ",
                    absl::StrJoin(assignment.stages, "+"), ",", names.front(),
                    ",YYYY-MM-DD HH:MM\" to deadlines.csv."),
       assignment.stages}));
}

// An extension for one member is often meant for the whole team.
void RemarkOnTeams(const Assignment& assignment, const Entrants& entrants, Remarks* remarks) {
  std::map<std::string, Entrants> teams;  // by submission
  for (const Entrant& it : entrants) teams[it.result().submission].push_back(it);
  for (const auto& [team, members] : teams) {
    std::set<std::optional<UnixTime>> deadlines;
    std::vector<std::string> names;
    for (const auto& [student, grade] : members) {
      deadlines.insert(grade->deadline);
      const std::string& full_name = student->student.student;
      names.push_back(absl::StrCat(full_name.empty() ? student->name : full_name, " (",
                                   grade->deadline ? TimeText(*grade->deadline) : "none", ")"));
    }
    if (deadlines.size() == 1) continue;
    remarks->push_back(PrintedOnce(
        {absl::StrCat("The members of ", team, " have different deadlines for ", assignment.name,
                      ": ", SomeOf(names, 5), ". A row of deadlines.csv that names \"all of ", team,
                      "\" holds for all of them."),
         assignment.stages}));
  }
}

}  // namespace

Remarks CheckStage(const std::string& stage, const Assignments& assignments,
                   std::vector<StudentGrade>* grades) {
  Entrants all, with_files;
  for (StudentGrade& student : *grades) {
    StageGrade* const grade = student.Find(stage);
    if (grade == nullptr) continue;
    all.push_back({&student, grade});
    if (grade->version) with_files.push_back(all.back());
  }
  CompareConditions(with_files);
  MarkLaterArrivals(with_files, assignments);
  MarkStragglers(with_files);
  Remarks remarks;
  const Assignment assignment = assignments.Of(stage);
  QuestionPoints(stage, assignment, all, &remarks);
  RemarkOnTimes(assignment, with_files, &remarks);
  RemarkOnTeams(assignment, with_files, &remarks);
  return remarks;
}

void MarkUnclearStudent(StudentGrade* grade) {
  for (StageGrade& stage : grade->stages) {
    if (!stage.version) continue;
    stage.notices.push_back(
        {Finding::Severity::kWarning, kUnclearStudent, "",
         "The submission fits more than one student, so it is not given to any."});
  }
}

}  // namespace grading
