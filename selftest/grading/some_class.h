// Part of Raftlab, under the MIT License (see LICENSE).
//
// A hand-made class for the tests of the exporters, with a submission of every kind.

#ifndef RAFTLAB_SELFTEST_GRADING_SOME_CLASS_H_
#define RAFTLAB_SELFTEST_GRADING_SOME_CLASS_H_

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "grading/model/grade.h"
#include "grading/reports/export.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/gradebook.h"
#include "selftest/runner/some_results.h"

namespace grading {

// Markup, an escape, a formula, a change of text direction, a cut character, quotes.
inline constexpr char kHostile[] =
    "</script><script>document.title='owned'</script><img src=x onerror=\"document.title='owned'\">"
    "\x1b[31mred\x07 \u202Edesrever\u202C \xff\xC3 ]]> &amp; \"quoted\", 'single' \u2028 \\u003c";

inline std::vector<Stage> SomeStages() {
  return {{.name = "2A",
           .lab = "2",
           .program = "raft_tests",
           .percent = 25,
           .title = "Leader election"},
          {.name = "2B", .lab = "2", .program = "raft_tests", .percent = 30, .title = "The log"}};
}

inline std::vector<Test> SomeTests() {
  std::vector<Test> tests = {MakeTest("Raft2A.X", "2A", 60), MakeTest("Raft2A.Y", "2A", 40),
                             MakeTest("Raft2B.Z", "2B", 70), MakeTest("Raft2B.W", "2B", 30)};
  tests[0].title = "One leader";
  tests[1].title = "Another leader";
  tests[2].title = "Agreement, \"basic\"";
  tests[3].title = "Backup";
  return tests;
}

// A grade with four tests and four seeds. `verdicts`: Raft2A.X, Raft2A.Y, Raft2B.Z, Raft2B.W.
inline Grade MakeGrade(const std::string& name, const std::vector<std::vector<Verdict>>& verdicts) {
  Grade grade;
  grade.submission = name;
  grade.source = "submissions/" + name + ".zip";
  grade.digest = std::string(64, 'd');
  grade.framework = "0123abc";
  grade.compiler = "g++ 12.2.0";
  grade.files = {{.path = "raft/raft.cc", .bytes = 12345, .sha256 = std::string(64, 'a')}};
  grade.build = {.ok = true, .output = "", .cpu_seconds = 6.5};
  grade.results = MakeResults(
      {MakeResult("Raft2A.X", "2A", verdicts.at(0)), MakeResult("Raft2A.Y", "2A", verdicts.at(1)),
       MakeResult("Raft2B.Z", "2B", verdicts.at(2)), MakeResult("Raft2B.W", "2B", verdicts.at(3))});
  grade.results.command = "grade";
  grade.sheet = MakeScoreSheet(SomeStages(), SomeTests(), grade.results.tests);
  return grade;
}

// A grade without runs: 0 points everywhere.
inline Grade MakeUnbuilt(const std::string& name, const std::string& output) {
  const std::vector<Verdict> none = {Verdict::kCrash};
  Grade grade = MakeGrade(name, {none, none, none, none});
  for (StageScore& stage : grade.sheet.stages) {
    for (TestScore& test : stage.tests) test.tally = {};
  }
  grade.results.tests.clear();
  grade.results.seeds = {1, 2, 3, 4};
  grade.results.real_seconds = 0;
  grade.build = {.ok = false, .output = output, .cpu_seconds = 1.5};
  return grade;
}

// Makes each stage an assignment, and gives each grade its cells.
inline void FillGradebook(ClassGrades* grades) {
  grades->assignments.clear();
  for (const std::string& stage : grades->stages) grades->assignments.push_back(LoneStage(stage));
  for (Grade& grade : grades->grades) {
    grade.identifier = grade.submission;
    FillCells(*grades, Course(), {}, &grade);
  }
}

inline ClassGrades SomeClass() {
  using enum Verdict;
  const std::vector<Verdict> pass = {kPass, kPass, kPass, kPass};
  Grade build_error = MakeUnbuilt("build-error", "raft/raft.cc:7:1: error: expected ';'\n");
  build_error.findings = {{Finding::Severity::kError, "build", "The submission does not compile."}};
  Grade empty = MakeUnbuilt("empty", "");
  empty.files.clear();
  empty.digest.clear();
  empty.build = {};
  empty.findings = {
      {Finding::Severity::kError, "missing-file", "There is no raft/raft.cc in the archive."}};
  Grade faulty = MakeGrade(
      "framework-fault",
      {pass, {kFrameworkFault, kFrameworkFault, kFrameworkFault, kFrameworkFault}, pass, pass});
  Grade findings = MakeGrade("has-findings", {pass, pass, pass, pass});
  findings.findings = {
      {Finding::Severity::kNote, "left-out", "README.md is none of the files that are taken."},
      {Finding::Severity::kWarning, "symlink", "raft/x.h is a symbolic link to /etc/passwd."}};
  Grade hostile = MakeGrade("hostile", {pass, pass, {kPass, kCrash, kPass, kPass}, pass});
  hostile.source = std::string("=cmd|' /C calc'!A0") + kHostile;
  hostile.findings = {{Finding::Severity::kWarning, "attack", std::string("=1+1 ") + kHostile}};
  hostile.files.push_back({.path = std::string("raft/") + kHostile, .bytes = 1, .sha256 = "00"});
  hostile.build.output = kHostile;
  hostile.results.tests[2].runs[1].message = kHostile;
  hostile.results.tests[2].runs[1].report = std::string("@SUM(1)\n") + kHostile;
  Grade partial = MakeGrade(
      "partial", {pass, {kPass, kLiveness, kPass, kLiveness}, {kPass, kPass, kHang, kPass}, pass});
  partial.results.tests[3].runs[2].SetWarnings({{.text = "a mutex was held across Call"}});
  Grade perfect = MakeGrade("perfect", {pass, pass, pass, pass});
  const std::vector<Verdict> twenty(20, kPass);
  std::vector<Verdict> one_wrong = twenty;
  one_wrong[6] = kSafety;
  Grade capped = MakeGrade("safety-capped", {twenty, twenty, one_wrong, twenty});
  Grade skipped = MakeGrade("skipped", {pass, pass, pass, {kSkip, kSkip, kSkip, kSkip}});
  Grade hidden =
      MakeGrade("with-hidden-tests", {{kPass, kLiveness, kPass, kPass}, pass, pass, pass});
  for (TestScore& score : hidden.sheet.stages[1].tests) score.hidden = true;
  for (uint64_t& seed : hidden.results.seeds) seed += 8'867'816'627'171'000;
  hidden.results.tests[0].runs[1].seed = hidden.results.seeds[1];
  hidden.findings = {
      {Finding::Severity::kWarning, "unusual", "It prints much (first in Raft2B.Z)"}};

  ClassGrades grades;
  grades.stages = {"2A", "2B"};
  grades.strategy = "mix";
  grades.seeds = 4;
  grades.seed_policy = "fixed";
  grades.all_stages = SomeStages();
  grades.grades = {build_error, empty,   faulty, findings, hostile,
                   partial,     perfect, capped, skipped,  hidden};
  FillGradebook(&grades);
  return grades;
}

// The file of `write`, which is CanvasCsv or MoodleCsv, or else the error.
inline std::string ImportFile(decltype(CanvasCsv) write, const ClassGrades& grades,
                              const ColumnWishes& wishes = {}, GradebookExport* state = nullptr) {
  GradebookExport first = {.secret_seeds = {.hides_all = false}};
  if (state == nullptr) state = &first;
  const auto columns = ChooseColumns(grades, wishes, &state->record, &state->remarks);
  return columns.ok() ? write(grades, *columns, state) : std::string(columns.status().message());
}

// Writes the files of each student and of the class.
inline absl::Status WriteReports(ClassGrades grades, const std::string& out_dir) {
  absl::Status status;
  for (Grade& grade : grades.grades) {
    status.Update(WriteGrade(grade, out_dir, {}, "", {.hides_all = false}, {}));
    grade = Abridged(std::move(grade));
  }
  GradebookExport state = {.scope = GradebookExport::Scope::kFolder};
  status.Update(WriteImportFiles(MakeImportFiles(grades, {}, &state), out_dir));
  status.Update(WriteClassReports(grades, out_dir));
  return status;
}

}  // namespace grading

#endif  // RAFTLAB_SELFTEST_GRADING_SOME_CLASS_H_
