// Part of Raftlab, under the MIT License (see LICENSE).
//
// A result keeps the set of all arrivals of its files. Adding to this set is the only effect of a
// download that comes again, so the order of the gradings leaves no trace.

#ifndef RAFTLAB_GRADING_TERM_ARRIVAL_SET_H_
#define RAFTLAB_GRADING_TERM_ARRIVAL_SET_H_

#include <string>
#include <vector>

#include "grading/submissions/submissions.h"
#include "runner/results/grade.h"

namespace grading {

// The arrival that a download shows. `git` has the commit of the files, if there is one. A student
// can set its date, so that date counts only if no platform has taken the files.
Arrival ArrivalOf(const SubmissionPath& from, Arrival git, const std::string& assignment);

// A result of a format before 6 has one arrival.
std::vector<Arrival> ArrivalsOf(const Origin& origin);

// Adds the arrivals and the senders of `stored`, an earlier result of the same files, to `result`.
void KeepArrivals(const Grade& stored, Grade* result);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_ARRIVAL_SET_H_
