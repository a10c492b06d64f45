// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests the HTML reports as text. html_test.sh tests them in a browser.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "grading/migrations/old_sentences.h"
#include "grading/reports/class_stats.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/html/html_page.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/student_view.h"
#include "labgob/json.h"
#include "runner/system/plain_text.h"
#include "selftest/grading/some_class.h"
#include "selftest/runner/golden.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

// Removes our own style and script, which do not depend on the grades.
std::string Markup(std::string html) {
  for (const std::string tag : {"style", "script"}) {
    const size_t from = html.find("<" + tag + ">");
    const size_t to = html.find("</" + tag + ">", from);
    html.erase(from, to + tag.size() + 3 - from);
  }
  return html;
}

ClassGrades SmallClass() {
  ClassGrades grades = SomeClass();
  for (Grade& grade : grades.grades) grade = Abridged(grade);
  return grades;
}

TEST(StudentHtmlTest, Golden) {
  const ClassGrades grades = SomeClass();
  ExpectGolden("student-build-error.html", Markup(StudentHtml(StudentView(grades.grades[0]))));
  ExpectGolden("student-hostile.html", Markup(StudentHtml(StudentView(grades.grades[4]))));
  ExpectGolden("student-partial.html", Markup(StudentHtml(StudentView(grades.grades[5]))));
}

TEST(StudentHtmlTest, DoesNotTellWhereTheGraderKeepsThings) {
  EXPECT_THAT(StudentHtml(StudentView(SomeClass().grades[5])),
              Not(HasSubstr("submissions/partial.zip")));
}

TEST(StudentHtmlTest, TheEventsOfAReportAreFoldedAndInOrder) {
  Grade grade = SomeClass().grades[5];
  grading::Run& run = grade.results.tests[1].runs[1];
  run.message = "n0 waits; nobody answers";
  run.report =
      "liveness: Raft2A.Y\n  n0 waits.\n  Nobody answers\n  the servers:\n    n0 up\n"
      "  the events before it:\n";
  for (int i = 0; i < 20; ++i) run.report += absl::StrCat("       ", i, "s event\n");
  run.report += "  replay: ./lab\n";
  RecoverFactsFromSentences(9, &grade);
  const std::string html = StudentHtml(StudentView(grade));
  EXPECT_THAT(html, HasSubstr("<h3>2A: n0 waits.</h3>"));
  EXPECT_THAT(html, HasSubstr("<p>Nobody answers</p>"));
  EXPECT_THAT(html, HasSubstr("\">    the servers:&#10;      n0 up&#10;</pre>"));
  EXPECT_THAT(html, HasSubstr("   18s event&#10;   19s event</pre>\n</details>"));
  EXPECT_THAT(html, HasSubstr("<summary>Further events</summary>"));
  EXPECT_THAT(html, HasSubstr("it costs 15 points"));
}

TEST(StudentHtmlTest, ASectionIsShownByItsKind) {
  using Kind = sim::ReportSection::Kind;
  Grade grade = SomeClass().grades[5];
  grade.results.tests[1].runs[1].sections = {
      {.kind = Kind::kFacts, .title = "facts", .lines = {"n0 is up"}},
      {.kind = Kind::kEvents, .title = "any title", .lines = {"older", "  replay: newer"}},
      {.kind = Kind::kCommand, .lines = {"the next command"}}};
  const std::string html = StudentHtml(StudentView(grade));
  EXPECT_THAT(html, HasSubstr(">  facts:&#10;    n0 is up&#10;</pre>"));
  EXPECT_THAT(html, HasSubstr(">older&#10;  replay: newer</pre>"));
  EXPECT_THAT(html, Not(HasSubstr("the next command")));
}

TEST(StudentHtmlTest, EveryLostPointHasAReplayLine) {
  for (const Grade& grade : SomeClass().grades) {
    const std::string html =
        StudentHtml(StudentView(grade, {.secret_seeds = {.hides_all = false}}));
    for (const TestResult& result : grade.results.tests) {
      const grading::Run* failure = result.FirstFailure();
      if (failure == nullptr) continue;
      EXPECT_THAT(html, HasSubstr("<code>" + ReplayLine(*failure, "mix") + "</code>"));
    }
  }
}

TEST(ClassHtmlTest, Golden) { ExpectGolden("class.html", Markup(ClassHtml(SomeClass()))); }

TEST(ClassHtmlTest, CopiesAreNamed) {
  ClassGrades grades = SomeClass();
  grades.grades[5].origins = {{.stage = "2A", .files = "f"}, {.stage = "2B", .files = "g"}};
  grades.grades[6].origins = {{.stage = "2A", .files = "f"}, {.stage = "2B", .files = "h"}};
  EXPECT_THAT(ClassHtml(grades), HasSubstr("<ul>\n<li>2A: partial, perfect</li>\n</ul>"));
  EXPECT_THAT(ClassHtml(SomeClass()), Not(HasSubstr("Identical submissions")));
}

TEST(ClassHtmlTest, AnAbridgedClassIsEnough) {
  EXPECT_EQ(ClassHtml(SmallClass()), ClassHtml(SomeClass()));
}

TEST(HtmlTest, HostileTextIsNoMarkup) {
  const ClassGrades grades = SomeClass();
  for (const std::string& html : {StudentHtml(StudentView(grades.grades[4])), ClassHtml(grades)}) {
    EXPECT_TRUE(labgob::IsUtf8(html));
    EXPECT_THAT(html, Not(HasSubstr("<img")));
    EXPECT_EQ(html.find("<script"), html.rfind("<script")) << "only our own";
    EXPECT_THAT(html, Not(HasSubstr("\x1b")));
    EXPECT_THAT(html, HasSubstr("default-src 'none'"));
  }
}

TEST(HtmlTest, AnEmptyClassIsAPage) {
  EXPECT_THAT(ClassHtml({}), HasSubstr("graded</span><b>0</b>"));
  EXPECT_THAT(StudentHtml(StudentView(Grade())), HasSubstr("</html>"));
}

TEST(ClassStatsTest, Stages) {
  const std::vector<StageStats> stats = StatsOfStages(SomeClass());
  ASSERT_EQ(stats.size(), 2u);
  EXPECT_EQ(stats[0].stage, "2A");
  EXPECT_EQ(stats[0].graded, 10);
  EXPECT_THAT(stats[0].buckets, ElementsAre(2, 0, 0, 1, 2, 0, 5));
  EXPECT_DOUBLE_EQ(stats[0].mean, 678.75 / 10);
  EXPECT_DOUBLE_EQ(stats[0].median, 83.25);
  EXPECT_THAT(stats[1].buckets, ElementsAre(2, 0, 0, 3, 1, 0, 4));
}

TEST(ClassStatsTest, AStageThatWasNotGradedIsNoZero) {
  ClassGrades grades = SomeClass();
  grades.grades.resize(3);
  for (StageScore& stage : grades.grades[2].sheet.stages) stage.possible = 0;
  const std::vector<StageStats> stats = StatsOfStages(grades);
  EXPECT_EQ(stats[0].graded, 2);
  EXPECT_EQ(stats[0].not_graded, 1);
}

TEST(ClassStatsTest, TheTestThatBitesMostIsFirst) {
  for (const ClassGrades& grades : {SomeClass(), SmallClass()}) {
    const std::vector<TestStats> stats = StatsOfTests(grades);
    ASSERT_EQ(stats.size(), 4u);
    EXPECT_EQ(stats[0].test, "Raft2B.Z");
    EXPECT_EQ(stats[0].submissions, 8);
    EXPECT_EQ(stats[0].failing, 3);
    EXPECT_EQ(stats[0].runs, 7 * 4 + 20);
    EXPECT_EQ(stats[0].failing_runs, 3);
    EXPECT_THAT(stats[0].verdicts,
                ElementsAre(std::pair("crash", 1), std::pair("hang", 1), std::pair("safety", 1)));
    EXPECT_EQ(stats[1].test, "Raft2A.Y");
    EXPECT_EQ(stats[1].submissions, 7) << "a fault of ours is not a run";
    EXPECT_EQ(stats[1].failing_runs, 2);
  }
}

}  // namespace
}  // namespace grading
