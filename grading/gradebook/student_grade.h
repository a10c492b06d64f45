// Part of Raftlab, under the MIT License (see LICENSE).
//
// The grade of one student. It is counted anew by each command, from stored results
// (stored_result.h) and tables, and is never stored itself. report.h turns it into a report.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STUDENT_GRADE_H_
#define RAFTLAB_GRADING_GRADEBOOK_STUDENT_GRADE_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "grading/gradebook/policy/policy_rows.h"
#include "grading/gradebook/store/stored_result.h"
#include "grading/model/grade.h"

namespace grading {

// A finding about one stage of a grade.
struct Notice {
  Finding::Severity severity = Finding::Severity::kNote;
  std::string kind;
  // Tells it from other notices of its kind. A review covers a kind with its facts (decisions.h), so
  // other facts need a new review, and another wording of `text` does not.
  std::string facts;
  std::string text;
  Audience audience = AudienceOfKind(kind);
};

// The version that counts for a stage.
struct CountedVersion {
  StoredResult result;  // with today's weights
  Receipt receipt;      // of the hand-in that counts
  std::optional<UnixTime> time;
  double late_days = 0;
  double free_days = 0;
};

struct StageGrade {
  StageScore score;                       // with the changes for lateness and by hand
  std::optional<CountedVersion> version;  // nothing if all points were given by hand
  std::optional<UnixTime> deadline;       // the student's own
  std::vector<Notice> notices;            // those of the result, too
  std::vector<const PolicyRow*>
      reviews;                 // the rows "ok" and "set" that were written for this result
  bool has_late_work = false;  // also if another version counts
  bool is_settled = false;     // a person has reviewed all its review flags

  const std::string& name() const { return score.stage.name; }
  // The result that counts, or null.
  const StoredResult* result() const { return version ? &version->result : nullptr; }
};

// A stage that does not count for this student.
struct Excuse {
  std::string stage;
  std::string reason;           // empty unless its row names this student alone
  std::vector<Notice> notices;  // about that row
};

// A state of an assignment's files that graders may have read, or may have to.
struct WorkVersion {
  MarkedWork work;
  std::map<std::string, std::string> digests;  // by the path of a source or the name of a document
  Origin sources;                              // of its last stage
  bool can_still_count = false;  // another version counts so far, but a mark may change that
};
using WorkVersions = std::map<std::string, std::vector<WorkVersion>>;  // by assignment

struct StudentGrade {
  std::string name;  // of the student's folder
  std::string identifier;
  size_t person = 0;  // the place in People::all()
  Student student;
  std::optional<int> roster_row;   // the place among the roster's students
  std::vector<StageGrade> stages;  // by name
  std::vector<Excuse> excuses;     // these stages are not among `stages`
  // By stage, the last second at which the student's work is on time.
  std::map<std::string, UnixTime> ends;
  std::map<std::string, UnixTime> deadlines;     // by stage, without the grace
  std::map<std::string, UnixTime> last_chances;  // see LastChancesOf() in late_policy.h
  double free_days = 0;                          // for the whole semester
  std::vector<MarkedWork> works;
  WorkVersions versions;

  // Null if the student has no points in the stage.
  StageGrade* Find(const std::string& stage) {
    for (StageGrade& it : stages) {
      if (it.name() == stage) return &it;
    }
    return nullptr;
  }
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STUDENT_GRADE_H_
