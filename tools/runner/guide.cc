// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide.h"

#include <algorithm>
#include <fstream>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "runner/coverage/situations.h"
#include "runner/last_runs.h"
#include "runner/system/status_macros.h"

namespace grading {

absl::StatusOr<Guide> Guide::Make(const Site& site, const Catalog& catalog, Campaign* campaign) {
  Guide guide;
  if (!site.IsStudents()) return guide;
  for (const Stage& stage : catalog.stages) {
    ASSIGN_OR_RETURN(auto steps, ReadSteps(site.root, stage.name));
    if (!steps.empty()) guide.steps_[stage.name] = std::move(steps);
  }
  if (guide.steps_.empty()) return guide;
  guide.Recall(site);
  ASSIGN_OR_RETURN(auto folder, ScratchFolder::Make());
  guide.folder_.emplace(std::move(folder));
  for (const std::string& program : ProgramsOf(campaign->tests)) {
    campaign->launches.try_emplace(program, Launch{site.ProgramPath(program)});
    std::vector<std::string>& words = campaign->launches[program].arguments;
    if (std::ranges::count(words, "--reached") == 0)  // --coverage has its own file
      words.insert(words.begin(), {"--reached", guide.folder_->path() + "/" + program});
    guide.files_[program] = *(std::ranges::find(words, "--reached") + 1);
  }
  return guide;
}

void Guide::Recall(const Site& site) {
  seen_file_ = ProgressFolder(site) + "/seen_steps.txt";
  for (const auto& [stage, steps] : steps_) seen_.try_emplace(stage);
  std::ifstream file(seen_file_);
  for (std::string stage, title; file >> stage && std::getline(file, title);)
    seen_[stage].emplace(absl::StripAsciiWhitespace(title));
  // Full points prove all steps, even if a release without that file has counted them.
  for (const TestedStage& tested : ReadLastRuns(site).stages) {
    if (tested.points < tested.possible || !steps_.contains(tested.name)) continue;
    for (const PageStep& step : steps_.at(tested.name)) MarkSeen(tested.name, step.title);
  }
}

void Guide::MarkSeen(const std::string& stage, const std::string& title) {
  if (seen_[stage].insert(title).second)
    std::ofstream(seen_file_, std::ios::app) << stage << " " << title << "\n";
}

void Guide::Note(const Results& results) {
  std::map<std::string, std::string> stages;  // by test
  for (const TestResult& result : results.tests) stages[result.test.name] = result.test.stage;
  std::map<std::string, std::set<std::string>> reached;  // by stage
  for (const auto& [program, file] : files_) {
    const auto runs = ReadReachedRuns(file);
    if (!runs.ok()) continue;  // an interrupt may have cut the last line
    for (const tests::ReachedSituations& run : *runs)
      reached[stages[run.test]].insert(run.ids.begin(), run.ids.end());
  }
  for (const auto& [stage, steps] : steps_) {
    for (const std::string& title : SeenSteps(steps, results, reached[stage]))
      MarkSeen(stage, title);
  }
}

std::optional<MissingStep> Guide::Find(const std::vector<Stage>& stages,
                                       const Results& results) const {
  for (const Stage& stage : stages) {
    if (!steps_.contains(stage.name)) continue;
    auto missing =
        FindMissingStep(stage.name, steps_.at(stage.name), results, seen_.at(stage.name));
    if (missing.has_value()) return missing;
  }
  return std::nullopt;
}

}  // namespace grading
