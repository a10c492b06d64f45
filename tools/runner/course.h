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
#include "runner/results/assignment.h"
#include "runner/results/marking.h"
#include "runner/results/results.h"
#include "runner/results/scoring_policy.h"

namespace runner {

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

// An entry of the course's table [late]. `what` is the title of the same row in deadlines.csv.
struct LateSetting {
  std::string what;  // "percent a day", "free days" or "grace minutes"
  double value = 0;
};
BOOST_DESCRIBE_STRUCT(LateSetting, (), (what, value))

// The part of a course that only the staff's own tree has. No published course.json contains it.
struct CourseGrading {
  std::vector<Assignment> assignments;  // only those that course.toml states
  std::vector<LateSetting> late;
  std::string time_zone;        // of all times that name none; empty: the machine's
  int seeds = 0;                // of each test; 0 if the course does not say
  std::string key;              // the path of the course key; empty if the course names none
  std::string free_days_order;  // empty if the course does not say
};
BOOST_DESCRIBE_STRUCT(CourseGrading, (),
                      (assignments, late, time_zone, seeds, key, free_days_order))

// Without a course, all fields are empty and the functions change nothing.
struct Course {
  std::string name;
  std::string skeleton;             // "guided" or "bare"
  std::string folder;               // the instructor's; empty in every published tree
  std::vector<CourseStage> stages;  // in the order of the semester
  std::vector<ChangedPoints> points;
  std::vector<std::string> dropped;
  std::string counting;       // one of kScoringPolicyNames; empty if the course does not say
  bool race_is_rule = true;   // and so is a memory error; otherwise both are only warnings
  bool states_races = false;  // course.toml has that choice, and does not leave it to the default
  std::string raft;           // as in `grade --raft`; empty if the course does not say
  CourseGrading grading;
  std::vector<Marking> markings;  // of the assignments that have documents or marked parts

  bool exists() const { return !stages.empty(); }
  // Null if the course does not use the stage.
  const CourseStage* FindStage(std::string_view stage) const;
  // The stage's share of the course, or 0 if the course lacks it. Without a course, it is the stage's
  // share of its lab.
  double WeightOf(const Stage& stage) const;
  StagePolicies countings() const;
  // Removes all that the course does not use, and gives the rest its worth in the course.
  void Apply(std::vector<Stage>* all) const;
  void Apply(std::vector<Test>* all) const;
};
BOOST_DESCRIBE_STRUCT(Course, (),
                      (name, skeleton, folder, stages, points, dropped, counting, race_is_rule,
                       states_races, raft, grading, markings))

// The course of the tree `root`.
absl::StatusOr<Course> ReadCourse(const std::string& root);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COURSE_H_
