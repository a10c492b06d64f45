// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report of one student's grade, and the reports of a class. All exporters (HTML, CSV, JUnit,
// Gradescope, ...) start from these structs. grade_json.h describes their JSON.

#ifndef RAFTLAB_GRADING_MODEL_GRADE_H_
#define RAFTLAB_GRADING_MODEL_GRADE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "grading/model/finding.h"
#include "grading/model/marked_work.h"
#include "runner/results/assignment.h"
#include "runner/results/marking.h"
#include "runner/results/points.h"
#include "runner/results/results.h"

namespace grading {

// A file that was taken from the submission.
struct TakenFile {
  std::string path;  // in the pristine tree: "raft/raft.cc"
  int64_t bytes = 0;
  std::string sha256;  // hexadecimal

  bool operator==(const TakenFile&) const = default;
};
BOOST_DESCRIBE_STRUCT(TakenFile, (), (path, bytes, sha256))

// The combined result of building all requested labs.
struct BuildOutcome {
  bool ok = false;     // at least one lab was built; errors in `findings` report the others
  std::string output;  // the compiler's output, cut at a limit; hostile text
  double cpu_seconds = 0;
  bool was_stopped = false;  // by a limit or a signal, so another attempt may succeed

  bool operator==(const BuildOutcome&) const = default;
};
BOOST_DESCRIBE_STRUCT(BuildOutcome, (), (ok, output, cpu_seconds, was_stopped))

// A commit in the history of a repository.
struct Commit {
  std::string id;
  int64_t time = 0;      // Unix time; never before that of its parent
  int64_t number = 0;    // its place in the history, from 1
  int64_t authored = 0;  // the first date, which a rebase keeps; 0 if unknown
  int64_t followed = 0;  // the time of its first child; 0 if that is the next commit

  bool operator==(const Commit&) const = default;
};
BOOST_DESCRIBE_STRUCT(Commit, (), (id, time, number, authored, followed))

// The newest export of Gradescope in which a hand-in was the active one. Times are Unix times.
struct Sighting {
  int64_t last_upload = 0;  // of any student in the export, so the export is not older
  int64_t file_date = 0;    // of the export; copying may change it
  std::string assignment;   // the name of the export's folder

  auto operator<=>(const Sighting&) const = default;
};
BOOST_DESCRIBE_STRUCT(Sighting, (), (last_upload, file_date, assignment))

// The upload, the build and the runs of one stage, with the same fields as in a Grade.
struct StageGrading {
  std::string source;
  std::vector<std::string> owners;
  bool has_namesake = false;
  std::string digest;
  std::string compiler;
  std::string raft;
  std::vector<TakenFile> files;
  BuildOutcome build;
  Results results;  // without tests

  bool operator==(const StageGrading&) const = default;
};
BOOST_DESCRIBE_STRUCT(StageGrading, (),
                      (source, owners, has_namesake, digest, compiler, raft, files, build, results))

// Origin::judge of a converted stage whose judge was not recorded. No judge has this version.
inline constexpr char kUnknownJudge[] = "unknown";

// The submission of a stage, and all that its runs depend on. The stage is run again only if
// `files`, `judge` or `plan` has changed.
struct Origin {
  std::string stage;
  std::string files;   // SHA-256 over the submission's files that the stage needs
  std::string judge;   // the version of the judge and of the given files
  std::string plan;    // SHA-256 over the compiler, the Raft below the services, seeds, schedules
  int64_t graded = 0;  // the time of the log's entry that has brought the runs
  // `handed_in`, `assignment` and `late` are of the receipt that counts.
  int64_t handed_in = 0;
  std::string submission;  // its name in the download
  std::string assignment;
  bool late = false;
  std::vector<uint64_t> seeds;
  std::string commit;
  double late_days = 0;
  double free_days = 0;  // those of the late days that cost nothing
  StageGrading grading;

  bool operator==(const Origin&) const = default;
};
BOOST_DESCRIBE_STRUCT(Origin, (),
                      (stage, files, judge, plan, graded, handed_in, submission, assignment, late,
                       seeds, commit, late_days, free_days, grading))

// The points of a stage, from this time on.
struct Past {
  int64_t time = 0;  // Unix time
  std::string stage;
  double points = 0;
  std::string why;
  std::string files;  // as in the stage's origin
  std::string judge;
  std::string changes;     // made by hand, or for lateness
  std::string submission;  // the source of `files`
  std::string plan;

  bool operator==(const Past&) const = default;
};
BOOST_DESCRIBE_STRUCT(Past, (), (time, stage, points, why, files, judge, changes, submission, plan))

// A student in the platform's gradebook. Texts that it does not have are empty.
struct Student {
  std::string submission;  // only in a roster made by hand; ';' separates several
  std::string student;     // "Liskov, Barbara"
  std::string id;          // the platform's own
  std::string sis_user_id;
  std::string sis_login_id;
  std::string section;
  std::string email;

  bool operator==(const Student&) const = default;
};
BOOST_DESCRIBE_STRUCT(Student, (),
                      (submission, student, id, sis_user_id, sis_login_id, section, email))

// The state of a student's stage or assignment in the gradebook.
enum class Standing {
  kPoints,
  kMissing,  // it was due, and counts as 0
  // These three count for no total.
  kExcused,
  kNotDue,
  kNotGraded,  // it was due, but the staff have not graded it yet, or the framework has failed
  kNotMarked,  // of an assignment: its tests are graded, but a part that is marked by hand is not
};

// In the order of the enum.
inline constexpr std::string_view kStandingNames[] = {
    "points", "missing", "excused", "not yet due", "not graded", "not marked yet"};

// One stage in a cell of the gradebook.
struct CellPart {
  std::string stage;
  std::string title;
  std::string lab;
  double percent = 0;  // of its lab
  double weight = 0;   // in its assignment, and in the total of a course
  Standing standing = Standing::kNotDue;
  double points = 0;  // of 100
  int64_t due = 0;    // the student's own deadline as Unix time, or 0

  bool counts() const { return standing == Standing::kPoints || standing == Standing::kMissing; }
  bool operator==(const CellPart&) const = default;
};
BOOST_DESCRIBE_STRUCT(CellPart, (), (stage, title, lab, percent, weight, standing, points, due))

// The gradebook's cell for one student and one assignment (grading/reports/gradebook.h).
struct AssignmentCell {
  std::string assignment;
  Standing standing = Standing::kNotDue;
  double points = 0;  // of 100, if `standing` is kPoints
  std::vector<CellPart> parts;

  bool operator==(const AssignmentCell&) const = default;
};
BOOST_DESCRIBE_STRUCT(AssignmentCell, (), (assignment, standing, points, parts))

// The report of one student's grade (grading/gradebook/report.h). A student's stages may come from different
// submissions. Then `source`, `owners`, `digest`, `compiler`, `raft`, `files` and `build` are of the
// last stage.
struct Grade {
  std::string submission;           // unique in the class: the name of the student's first one
  std::string source;               // the path it was read from
  std::vector<std::string> owners;  // as the platform says: "id 4321", "email a@b.edu"
  bool has_namesake = false;        // another student in its download has the same name
  std::string digest;               // SHA-256 over the taken files; empty if there are none
  std::string framework;            // Raftlab's version; see FrameworkOf() in grade_view.h
  std::string compiler;             // "g++ 12.2.0"
  std::string raft;                 // the Raft below the services: "own", "reference", or empty
  std::vector<Origin> origins;
  std::vector<Finding> findings;
  std::vector<TakenFile> files;
  BuildOutcome build;
  // The results of the requested stages. Without tests if nothing could run.
  Results results;
  // All requested stages. A stage has 0 points if nothing could run. After a framework fault
  // `possible` is 0 too, and exporters write no points instead of 0. A stage without tests has only
  // points that were given by hand.
  ScoreSheet sheet;
  Student student;
  bool in_roster = false;
  int roster_row = 0;                // the place among the roster's students
  std::vector<std::string> settled;  // stages that a person has decided
  std::vector<Past> history;         // each time that the points or the files of a stage changed
  // In a table, this name means exactly this student. It differs from `submission` only if that is
  // also the name of a team's submission.
  std::string identifier;
  std::vector<AssignmentCell> cells;  // one for each of the class's assignments
  std::vector<MarkedWork> marked;     // of the assignments that have documents, marks or comments
  double free_days = 0;               // that the student has for the whole semester

  bool operator==(const Grade&) const = default;
};
BOOST_DESCRIBE_STRUCT(Grade, (),
                      (submission, source, owners, has_namesake, digest, framework, compiler, raft,
                       origins, findings, files, build, results, sheet, student, in_roster,
                       roster_row, settled, history, identifier, cells, marked, free_days))

// A column of the gradebook, for an assignment.
struct Column {
  std::string title;
  double possible = 0;  // points; 0 if the gradebook does not say
  // Its present grades and comments, for each of the roster's students. They are never stored.
  std::vector<std::string> cells;
  std::vector<std::string> comments;

  bool operator==(const Column&) const = default;
};
BOOST_DESCRIBE_STRUCT(Column, (), (title, possible, cells, comments))

struct Roster {
  std::vector<Student> students;
  std::vector<Column> columns;

  bool operator==(const Roster&) const = default;
};
BOOST_DESCRIBE_STRUCT(Roster, (), (students, columns))

// The SHA-256 of a key from which seeds of the stage have come.
struct SeedProof {
  std::string stage;
  std::string digest;

  bool operator==(const SeedProof&) const = default;
};
BOOST_DESCRIBE_STRUCT(SeedProof, (), (stage, digest))

struct ClassGrades {
  std::vector<std::string> stages;  // as requested: "2A", "2B"
  std::string strategy;
  int seeds = 0;                // per test
  std::string seed_policy;      // "fixed", or "keyed"
  std::string seed_commitment;  // SHA-256 of the course key; empty if fixed
  std::vector<SeedProof> seed_proofs;
  std::string
      time_zone;  // the machine's offsets in January and July, when points were last counted
  std::vector<Stage> all_stages;  // of all labs
  Roster roster;
  std::vector<Grade> grades;            // one for each student, by name
  std::vector<std::string> remarks;     // about input that was not used, or needs attention
  StagePolicies countings;              // the policy that the folder has begun each stage with
  std::vector<Assignment> assignments;  // of the gradebook, in the order of the semester
  std::vector<Marking> markings;        // as the course states them
  std::string course;                   // its name; empty without a course
  // Those of `remarks` that wait for a command about their stages.
  std::vector<std::string> unprinted_remarks;

  bool operator==(const ClassGrades&) const = default;
};
BOOST_DESCRIBE_STRUCT(ClassGrades, (),
                      (stages, strategy, seeds, seed_policy, seed_commitment, seed_proofs,
                       time_zone, all_stages, roster, grades, remarks, countings, assignments,
                       markings, course, unprinted_remarks))

}  // namespace grading

template <>
struct labgob::EnumNames<grading::Standing> {
  static constexpr const auto& names = grading::kStandingNames;
};

#endif  // RAFTLAB_GRADING_MODEL_GRADE_H_
