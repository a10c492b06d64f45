// Part of Raftlab, under the MIT License (see LICENSE).
//
// The attempts of one student at one stage: each arrival of each result, and each commit in the
// history of a repository. They depend on no order of gradings.

#ifndef RAFTLAB_GRADING_TERM_ATTEMPTS_H_
#define RAFTLAB_GRADING_TERM_ATTEMPTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "grading/term/rules.h"
#include "runner/results/grade.h"

namespace grading {

// The rules of deadlines.csv for one student.
struct LateTerms {
  std::map<std::string, int64_t> deadlines;     // the last second, by stage
  std::map<std::string, int64_t> last_days;     // the same; later work earns nothing
  std::map<std::string, absl::TimeZone> zones;  // of the deadlines
  std::vector<const Rule*> handed_in;           // times that people have written
  double percent_a_day = 0;
  double free_days = 0;  // that are left

  std::optional<int64_t> DeadlineOf(const std::string& stage) const;
};

struct Attempt {
  const Grade* result = nullptr;  // for a commit that is not graded, that of the last commit
  Arrival arrival;
  bool is_graded = true;
  int64_t time = 0;               // of the arrival, or as written; 0 if nobody knows
  const Rule* written = nullptr;  // the row that has `time`
  bool is_for_later = false;      // it was made for a later assignment than the first attempt
  Commit dates = {};              // from the newest history, if this is a commit

  const Origin& origin() const { return result->origins[0]; }
  bool is_commit() const { return !arrival.ref.empty(); }
  bool is_fault() const { return result->sheet.stages[0].possible == 0; }
};

// Returns the attempts from the first to the last. Those in an unknown order ascend by their points.
// They refer to `results`. REQUIRES: `results` is not empty, and all are of one stage.
std::vector<Attempt> AttemptsOf(const std::vector<Grade>& results, const LateTerms& terms);

// True if no result was graded since release 0.11.0. Such grades keep their points, so newer rules
// of lateness do not hold for them.
bool AreAllOld(const std::vector<Grade>& results);

// Are both uploads to one assignment at Gradescope, where only one can be active?
bool AreInOneExport(const Attempt& a, const Attempt& b);

// Do the facts show that `later` came after `earlier`? REQUIRES: AttemptsOf() has this order.
bool IsKnownToFollow(const Attempt& later, const Attempt& earlier);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_ATTEMPTS_H_
