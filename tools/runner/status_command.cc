// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "runner/commands.h"
#include "runner/last_runs.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"

namespace grading {

int StatusCommand(const Site& site) {
  const auto labs = LoadLabs(site.root);
  if (!labs.ok()) return Complain(labs.status());
  const auto stages = LoadStages(site);
  if (!stages.ok()) return Complain(stages.status());
  const LastRuns last = ReadLastRuns(site);
  size_t width = 0;
  for (const Stage& stage : *stages) width = std::max(width, stage.title.size());
  for (const Stage& stage : *stages) {
    std::string state = "not tested";
    if (const auto tested = std::ranges::find(last.stages, stage.name, &TestedStage::name);
        tested != last.stages.end()) {
      const bool is_fresh = tested->code == DigestOfCode(site, *labs, LabOf(*labs, stage.program));
      state =
          absl::StrFormat("%.1f of %.1f with %s%s", tested->points, tested->possible,
                          Plural(tested->seeds, "seed"), is_fresh ? "" : "; the code has changed");
    }
    Print(PlainText(absl::StrFormat("%s  %-*s  %s\n", stage.name, width, stage.title, state)));
  }
  return kPassed;
}

}  // namespace grading
