// Part of Raftlab, under the MIT License (see LICENSE).
//
// Results as one JSON document, for other programs. New keys may be added, but existing keys never
// change: a new meaning needs a new schema name.
//
//   {"schema": "raftlab-results-2",
//    "command": "test" | "grade",
//    "strategy": "mix",                   as requested
//    "seeds": [1, 2, ...],
//    "real_seconds": 1.2,
//    "interrupted_by": 0,                 the signal that stopped it early: some runs are missing
//    "fault": "",                         the reason if the framework gave up, or ""
//    "stages": [{"stage", "lab", "percent", "title", "tests": 3, "passed": 3,
//                "points", "possible"}],  points only when graded
//    "tests": [{"test", "stage", "title", "verdict", "runs": 10, "passed": 9, "failed": 1,
//               "skipped": 0, "framework_faults": 0, "virtual_seconds", "real_ms", "rpcs", "bytes",
//               "commits",                medians over the runs that count
//               "failures": {"safety": [4]},  seeds by verdict
//               "replay": "./lab replay ...",  of the first failure, or ""
//               "points", "weight", "graded"}],  only when graded
//    "runs": [...],                       tests::Run (tests/harness/run_record.h)
//    "labs": [{"lab", "percent"}]}        only when graded

#ifndef RAFTLAB_RUNNER_RESULTS_JSON_REPORT_H_
#define RAFTLAB_RUNNER_RESULTS_JSON_REPORT_H_

#include <string>
#include <vector>

#include "runner/results/points.h"
#include "runner/results/results.h"

namespace runner {

// `sheet` is null if nothing was graded.
std::string JsonReport(const Results& results, const std::vector<Stage>& stages,
                       const ScoreSheet* sheet);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_RESULTS_JSON_REPORT_H_
