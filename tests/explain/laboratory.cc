// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/explain/laboratory.h"

#include <algorithm>
#include <deque>
#include <signal.h>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "sim/world/processor.h"
#include "tests/harness/picture.h"
#include "tests/harness/runner.h"

namespace tests {
namespace {

volatile sig_atomic_t g_stops_searching = 0;

void CatchInterrupt() {
  static const bool caught = [] {
    signal(SIGINT, [](int) {
      g_stops_searching = 1;
      signal(SIGINT, SIG_DFL);  // the second Ctrl-C ends the program
    });
    return true;
  }();
  (void)caught;
}

}  // namespace

std::string SignatureOf(const sim::RunResult& result) {
  // The real clock stops an endless loop at any of its lines.
  const std::string places = result.by_real_clock ? "" : absl::StrJoin(result.places, " ");
  if (!result.rule.id.empty()) return result.rule.id + " " + places;
  std::string shape(sim::VerdictName(result.verdict));
  bool quoted = false;
  for (const char c : HeadlineOf(result).event) {
    if (c == '"') quoted = !quoted;
    if (!quoted && absl::ascii_isalpha(static_cast<unsigned char>(c))) shape += c;
  }
  return shape;
}

std::vector<uint64_t> CodeOfViolation(const sim::RunResult& result) {
  const bool is_one_output =
      result.verdict == sim::Verdict::kSafety || result.verdict == sim::Verdict::kContract;
  if (!is_one_output || result.is_about_operation || result.traced_outputs.empty()) return {};
  std::vector<uint64_t> code;
  for (const sim::Frame& frame : result.traced_outputs.back().origins.front().frames)
    code.push_back(frame.offset);
  return code;
}

bool Laboratory::IsOver(double part) const {
  return g_stops_searching != 0 || used_ >= budget_ * part;
}

std::vector<sim::RunResult> Laboratory::Run(const std::vector<sim::RunOptions>& runs) {
  CatchInterrupt();
  const size_t at_once = std::max<size_t>(1, sim::UsableProcessors().size());
  std::vector<sim::RunResult> results;
  std::deque<sim::ChildRun> started;
  size_t next = 0;
  while (next < runs.size() || !started.empty()) {
    while (next < runs.size() && started.size() < at_once && (next == 0 || !IsOver())) {
      started.push_back(sim::ChildRun::Start(runs[next++], BodyOf(test_)));
    }
    if (started.empty()) break;
    results.push_back(started.front().Collect());
    started.pop_front();
    used_ += static_cast<double>(results.back().cpu_micros) / 1e6;
  }
  return results;
}

sim::RunResult Laboratory::Run(const sim::RunOptions& run) { return Run(std::vector{run}).front(); }

}  // namespace tests
