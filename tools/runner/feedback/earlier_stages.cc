// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/feedback/earlier_stages.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>

namespace runner {
namespace {

// A stage builds on the one before it, unless the manifest names other stages of this lab.
void AddPrerequisites(const std::string& name, const std::vector<LabStage>& stages,
                      std::set<std::string>* needed) {
  const auto stage = std::ranges::find(stages, name, &LabStage::name);
  std::vector<std::string> direct = stage->needs;
  std::erase_if(direct, [&](const std::string& it) {
    return std::ranges::count(stages, it, &LabStage::name) == 0;
  });
  if (direct.empty() && stage != stages.begin()) direct = {std::prev(stage)->name};
  for (const std::string& earlier : direct) {
    if (needed->insert(earlier).second) AddPrerequisites(earlier, stages, needed);
  }
}

}  // namespace

StoppedRuns RunEarlierStages(const std::vector<Stage>& passed, const Campaign& base,
                             const Site& site, const Catalog& catalog) {
  std::set<std::string> needed;
  for (const Stage& stage : passed)
    AddPrerequisites(stage.name, LabOf(catalog.labs, stage.program).manifest.stages, &needed);
  for (const Stage& stage : passed) needed.erase(stage.name);

  Campaign campaign = base;
  campaign.tests = catalog.tests;
  std::erase_if(campaign.tests, [&](const Test& it) { return !needed.contains(it.stage); });
  if (campaign.tests.empty()) return {};
  campaign.seeds.resize(1);
  campaign.on_answer = nullptr;
  // These runs must not count for --coverage.
  std::erase_if(campaign.launches,
                [](const auto& it) { return it.second.kind == Launch::Kind::kCovered; });
  return RunWholeStages(WithoutReports(campaign, site), site);
}

}  // namespace runner
