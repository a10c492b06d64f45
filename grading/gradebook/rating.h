// Part of Raftlab, under the MIT License (see LICENSE).
//
// The cost of lateness for an attempt.

#ifndef RAFTLAB_GRADING_GRADEBOOK_RATING_H_
#define RAFTLAB_GRADING_GRADEBOOK_RATING_H_

#include <optional>
#include <vector>

#include "absl/time/time.h"
#include "grading/gradebook/attempts.h"

namespace grading {

// The dates of a stage for one student.
struct Due {
  std::optional<UnixTime> deadline;
  std::optional<UnixTime> last_day;
  absl::TimeZone zone;
  int64_t grace_seconds = 0;  // a hand-in counts as if it had come so much earlier

  // Begun days. They follow the clock on the wall, so the change to summer time adds none. An
  // unknown time has no late days.
  double LateDays(std::optional<UnixTime> time) const;
  // Is the time after the last day, and after the student's own deadline?
  bool IsClosed(std::optional<UnixTime> time) const;
};

Due DueOf(const std::vector<Attempt>& attempts, const LatePolicyOfStudent& terms,
          const LatePolicy& policy);

// An attempt with its cost.
struct Rated : Attempt {
  bool is_after = false;    // it came after the deadline, even if its files were there before
  bool is_unclear = false;  // it has no time, and may well be late
  bool is_ours = false;     // it is late, and has our solution
  bool is_closed = false;   // it came after the last day
  double days = 0;          // begun late days
  double free_days = 0;
  double percent = 0;  // that the late days cost

  // A commit that is not graded might earn all points.
  double earned() const { return is_graded ? result->score.points : 100; }
  double points() const { return earned() * (100 - percent) / 100; }
  double most_points() const { return 100 - percent; }
};

// The same files keep their first time. This returns the attempt as if they had come only at its own time.
Rated AtItsOwnTime(const Rated& rated, const Due& due, const LatePolicyOfStudent& terms);

std::vector<Rated> Rate(const std::vector<Attempt>& attempts, const Due& due,
                        const LatePolicyOfStudent& terms);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_RATING_H_
