// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/reports/lost_points.h"

#include <regex>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "grading/reports/exports/class_junit.h"
#include "grading/reports/exports/feedback.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/student_view.h"
#include "selftest/grading/some_class.h"

namespace grading {
namespace {

// Adds the reasons below the stage's headline to 100, as a student would.
double PointsByHand(const std::string& feedback, const StageScore& stage) {
  static const std::regex reason("  .*: ([-+]?[0-9.]+)");
  const std::string headline = stage.stage.name + ": " + Number(stage.points) + " of 100 points\n";
  const size_t begin = feedback.find(headline);
  if (begin == std::string::npos) return -1;
  const std::vector<std::string> lines =
      absl::StrSplit(feedback.substr(begin + headline.size()), '\n');
  double points = 100;
  std::smatch match;
  for (const std::string& line : lines) {
    if (!std::regex_match(line, match, reason)) break;
    points += std::stod(match[1]);
  }
  return points;
}

double PointsAtGithub(const Grade& grade) {
  const std::string outputs = GithubClassroomOutputs(StudentView(grade));
  std::string text;
  absl::Base64Unescape(outputs.substr(outputs.find("stage2B=") + 8), &text);
  const nlohmann::json stage = nlohmann::json::parse(text);
  double points = 0;
  for (const auto& test : stage["tests"]) points += test["score"].get<double>();
  return points;
}

TEST(LostPointsTest, TheReasonsOfEachExportAddUp) {
  for (Grade grade : SomeClass().grades) {
    SCOPED_TRACE(grade.submission);
    StageScore& stage = grade.sheet.stages[1];
    stage.changes = {{"1 day late", -100.0 / 7}};
    stage.points = std::max(0.0, stage.points - 100.0 / 7);
    const auto output = [](const std::string& json) -> std::string {
      return nlohmann::json::parse(json)["output"];
    };
    for (const std::string& feedback :
         {Feedback(StudentView(grade, {.stages = {"2B"}})), AutolabOutput(StudentView(grade)),
          GradeJunit(grade),
          output(GradescopeResults(StudentView(grade), {.visibility = "visible"})),
          output(PrairieLearnResults(StudentView(grade)))}) {
      EXPECT_EQ(Number(PointsByHand(feedback, stage)), Number(stage.points)) << feedback;
    }
    EXPECT_NEAR(PointsAtGithub(grade), stage.points, 1e-6);
  }
}

}  // namespace
}  // namespace grading
