// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/last_runs.h"

#include <cstdlib>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace grading {
namespace {

std::string PathOfLastRuns(const Site& site) { return ProgressFolder(site) + "/last.json"; }

}  // namespace

std::string ProgressFolder(const Site& site) {
  const std::string folder = site.root + "/.raftlab";
  return access(folder.c_str(), F_OK) == 0 ? folder : site.root + "/build";
}

void LastRuns::Add(const Results& results, const Run* shown) {
  for (const TestResult& result : results.tests) {
    const std::string& test = result.test.name;
    if (result.failures() == 0 && result.runs.size() < results.seeds.size()) continue;
    std::erase(failed, test);
    if (result.failures() > 0) failed.push_back(test);
  }
  if (shown == nullptr) return;
  seeds = absl::StrCat(results.seeds.front(), "..", results.seeds.back());
  reported = {shown->test, shown->seed, results.strategy, shown->stop_at, shown->isolated};
}

LastRuns ReadLastRuns(const Site& site) {
  auto json = labgob::ParseJson(ReadTextFile(PathOfLastRuns(site)).value_or(""));
  return json.ok() ? labgob::FromJson<LastRuns>(*std::move(json)).value_or(LastRuns{}) : LastRuns{};
}

void WriteLastRuns(const Site& site, const LastRuns& runs) {
  WriteReport(PathOfLastRuns(site), labgob::ToLine(runs)).IgnoreError();
}

std::string DigestOfCode(const Lab& lab) {
  const char* const digest = std::getenv(absl::StrCat("RAFTLAB_CODE_", lab.folder).c_str());
  return digest == nullptr ? "" : digest;
}

}  // namespace grading
