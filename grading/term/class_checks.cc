// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/class_checks.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/old_formats.h"
#include "grading/students/owners.h"
#include "grading/tables/text.h"
#include "grading/term/lateness.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

// The origin of a stage whose tests have run, or null.
const Origin* RunOrigin(const Grade& grade, const std::string& stage) {
  const auto origin = std::ranges::find(grade.origins, stage, &Origin::stage);
  const auto has_runs = [&](const TestResult& result) { return result.test.stage == stage; };
  const bool ran =
      origin != grade.origins.end() && std::ranges::any_of(grade.results.tests, has_runs);
  return ran ? &*origin : nullptr;
}

bool HasFinding(const Grade& grade, const char* kind, const std::string& stage) {
  return std::ranges::any_of(grade.findings, [&](const Finding& it) {
    return it.kind == kind && std::ranges::count(it.stages, stage) > 0;
  });
}

bool LacksTime(const Finding& finding, const std::string& stage) {
  return finding.kind == kNoTime && std::ranges::count(finding.stages, stage) > 0;
}

// Marks each grade whose `fact` about the runs differs from that of most grades.
template <typename Fact>
void MarkMinority(const std::string& stage, Fact Origin::*fact, const std::string& what,
                  ClassGrades* grades) {
  std::map<Fact, std::pair<int, int64_t>> uses;  // how often, and when last
  for (const Grade& grade : grades->grades) {
    const Origin* origin = RunOrigin(grade, stage);
    if (origin == nullptr) continue;
    auto& [count, last] = uses[origin->*fact];
    ++count;
    last = std::max(last, origin->graded);
  }
  if (uses.size() < 2) return;
  const Fact usual =
      std::ranges::max_element(uses, {}, [](const auto& it) { return it.second; })->first;
  for (Grade& grade : grades->grades) {
    const Origin* origin = RunOrigin(grade, stage);
    if (origin == nullptr || origin->*fact == usual) continue;
    // The first formats gave each submission its own seeds.
    if (origin->judge == kUnknownJudge && what == "seeds") continue;
    grade.findings.push_back(
        {Finding::Severity::kWarning,
         kOtherTests,
         absl::StrCat(stage, " was graded with other ", what,
                      " than for the rest of the class. Grade the whole class again, so that all "
                      "have the same ",
                      what, "."),
         {stage}});
  }
}

void QuestionTheStage(const std::string& stage, ClassGrades* grades) {
  constexpr size_t kSmallestClass = 3;
  size_t graded = 0, late = 0, zeros = 0;
  std::vector<std::string> above, unordered;
  for (const Grade& grade : grades->grades) {
    const StageScore* score = StageOf(grade, stage);
    if (score == nullptr || score->possible == 0) continue;
    if (score->points > 100.005) {
      above.push_back(absl::StrCat(grade.submission, " (", Number(score->points), ")"));
    }
    if (HasFinding(grade, kNoOrder, stage)) unordered.push_back(grade.submission);
    if (score->tests.empty()) continue;
    ++graded;
    late += LatenessOf(grade, stage).empty() ? 0 : 1;
    zeros += score->points == 0 ? 1 : 0;
  }
  const auto remark = [&](bool holds, const auto&... words) {
    if (holds) grades->remarks.push_back(absl::StrCat(words...));
  };
  remark(!above.empty(), "More than 100 points in ", stage, ": ", SomeOf(above, 5), ".");
  remark(!unordered.empty(), "No time says which version of ", stage,
         " is the last, so the best one counts for: ", SomeOf(unordered, 5), ".");
  if (graded < kSmallestClass) return;
  remark(3 * late > 2 * graded, late, " of ", graded, " students are late with ", stage,
         ". Are its deadline and its time zone right?");
  remark(zeros == graded && late < graded, "Everybody has 0 points in ", stage,
         ". Is it the right download, and the right stage?");
}

// Canvas's mark for lateness is about the later assignment, so it says nothing about this stage.
void MarkLaterArrivals(const std::string& stage, ClassGrades* grades) {
  std::set<std::string> assignments;
  for (const Grade& grade : grades->grades) {
    const auto origin = std::ranges::find(grade.origins, stage, &Origin::stage);
    if (origin != grade.origins.end()) assignments.insert(origin->assignment);
  }
  for (Grade& grade : grades->grades) {
    const auto origin = std::ranges::find(grade.origins, stage, &Origin::stage);
    if (origin == grade.origins.end() || origin->assignment == *assignments.begin()) continue;
    for (Finding& finding : grade.findings) {
      if (!LacksTime(finding, stage) || !IsFromCanvas(grade.owners)) continue;
      finding = {Finding::Severity::kWarning,
                 kLateWithoutTime,
                 absl::StrCat(stage, " came only together with ", origin->assignment,
                              ", so it may be late: write the time into deadlines.csv."),
                 {stage}};
    }
  }
}

void RemarkOnTimes(const std::string& stage, ClassGrades* grades) {
  std::vector<std::string> of_canvas, others;
  for (const Grade& grade : grades->grades) {
    if (!HasFinding(grade, kNoTime, stage)) continue;
    (IsFromCanvas(grade.owners) ? of_canvas : others).push_back(grade.submission);
  }
  const auto remark = [&](const std::vector<std::string>& names, const std::string& more) {
    if (names.empty()) return;
    grades->remarks.push_back(absl::StrCat(stage, " has a deadline, but the time is missing for ",
                                           Plural(static_cast<int64_t>(names.size()), "submission"),
                                           ": ", SomeOf(names, 5),
                                           ". Without a time, a submission is punctual. ", more));
  };
  remark(of_canvas, "Canvas gives no times, and has not marked these as late.");
  remark(others, absl::StrCat("Grade again and name Moodle's grading worksheet after the download, "
                              "or write \"handed in ",
                              stage, "\" into deadlines.csv."));
}

}  // namespace

void CheckClass(ClassGrades* grades) {
  for (const std::string& stage : grades->stages) {
    MarkMinority(stage, &Origin::judge, "tests", grades);
    MarkMinority(stage, &Origin::seeds, "seeds", grades);
    QuestionTheStage(stage, grades);
    MarkLaterArrivals(stage, grades);
    RemarkOnTimes(stage, grades);
  }
}

void MarkUnclearStudent(Grade* grade) {
  Finding finding = {Finding::Severity::kWarning, kUnclearStudent,
                     "The submission fits more than one student, so it is not given to any."};
  for (const Origin& origin : grade->origins) finding.stages.push_back(origin.stage);
  grade->findings.push_back(std::move(finding));
}

}  // namespace grading
