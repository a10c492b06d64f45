// Part of Raftlab, under the MIT License (see LICENSE).
//
// The picture of a run: one HTML file that needs nothing else. The judge records the run as rows
// (report/viewer/recording.h), and the page draws them. The scripts, in the order in which they build on
// each other:
//
//   run.js      reads the rows: messages, states, logs, operations; hindsight.js completes them
//   facts.js    the facts of a lab (facts.h), and the lines at which they hold
//   scale.js    where each event stands on the time axis
//   labels.js   places words so that they do not overlap
//   lanes.js    draws the machines over time; flags.js adds the failure, fact_lanes.js the facts
//   svg.js      lets lanes.js write an SVG file, for a figure of a page
//   logs.js     the logs of a cluster, with equal indices in one column
//   panels.js   the states, the log, and the details beside the drawing; fact_panels.js adds facts
//   variables.js  the real fields of a machine, among its details
//   real_logs.js  where the real log of a Raft differs from the inferred one
//   figures.js  parts of a run as figures of the lab pages
//   live.js     follows a cluster that still runs
//   main.js     keys, mouse and the beginning

#ifndef RAFTLAB_REPORT_VIEWER_PAGE_H_
#define RAFTLAB_REPORT_VIEWER_PAGE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "report/viewer/headline.h"

namespace viewer {

// The part of runs that fail in the same way if all chance after this moment is drawn anew.
struct CurvePoint {
  int64_t at_ns = 0;
  double part = 0;
};
BOOST_DESCRIBE_STRUCT(CurvePoint, (), (at_ns, part))

// The ending of a history that is not linearizable.
inline constexpr char kNoOrder[] = "no order explains it";

// The run as a whole, for the head of the page.
struct About {
  std::string test;
  uint64_t seed = 0;
  std::string verdict;               // "pass", "safety"
  Headline headline;                 // empty on pass
  std::string ending;                // of a failed run, in a few words: "the server crashes"
  std::vector<std::string> seen;     // the diagnosis (sim/failure.h): what the judge saw,
  std::string step;                  // and where to look
  int64_t index = 0;                 // of the log entry that the failure is about, if any
  std::vector<std::string> details;  // more lines for the reader of the failure
  std::vector<std::string> places;   // in the student's code: the backtrace
  std::string replay;                // the command that repeats the run
  std::vector<CurvePoint> curve;     // if somebody has measured it
  int64_t likely = -1;               // the line that made the failure likely
  bool is_live = false;              // a real cluster, which still runs
  // What the student's variables show. If it names a machine, the page opens there and then.
  std::vector<std::string> evidence = {};
  int evidence_node = -1;
  int64_t evidence_at_ns = 0;
};
BOOST_DESCRIBE_STRUCT(About, (),
                      (test, seed, verdict, headline, ending, seen, step, index, details, places,
                       replay, curve, likely, is_live, evidence, evidence_node, evidence_at_ns))

// The run as the page reads it: `about` as JSON in the first line, then the recording, with a row or
// text in each line.
std::string PageData(const About& about, std::string_view recording);
std::string MakePage(const About& about, std::string_view recording);

}  // namespace viewer

#endif  // RAFTLAB_REPORT_VIEWER_PAGE_H_
