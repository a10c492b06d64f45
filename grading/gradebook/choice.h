// Part of Raftlab, under the MIT License (see LICENSE).
//
// Ranks the versions of a stage, and counts their late days. cell.h picks one for each stage.
//
// The ranking is a short list of named rules. Some rules leave attempts out, and the others say which
// of two attempts is preferred. docs/deadlines.md has a worked example for each rule, and
// selftest/grading/gradebook/examples_test.cc runs these examples.

#ifndef RAFTLAB_GRADING_GRADEBOOK_CHOICE_H_
#define RAFTLAB_GRADING_GRADEBOOK_CHOICE_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "grading/gradebook/policy/late_policy.h"
#include "grading/gradebook/store/stored_result.h"
#include "grading/gradebook/student_grade.h"

namespace grading {

// A commit on which a student's grade depends.
struct NeededCommit {
  std::string submission;
  std::string commit;
  std::string stage;

  auto operator<=>(const NeededCommit&) const = default;
};

struct Choice {
  const StoredResult* result = nullptr;  // one of those that have competed
  Receipt receipt;
  std::optional<UnixTime> time;
  std::optional<UnixTime> deadline;  // with the platform's extension
  double late_days = 0;
  double late_percent = 0;
  std::optional<Change> penalty;
  std::vector<Notice> notices;                      // about the choice
  std::map<const PolicyRow*, std::string> written;  // the files that each row "handed in" has found
  std::vector<NeededCommit> commits;  // the graded ones that compete, or else this one
  bool is_graded = true;              // false for a commit that is rated as if it earned all points
  bool is_ignored = false;  // it earns nothing, and the marks do not pay for its late days
  // It repeats the code of a better choice, with a new and late document.
  bool is_for_document = false;
  double earned = 0;           // from the tests
  double free_days = 0;        // that it uses
  double first_late_days = 0;  // of the stage's first attempt, if free days can cover them

  double points() const { return earned * (100 - late_percent) / 100; }
  UnixTime late_since() const { return penalty ? time.value_or(0) : 0; }  // 0 if it is on time
};

// Returns the versions that may count, the preferred one first. At least one of them is graded.
// REQUIRES: `results` is not empty, and has the counted results of one student in one stage.
std::vector<Choice> RankVersions(const std::vector<StoredResult>& results,
                                 const LatePolicyOfStudent& terms);

// The names of the rules, in the order in which they apply.
std::vector<std::string> NamesOfChoiceRules();

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_CHOICE_H_
