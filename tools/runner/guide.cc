// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide.h"

#include <algorithm>
#include <set>
#include <utility>

#include "runner/coverage/situations.h"

namespace grading {

absl::StatusOr<Guide> Guide::Make(const Site& site, const Catalog& catalog, Campaign* campaign) {
  Guide guide;
  if (!site.IsStudents()) return guide;
  for (const Stage& stage : catalog.stages) {
    auto steps = ReadSteps(site.root, stage.name);
    if (!steps.ok()) return steps.status();
    if (!steps->empty()) guide.steps_[stage.name] = *std::move(steps);
  }
  if (guide.steps_.empty()) return guide;
  auto folder = ScratchFolder::Make();
  if (!folder.ok()) return folder.status();
  guide.folder_.emplace(*std::move(folder));
  for (const std::string& program : ProgramsOf(campaign->tests)) {
    campaign->launches.try_emplace(program, Launch{site.ProgramPath(program)});
    std::vector<std::string>& words = campaign->launches[program].arguments;
    if (std::ranges::count(words, "--reached") == 0)  // --coverage has its own file
      words.insert(words.begin(), {"--reached", guide.folder_->path() + "/" + program});
    guide.files_[program] = *(std::ranges::find(words, "--reached") + 1);
  }
  return guide;
}

std::optional<MissingStep> Guide::Find(const std::vector<Stage>& stages,
                                       const Results& results) const {
  for (const Stage& stage : stages) {
    if (!steps_.contains(stage.name)) continue;
    const auto reached = ReadReached(files_.at(stage.program));
    auto missing = FindMissingStep(stage.name, steps_.at(stage.name), results,
                                   reached.value_or(std::set<std::string>()));
    if (missing.has_value()) return missing;
  }
  return std::nullopt;
}

}  // namespace grading
