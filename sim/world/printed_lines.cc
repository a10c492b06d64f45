// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/printed_lines.h"

#include <iostream>
#include <string>
#include <sys/mman.h>
#include <unistd.h>

#include "absl/strings/str_split.h"
#include "sim/check.h"
#include "sim/world/diagnoser.h"

namespace sim {

PrintedLines::PrintedLines(World& world) : world_(world), screen_(fdopen(dup(STDOUT_FILENO), "w")) {
  const int file = memfd_create("raftlab-printed", MFD_CLOEXEC);
  SIM_CHECK(screen_ != nullptr && file >= 0, "no descriptors for the printed lines");
  dup2(file, STDOUT_FILENO);
  close(file);
  world.SetAfterStep([this](NodeId node) { Take(node); });
}

void PrintedLines::End() {
  Take(NodeInStep::node().value_or(kJudge));
  std::fflush(screen_);
  dup2(fileno(screen_), STDOUT_FILENO);
}

void PrintedLines::Take(NodeId node) {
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
