// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/last_runs.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/seeds.h"
#include "runner/system/files.h"
#include "runner/system/launcher.h"
#include "runner/system/output_file.h"

namespace runner {
namespace {

std::string PathOfLastRuns(const Site& site) { return ProgressFolder(site) + "/last.json"; }

// Up to release 0.18.0, the file had one range of seeds for all failed tests.
struct OldLastRuns {
  std::vector<std::string> failed;
  std::string seeds;  // "1..50"; empty for 1..10
  ReportedFailure reported;
  std::vector<TestedStage> stages;
};
BOOST_DESCRIBE_STRUCT(OldLastRuns, (), (failed, seeds, reported, stages))

LastRuns Migrate(const OldLastRuns& old) {
  LastRuns last = {.reported = old.reported, .stages = old.stages};
  const auto seeds = ParseSeeds(old.seeds.empty() ? "10" : old.seeds);
  if (!seeds.ok()) return last;
  for (const std::string& test : old.failed)
    last.failures.push_back({test, old.reported.strategy, *seeds});
  return last;
}

void UpdateFailedSeeds(const TestResult& result, const std::string& strategy,
                       std::vector<FailedSeeds>* failures) {
  std::set<uint64_t> seeds;
  const auto old = std::ranges::find_if(*failures, [&](const FailedSeeds& it) {
    return it.test == result.test.name && it.strategy == strategy;
  });
  if (old != failures->end()) {
    seeds.insert(old->seeds.begin(), old->seeds.end());
    failures->erase(old);
  }
  for (const Run& run : result.runs) {
    if (IsFailure(run.verdict)) {
      seeds.insert(run.seed);
    } else if (run.verdict != Verdict::kFrameworkFault) {
      seeds.erase(run.seed);
    }
  }
  if (!seeds.empty())
    failures->push_back({result.test.name, strategy, {seeds.begin(), seeds.end()}});
}

}  // namespace

std::string ProgressFolder(const Site& site) {
  const std::string folder = site.root + "/.raftlab";
  return access(folder.c_str(), F_OK) == 0 ? folder : site.root + "/build";
}

void LastRuns::Add(const Results& results, const Run* shown) {
  for (const TestResult& result : results.tests)
    UpdateFailedSeeds(result, results.strategy, &failures);
  if (shown == nullptr) return;
  reported = {shown->test, shown->seed, results.strategy, shown->stop_at, shown->isolated};
}

absl::Status LastRuns::SelectFailed(const CampaignOptions& options, Campaign* campaign) const {
  std::vector<FailedSeeds> selected = failures;
  std::erase_if(selected, [campaign](const FailedSeeds& it) {
    return std::ranges::count(campaign->tests, it.test, &Test::name) == 0;
  });
  if (selected.empty())
    return absl::InvalidArgumentError("--failed: none of these tests failed in its last run");
  if (options.strategy.empty()) {
    // A campaign has one strategy, so failures under another one wait for the next command.
    campaign->strategy = selected.back().strategy;
    std::erase_if(selected,
                  [campaign](const FailedSeeds& it) { return it.strategy != campaign->strategy; });
  }
  std::erase_if(campaign->tests, [&selected](const Test& test) {
    return std::ranges::count(selected, test.name, &FailedSeeds::test) == 0;
  });
  if (!options.seed.empty() || !options.seeds.empty()) return absl::OkStatus();

  std::set<uint64_t> seeds;
  for (const FailedSeeds& failure : selected) {
    campaign->own_seeds[failure.test] = failure.seeds;
    seeds.insert(failure.seeds.begin(), failure.seeds.end());
  }
  campaign->is_planned = false;
  campaign->seeds.assign(seeds.begin(), seeds.end());
  return absl::OkStatus();
}

LastRuns ReadLastRuns(const Site& site) {
  auto json = labgob::ParseJson(ReadTextFile(PathOfLastRuns(site)).value_or(""));
  if (!json.ok()) return {};
  if (!json->contains("failures"))
    return Migrate(labgob::FromJson<OldLastRuns>(*std::move(json)).value_or(OldLastRuns{}));
  json->erase("failed");
  return labgob::FromJson<LastRuns>(*std::move(json)).value_or(LastRuns{});
}

void WriteLastRuns(const Site& site, const LastRuns& runs) {
  auto json = labgob::ToJson(runs);
  json["failed"] = labgob::ToJson(std::vector<std::string>());
  for (const FailedSeeds& failure : runs.failures)
    json["failed"].push_back(labgob::ToJson(failure.test));
  WriteReport(PathOfLastRuns(site), labgob::DumpLine(json)).IgnoreError();
}

std::string DigestOfCode(const Lab& lab) {
  const auto& digests = RequestOfLauncher().code;
  return digests.contains(lab.folder) ? digests.at(lab.folder) : "";
}

std::string RecordOfOutputs(const Site& site) { return ProgressFolder(site) + "/generated-files"; }

}  // namespace runner
