// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <functional>
#include <malloc.h>
#include <map>
#include <optional>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "command_line/typed_name.h"
#include "grading/changed_tests.h"
#include "grading/commands.h"
#include "grading/commands/export_folder.h"
#include "grading/commands/export_marks.h"
#include "grading/commands/export_subject.h"
#include "grading/commands/output_checks.h"
#include "grading/course_site.h"
#include "grading/gradebook/named_student.h"
#include "grading/gradebook/policy/decisions_document.h"
#include "grading/gradebook/policy/time_zone.h"
#include "grading/gradebook/semester.h"
#include "grading/gradebook/store/folder_lock.h"
#include "grading/gradebook/store/log_html.h"
#include "grading/gradebook/store/stored_exports.h"
#include "grading/gradebook/store/stored_reports.h"
#include "grading/migrations/old_store.h"
#include "grading/migrations/table_encodings.h"
#include "grading/reference_copies.h"
#include "grading/reports/breakdown.h"
#include "grading/reports/class_summary.h"
#include "grading/reports/exports/class_junit.h"
#include "grading/reports/exports/grade_json.h"
#include "grading/reports/exports/gradebook_csv.h"
#include "grading/reports/exports/mail.h"
#include "grading/reports/exports/platforms.h"
#include "grading/reports/html/html_reports.h"
#include "grading/reports/marks_view.h"
#include "grading/reports/review.h"
#include "grading/reports/subject.h"
#include "grading/skeletons.h"
#include "grading/tables/numbers.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The exporters of one format, for a class and for one submission. Some formats have only one.
struct Format {
  std::function<absl::StatusOr<std::string>(const ClassGrades&)> of_class;
  std::function<absl::StatusOr<std::string>(const Grade&)> of_grade;

  bool is_for_autograders() const { return !of_class; }
};

// What the exporters need from the class. It is filled only after the format has been checked.
struct ClassFacts {
  ViewOptions view;
  Skeletons skeletons;     // for the formats with reports
  ReferenceCopies copies;  // for the class page
  std::string log;         // its HTML, for the page of the whole semester
};

absl::StatusOr<std::string> Mail(const ExportOptions& options, const ClassGrades& grades,
                                 const ClassFacts& facts, Remarks* remarks) {
  MailOptions mail = {.from = options.from, .domain = options.domain, .date = absl::Now()};
  mail.view = facts.view;
  mail.source_of = [&](const Grade& grade) {
    return ReadGradedSource(grade, options.out_dir, facts.skeletons);
  };
  if (mail.from.empty()) {
    const auto known = OutputOf({"/usr/bin/env", "git", "config", "user.email"}, absl::Seconds(10));
    mail.from =
        known.ok() && known->find('@') != known->npos ? Trimmed(*known) : "raftlab@localhost";
  }
  absl::StatusOr<std::string> mailbox = Mailbox(grades, mail, remarks);
  if (mailbox.ok() && options.from.empty()) {
    remarks->push_back(absl::StrCat("The sender is ", mail.from, "; use --from to change it."));
  }
  return mailbox;
}

absl::StatusOr<std::string> Worksheet(const ExportOptions& options, const ClassGrades& grades,
                                      GradebookExport* state) {
  ASSIGN_OR_RETURN(const auto subject, ChooseSubject(options, grades));
  if (options.roster.empty()) {
    return absl::InvalidArgumentError(
        "worksheet fills in the grading worksheet of a Moodle assignment: specify the worksheet "
        "with --roster.");
  }
  return MoodleWorksheet(grades, options.roster, subject, state);
}

absl::StatusOr<std::string> ForClassroom50(const StudentView& view) {
  constexpr int64_t kLargestResult = 10 << 20;
  const std::string path = view.grade().source + "/result.json";
  // The student may have put anything in the place of that file, and may have handed in an archive.
  const std::set<int> errors_of_absence = {ENOENT, ENOTDIR, ELOOP, EINVAL, EFBIG};
  const std::optional<std::string> earlier = ReadRegularFile(AT_FDCWD, path, kLargestResult);
  if (!earlier && !errors_of_absence.contains(errno)) return FileError("read", path, errno);
  return Classroom50Result(view, earlier.value_or(""));
}

std::map<std::string, Format> Formats(const ExportOptions& options, const ColumnWishes& wishes,
                                      const GradescopeOptions& gradescope, const ClassFacts& facts,
                                      GradebookExport* state) {
  // The staff's formats narrow the grades to the subject, and all others get them through the student's view.
  const auto narrowed = [&facts](auto write) {
    return [&facts, write](const auto& whole) -> absl::StatusOr<std::string> {
      if (facts.view.stages.empty()) return write(whole);
      return write(OnlyStages(whole, facts.view.stages));
    };
  };
  const auto for_student = [&facts](auto write) {
    return [&facts, write](const Grade& grade) -> absl::StatusOr<std::string> {
      return write(StudentView(grade, facts.view));
    };
  };
  const auto gradebook = [&options, &wishes, state](auto write) {
    return [&options, &wishes, state,
            write](const ClassGrades& grades) -> absl::StatusOr<std::string> {
      ASSIGN_OR_RETURN(const auto columns, ColumnsOfSubject(options, grades, wishes, state));
      return write(grades, columns, state);
    };
  };
  const auto class_page = [&facts, state](const ClassGrades& whole) {
    if (facts.view.stages.empty())
      return ClassHtml(whole, facts.copies, state->commands, facts.log);
    ClassGrades grades = OnlyStages(whole, facts.view.stages);
    for (Grade& grade : grades.grades)
      grade.sheet.labs.clear();  // they would pass for the semester's totals
    return ClassHtml(grades, facts.copies, state->commands);
  };
  const auto report = [&options, &facts](const StudentView& view) -> absl::StatusOr<std::string> {
    ASSIGN_OR_RETURN(const GradedSource source,
                     ReadGradedSource(view.grade(), options.out_dir, facts.skeletons));
    return StudentHtml(view, source);
  };
  const auto for_gradescope = [&gradescope](const StudentView& view) {
    return GradescopeResults(view, gradescope);
  };
  return {
      {"html", {class_page, for_student(report)}},
      {"json", {narrowed(ClassJson), narrowed(GradeJson)}},
      {"junit", {narrowed(ClassJunit), narrowed(GradeJunit)}},
      {"csv", {narrowed(PlainCsv), nullptr}},
      {"breakdown", {narrowed(BreakdownCsv), nullptr}},
      {"canvas", {gradebook(CanvasCsv), nullptr}},
      {"moodle", {gradebook(MoodleCsv), nullptr}},
      {"worksheet",
       {[&options, state](const ClassGrades& grades) { return Worksheet(options, grades, state); },
        nullptr}},
      {"mail",
       {[&options, &facts, state](const ClassGrades& grades) {
          return Mail(options, grades, facts, &state->remarks);
        },
        nullptr}},
      {"classroom50", {nullptr, for_student(ForClassroom50)}},
      {"github", {nullptr, for_student(GithubClassroomOutputs)}},
      {"gradescope", {nullptr, for_student(for_gradescope)}},
      {"autolab", {nullptr, for_student(AutolabOutput)}},
      {"prairielearn", {nullptr, for_student(PrairieLearnResults)}},
  };
}

absl::StatusOr<GradescopeOptions> ParseGradescope(const ExportOptions& options) {
  GradescopeOptions gradescope;
  gradescope.leaderboard = options.leaderboard;
  if (!options.visibility.empty()) gradescope.visibility = options.visibility;
  RETURN_IF_ERROR(CheckVisibility(gradescope.visibility));
  return gradescope;
}

absl::StatusOr<ColumnWishes> ReadWishes(const ExportOptions& options) {
  ColumnWishes wishes;
  for (const std::string& title : options.titles) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(title, absl::MaxSplits('=', 1));
    if (parts.second.empty()) {
      return absl::InvalidArgumentError(
          absl::StrCat("--title ", title, ": use the form --title '2A=Lab 2A (12345)'."));
    }
    wishes[absl::AsciiStrToUpper(parts.first)].title = parts.second;
  }
  for (const std::string& maximum : options.maxima) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(maximum, '=');
    const double points = ParseNumber(parts.second).value_or(0);
    if (points <= 0) {
      return absl::InvalidArgumentError(
          absl::StrCat("--maximum ", maximum, ": use the form --maximum 2A=20."));
    }
    wishes[absl::AsciiStrToUpper(parts.first)].possible = points;
  }
  return wishes;
}

// The student named on the command line, or the only one of the class.
absl::StatusOr<const Grade*> ChooseGrade(const ExportOptions& options, const Semester& semester) {
  const std::vector<Grade>& grades = semester.grades.grades;
  if (options.submission.empty()) {
    if (grades.size() == 1) return &grades.front();
    return absl::InvalidArgumentError(
        absl::StrCat(options.format, " exports one submission: select it with --submission; ",
                     options.out_dir, " has ", grades.size(), "."));
  }
  const auto later = semester.students_of.find(options.submission);
  const bool is_only_a_submission =
      later != semester.students_of.end() &&
      std::ranges::count(grades, options.submission, &Grade::submission) == 0;
  if (is_only_a_submission) return &grades[later->second.front()];
  absl::StatusOr<const Grade*> named = FindNamedStudent(semester.grades, options.submission);
  if (!absl::IsNotFound(named.status())) return named;
  return absl::InvalidArgumentError(
      absl::StrCat("no submission in ", options.out_dir, " ", named.status().message()));
}

StaffCommands CommandsOf(const ExportOptions& options) {
  return {.folder = options.out_dir, .course = options.course, .roster = options.roster};
}

absl::Status CheckIsFinal(const ExportOptions& options, const Grade& grade) {
  if (NeedsReview(grade)) {
    return absl::InvalidArgumentError(absl::StrCat(
        grade.identifier, " is held back for review: ", ReviewText(grade, CommandsOf(options))));
  }
  if (UnmarkedParts(grade).empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(grade.identifier, " is held back, because a part is not marked yet; `",
                   CommandsOf(options).Export("marks"), "` writes the sheets."));
}

absl::StatusOr<std::string> MakeText(const ExportOptions& options, const Format& format,
                                     const Semester& semester,
                                     const std::vector<std::string>& stages) {
  if (options.submission.empty() && format.of_class) return format.of_class(semester.grades);
  if (!format.of_grade) {
    return absl::InvalidArgumentError(
        absl::StrCat(options.format, " exports the whole class: leave out --submission."));
  }
  ASSIGN_OR_RETURN(const auto grade, ChooseGrade(options, semester));
  // An autograder must answer at once, and its folder has only one student.
  if (format.is_for_autograders() && semester.grades.grades.size() > 1)
    RETURN_IF_ERROR(CheckIsFinal(options, stages.empty() ? *grade : OnlyStages(*grade, stages)));
  // A platform may show the output to this student, so it has nobody else's changes, and with --stage none.
  Semester own = {.changes = semester.changes};
  std::erase_if(own.changes, [&](const auto& it) { return it.first != grade->submission; });
  if (options.stage.empty()) std::fputs(ChangesText(own).c_str(), stderr);
  return format.of_grade(*grade);
}

// Standard output may be the exported file, so the notices go to standard error.
void PrintNotices(const std::vector<std::string>& notices) {
  for (const std::string& notice : notices)
    std::fprintf(stderr, "lab: %s\n", command_line::WithTypedName(PlainText(notice)).c_str());
}

bool IsForGradebook(const ExportOptions& options) {
  return options.format == "canvas" || options.format == "moodle" || options.format == "worksheet";
}

// A row that has released a grade must not count as new for a later submission (gradebook/policy/decisions.h).
absl::Status RecordExport(const std::string& out_dir, const Store& store, const Semester& semester,
                          const ExportRecord& record) {
  if (DecisionsJson(semester.decisions) != DecisionsJson(store.decisions)) {
    RETURN_IF_ERROR(ConvertStore(out_dir, store));
    RETURN_IF_ERROR(WriteDecisions(out_dir, semester.decisions));
  }
  return WriteExportRecord(out_dir, record);
}

// What the staff must act on before the grades of these stages are final. Empty `stages` stand for all.
std::vector<std::string> TasksOf(const ExportOptions& options, const Semester& semester,
                                 const std::vector<std::string>& stages) {
  const ClassGrades narrowed = stages.empty() ? ClassGrades() : OnlyStages(semester.grades, stages);
  const ClassGrades& grades = stages.empty() ? semester.grades : narrowed;
  std::vector<std::string> tasks = NoticesOf(semester, stages);
  const ClassSummary summary = SummaryOfClass(grades);
  if (!summary.strangers.empty()) tasks.push_back(StrangersNote(summary));
  // A gradebook names the cells that it holds back, and `marks` has just written the sheets.
  if (summary.reviews > 0 && !IsForGradebook(options)) tasks.push_back(ReviewNote(grades));
  if (!IsForGradebook(options) && options.format != "marks") {
    for (const OpenMarking& open : OpenMarkings(grades))
      tasks.push_back(OpenMarkingNote(open, CommandsOf(options)));
  }
  for (const std::string& note : CopyNotes(grades, semester.copies)) tasks.push_back(note);
  return tasks;
}

absl::StatusOr<Store> ReadGradedStore(const std::string& out_dir) {
  for (const char* name : {"/grades.json", "/received"}) {
    ASSIGN_OR_RETURN(const bool exists, PathExists(out_dir + name));
    if (exists) return ReadStore(out_dir);
  }
  return ReadClass(out_dir).status();
}

// A course whose tests are broken has no programs that could list them. The latest grading of each
// stage knows them, too.
std::vector<Test> TestsAsGraded(const Store& store, const Course& course) {
  std::map<std::string, const StoredResult*> latest;
  for (const StoredResult* result : CurrentResults(store.results)) {
    if (result->is_fault() || result->runs.tests.empty()) continue;
    const StoredResult*& known = latest[result->stage()];
    if (known == nullptr || known->graded <= result->graded) known = result;
  }
  std::vector<Test> tests;
  for (const auto& [stage, result] : latest) {
    for (const TestResult& each : result->runs.tests) tests.push_back(each.test);
  }
  course.Apply(&tests);
  return tests;
}

// The semester has a copy of the runs that count. glibc would keep their freed blocks, although they are too
// small for the long texts of an export.
void ReleaseRuns(Store* store) {
  for (StoredResult& result : store->results) result.runs.tests.clear();
  malloc_trim(0);
}

}  // namespace

absl::StatusOr<int> ExportCommand(const ExportOptions& options, const Site& site) {
  ASSIGN_OR_RETURN(const GradescopeOptions gradescope, ParseGradescope(options));
  ASSIGN_OR_RETURN(const ColumnWishes wishes, ReadWishes(options));
  using Scope = GradebookExport::Scope;
  GradebookExport state = {.scope = options.stage.empty() ? Scope::kNewGrades : Scope::kSubject,
                           .commands = CommandsOf(options)};
  ClassFacts facts;
  const std::map<std::string, Format> formats = Formats(options, wishes, gradescope, facts, &state);
  const auto format = formats.find(options.format);
  const bool is_folder = IsFolderFormat(options.format);
  if (format == formats.end() && !is_folder) {
    std::vector<std::string> names = {"all", "jplag", "dolos", "marks"};
    for (const auto& [name, unused] : formats) names.push_back(name);
    Sort(names);
    const std::string nearest = Nearest(options.format, names);
    return absl::InvalidArgumentError(absl::StrCat(
        "no format is called ", options.format, "; ",
        nearest.empty() ? "there are " + absl::StrJoin(names, ", ") : "the nearest is " + nearest,
        "."));
  }
  if (options.anonymous && options.format != "all") {
    return absl::InvalidArgumentError(
        "--anonymous applies only to the format all, as in `./lab export all grades/ --anonymous "
        "--out pages/`.");
  }
  if (!options.graders.empty() && options.format != "marks") {
    return absl::InvalidArgumentError(
        "--graders applies only to the format marks, as in `./lab export marks grades/ --graders "
        "anna,ben`.");
  }
  const PrivateOutput private_output(options.out_dir);
  std::optional<OutputFile> file;
  if (!options.out.empty() && !is_folder) {
    const PrivateOutput private_file(FolderOfFile(options.out));
    ASSIGN_OR_RETURN(auto opened, OutputFile::Open("--out", options.out));
    file.emplace(std::move(opened));
  }
  const bool changes_folder =
      options.format == "all" || options.format == "marks" || IsForGradebook(options);
  FolderLock lock(options.out_dir,
                  changes_folder ? FolderLock::Use::kAlone : FolderLock::Use::kShared);
  RETURN_IF_ERROR(lock.status());
  ASSIGN_OR_RETURN(Store store, ReadGradedStore(options.out_dir));
  ASSIGN_OR_RETURN(Catalog catalog, LoadCatalog(site));
  RETURN_IF_ERROR(AddUnbuiltStages(site, &catalog));
  ASSIGN_OR_RETURN(const Remarks on_zone, UseTimeZone(catalog.course, store, options.out_dir));
  RETURN_IF_ERROR(CheckTableEncodings(store.settings.remarks, options.out_dir, options.roster));
  if (file) {
    RETURN_IF_ERROR(CheckOutputFile("--out", options.out, options.out_dir,
                                    {options.roster, catalog.course.grading.key}));
  }
  ASSIGN_OR_RETURN(const auto tables, ReadTables(catalog, options.out_dir, options.roster));
  const Remarks changed_tests = RemarkOnChangedTests(site, catalog, store, state.commands);
  if (catalog.tests.empty()) catalog.tests = TestsAsGraded(store, catalog.course);
  if (!options.anonymous) lock.KeepFile();
  Semester semester = CountSemester(catalog, tables, store);
  AddRemarks(on_zone, &semester);
  ReleaseRuns(&store);
  semester.secret_seeds.hides_all = options.secret_seeds;
  facts.view.secret_seeds = state.secret_seeds = semester.secret_seeds;
  // The output for one submission may reach that student. The changes come first, because `all` erases their traces.
  const bool is_for_staff = is_folder || (format->second.of_class && options.submission.empty());
  if (is_for_staff) std::fputs(ChangesText(semester).c_str(), stderr);
  PrintNotices(TextsOf(NoticesOnOptions(options)));
  ASSIGN_OR_RETURN(facts.view.stages, StagesOfExport(options, semester.grades));
  const std::vector<std::string>& stages = facts.view.stages;
  PrintNotices(NoticesOf({.remarks = changed_tests}, stages));
  RemarkOnOpenDeadlines(options, semester.grades, absl::Now(), &state.remarks);
  if (is_folder) {
    if (options.anonymous && !stages.empty()) semester.grades = OnlyStages(semester.grades, stages);
    RETURN_IF_ERROR(options.format == "marks"
                        ? ExportMarks(options, semester, tables.marks)
                        : ExportFolder(options, site, catalog.course, store, wishes, &semester));
    if (options.format == "marks" && !options.course.empty())
      RETURN_IF_ERROR(RememberCourse(site, options.out_dir));
    PrintNotices(TasksOf(options, semester, stages));
    return kPassed;
  }
  if (options.format == "mail" || (options.format == "html" && !options.submission.empty())) {
    ASSIGN_OR_RETURN(facts.skeletons,
                     ReadSkeletons(site, catalog.course, semester.grades, options.out_dir));
  }
  if (options.format == "html" && is_for_staff) {
    ASSIGN_OR_RETURN(facts.copies, FindReferenceCopies(semester.grades, store, options.out_dir));
    facts.log = LogHtml(store.log, options.out_dir);
  }
  if (IsForGradebook(options)) {
    ASSIGN_OR_RETURN(state.record, ReadExportRecord(options.out_dir, store));
  }
  ASSIGN_OR_RETURN(const std::string text, MakeText(options, format->second, semester, stages));
  if (IsForGradebook(options))
    RETURN_IF_ERROR(RecordExport(options.out_dir, store, semester, state.record));
  if (is_for_staff) {
    PrintNotices(TasksOf(options, semester, stages));
    PrintNotices(TextsOf(state.remarks));
  }
  if (file) {
    RETURN_IF_ERROR(file->Write(text));
  } else {
    PrintData(text);
  }
  return kPassed;
}

}  // namespace grading
