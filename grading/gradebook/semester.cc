// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/semester.h"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <numeric>
#include <set>
#include <sys/resource.h>
#include <thread>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "grading/gradebook/class_checks.h"
#include "grading/gradebook/compute_grade.h"
#include "grading/gradebook/course_remarks.h"
#include "grading/gradebook/gradebook_changes.h"
#include "grading/gradebook/marks/hand_marks.h"
#include "grading/gradebook/marks/marking_aid.h"
#include "grading/gradebook/names.h"
#include "grading/gradebook/policy/adjustments.h"
#include "grading/gradebook/policy/late_policy.h"
#include "grading/gradebook/policy/row_owners.h"
#include "grading/gradebook/policy/time_zone.h"
#include "grading/gradebook/policy/unmatched_rows.h"
#include "grading/gradebook/report.h"
#include "grading/gradebook/store/durable_files.h"
#include "grading/gradebook/store/log_html.h"
#include "grading/gradebook/store/stored_exports.h"
#include "grading/migrations/old_releases.h"
#include "grading/migrations/old_reports.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook.h"
#include "grading/students/directory.h"
#include "grading/students/owners.h"
#include "grading/students/people.h"
#include "grading/students/roster.h"
#include "grading/tables/folders.h"
#include "grading/tables/times.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

SignedSubmission Signed(const StoredResult& result) {
  const auto has_commit = [](const Receipt& it) { return !it.commit.empty(); };
  return {.name = result.submission,
          .stage = result.stage(),
          .senders = SendersOf(result.owners),
          .has_namesake = result.has_namesake,
          .is_repository = std::ranges::any_of(result.receipts, has_commit)};
}

// A platform's new export lacks the column "submission", in which the grader has noted teams.
Roster WithKnownTeams(const SemesterTables& tables, const Roster& stored, Remarks* remarks) {
  Roster roster = tables.roster;
  const auto has_one = [](const Student& it) { return !it.submission.empty(); };
  if (std::ranges::any_of(roster.students, has_one) ||
      std::ranges::any_of(tables.other_rows, has_one))
    return roster;
  Directory directory;
  for (const Student& student : roster.students) directory.Add(student);
  std::vector<std::string> kept;
  for (const Student& old : stored.students) {
    const Directory::Found found = directory.Find(old);
    if (!has_one(old) || !found.is_one()) continue;
    roster.students[found.persons[0]].submission = old.submission;
    kept.push_back(absl::StrCat(old.student, " (", old.submission, ")"));
  }
  if (kept.empty()) return roster;
  remarks->push_back(PrintedOnce(
      absl::StrCat("The roster names no submissions, so those of an earlier roster still apply: ",
                   SomeOf(kept, 5), ". A filled column \"submission\" replaces them all.")));
  return roster;
}

// The positions of the persons by name, with those who have handed in nothing at the end.
std::vector<size_t> OrderOfReports(const People& people, const std::vector<NamedPerson>& named) {
  std::vector<size_t> order(named.size());
  std::iota(order.begin(), order.end(), 0);
  Sort(order, {}, [&](size_t i) {
    return std::pair(people.all()[i].submissions.empty(), std::string_view(named[i].name));
  });
  return order;
}

// Counts the grade of each person in the roster, and of each other person who has something to
// report. Fills `semester->students_of`, and returns the grades in that order.
std::vector<StudentGrade> CountPeople(const People& people, const std::vector<NamedPerson>& named,
                                      absl::FunctionRef<StudentFacts(size_t)> facts_of,
                                      ClassCount* count, Semester* semester) {
  std::vector<StudentGrade> grades;
  for (const size_t i : OrderOfReports(people, named)) {
    const Person& person = people.all()[i];
    StudentGrade grade = CountStudent(facts_of(i), count);
    const bool is_empty = grade.stages.empty() && grade.excuses.empty();
    if (is_empty && (!person.in_roster || IsTestStudent(person.student))) continue;
    grade.name = named[i].name;
    grade.identifier = named[i].identifier;
    grade.person = i;
    grade.student = person.student;
    if (person.in_roster) grade.roster_row = static_cast<int>(i);
    if (person.is_doubtful) MarkUnclearStudent(&grade);
    for (const std::string& it : person.submissions)
      semester->students_of[it].push_back(grades.size());
    grades.push_back(std::move(grade));
  }
  return grades;
}

// The graded stages, and those that have only points by hand.
std::vector<std::string> StagesWithPoints(std::set<std::string> stages,
                                          const std::vector<StudentGrade>& grades) {
  for (const StudentGrade& grade : grades) {
    for (const StageGrade& stage : grade.stages) stages.insert(stage.name());
  }
  return {stages.begin(), stages.end()};
}

// A course has all its assignments in the gradebook. Without one, the catalog has all of Raftlab's
// stages, so only a date, points or an excuse show that the class has an assignment.
std::vector<Assignment> AssignmentsOfGradebook(const ClassCount& count, const ClassGrades& reports,
                                               const std::vector<StudentGrade>& grades) {
  std::set<std::string> used(reports.stages.begin(), reports.stages.end());
  for (const CourseStage& stage : count.catalog.course.stages) used.insert(stage.name);
  for (const StudentGrade& grade : grades) {
    for (const Excuse& excuse : grade.excuses) used.insert(excuse.stage);
  }
  std::vector<Assignment> assignments = count.assignments.all();
  std::erase_if(assignments, [&](const Assignment& it) {
    const bool has_date = it.due != 0 || it.last_day != 0;
    return !has_date && std::ranges::find_first_of(it.stages, used) == it.stages.end();
  });
  return assignments;
}

// Adds the reports with their cells and histories to the semester.
void AddReports(std::vector<StudentGrade> grades, const std::vector<NamedPerson>& named,
                const Course& course, absl::Time now, Semester* semester) {
  for (StudentGrade& grade : grades) {
    std::vector<WorkVersion>& rivals = semester->rivals[grade.name];
    for (const auto& [assignment, versions] : grade.versions)
      std::ranges::copy_if(versions, std::back_inserter(rivals), &WorkVersion::can_still_count);
    Grade report = ReportOf(grade);
    grade.stages.clear();  // the report has their runs now, and a large class has gigabytes of them
    TimeLeft time_left;
    for (const auto& [stage, end] : grade.ends) time_left[stage] = end - absl::ToUnixSeconds(now);
    FillCells(semester->grades, course, time_left, &report);
    for (AssignmentCell& cell : report.cells) {
      for (CellPart& part : cell.parts) {
        if (grade.deadlines.contains(part.stage)) part.due = grade.deadlines.at(part.stage);
      }
    }
    report.history = named[grade.person].history;
    Remember(now, &report);
    semester->grades.grades.push_back(std::move(report));
  }
}

// The last second of each stage that anybody may still hand in.
std::map<std::string, UnixTime> OpenStages(const std::vector<StudentGrade>& grades,
                                           const std::vector<PolicyRow>& rows,
                                           const Assignments& assignments, absl::Time now) {
  std::map<std::string, UnixTime> open;
  const auto add = [&](const std::map<std::string, UnixTime>& chances) {
    for (const auto& [stage, chance] : chances) {
      if (chance >= absl::ToUnixSeconds(now)) open[stage] = std::max(open[stage], chance);
    }
  };
  for (const StudentGrade& grade : grades) add(grade.last_chances);
  // Without a roster, a student with an extension has no grade until the work arrives.
  std::vector<const PolicyRow*> of_class;
  std::map<std::string, std::vector<const PolicyRow*>> by_owner;
  for (const PolicyRow& row : rows)
    (row.who.empty() ? of_class : by_owner[row.who]).push_back(&row);
  for (const auto& [who, own] : by_owner) {
    std::vector<const PolicyRow*> rules = of_class;
    rules.insert(rules.end(), own.begin(), own.end());
    std::set<Remark> ignored;
    const LatePolicyOfStudent terms = TermsOf(rules, assignments, &ignored);
    add(LastChancesOf(terms, terms.deadlines));
  }
  return open;
}

// Gives the student's folder the files that count, for `./lab replay --submission`.
absl::Status WriteStudent(const Grade& grade, const Semester& semester, const Store& store,
                          const std::string& out_dir, const Skeletons& skeletons) {
  const auto found = store.students.find(grade.submission);
  const std::vector<Origin> none;
  const std::vector<Origin>& before = found == store.students.end() ? none : found->second.origins;
  const fs::path files = FolderOf(out_dir, grade.submission) + "/files";
  for (const Origin& old : before) {
    if (OriginOf(grade, old.stage) != nullptr || !IsSubmissionName(old.stage)) continue;
    RETURN_IF_ERROR(RemoveTree(files / old.stage));
  }
  for (const Origin& origin : grade.origins) {
    const auto old = std::ranges::find(before, origin.stage, &Origin::stage);
    if (old != before.end() && old->files == origin.files) {
      ASSIGN_OR_RETURN(const bool is_there, PathExists(files / origin.stage));
      if (is_there) continue;
    }
    RETURN_IF_ERROR(LinkFiles(FolderOf(out_dir, origin) + "/files", files / origin.stage));
  }
  ASSIGN_OR_RETURN(const GradedSource source, ReadGradedSource(grade, out_dir, skeletons));
  ASSIGN_OR_RETURN(const std::string marking_aid, MarkingAidHtml(grade, semester, out_dir));
  return WriteGrade(grade, out_dir, source, marking_aid, semester.secret_seeds,
                    {.folder = out_dir});
}

// Each thread reserves over 70 MB of addresses for its stack and its heap, so `ulimit -v` leaves room for few.
unsigned CountExtraThreads() {
  rlimit addresses = {};
  if (getrlimit(RLIMIT_AS, &addresses) == 0 && addresses.rlim_cur != RLIM_INFINITY) return 0;
  return std::max(1U, std::thread::hardware_concurrency()) - 1;
}

// Writes the folder of each student who has a report, and removes all others.
absl::Status WriteStudents(const Semester& semester, const Store& store, const std::string& out_dir,
                           const Skeletons& skeletons) {
  const std::vector<Grade>& grades = semester.grades.grades;
  RETURN_IF_ERROR(RemoveOldLinks(store.team_links, semester.team_links, out_dir));
  std::vector<absl::Status> written(grades.size());
  std::atomic<size_t> next = 0;
  const auto work = [&] {
    for (size_t i = next++; i < written.size(); i = next++) {
      if (HasReport(grades[i]))
        written[i] = WriteStudent(grades[i], semester, store, out_dir, skeletons);
    }
  };
  std::vector<std::jthread> workers(CountExtraThreads());
  for (std::jthread& worker : workers) worker = std::jthread(work);
  work();
  workers.clear();  // waits for them
  std::set<std::string> names;
  for (size_t i = 0; i < written.size(); ++i) {
    RETURN_IF_ERROR(written[i]);
    if (HasReport(grades[i])) names.insert(grades[i].submission);
  }
  for (const auto& [name, before] : store.students) {
    if (names.contains(name)) continue;
    RETURN_IF_ERROR(RemoveGrade(FolderOf(out_dir, name)));
  }
  return MakeNewLinks(store.team_links, semester.team_links, out_dir);
}

// Writes canvas.csv and moodle.csv, and adds the remarks on what they hold back.
absl::Status WriteForPlatforms(Semester* semester, ExportRecord record, const std::string& out_dir,
                               const ColumnWishes& wishes) {
  GradebookExport state = {.scope = GradebookExport::Scope::kFolder,
                           .commands = {.folder = out_dir},
                           .secret_seeds = semester->secret_seeds};
  state.record = std::move(record);
  const ImportFiles files = MakeImportFiles(semester->grades, wishes, &state);
  Remarks kept = state.remarks;
  std::erase_if(kept, [](const Remark& it) { return it.printing != Remark::Printing::kOnce; });
  AddRemarks(kept, semester);
  // The others are only for the terminal, and only if the class has a gradebook to import into.
  if (!semester->grades.roster.columns.empty())
    semester->remarks.insert(semester->remarks.end(), state.remarks.begin(), state.remarks.end());
  RETURN_IF_ERROR(WriteExportRecord(out_dir, state.record));
  return WriteImportFiles(files, out_dir);
}

// A score that a withdrawn upload has earned stays in the history, with its cause.
void ExplainWithdrawals(const Store& store, std::vector<NamedPerson>* named) {
  for (NamedPerson& person : *named) {
    for (Past& past : person.history) {
      if (store.withdrawn.contains({past.submission, past.stage, past.files}))
        past.why = "graded by mistake, and withdrawn";
    }
  }
}

Semester CountInOrder(FreeDaysOrder kept, const Catalog& catalog, const SemesterTables& tables,
                      const Store& store, absl::Time now) {
  Semester semester = {.grades = store.settings};
  ClassGrades& reports = semester.grades;
  semester.earlier_remarks = {reports.remarks.begin(), reports.remarks.end()};
  for (const std::string& it : std::exchange(reports.unprinted_remarks, {}))
    semester.earlier_remarks.erase(it);
  Remarks remarks = store.remarks;
  const auto add_remarks = [&](const auto& more) {
    remarks.insert(remarks.end(), more.begin(), more.end());
  };
  add_remarks(tables.remarks);

  // Who has handed in what, and whom does each row name?
  const std::vector<const StoredResult*> results = CurrentResults(store.results);
  std::vector<SignedSubmission> submissions;
  std::set<std::string> graded;
  for (const StoredResult* result : results) {
    submissions.push_back(Signed(*result));
    graded.insert(result->stage());
  }
  const Assignments assignments(catalog, tables.rules, graded);
  ClassCount count = {.catalog = catalog,
                      .graded = graded,
                      .assignments = assignments,
                      .kept_order = kept,
                      .ledger = Ledger(store.decisions)};
  reports.roster = WithKnownTeams(tables, store.settings.roster, &remarks);
  const People people(reports.roster.students, tables.other_rows, submissions, assignments.all());
  std::vector<NamedPerson> named = NamePeople(people, store.students);
  ExplainWithdrawals(store, &named);
  std::vector<PolicyRow> rows = count.ledger.WithTheirFiles(tables.rules);
  const auto rules = PolicyRowsOfPeople(people, named, &rows, &remarks);
  NoteMatches(rows, &count);
  const auto marks = MarksOfPeople(tables.marks, people, named, &count);
  const auto facts_of = [&](size_t person) {
    StudentFacts facts = {.rules = rules[person], .marks = marks[person]};
    for (const size_t i : people.all()[person].signed_ones) facts.results.push_back(*results[i]);
    const auto last = store.students.find(named[person].name);
    if (last != store.students.end()) facts.last_report = &last->second;
    if (facts.last_report != nullptr) RecallMaxima(marks[person], last->second, &count.ledger);
    return facts;
  };

  // Each grade alone, and then the review flags that only the class shows. The reviews must see them all.
  std::vector<StudentGrade> grades = CountPeople(people, named, facts_of, &count, &semester);
  MarkByHand(marks, people, &grades, &count);
  QuestionUnmatchedRows(count.unmatched_rows, !reports.roster.students.empty(), &grades);
  add_remarks(QuestionDeadlines(rows, assignments, graded));
  add_remarks(count.remarks);
  add_remarks(people.remarks());
  reports.stages = StagesWithPoints(count.graded, grades);
  for (const std::string& stage : reports.stages) {
    add_remarks(CheckStage(stage, count.assignments, &grades));
  }
  for (StudentGrade& grade : grades) Settle(&grade, &count.ledger);

  reports.all_stages = catalog.stages;
  reports.time_zone = ZoneText();
  reports.assignments = AssignmentsOfGradebook(count, reports, grades);
  reports.markings = catalog.course.markings;
  reports.course = catalog.course.name;
  const auto open_stages = OpenStages(grades, rows, assignments, now);
  AddReports(std::move(grades), named, catalog.course, now, &semester);
  semester.secret_seeds = FindSecretSeeds(reports, open_stages);
  add_remarks(RemarksOnMarkedWork(store, semester));
  add_remarks(RemarksOnCourse(catalog, reports));
  AddRemarks(remarks, &semester);
  semester.changes = ChangesOfGradebook(store, semester);
  semester.decisions = count.ledger.all();
  semester.commits = std::move(count.commits);
  semester.team_links = LinksOfTeams(people, named);
  return semester;
}

}  // namespace

absl::StatusOr<SemesterTables> ReadTables(const Catalog& catalog, const std::string& out_dir,
                                          const std::string& roster) {
  SemesterTables tables;
  const std::string own = out_dir + "/roster.csv";
  ASSIGN_OR_RETURN(const bool has_own, PathExists(own));
  ASSIGN_OR_RETURN(const bool names_own, AreSameFile(roster, own));
  if (has_own) {
    ASSIGN_OR_RETURN(tables.roster, ReadRoster(own, &tables.remarks));
  }
  if (!roster.empty() && !names_own) {
    ASSIGN_OR_RETURN(auto read, ReadRoster(roster, &tables.remarks));
    tables.other_rows = std::exchange(tables.roster, std::move(read)).students;
  }
  ASSIGN_OR_RETURN(tables.rules, ReadPolicyRows(catalog, out_dir, &tables.remarks));
  ASSIGN_OR_RETURN(tables.marks, ReadMarkSheets(catalog, tables.rules, out_dir, &tables.remarks));
  return tables;
}

FreeDaysOrder KeptOrder(const Catalog& catalog, const SemesterTables& tables, const Store& store) {
  if (store.free_days_order) return *store.free_days_order;
  SemesterTables without_order = tables;
  std::erase_if(without_order.rules, [](const PolicyRow& it) { return it.order.has_value(); });
  return RecountedFreeDaysOrder(store, [&](FreeDaysOrder order) {
    return CountInOrder(order, catalog, without_order, store, absl::Now()).grades;
  });
}

Semester CountSemester(const Catalog& catalog, const SemesterTables& tables, const Store& store,
                       absl::Time now) {
  const FreeDaysOrder kept = KeptOrder(catalog, tables, store);
  Semester semester = CountInOrder(kept, catalog, tables, store, now);
  semester.free_days_order = kept;
  for (const PolicyRow& rule : tables.rules) {
    if (rule.order) semester.free_days_order = *rule.order;
  }
  if (semester.free_days_order != kept && !store.students.empty()) {
    AddRemarks({absl::StrCat("The order of free days changes from ", FreeDaysOrderName(kept),
                             " to ", FreeDaysOrderName(semester.free_days_order),
                             ". To keep the earlier order, add the row \"free days order,,",
                             FreeDaysOrderName(kept), "\" to deadlines.csv.")},
               &semester);
  }
  return semester;
}

void AddRemarks(const Remarks& more, Semester* semester) {
  semester->remarks.insert(semester->remarks.end(), more.begin(), more.end());
  semester->grades.remarks = TextsOf(semester->remarks);
}

std::vector<std::string> NoticesOf(const Semester& semester,
                                   const std::vector<std::string>& stages) {
  Remarks printed = semester.remarks;
  std::erase_if(printed, [&](const Remark& it) {
    const bool is_at_hand = stages.empty() || it.stages.empty() ||
                            std::ranges::find_first_of(it.stages, stages) != it.stages.end();
    if (!is_at_hand || it.printing == Remark::Printing::kNever) return true;
    return it.printing == Remark::Printing::kOnce && semester.earlier_remarks.contains(it.text);
  });
  return TextsOf(printed);
}

void PostponeOtherNotices(const std::vector<std::string>& stages, Semester* semester) {
  const std::vector<std::string> printed = NoticesOf(*semester, stages);
  for (const std::string& text : NoticesOf(*semester, {})) {
    if (std::ranges::count(printed, text) == 0) semester->grades.unprinted_remarks.push_back(text);
  }
}

std::string ChangesText(const Semester& semester, FirstScores first_scores) {
  std::string text;
  for (auto [student, changes] : semester.changes) {
    if (first_scores == FirstScores::kOmitted)
      std::erase_if(changes, [](const GradebookChange& it) { return it.is_first_score; });
    for (const std::string& line : SummaryOfChanges(changes))
      absl::StrAppend(&text, "  ", student, " ", line, "\n");
  }
  return text.empty() ? "" : PlainText("Changed grades:\n" + text);
}

absl::Status WriteSemester(Semester* semester, const Store& store, ExportRecord record,
                           const std::string& out_dir, const ColumnWishes& wishes,
                           const Skeletons& skeletons) {
  RemoveTemporaryFiles(out_dir);
  RETURN_IF_ERROR(WriteFreeDaysOrder(out_dir, semester->free_days_order));
  RETURN_IF_ERROR(RememberTimeZone(out_dir));
  RETURN_IF_ERROR(WriteDecisions(out_dir, semester->decisions));
  RETURN_IF_ERROR(WriteForPlatforms(semester, std::move(record), out_dir, wishes));
  RETURN_IF_ERROR(WriteStudents(*semester, store, out_dir, skeletons));
  return WriteClassReports(semester->grades, out_dir, semester->copies, {.folder = out_dir},
                           LogHtml(store.log, out_dir));
}

}  // namespace grading
