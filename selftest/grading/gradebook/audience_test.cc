// Part of Raftlab, under the MIT License (see LICENSE).
//
// Two invariants of all that reaches a student, in generated semesters and in every format: it has no text
// for the staff, and with a subject it does not depend on other assignments.

#include <map>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/exports/mail.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "selftest/grading/gradebook/invariants_fixture.h"

namespace grading {
namespace invariants {
namespace {

using Outputs = std::map<std::string, std::string>;  // by format and student

// Decodes each run of base64 lines, as in a mail's parts.
std::string Decoded(const std::string& text) {
  std::string plain, block, part;
  for (const absl::string_view line : absl::StrSplit(text + "\n\n", '\n')) {
    if (!line.empty()) {
      absl::StrAppend(&block, line);
      continue;
    }
    plain += absl::Base64Unescape(block, &part) ? part : block;
    block.clear();
  }
  return plain;
}

class AudienceTest : public InvariantsTest {
 protected:
  // A semester in which each student has reasons for review that only the staff may read.
  void PlayDoubtfulSemester(unsigned seed) {
    AdjustWithComments("");
    PlaySemester(seed);
    catalog_.course.markings[0].parts[0].rubric = {{"zz-rubric", 1, "zz-rubric"}};
    for (StoredResult& result : store_.results) {
      result.source = "zz-download";
      result.findings = {{Finding::Severity::kWarning, "a-new-kind", "zz-new"}};
      if (Draw(4) == 0)
        result.findings.push_back({Finding::Severity::kError, "a-new-kind", "zz-error"});
      for (Receipt& it : result.receipts) it.has_our_solution = Draw(3) == 0;
    }
    AdjustWithComments("team1,2A,-100%,zz-draft\n");
    Count();
    AdjustWithComments("team1,1A,5\nteam1,3A,ok,zz-accepted\n");
    Count();
  }

  void AdjustWithComments(const std::string& rows) {
    Write("adjustments.csv", "submission,stage,points,comment\n" + rows);
  }

  Outputs OutputsForStudents(const std::vector<std::string>& stages) {
    Write("worksheet.csv",
          "Identifier,Full name,Email address,Grade,Maximum Grade,Feedback comments\n"
          "Participant 1,One,s1@example.edu,,100,\nParticipant 2,Two,s0@example.edu,,100,\n");
    const ClassGrades grades = CountOnly().grades;
    Outputs outputs;
    for (const Grade& grade : grades.grades) {
      const StudentView view(grade, {.stages = stages});
      const std::string who = " " + grade.submission;
      outputs["html" + who] = StudentHtml(view);
      outputs["gradescope" + who] = GradescopeResults(view, {});
      outputs["autolab" + who] = AutolabOutput(view);
      outputs["prairielearn" + who] = PrairieLearnResults(view);
      outputs["classroom50" + who] =
          Classroom50Result(view, R"({"classroom":"","submission":""})").value();
      for (const absl::string_view line : absl::StrSplit(GithubClassroomOutputs(view), '\n'))
        outputs["github" + who] += Decoded(std::string(line.substr(line.find('=') + 1)));
    }
    Remarks ignored;
    const MailOptions mail = {
        .from = "staff@example.edu", .date = now_, .view = {.stages = stages}};
    outputs["mail"] = Decoded(Mailbox(grades, mail, &ignored).value());
    GradebookExport state;
    std::vector<ChosenColumn> columns = ChooseColumns(grades, {}, &state.record, &ignored).value();
    std::erase_if(columns, [&](const ChosenColumn& it) {
      return !stages.empty() && it.subject.stages != stages;
    });
    for (const ChosenColumn& it : columns) outputs["moodle"] += MoodleCsv(grades, {it}, &state);
    const std::string worksheet = folder_ / "worksheet.csv";
    outputs["worksheet"] =
        MoodleWorksheet(CountOnly(worksheet).grades, worksheet, columns.at(0).subject, &state)
            .value();
    return outputs;
  }
};

TEST_F(AudienceTest, NoOutputForAStudentHasTextForTheStaff) {
  const std::vector<std::string> private_words = {
      "zz-",    "our solution", "adjustments.csv", "deadlines.csv",
      "marks/", "grader",       "--submission",    "received/"};
  std::string for_staff;
  for (unsigned seed = 1; seed <= 4 && !HasFailure(); ++seed) {
    PlayDoubtfulSemester(seed);
    for (const Grade& grade : CountOnly().grades.grades) for_staff += GraderHtml(grade);
    for (const std::vector<std::string>& stages :
         {std::vector<std::string>(), assignments()[1].stages}) {
      for (const auto& [name, text] : OutputsForStudents(stages)) {
        for (const std::string& word : private_words) {
          const size_t at = text.find(word);
          EXPECT_EQ(at, text.npos) << name << ", seed " << seed << ": "
                                   << text.substr(at - std::min<size_t>(at, 80), 160);
        }
      }
    }
  }
  for (const char* word : {"zz-new", "zz-error", "zz-draft", "our solution", "adjustments.csv"})
    EXPECT_THAT(for_staff, testing::HasSubstr(word)) << "the semesters must have something to leak";
}

// Free days may move between assignments, so these semesters have none.
TEST_F(AudienceTest, AnotherAssignmentChangesNothingInTheOutputsOfASubject) {
  for (unsigned seed = 1; seed <= 4 && !HasFailure(); ++seed) {
    PlayDoubtfulSemester(seed);
    catalog_.course.grading.late = {{"percent a day", 10}};
    Count();
    const Outputs before = OutputsForStudents(assignments()[1].stages);
    ASSERT_THAT(before.at("mail"), testing::HasSubstr("Task2"));
    for (StoredResult& result : store_.results) {
      if (result.score.stage.lab == "2") continue;
      result.graded = ++clock_;
      result.compiler = result.framework = "other";
      result.build = {.output = "error: other"};
      result.runs.seeds = {7, 8};
      result.findings.push_back({Finding::Severity::kError, "build", "It does not build."});
      for (TestScore& test : result.score.tests) test.tally = {.failed = 1};
    }
    AdjustWithComments("team1,1A,excused,ill\nteam1,total of Task3,set 1,oral exam\n");
    Count();
    for (const auto& [name, text] : OutputsForStudents(assignments()[1].stages))
      EXPECT_EQ(text, before.at(name)) << name << ", seed " << seed;
  }
}

TEST_F(AudienceTest, PerfectPunctualWorkHasNoNote) {
  Begin(2);
  Submit({2, {{"1A", 100}, {"1B", 100}}, std::nullopt, 1, 3});
  for (StoredResult& result : store_.results) {
    if (result.submission != "team2") continue;
    result.owners = {"name Ada", "id 4001"};
    result.receipts[0].number = 1;
  }
  EXPECT_THAT(GradeOf("team2").findings, testing::IsEmpty());
  EXPECT_THAT(Class().remarks, testing::IsEmpty());
  store_.results.back().findings = {{.kind = "left-out", .text = "README.md was left out."}};
  const std::string html = StudentHtml(StudentView(GradeOf("team2")));
  EXPECT_THAT(html, testing::HasSubstr("<td>on time</td>"));
  EXPECT_THAT(html, testing::Not(testing::HasSubstr("Findings")));
}

TEST_F(AudienceTest, AFailedBuildLabelsOnlyItsAssignment) {
  Begin(0);
  Submit({2, {{"2A", 100}, {"2B", 100}}, kFirstDue, 1, 3});
  Submit({2, {{"1A", 0}}, kFirstDue, 2, 3});
  store_.results.back().files = {{.path = "raft/raft.cc"}};
  store_.results.back().build = {.output = "error: broken"};
  Mark(Class(), 30);
  const Grade grade = GradeOf("team2");
  EXPECT_EQ(StatusOf(OnlyStages(grade, {"1A", "1B"})), "build failed");
  EXPECT_EQ(StatusOf(OnlyStages(grade, {"2A", "2B"})), "graded");
}

}  // namespace
}  // namespace invariants
}  // namespace grading
