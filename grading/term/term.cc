// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/term.h"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <iterator>
#include <set>
#include <thread>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "grading/reports/export.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/gradebook_csv.h"
#include "grading/students/directory.h"
#include "grading/students/owners.h"
#include "grading/students/people.h"
#include "grading/students/roster.h"
#include "grading/tables/times.h"
#include "grading/term/class_checks.h"
#include "grading/term/counting.h"
#include "grading/term/course_points.h"
#include "grading/term/names.h"
#include "grading/term/rule_owners.h"
#include "grading/term/way_of_counting.h"
#include "runner/system/plain_text.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

// The results by stage and name. A team at Gradescope can change its members, and so the
// name of its submission. Then only the result with the last members stays.
std::vector<const Grade*> CurrentResults(const Store& store) {
  std::vector<const Grade*> results;
  for (const Grade& result : store.results) results.push_back(&result);
  std::ranges::stable_sort(results, {}, [](const Grade* it) { return it->origins[0].graded; });
  const auto key = [](const Grade* result) {
    const Origin& origin = result->origins[0];
    const std::string own_name = GradescopesName(origin.submission);
    return std::tuple(own_name.empty() ? origin.submission : own_name, origin.stage, origin.files,
                      origin.handed_in);
  };
  std::map<decltype(key(nullptr)), const Grade*> last;
  for (const Grade* result : results) last[key(result)] = result;
  std::erase_if(results, [&](const Grade* it) {
    return it->origins[0].handed_in != 0 && last.at(key(it)) != it;
  });
  std::ranges::sort(results, {}, [](const Grade* it) {
    return std::tie(it->origins[0].stage, it->origins[0].submission, it->origins[0].files);
  });
  return results;
}

SignedSubmission Signed(const Grade* result) {
  return {.name = result->origins[0].submission,
          .stage = result->origins[0].stage,
          .senders = SendersOf(result->owners),
          .has_namesake = result->has_namesake,
          .is_repository = std::ranges::any_of(
              result->origins[0].arrivals, [](const Arrival& it) { return !it.commit.empty(); })};
}

// A platform's new export lacks the column "submission", in which the grader has noted teams.
Roster WithKnownTeams(const TermTables& tables, const Roster& stored, Remarks* remarks) {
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
  remarks->push_back(
      absl::StrCat("The roster names no submissions, so those of an earlier roster still hold: ",
                   SomeOf(kept, 5), ". A filled column \"submission\" replaces them all."));
  return roster;
}

// Sorts the grades by name, with the students who have handed in nothing at the end.
Term Sorted(std::vector<std::pair<Grade, const Person*>> counted) {
  std::ranges::sort(counted, [](const auto& a, const auto& b) {
    const bool a_absent = a.second->submissions.empty(), b_absent = b.second->submissions.empty();
    return std::tie(a_absent, a.first.submission) < std::tie(b_absent, b.first.submission);
  });
  Term term;
  for (auto& [grade, person] : counted) {
    for (const std::string& submission : person->submissions) {
      term.students_of[submission].push_back(term.grades.grades.size());
    }
    term.grades.grades.push_back(std::move(grade));
  }
  return term;
}

// The rules, each with the files that it was first used for.
std::vector<Rule> WithTheirFiles(std::vector<Rule> rules, const Decisions& decisions) {
  for (Rule& rule : rules) {
    const auto known = decisions.find(rule.Key());
    if (known == decisions.end() || !rule.files.empty()) continue;
    rule.files = {known->second.begin(), known->second.end()};
  }
  return rules;
}

// Adds a line for each stage that had points, and has none now.
void AddLostGrades(const Store& store, Term* term) {
  std::set<std::tuple<std::string, std::string>> graded;
  for (const Grade& grade : term->grades.grades) {
    for (const StageScore& score : grade.sheet.stages) {
      if (score.possible > 0) graded.emplace(grade.submission, score.stage.name);
    }
  }
  for (const auto& [name, before] : store.students) {
    for (const StageScore& score : before.sheet.stages) {
      const std::string& stage = score.stage.name;
      if (score.possible == 0 || graded.contains({name, stage})) continue;
      const Origin* origin = OriginOf(before, stage);
      const auto heirs = term->students_of.find(origin == nullptr ? "" : origin->submission);
      std::string why = "its submission or its row is gone";
      if (heirs != term->students_of.end()) {
        const std::string& heir = term->grades.grades[heirs->second[0]].submission;
        why = heir == name ? "that stage is not graded now" : "its submission counts for " + heir;
      }
      term->changes.push_back(absl::StrCat(name, " ", stage, ": from ", Number(score.points),
                                           " to no grade (", why, ")"));
    }
  }
  std::ranges::sort(term->changes);
}

// Gives the student's folder the files that count, for `./lab replay --submission`.
absl::Status WriteStudent(const Grade& grade, const Store& store, const std::string& out_dir) {
  const auto found = store.students.find(grade.submission);
  const std::vector<Origin> none;
  const std::vector<Origin>& before = found == store.students.end() ? none : found->second.origins;
  const fs::path files = FolderOf(out_dir, grade.submission) + "/files";
  std::error_code ignored;
  for (const Origin& old : before) {
    const auto now = std::ranges::find(grade.origins, old.stage, &Origin::stage);
    const bool stays = now != grade.origins.end() && now->files == old.files;
    if (!stays && IsSubmissionName(old.stage)) fs::remove_all(files / old.stage, ignored);
  }
  for (const Origin& origin : grade.origins) {
    const std::string from = FolderOf(out_dir, origin) + "/files";
    if (fs::exists(files / origin.stage) || !fs::exists(from)) continue;
    if (absl::Status status = LinkFiles(from, files / origin.stage); !status.ok()) return status;
  }
  return WriteGrade(grade, out_dir);
}

// Other files in the folder are a person's, and stay.
void RemoveStudent(const fs::path& folder) {
  std::error_code ignored;
  for (const char* name : {"grade.json", "report.html", "files"}) {
    fs::remove_all(folder / name, ignored);
  }
  fs::remove(folder, ignored);
}

}  // namespace

absl::StatusOr<TermTables> ReadTables(const std::vector<Stage>& stages, const std::string& out_dir,
                                      const std::string& roster) {
  TermTables tables;
  const std::string own = out_dir + "/roster.csv";
  std::error_code ignored;
  const bool is_other = !roster.empty() && !fs::equivalent(roster, own, ignored);
  if (fs::exists(own)) {
    auto read = ReadRoster(own, &tables.remarks);
    if (!read.ok()) return read.status();
    tables.roster = *std::move(read);
  }
  if (is_other) {
    auto read = ReadRoster(roster, &tables.remarks);
    if (!read.ok()) return read.status();
    tables.other_rows = std::exchange(tables.roster, *std::move(read)).students;
  }
  auto rules = ReadRules(stages, out_dir, &tables.remarks);
  if (!rules.ok()) return rules.status();
  tables.rules = *std::move(rules);
  return tables;
}

Term CountTerm(const Catalog& catalog, const TermTables& tables, const Store& store) {
  const std::vector<const Grade*> results = CurrentResults(store);
  std::vector<SignedSubmission> submissions;
  std::set<std::string> stages;
  for (const Grade* result : results) {
    submissions.push_back(Signed(result));
    stages.insert(submissions.back().stage);
  }
  Remarks remarks = tables.remarks;
  const Roster roster = WithKnownTeams(tables, store.settings.roster, &remarks);
  const People people(roster.students, tables.other_rows, submissions);
  std::vector<NamedPerson> named = NamePeople(people, store.students);
  const std::vector<Rule> rows = WithTheirFiles(tables.rules, store.decisions);
  const std::vector<std::vector<const Rule*>> rules = RulesOfPeople(rows, people, named, &remarks);
  CountingNotes notes = {.stored = store.decisions, .decisions = store.decisions};
  std::vector<std::string> changes;
  std::vector<std::pair<Grade, const Person*>> counted;
  const absl::Time now = absl::Now();
  for (size_t i = 0; i < named.size(); ++i) {
    const Person& person = people.all()[i];
    std::vector<Grade> own;
    for (const size_t result : person.signed_ones) own.push_back(*results[result]);
    Grade grade = CountStudent(catalog, stages, std::move(own), rules[i], &notes);
    if (!person.in_roster && grade.sheet.stages.empty()) continue;
    grade.submission = named[i].name;
    grade.student = person.student;
    grade.in_roster = person.in_roster;
    grade.roster_row = person.in_roster ? static_cast<int>(i) : 0;
    grade.history = std::move(named[i].history);
    if (person.is_doubtful) MarkUnclearStudent(&grade);
    std::ranges::move(Remember(now, &grade), std::back_inserter(changes));
    counted.emplace_back(std::move(grade), &person);
  }
  Term term = Sorted(std::move(counted));
  ClassGrades grades = store.settings;
  grades.grades = std::move(term.grades.grades);
  for (const Grade& grade : grades.grades) {
    for (const StageScore& score : grade.sheet.stages) stages.insert(score.stage.name);
  }
  grades.stages = {stages.begin(), stages.end()};
  grades.all_stages = catalog.stages;
  grades.roster = roster;
  grades.remarks = store.remarks;
  for (const Remarks& more :
       {remarks, Remarks(notes.remarks.begin(), notes.remarks.end()), people.remarks()}) {
    grades.remarks.insert(grades.remarks.end(), more.begin(), more.end());
  }
  grades.time_zone = ZoneText();
  const std::string& zone_before = store.settings.time_zone;
  if (!zone_before.empty() && zone_before != grades.time_zone &&
      std::ranges::count(tables.rules, Rule::Kind::kDeadline, &Rule::kind) > 0) {
    grades.remarks.push_back(absl::StrCat(
        "The deadlines were read in the time zone ", zone_before, " before, and now in ",
        grades.time_zone, ". Late days may differ: set TZ, or write the zone into deadlines.csv."));
  }
  CheckClass(&grades);
  CountCourse(catalog, &grades);
  RemarkOnMixedCounting(&grades);
  term.grades = std::move(grades);
  term.decisions = std::move(notes.decisions);
  term.commits = std::move(notes.commits);
  term.changes = std::move(changes);
  AddLostGrades(store, &term);
  return term;
}

std::string ChangesText(const Term& term) {
  if (term.changes.empty()) return "";
  return PlainText(absl::StrCat("Changed grades:\n  ", absl::StrJoin(term.changes, "\n  "), "\n"));
}

absl::Status WriteTerm(Term* term, const Store& store, const std::string& out_dir,
                       const ColumnWishes& wishes) {
  if (absl::Status status = WriteDecisions(out_dir, term->decisions); !status.ok()) return status;
  ClassGrades* grades = &term->grades;
  std::vector<absl::Status> written(grades->grades.size());
  std::atomic<size_t> next = 0;
  const auto work = [&] {
    for (size_t i = next++; i < written.size(); i = next++) {
      const Grade& grade = grades->grades[i];
      if (!grade.sheet.stages.empty()) written[i] = WriteStudent(grade, store, out_dir);
    }
  };
  std::vector<std::jthread> workers(std::max(1U, std::thread::hardware_concurrency()));
  for (std::jthread& worker : workers) worker = std::jthread(work);
  workers.clear();  // waits for them
  std::set<std::string> names;
  for (size_t i = 0; i < written.size(); ++i) {
    if (!written[i].ok()) return written[i];
    if (!grades->grades[i].sheet.stages.empty()) names.insert(grades->grades[i].submission);
  }
  for (const auto& [name, before] : store.students) {
    if (!names.contains(name)) RemoveStudent(FolderOf(out_dir, name));
  }
  Remarks choices;
  if (const auto columns = ChooseColumns(*grades, wishes, &choices); columns.ok()) {
    Remarks replaced;
    CanvasCsv(*grades, *columns, &replaced);
    if (!replaced.empty()) {
      grades->remarks.push_back(absl::StrCat(
          "The roster has other grades in ", Plural(std::ssize(replaced), "cell"),
          " already. Before an import, type ./lab export canvas or moodle: it names each one."));
    }
  } else {
    grades->remarks.push_back(absl::StrCat("canvas.csv and moodle.csv are not written, because ",
                                           columns.status().message(),
                                           " That is an option of ./lab export."));
  }
  return WriteClassReports(*grades, out_dir, wishes);
}

}  // namespace grading
