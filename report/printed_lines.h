// Part of Raftlab, under the MIT License (see LICENSE).
//
// Prints the log of a run as it happens. The output of printf and std::cout becomes lines of that log, with
// their time and machine.

#ifndef RAFTLAB_REPORT_PRINTED_LINES_H_
#define RAFTLAB_REPORT_PRINTED_LINES_H_

#include <cstdio>

#include "report/run.h"
#include "sim/world/observer.h"
#include "sim/world/world.h"

namespace sim {

class PrintedLines final : public Observer {
 public:
  // Joins the world. Diverts standard output until End(), unless its text must appear at once, as in a
  // debugger. REQUIRES: the object lives as long as the world runs.
  PrintedLines(World& world, const RunOptions& options, bool is_debugged);
  PrintedLines(const PrintedLines&) = delete;
  PrintedLines& operator=(const PrintedLines&) = delete;

  void OnLine(const LogLine& line) override;
  void AfterStep(NodeId node, const StepResult& /*result*/) override { Take(node); }

  // Takes the text of an unfinished step, and restores standard output.
  void End();
  void Flush() { std::fflush(screen_); }

 private:
  void Take(NodeId node);

  World& world_;
  const RunOptions& options_;
  FILE* screen_;  // the standard output from before
};

}  // namespace sim

#endif  // RAFTLAB_REPORT_PRINTED_LINES_H_
