// Part of Raftlab, under the MIT License (see LICENSE).
//
// A course chooses stages, and changes their shares and the points of their tests. A tree follows
// a course if its root has the file course.json. Only a program writes that file, from the
// instructor's checked course.toml.

#ifndef RAFTLAB_RUNNER_COURSE_H_
#define RAFTLAB_RUNNER_COURSE_H_

#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/statusor.h"
#include "runner/results/results.h"
#include "runner/results/way.h"

namespace grading {

struct CourseStage {
  std::string name;
  double share = 0;          // percent of the course
  double percent = 0;        // of its lab
  double hidden_points = 0;  // the sum of the hidden tests that this tree lacks
};
BOOST_DESCRIBE_STRUCT(CourseStage, (), (name, share, percent, hidden_points))

struct ChangedPoints {
  std::string test;
  double points = 0;
};
BOOST_DESCRIBE_STRUCT(ChangedPoints, (), (test, points))

// Without a course, all fields are empty and the functions change nothing.
struct Course {
  std::string name;
  std::string skeleton;             // "guided" or "bare"
  std::string folder;               // the instructor's; empty in every published tree
  std::vector<CourseStage> stages;  // in the order of the term
  std::vector<ChangedPoints> points;
  std::vector<std::string> dropped;
  std::string counting;  // one of kWayNames; empty if the course does not say
  bool race_is_rule = false;

  bool exists() const { return !stages.empty(); }
  // Null if the course does not use the stage.
  const CourseStage* FindStage(std::string_view stage) const;
  Countings countings() const;
  // Removes all that the course does not use, and gives the rest its worth in the course.
  void Apply(std::vector<Stage>* all) const;
  void Apply(std::vector<Test>* all) const;
};
BOOST_DESCRIBE_STRUCT(Course, (),
                      (name, skeleton, folder, stages, points, dropped, counting, race_is_rule))

// The course of the tree `root`.
absl::StatusOr<Course> ReadCourse(const std::string& root);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_COURSE_H_
