// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests the files for course platforms and the JUnit file of a class, and their rules.

#include "grading/reports/exports/platforms.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/reports/exports/class_junit.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/student_view.h"
#include "labgob/json.h"
#include "runner/results/causes.h"
#include "runner/system/plain_text.h"
#include "selftest/grading/some_class.h"
#include "selftest/runner/golden.h"

namespace grading {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;

Grade GradeOf(const std::string& submission) {
  for (const Grade& grade : SomeClass().grades) {
    if (grade.submission == submission) return grade;
  }
  ADD_FAILURE() << submission;
  return {};
}

// A grade with as many tests as a course may have, and a report of a megabyte for each.
Grade HugeGrade() {
  Grade grade = GradeOf("hostile");
  grade.results.tests.clear();
  grade.sheet.stages[1].tests.clear();
  for (int i = 0; i < 30; ++i) {
    const std::string name = absl::StrCat("Raft2B.T", i);
    grade.results.tests.push_back(MakeResult(name, "2B", {Verdict::kCrash}));
    grade.results.tests.back().runs[0].report = std::string(1'000'000, '\x1b');
    grade.results.tests.back().runs[0].message = std::string(1'000'000, '"');
    grade.sheet.stages[1].tests.push_back({.test = name, .title = "title", .tally = {.failed = 1}});
  }
  return grade;
}

TEST(GradescopeTest, Golden) {
  ExpectGolden("gradescope-partial.json", GradescopeResults(StudentView(GradeOf("partial")),
                                                            {.visibility = "after_published"}));
  ExpectGolden("gradescope-hidden-tests.json",
               GradescopeResults(
                   StudentView(GradeOf("with-hidden-tests"), {.secret_seeds = {.hides_all = true}}),
                   {.visibility = "after_published"}));
  ExpectGolden("gradescope-build-error.json",
               GradescopeResults(StudentView(GradeOf("build-error")), {}));
}

TEST(GradescopeTest, TheScoreIsThatOfTheTestsAfterTheDeductions) {
  for (const Grade& grade : SomeClass().grades) {
    const Json json = Json::parse(GradescopeResults(StudentView(grade), {}));
    double sum = 0;
    double most = 0;
    for (const Json& test : json["tests"]) {
      sum += test.value("score", 0.0);
      most += test.value("max_score", 0.0);
    }
    for (const StageScore& stage : grade.sheet.stages) {
      for (const Deduction& deduction : stage.deductions) sum -= deduction.points;
    }
    EXPECT_DOUBLE_EQ(most, 200) << grade.submission;
    EXPECT_DOUBLE_EQ(json["score"], sum) << grade.submission;
  }
  EXPECT_EQ(Json::parse(GradescopeResults(StudentView(GradeOf("framework-fault")), {}))["score"],
            160)
      << "what could not be run is open, and nothing else counts for more";
}

TEST(GradescopeTest, TheTotalOfAStageIsAsHiddenAsItsTests) {
  Grade grade = GradeOf("partial");
  TestScore& test = grade.sheet.stages[1].tests.back();
  const auto shows_total = [&](const GradescopeOptions& options) {
    const std::string output =
        Json::parse(GradescopeResults(StudentView(grade), options))["output"];
    return testing::Value(output, testing::ContainsRegex("2B: [0-9.]+ of 100"));
  };
  EXPECT_TRUE(shows_total({}));
  test.hidden = true;
  EXPECT_TRUE(shows_total({.visibility = "visible"}));
  for (const char* when : {"hidden", "after_due_date", "after_published"}) {
    EXPECT_FALSE(shows_total({.visibility = when})) << when;
  }
}

TEST(GradescopeTest, TheLossesInPublicTestsStayVisible) {
  Grade grade = GradeOf("safety-capped");
  StageScore& stage = grade.sheet.stages[1];
  stage.tests.push_back({.test = "Raft2B.Public", .weight = 7});
  stage.tests.push_back({.test = "Raft2B.Secret", .weight = 5, .hidden = true});
  const Cause cause = FindCauses(grade.results).at(0);
  stage.deductions = {{cause.key, "takes 10% of 61.23", 6.123}};
  const std::string output = Json::parse(GradescopeResults(StudentView(grade), {}))["output"];
  EXPECT_THAT(output, testing::ContainsRegex("Raft2B.Public .*: -7\n"));
  EXPECT_THAT(output, HasSubstr("a deduction for " + cause.name()));
  EXPECT_THAT(output, Not(testing::ContainsRegex("61\\.23|6\\.12|hidden tests of")));
}

TEST(PlatformsTest, TheTestsAreNotTheWholeGradeWhileAPartIsUnmarked) {
  Grade grade = GradeOf("perfect");
  grade.cells = {{.assignment = "Raft"}};
  for (const char* stage : {"2A", "2B"}) {
    grade.cells[0].parts.push_back({.stage = stage, .weight = 50, .standing = Standing::kPoints});
  }
  grade.marked = {{.assignment = "Raft",
                   .stage = "2B",
                   .documents = {{.file = {.name = "DESIGN.md"}}},
                   .marks = {{.part = "design", .possible = 20}}}};
  const std::string classroom =
      *Classroom50Result(StudentView(grade), R"({"classroom":"","submission":""})");
  const std::string outputs = GithubClassroomOutputs(StudentView(grade));
  std::string github;
  ASSERT_TRUE(absl::Base64Unescape(outputs.substr(outputs.find("stage2B=") + 8), &github));
  for (const std::string& text :
       {GradescopeResults(StudentView(grade), {}), PrairieLearnResults(StudentView(grade)),
        AutolabOutput(StudentView(grade)), GradeJunit(grade), classroom, github}) {
    EXPECT_THAT(text, HasSubstr("design: not marked yet"));
    EXPECT_THAT(text, HasSubstr("DESIGN.md is missing"));
  }
  EXPECT_EQ(Json::parse(GradescopeResults(StudentView(grade), {}))["score"], 160);
  EXPECT_EQ(Json::parse(classroom)["score"], 160);
  EXPECT_DOUBLE_EQ(Json::parse(PrairieLearnResults(StudentView(grade)))["score"], 0.8);
  EXPECT_THAT(AutolabOutput(StudentView(grade)), HasSubstr(R"({"2A":80.0,"2B":80.0})"));
  EXPECT_THAT(github, HasSubstr(R"("score":-20.0)"));
}

TEST(GradescopeTest, NothingGradedIsNoZero) {
  Grade grade = GradeOf("framework-fault");
  for (StageScore& stage : grade.sheet.stages) {
    stage.possible = 0;
    for (TestScore& test : stage.tests) test.graded = false;
  }
  EXPECT_FALSE(Json::parse(GradescopeResults(StudentView(grade), {})).contains("score"));
  EXPECT_FALSE(Json::parse(PrairieLearnResults(StudentView(grade)))["gradable"]);
  EXPECT_THAT(AutolabOutput(StudentView(grade)),
              HasSubstr("\n{\"scores\":{},\"scoreboard\":[\"-\",\"-\"]}\n"));
}

TEST(GradescopeTest, TheLeaderboardIsForEveryPoint) {
  GradescopeOptions options;
  options.leaderboard = true;
  const Json perfect = Json::parse(GradescopeResults(StudentView(GradeOf("perfect")), options));
  EXPECT_EQ(perfect["leaderboard"][0],
            Json({{"name", "RPCs"}, {"value", 4 * 1234.0}, {"order", "asc"}}));
  EXPECT_FALSE(Json::parse(GradescopeResults(StudentView(GradeOf("partial")), options))
                   .contains("leaderboard"));
  Grade grade = GradeOf("perfect");
  grade.sheet.stages[1].tests.push_back({.test = "Raft2B.Failed", .weight = 5, .hidden = true});
  EXPECT_TRUE(Json::parse(GradescopeResults(StudentView(grade), options)).contains("leaderboard"))
      << "a missing entry would reveal the withheld result";
}

TEST(AutolabTest, Golden) {
  ExpectGolden("autolab-partial.txt", AutolabOutput(StudentView(GradeOf("partial"))));
}

TEST(AutolabTest, TheLastTwoLinesAreJson) {
  for (const Grade& grade : SomeClass().grades) {
    const std::vector<std::string> lines =
        absl::StrSplit(AutolabOutput(StudentView(grade)), '\n', absl::SkipEmpty());
    EXPECT_TRUE(Json::parse(lines.back())["scores"].is_object());
    EXPECT_EQ(Json::parse(lines[lines.size() - 2])["_presentation"], "semantic");
    EXPECT_EQ(Json::parse(lines[lines.size() - 2])["stages"], Json({"Build", "2A", "2B"}));
  }
}

TEST(PrairieLearnTest, Golden) {
  ExpectGolden("prairielearn-partial.json", PrairieLearnResults(StudentView(GradeOf("partial"))));
}

TEST(PrairieLearnTest, ABuildErrorCostsNoAttempt) {
  const Json json = Json::parse(PrairieLearnResults(StudentView(GradeOf("build-error"))));
  EXPECT_EQ(json["gradable"], false);
  EXPECT_THAT(json["format_errors"][0].get<std::string>(), HasSubstr("expected ';'"));
}

TEST(PlatformsTest, HostileBytesStayText) {
  const Grade grade = GradeOf("hostile");
  for (const std::string& text :
       {GradescopeResults(StudentView(grade), {}), PrairieLearnResults(StudentView(grade)),
        AutolabOutput(StudentView(grade)), GradeJunit(grade)}) {
    EXPECT_TRUE(labgob::IsUtf8(text));
    EXPECT_THAT(text, Not(HasSubstr("\x1b")));
    EXPECT_THAT(text, Not(HasSubstr("\u202E")));
  }
}

TEST(PlatformsTest, TheSizeIsBounded) {
  const Grade grade = HugeGrade();
  EXPECT_LT(GradescopeResults(StudentView(grade), {}).size(), 1'000'000u);
  EXPECT_LT(PrairieLearnResults(StudentView(grade)).size(), 1'000'000u);
  EXPECT_LT(AutolabOutput(StudentView(grade)).size(), 1'000'000u);
}

TEST(ClassJunitTest, Golden) { ExpectGolden("junit.xml", ClassJunit(SomeClass())); }

TEST(ClassJunitTest, HostileBytesStayText) {
  EXPECT_THAT(GradeJunit(GradeOf("hostile")), Not(HasSubstr("<script")));
}

TEST(GradeJsonTest, Golden) {
  ClassGrades grades = SomeClass();
  std::erase_if(grades.grades, [](const Grade& grade) {
    return grade.submission != "safety-capped" && grade.submission != "hostile";
  });
  ExpectGolden("class.json", ClassJson(grades));
}

}  // namespace
}  // namespace grading
