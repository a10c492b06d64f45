// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/exports/class_junit.h"

#include "absl/strings/str_cat.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/reports/lost_points.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "runner/results/junit_file.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

constexpr size_t kMostText = 20'000;

void AddProperty(pugi::xml_node properties, std::string_view name, const std::string& value) {
  pugi::xml_node property = properties.append_child("property");
  SetAttribute(property, "name", name);
  SetAttribute(property, "value", value);
}

void AddTest(pugi::xml_node suite, const Grade& grade, const TestView& view) {
  const std::string& name = view.score->test;
  const size_t dot = name.find('.');
  pugi::xml_node test = AddCase(suite, absl::StrCat(grade.submission, ".", name.substr(0, dot)),
                                name.substr(dot + 1));
  pugi::xml_node properties = test.append_child("properties");
  AddProperty(properties, "points", Number(view.score->points));
  AddProperty(properties, "weight", Number(view.score->weight));
  AddProperty(properties, "passed", absl::StrCat(view.score->tally.passed));
  AddProperty(properties, "runs", absl::StrCat(view.runs));
  if (view.shown != nullptr) {
    AddProperty(properties, "seed", absl::StrCat(view.shown->seed));
    AddProperty(properties, "replay", view.replay);
    AddProblem(test, view.shown->verdict == Verdict::kFrameworkFault ? "error" : "failure",
               view.verdict, CutText(view.shown->message, kMostText),
               FailureReport(view, kMostText));
  } else if (!view.passed()) {
    SetAttribute(test.append_child("skipped"), "message", view.verdict);
  }
}

void AddGrade(const Grade& grade, JunitFile* file) {
  pugi::xml_node suite = file->AddSuite(grade.submission);
  SetTime(suite, grade.results.real_seconds);
  pugi::xml_node build = AddCase(suite, grade.submission, "build");
  if (!grade.build.ok) {
    AddProblem(build, "failure", "build", OutcomeOf(grade), BuildText(grade, kMostText));
  }
  for (const StageScore& stage : grade.sheet.stages) {
    for (const TestView& test : TestsOf(grade, stage)) AddTest(suite, grade, test);
  }
  std::string points = LostPointsText(grade) + CutText(MarksText(grade), kMostText);
  for (const std::string& stage : StagesThatAre(Standing::kMissing, grade)) {
    absl::StrAppend(&points, stage, ": missing\n");
  }
  suite.append_child("system-out").text().set(points.c_str());
}

}  // namespace

std::string GradeJunit(const Grade& grade) {
  JunitFile file;
  AddGrade(grade, &file);
  return file.Text();
}

std::string ClassJunit(const ClassGrades& grades) {
  JunitFile file;
  for (const Grade& grade : grades.grades) AddGrade(grade, &file);
  return file.Text();
}

}  // namespace grading
