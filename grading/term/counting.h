// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the stored results of one student into a grade: today's weights of the tests, late days,
// and adjustments by hand.

#ifndef RAFTLAB_GRADING_TERM_COUNTING_H_
#define RAFTLAB_GRADING_TERM_COUNTING_H_

#include <set>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "grading/term/lateness.h"
#include "grading/term/rules.h"
#include "grading/term/store.h"
#include "runner/catalog.h"
#include "runner/results/grade.h"

namespace grading {

// The facts that the counting finds beside the grades.
struct CountingNotes {
  const Decisions& stored;
  std::set<std::string> remarks;  // about rules without effect
  Decisions decisions;            // the stored and the new ones
  std::set<NeededCommit> commits;
};

// `results` have one stage each (store.h). `rules` are those for everybody and those for this
// student, in the order of their rows. `graded` has the stages that anybody has results for.
Grade CountStudent(const Catalog& catalog, const std::set<std::string>& graded,
                   std::vector<Grade> results, const std::vector<const Rule*>& rules,
                   CountingNotes* notes);

// Adds the stages whose points or files have changed to the grade's history, with the reason.
// Returns a line for each change of earlier points: "ada 2A: from 100 to 80 (REASON)".
std::vector<std::string> Remember(absl::Time now, Grade* grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_COUNTING_H_
