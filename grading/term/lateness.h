// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses the attempt that counts for a stage, and counts its late days.
//
// An attempt counts if it has the most points after its late days. So a later one never lowers a
// grade. Only these attempts are left out:
//
//   - A punctual one that the student has replaced by another punctual one of the same assignment.
//   - One that came before the student chose an older one at the platform.
//   - A commit with a successor that costs the same, unless that one does not build.
//   - A late one with our solution. It is treated like the next kind.
//   - One without a time that may be late: the platform says so, or it follows a late one, or it is
//     for a later assignment. It counts if nothing else does, and asks for a look if it is better.

#ifndef RAFTLAB_GRADING_TERM_LATENESS_H_
#define RAFTLAB_GRADING_TERM_LATENESS_H_

#include <map>
#include <string>
#include <vector>

#include "grading/term/attempts.h"
#include "runner/results/grade.h"

namespace grading {

// The kinds of findings for a stage that has a deadline but no time, and for versions in an unknown
// order.
inline constexpr char kNoTime[] = "no-time";
inline constexpr char kNoOrder[] = "no-order";

// A commit on which a student's grade depends.
struct NeededCommit {
  std::string submission;
  std::string commit;
  std::string stage;

  auto operator<=>(const NeededCommit&) const = default;
};

struct Choice {
  Grade result;  // with a change for its late days, and findings about the choice
  std::map<const Rule*, std::string> written;  // the files that each row "handed in" has found
  // The graded commits that compete, and one that would win if it earned all points.
  std::vector<NeededCommit> commits;
  double points = 0;            // after the late days
  double free_days = 0;         // that it uses
  double fewest_free_days = 0;  // that it would use for the first attempt
};

// REQUIRES: `results` is not empty, and has the counted results of one student in one stage.
Choice ChooseSubmission(const std::vector<Grade>& results, const LateTerms& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_LATENESS_H_
