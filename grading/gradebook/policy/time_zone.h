// Part of Raftlab, under the MIT License (see LICENSE).
//
// The zone of all times that name none. It decides late days, so a grades folder keeps it on any machine.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_TIME_ZONE_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_TIME_ZONE_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/gradebook/store/store.h"
#include "runner/course.h"

namespace grading {

inline constexpr char kHowToNameZone[] =
    "add a row such as \"time zone,,Europe/Berlin\" to deadlines.csv.";

// From now on, this process reads and shows times in the first of these zones: that of the row "time zone" in
// deadlines.csv, the course's, the folder's and the machine's. Call it before reading any time.
absl::StatusOr<Remarks> UseTimeZone(const Course& course, const Store& store,
                                    const std::string& out_dir);

// The zone of this process becomes the folder's.
absl::Status RememberTimeZone(const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_TIME_ZONE_H_
