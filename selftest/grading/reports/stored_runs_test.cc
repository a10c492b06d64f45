// Part of Raftlab, under the MIT License (see LICENSE).

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "grading/migrations/old_sentences.h"
#include "grading/reports/anonymous.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/stored_sections.h"
#include "grading/reports/student_view.h"
#include "grading/run_findings.h"
#include "runner/system/files.h"
#include "selftest/grading/some_class.h"

namespace grading {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// Both seeds of all four tests fail alike, and each text of a run is `text`.
Grade GradeWithTexts(const std::string& text) {
  const std::vector<Verdict> twice(2, Verdict::kSafety);
  Grade grade = MakeGrade("lovelace", {twice, twice, twice, twice});
  ForEachRun(&grade.results, [&text](Run& run) {
    run.report = text;
    run.places = {text};
    run.sections = {{.kind = sim::ReportSection::Kind::kFacts, .title = text, .lines = {text}}};
  });
  return grade;
}

std::string RunsWithSections(Grade grade) {
  BoundTexts(&grade.results);
  std::string runs;
  ForEachRun(&grade.results, [&runs](const Run& run) {
    if (!run.sections.empty()) runs += run.test + " " + std::to_string(run.seed) + ";";
  });
  return runs;
}

TEST(StoredRunsTest, OnlyOnePublicRunOfAMistakeKeepsItsSections) {
  Grade grade = GradeWithTexts("a fact");
  EXPECT_EQ(RunsWithSections(grade), "Raft2A.X 1;");
  grade.results.tests[0].test.hidden = true;
  EXPECT_EQ(RunsWithSections(grade), "Raft2A.Y 1;");
  EXPECT_EQ(RunsWithSections(GradeWithTexts(std::string(1 << 20, 'x'))), "");
}

TEST(StoredRunsTest, SectionsGoWhereverTheReportGoes) {
  Grade grade = GradeWithTexts("a secret");
  EXPECT_THAT(GradeJson(StudentView(grade).grade()), HasSubstr("a secret"));
  EXPECT_THAT(GradeJson(Abridged(grade)), Not(HasSubstr("a secret")));
  for (StageScore& stage : grade.sheet.stages) {
    for (TestScore& test : stage.tests) test.hidden = true;
  }
  EXPECT_THAT(GradeJson(StudentView(grade).grade()), Not(HasSubstr("a secret")));
}

TEST(StoredRunsTest, SectionsAndRecordsAreAnonymised) {
  const std::string text = "raft/lovelace.cc:1";
  Grade grade = GradeWithTexts(text);
  grading::Run& run = grade.results.tests[0].runs[0];
  run.SetWarnings({{.place = text, .text = text, .subject = text}});
  run.note_records = run.warning_records;
  run.behind = {run};
  const auto folder = ScratchFolder::Make();
  ASSERT_TRUE(folder.ok());
  const auto anonymizer = Anonymizer::Make({.grades = {grade}}, folder->path());
  ASSERT_TRUE(anonymizer.ok()) << anonymizer.status();
  anonymizer->Hide(&grade);
  EXPECT_THAT(GradeJson(grade), Not(HasSubstr("lovelace")));
}

TEST(StoredRunsTest, AFindingKnowsEachMentionOfItsTest) {
  Grade grade = GradeWithTexts("a fact");
  grade.results.tests[0].runs[0].notes = {"Raft2A.X is slow"};
  AddRemarks(grade.results, &grade.findings);
  EXPECT_EQ(grade.findings.at(0).text, "Raft2A.X is slow (first in Raft2A.X)");
  EXPECT_EQ(grade.findings.at(0).mentions, (std::vector<TestMention>{{0, 8}, {27, 8}}));
}

TEST(StoredRunsTest, OldSentencesBecomeRecords) {
  Grade grade = GradeWithTexts("a fact");
  grading::Run& run = grade.results.tests[0].runs[0];
  run.warnings = {"data race: two fibers", "not a data race: this one"};
  run.notes = {"Raft.Ping is none of the paper's RPCs"};
  grade.findings = {{.text = "Raft2A.XY, Raft2A.X, Raft2B.W."}};
  RecoverFactsFromSentences(9, &grade);
  EXPECT_EQ(run.warning_records.at(0).kind, sim::Warning::Kind::kRace);
  EXPECT_EQ(run.warning_records.at(1).kind, sim::Warning::Kind::kOther);
  EXPECT_EQ(run.note_records.at(0).kind, sim::Warning::Kind::kUnknownRpc);
  EXPECT_EQ(grade.findings[0].mentions, (std::vector<TestMention>{{11, 8}, {21, 8}}));
}

}  // namespace
}  // namespace grading
