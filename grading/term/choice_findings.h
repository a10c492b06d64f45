// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains the choice of an attempt (lateness.h), and asks for a look if it may be wrong.

#ifndef RAFTLAB_GRADING_TERM_CHOICE_FINDINGS_H_
#define RAFTLAB_GRADING_TERM_CHOICE_FINDINGS_H_

#include <vector>

#include "grading/term/rating.h"

namespace grading {

// `graded` are the attempts that have competed, and `all` also has each commit of the history.
// REQUIRES: `chosen` is an element of `graded`.
std::vector<Finding> ExplainChoice(const std::vector<Attempt>& all,
                                   const std::vector<Rated>& graded, const Rated& chosen,
                                   const Due& due);

Change LateChange(const Rated& attempt);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_CHOICE_FINDINGS_H_
