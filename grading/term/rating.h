// Part of Raftlab, under the MIT License (see LICENSE).
//
// The cost of lateness for an attempt.

#ifndef RAFTLAB_GRADING_TERM_RATING_H_
#define RAFTLAB_GRADING_TERM_RATING_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/time/time.h"
#include "grading/term/attempts.h"

namespace grading {

// The dates of a stage for one student, as Unix times.
struct Due {
  std::optional<int64_t> deadline;
  std::optional<int64_t> last_day;
  absl::TimeZone zone;

  // Begun days. They follow the clock on the wall, so the change to summer time adds none.
  double LateDays(int64_t time) const;
  bool IsClosed(int64_t time) const { return last_day && time > last_day && time > deadline; }
};

Due DueOf(const std::vector<Attempt>& attempts, const LateTerms& terms);

// An attempt with its cost.
struct Rated : Attempt {
  bool is_after = false;    // it came after the deadline, even if its files were there before
  bool is_unclear = false;  // it has no time, and may well be late
  bool is_ours = false;     // it is late, and has our solution
  bool is_closed = false;   // it came after the last day
  double days = 0;          // begun late days
  double free_days = 0;
  double percent = 0;  // that the late days cost

  double earned() const { return is_graded ? result->sheet.stages[0].points : 100; }
  double points() const { return earned() * (100 - percent) / 100; }
};

std::vector<Rated> Rate(const std::vector<Attempt>& attempts, const Due& due,
                        const LateTerms& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TERM_RATING_H_
