// Part of Raftlab, under the MIT License (see LICENSE).
//
// A history as the answer to each kind of query.

#ifndef RAFTLAB_SIM_VARIABLES_ANSWERS_H_
#define RAFTLAB_SIM_VARIABLES_ANSWERS_H_

#include <string>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/history.h"

namespace sim::variables {

// Says which name or machine of the query the run does not have. Empty if the run has them all.
std::string ComplaintAbout(const Query& query, const History& history);

// Both show a point in time by its distance, as in "in 400 ms". REQUIRES: the run has ended.
std::string ChangesText(const History& history, RunFacts& run);
std::string StateText(const Query& query, const History& history, RunFacts& run, NodeId accused);

// The writes of Recorder::Events, which point into the history. Also adds each write to its event, and
// makes the times in its details relative to the write, as in "in 400 ms".
std::vector<Write> WritesIn(History& history, RunFacts& run);

// For report/viewer/variables.js:
//
//   {"note": about changes that were left out, or "",
//    "fields": [[machine, path, [change, ...]], ...]}
//
// A change is [time in ns, last line of the log before it, shape, text, [begin, removed, [added, ...]],
// [[path, words], ...], place, cause], with the meanings of changes.h. A point in time is on its machine's
// own clock, as in "@1.250000s".
std::string PictureJson(const History& history);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_ANSWERS_H_
