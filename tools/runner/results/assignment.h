// Part of Raftlab, under the MIT License (see LICENSE).
//
// An assignment is what a course collects and marks as one: a stage alone, or several stages.

#ifndef RAFTLAB_RUNNER_RESULTS_ASSIGNMENT_H_
#define RAFTLAB_RUNNER_RESULTS_ASSIGNMENT_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace runner {

struct Assignment {
  std::string name;                 // the course's own, or else its stages: "2A", "2A+2B"
  std::vector<std::string> stages;  // at least one; a stage is in exactly one assignment
  // The dates of the class, each as the Unix time of its last second. 0 if there is no such date.
  int64_t due = 0;
  int64_t last_day = 0;   // later work earns nothing
  std::string time_zone;  // whose clock counts the late days: "Europe/Berlin"; empty without dates
  double weight = 0;      // the sum of its stages' weights (Course::WeightOf)
  bool is_of_course = false;  // course.toml states it

  bool operator==(const Assignment&) const = default;
};
BOOST_DESCRIBE_STRUCT(Assignment, (),
                      (name, stages, due, last_day, time_zone, weight, is_of_course))

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_ASSIGNMENT_H_
