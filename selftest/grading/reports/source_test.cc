// Part of Raftlab, under the MIT License (see LICENSE).
//
// The graded source in a student's report: its difference, and the links to its lines.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "grading/reports/export.h"
#include "grading/reports/graded_source.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/html/line_diff.h"
#include "grading/reports/student_view.h"
#include "labgob/json.h"
#include "selftest/grading/some_class.h"
#include "selftest/runner/folder_fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

// "a -b +c": a is kept, b is removed, and c is written.
std::string SignedLines(const std::vector<ShownLine>& lines) {
  const char* const signs[] = {"", "+", "-"};
  std::string text;
  for (const ShownLine& line : lines) {
    text += (text.empty() ? "" : " ") + (signs[static_cast<int>(line.kind)] + line.text);
  }
  return text;
}

class GradedSourceTest : public FolderFixture {
 protected:
  void Store(const std::string& stage, const std::string& digest, const std::string& text) {
    const Origin origin = {.stage = stage, .files = digest, .submission = grade_.submission};
    grade_.origins.push_back(origin);
    Write(FolderOf(".", origin) + "/files/raft/raft.cc", text);
  }
  GradedSource Source() const { return ReadGradedSource(grade_, folder_, skeletons_).value(); }
  std::string Page() const { return StudentHtml(StudentView(grade_), Source()); }

  Grade grade_ = SomeClass().grades[5];  // it fails Raft2A.Y and Raft2B.Z
  Skeletons skeletons_;
};

TEST(LineDiffTest, LinesEndAsForACompiler) {
  EXPECT_THAT(SplitLines("a\r\nb\rc\n\nd"), ElementsAre("a", "b", "c", "", "d"));
}

TEST(LineDiffTest, TheLongestMatchWins) {
  EXPECT_THAT(MatchLines(SplitLines("x\na\nb\nc\ny"), SplitLines("c\n  a\nb\nx")),
              ElementsAre(kNewLine, 1, 2, kNewLine));
}

TEST_F(GradedSourceTest, EachAssignmentIsComparedWithTheOneBefore) {
  skeletons_ = {{"2A", {{"raft/raft.cc", "top\ntodo\nend\n"}}},
                {"2B", {{"raft/raft.cc", "top\ntodo\nstub\nend\n"}}}};
  Store("2A", "aa", "top\r\nvote\r\nend\r\n");
  Store("2B", "bb", "top\nvote\nstub\nlog\n");
  const GradedSource source = Source();
  ASSERT_EQ(source.versions.size(), 2U);
  EXPECT_EQ(SignedLines(source.versions[0].files.at(0).lines), "top -todo +vote end");
  EXPECT_EQ(SignedLines(source.versions[1].files.at(0).lines), "top vote -end stub +log");
  EXPECT_THAT(Page(),
              AllOf(HasSubstr("1 removed since the skeleton"), HasSubstr("1 removed since 2A")));
}

TEST_F(GradedSourceTest, AFailureLinksToTheFilesOfItsOwnStage) {
  Store("2A", "aa", "1\n2\n3\n");
  Store("2B", "bb", "1\nb\n3\n");
  grade_.results.tests[2].runs[2].report =
      "at raft/raft.cc:2, tests/raft/raft.cc:3 and raft/raft.cc:4";
  grade_.results.tests[0].runs[0].SetWarnings({{.text = "data race\n  raft/raft.cc:1 writes"}});
  EXPECT_THAT(
      Page(),
      AllOf(HasSubstr(
                "at <a href=\"#f1-2\">raft/raft.cc:2</a>, tests/raft/raft.cc:3 and raft/raft.cc:4"),
            HasSubstr("id=\"f1-2\" data-n=\"2\" class=\"w m\">b\n</span><a class=\"note failure\""),
            HasSubstr("id=\"f0-1\" data-n=\"1\" class=\"w m\">1\n</span><a class=\"note warning\""),
            HasSubstr("id=\"f0-2\" data-n=\"2\" class=\"w\"")));
}

TEST_F(GradedSourceTest, AStoryLinksItsLinesWithoutBlamingThem) {
  Store("2A", "aa", "1\n2\n3\n");
  Store("2B", "bb", "1\nb\n3\n");
  grading::Run& run = grade_.results.tests[2].runs[2];
  run.isolated = true;
  run.sections = {{sim::ReportSection::Kind::kStory, "what happened", {"sends raft/raft.cc:2"}}};
  EXPECT_THAT(Page(), AllOf(HasSubstr("sends <a href=\"#f1-2\">"),
                            Not(HasSubstr("class=\"note failure")), Not(HasSubstr(" --isolated"))));
}

TEST_F(GradedSourceTest, AHiddenTestMarksNoLine) {
  Store("2B", "bb", "1\n2\n3\n");
  grading::Run& run = grade_.results.tests[2].runs[2];
  run.place = "raft/raft.cc:2";
  run.SetWarnings({{.text = "data race at raft/raft.cc:3"}});
  EXPECT_THAT(Page(), AllOf(HasSubstr("#f0-2"), HasSubstr("#f0-3")));
  grade_.sheet.stages[1].tests[0].hidden = true;
  EXPECT_THAT(Page(), AllOf(Not(HasSubstr("#f0-")), Not(HasSubstr("class=\"note"))));
}

TEST_F(GradedSourceTest, SourceStaysText) {
  Store("2A", "aa", std::string("a < b && <img src=x>\n") + kHostile + "{{script}}");
  const std::string page = Page();
  EXPECT_TRUE(labgob::IsUtf8(page));
  EXPECT_THAT(page, AllOf(HasSubstr("a &lt; b &amp;&amp; &lt;img"), HasSubstr("{{script}}"),
                          Not(HasSubstr("<img")), Not(HasSubstr("\x1b"))));
  EXPECT_EQ(page.find("</script"), page.rfind("</script")) << "only our own";
}

TEST_F(GradedSourceTest, ASourceIsReadAsUtf8OrAsWindows1252) {
  Store("2A", "aa", "café’s\n");
  Store("2B", "bb", "th\xE9 vert\n");
  EXPECT_THAT(Page(), AllOf(HasSubstr("café’s"), HasSubstr("thé vert")));
}

TEST_F(GradedSourceTest, AHugeSourceIsCut) {
  Store("2A", "aa", std::string(1 << 20, '\n'));
  EXPECT_EQ(Source().versions.at(0).files.at(0).lines.size(), kMostShownLines);
  EXPECT_THAT(Page(), HasSubstr("the limit is 20,000 lines"));
}

}  // namespace
}  // namespace grading
