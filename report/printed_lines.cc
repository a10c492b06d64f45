// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/printed_lines.h"

#include <iostream>
#include <string>
#include <sys/mman.h>
#include <unistd.h>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "report/text/wrap.h"
#include "sim/check.h"
#include "sim/world/call_sites.h"
#include "sim/world/node_in_step.h"

namespace sim {

PrintedLines::PrintedLines(World& world, const RunOptions& options, bool is_debugged)
    : world_(world),
      options_(options),
      screen_(is_debugged ? stdout : fdopen(dup(STDOUT_FILENO), "w")) {
  world.observers().Add(this);
  if (is_debugged) return;
  const int file = memfd_create("raftlab-printed", MFD_CLOEXEC);
  SIM_CHECK(screen_ != nullptr && file >= 0, "no descriptors for the printed lines");
  dup2(file, STDOUT_FILENO);
  close(file);
}

void PrintedLines::OnLine(const LogLine& line) {
  if (options_.line_filter && !options_.line_filter(line.at, line.node, line.topic)) return;
  std::string shown = WithResolvedCallSites(line.ToString());
  if (options_.print_hashes) {
    absl::StrAppendFormat(&shown, "  (%d ns, hash %016x)", line.at, world_.trace().hash());
  } else {
    shown = Fitted(shown);
  }
  shown += '\n';
  std::fwrite(shown.data(), 1, shown.size(), screen_);
}

void PrintedLines::End() {
  Take(NodeInStep::node().value_or(kJudge));
  std::fflush(screen_);
  dup2(fileno(screen_), STDOUT_FILENO);
}

void PrintedLines::Take(NodeId node) {
  if (screen_ == stdout) return;
  std::cout.flush();
  std::fflush(stdout);
  std::string text(static_cast<size_t>(lseek(STDOUT_FILENO, 0, SEEK_CUR)), '\0');
  if (!text.empty() && pread(STDOUT_FILENO, text.data(), text.size(), 0) >= 0)
    lseek(STDOUT_FILENO, 0, SEEK_SET);
  if (node != kJudge) text += world_.TakePrinted();
  for (const absl::string_view line : absl::StrSplit(text, '\n', absl::SkipEmpty()))
    world_.trace().Line(world_.now(), node, Topic::kInfo, {line.data(), line.size()});
}

}  // namespace sim
