// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/kill_rates.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "runner/system/csv.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t kBatch = 12;  // each variant of most tests comes equally often
constexpr uint64_t kSeedsOfWitness = 5 * kBatch;
constexpr uint64_t kSeedsOfKiller = 2 * kBatch;
constexpr uint64_t kSeedsWithoutKill = 4;
constexpr int kFewestGradedSeeds = 3;
constexpr double kNegligibleEscape = 1e-3;
// A bug that hangs costs seconds in each run.
constexpr double kSlowSeconds = 10;

// The chance that the bug escapes the fewest seeds that a plan may have. Each test has only one watched run.
double EscapeOf(const Mutant& mutant, const MutantResult& result) {
  double escape = 1;
  for (const MutantTest& test : result.tests) {
    const double rate = test.kills / (static_cast<double>(test.seeds()) + 0.5);
    escape *= std::pow(1 - rate, mutant.is_watched() ? 1 : kFewestGradedSeeds);
  }
  return escape;
}

// A bug that no test has killed has a row, too.
bool HasRow(const Mutant& mutant, const MutantTest& test) {
  return test.kills > 0 || test.test == mutant.witness.test;
}

absl::Status UpdateFile(const fs::path& folder, const std::vector<const ZooEntry*>& entries) {
  const std::vector<std::string> header = {"bug", "test", "kills", "runs", "watched"};
  const std::string path = folder / "kill_rates.csv";
  std::map<std::string, std::string> rows;  // by bug
  const absl::StatusOr<std::string> old = ReadTextFile(path);
  if (!absl::IsNotFound(old.status())) {
    RETURN_IF_ERROR(old.status());
    ASSIGN_OR_RETURN(const auto table, ParseCsv(*old, header, path));
    for (const std::vector<std::string>& row : table)
      absl::StrAppend(&rows[row.front()], absl::StrJoin(row, ","), "\n");
  }
  for (const ZooEntry* entry : entries) {
    const Mutant& bug = entry->mutant;
    std::string& text = rows[bug.name] = "";
    for (const MutantTest& test : entry->result.tests) {
      if (!HasRow(bug, test)) continue;
      absl::StrAppendFormat(&text, "%s,%s,%d,%d,%d\n", bug.name, test.test, test.kills,
                            test.seeds(), bug.is_watched());
    }
  }
  std::string text = absl::StrJoin(header, ",") + "\n";
  for (const auto& [bug, of_bug] : rows) {
    if (fs::exists(folder / (bug + ".bug")) || fs::exists(folder / (bug + ".patch")))
      text += of_bug;
  }
  ASSIGN_OR_RETURN(auto file, OutputFile::Open("--rates", path));
  return file.Write(text);
}

}  // namespace

std::vector<MutantRun> RunsForRates(const MutantPlan& plan, const Mutant& mutant) {
  std::vector<MutantRun> runs;
  for (const bool is_witness : {true, false}) {
    for (size_t i = 0; i < plan.tests.size(); ++i) {
      const Test& test = plan.tests[i];
      if (test.stage != mutant.stage || (test.name == mutant.witness.test) != is_witness) continue;
      for (uint64_t seed = 1; seed <= (is_witness ? kSeedsOfWitness : kSeedsOfKiller); ++seed)
        runs.push_back({.test = i, .seed = seed});
    }
  }
  return runs;
}

bool IsWantedForRates(const Mutant& mutant, const MutantResult& result, const MutantRun& run) {
  const MutantTest& test = result.tests[run.test];
  if (run.seed != test.seeds() + 1) return false;
  if (!HasRow(mutant, test) && run.seed > kSeedsWithoutKill) return false;
  // Only whole batches count, because a stop after a few lucky runs would overstate the rate.
  const bool is_in_batch = test.seeds() % kBatch != 0 && CpuSeconds(result) < kSlowSeconds;
  return is_in_batch || EscapeOf(mutant, result) > kNegligibleEscape;
}

std::string RatesLine(const ZooEntry& entry, size_t width) {
  std::vector<std::string> rates;
  for (const MutantTest& test : entry.result.tests) {
    if (HasRow(entry.mutant, test))
      rates.push_back(absl::StrCat(test.test, " ", test.kills, " of ", test.seeds()));
  }
  return absl::StrFormat("%-*s  %s\n", width, entry.mutant.shown(), absl::StrJoin(rates, ", "));
}

absl::Status WriteKillRates(const std::vector<ZooEntry>& zoo) {
  std::map<fs::path, std::vector<const ZooEntry*>> by_folder;
  for (const ZooEntry& entry : zoo)
    by_folder[fs::path(entry.mutant.path).parent_path()].push_back(&entry);
  for (const auto& [folder, entries] : by_folder) RETURN_IF_ERROR(UpdateFile(folder, entries));
  return absl::OkStatus();
}

}  // namespace grading
