// Part of Raftlab, under the MIT License (see LICENSE).
//
// The last lines of `./lab test`: the points that these runs would earn.

#ifndef RAFTLAB_RUNNER_RESULTS_POINTS_TEXT_H_
#define RAFTLAB_RUNNER_RESULTS_POINTS_TEXT_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runner/results/causes.h"
#include "runner/results/points.h"
#include "runner/results/results.h"

namespace runner {

// One line for each stage with results and for each of its mistakes, and the meaning of a skip if there was one. `tests` are all
// tests of the stages. Empty if the runs were stopped early. `hidden_points` has the sums of the
// grader's other tests, by stage.
std::string PointsText(const std::vector<Stage>& stages, const std::vector<Test>& tests,
                       const Results& results,
                       const std::map<std::string, double>& hidden_points = {},
                       const StagePolicies& countings = {}, bool has_grader = true);

// The points that PointsText shows.
ScoreSheet OwnScoreSheet(const std::vector<Stage>& stages, std::vector<Test> tests,
                         const Results& results, const std::map<std::string, double>& hidden_points,
                         const StagePolicies& countings);

// Rounds down, because a small loss must not look like full points.
double ShownPoints(const StageScore& score);

// The price of each cause by its key, in tenths of a point that add up to the shown loss.
std::map<std::string, double> ShownPrices(const std::vector<Cause>& causes,
                                          const StageScore& score);

// A line with the numbers of each main task that is missing at most of its occasions.
std::string MissingTaskLines(const StageScore& score, std::string_view indent);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_POINTS_TEXT_H_
