// Part of Raftlab, under the MIT License (see LICENSE).
//
// The lines of a solution that have run. The compiler's own tool, gcov, reads the counters.

#ifndef RAFTLAB_RUNNER_COVERAGE_LINES_H_
#define RAFTLAB_RUNNER_COVERAGE_LINES_H_

#include <compare>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace runner {

// For each line with code, by its number: has it run?
using LinesOfFile = std::map<int, bool>;
// By the file's path, as the compiler got it.
using LinesOfFiles = std::map<std::string, LinesOfFile>;

// `objects` is the folder in which the compiler has put the objects with counters.
absl::Status ResetCounters(const std::string& objects);
absl::StatusOr<LinesOfFiles> ReadCounters(const std::string& objects);

// A line that has run, or a branch that was taken in it.
struct CodeWay {
  static constexpr int kWholeLine = -1;

  std::string path;
  int line = 0;
  int branch = kWholeLine;  // in gcov's order

  auto operator<=>(const CodeWay&) const = default;
};

struct CountedSources {
  std::string objects;
  std::string root;
  std::vector<std::string> paths;  // from `root` on
  std::string texts;               // the folder that has these files as they were compiled
};
absl::StatusOr<std::set<CodeWay>> ReadWays(const CountedSources& sources);

struct SourceLine {
  int number = 0;
  std::string text;
  bool has_run = false;
};
// Leaves out lines such as "});". Their code mostly cleans up after an exception.
std::vector<SourceLine> CountedLinesOf(const std::string& path, const LinesOfFile& counted);

// Says how many lines have run, and shows the others.
std::string LinesText(const LinesOfFiles& lines, const CountedSources& sources);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_COVERAGE_LINES_H_
