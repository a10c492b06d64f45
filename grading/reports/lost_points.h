// Part of Raftlab, under the MIT License (see LICENSE).
//
// The reasons for the points of a stage. All feedback in plain text takes them from here:
//
//   2C: 90.25 of 100 points
//     Raft2C.Vote (raft.save-vote): -5
//     conduct: raft.save-vote takes 5% of 95.00: -4.75

#ifndef RAFTLAB_GRADING_REPORTS_LOST_POINTS_H_
#define RAFTLAB_GRADING_REPORTS_LOST_POINTS_H_

#include <string>

#include "grading/model/grade.h"

namespace grading {

// The printed reasons lead from 100 exactly to the printed points. Empty for a stage without a grade.
std::string LostPointsText(const Grade& grade, const StageScore& stage);

// The same for all stages.
std::string LostPointsText(const Grade& grade);

// A line with the dates behind a stage's late days. Empty for a punctual stage.
std::string LateDatesText(const Grade& grade, const StageScore& stage);

// The causes behind those reasons: a line for each error of the stage and, if it has lost points, for
// each other finding; and then its late dates. `grade` must be that of a StudentView.
std::string CausesOfLossText(const Grade& grade, const StageScore& stage);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_LOST_POINTS_H_
