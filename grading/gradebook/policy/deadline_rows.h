// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads the dates and the late policy, from deadlines.csv and from course.toml.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_DEADLINE_ROWS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_DEADLINE_ROWS_H_

#include <string>
#include <vector>

#include "grading/gradebook/policy/policy_rows.h"

namespace grading {

absl::Status ReadDeadlines(const Catalog& catalog, const std::string& out_dir,
                           std::vector<PolicyRow>* rules, Remarks* remarks);
absl::Status AddPolicyRowsOfCourse(const CourseGrading& course, std::vector<PolicyRow>* rules);

// What deadlines.csv says about the zone of its times, which must be known before ReadPolicyRows().
struct ZoneOfDeadlines {
  std::string name;  // from the row "time zone"
  bool has_dates = false;
};
absl::StatusOr<ZoneOfDeadlines> ReadZoneOfDeadlines(const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_DEADLINE_ROWS_H_
