// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/google_test.h"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <functional>
#include <iostream>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include <gtest/gtest.h>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "report/findings.h"
#include "report/own_code.h"
#include "report/report.h"
#include "sim/warning.h"
#include "tests/harness/detector_rules.h"
#include "tests/harness/real_files.h"
#include "tests/harness/runner.h"
#include "tests/harness/seeds.h"

namespace tests {
namespace {

struct SeedFlags {
  std::optional<SeedRange> seeds = {};
  SeedRange default_seeds = {};
  size_t jobs = 1;
  sim::StrategyKind strategy = sim::StrategyKind::kMix;
  bool counts_failures = false;  // and does not stop at the first one

  SeedRange range() const { return seeds.value_or(default_seeds); }
};

// A run with the detector costs several times as much, and most races show with any seed. `place`
// counts the test's `seeds` from 0.
bool FindsRaces(uint64_t place, uint64_t seeds) { return seeds == 1 || place % 5 == 1; }

// The runs of one test. Several may be under way, but the results come in the order of the seeds.
class SeedRuns {
 public:
  SeedRuns(const LabTest& test, const SeedFlags& flags)
      : test_(test), body_(BodyOf(test)), flags_(flags) {}

  // Also sets the options that repeat the run. REQUIRES: the calls have the places 0, 1, 2 and so on.
  sim::RunResult Take(uint64_t place, sim::RunOptions* options) {
    while (started_.size() < flags_.jobs && place + started_.size() < flags_.range().size())
      started_.push_back(sim::ChildRun::Start(OptionsAt(place + started_.size()), body_));
    *options = OptionsAt(place);
    sim::RunResult result = WithPlainVerdict(started_.front().Collect(), test_, options);
    started_.pop_front();
    sim::ExamineFindings(*options, body_, &result);
    return result;
  }

  void DiscardRest() {
    for (sim::ChildRun& run : std::exchange(started_, {})) run.Collect();
  }

 private:
  sim::RunOptions OptionsAt(uint64_t place) const {
    return {.seed = flags_.range().first + place,
            .strategy = flags_.strategy,
            .finds_races = FindsRaces(place, flags_.range().size())};
  }

  const LabTest& test_;
  const sim::RunBody body_;
  const SeedFlags& flags_;
  std::deque<sim::ChildRun> started_;
};

void TellFindings(const LabTest& test, const sim::RunOptions& options,
                  const sim::RunResult& result) {
  static std::set<std::string> told;
  const auto tell = [&](const std::string& key, const std::string& text) {
    if (!text.empty() && told.insert(key).second)
      std::cout << "warning: " << text << "\n  replay: " << ReplayCommand(test, options) << "\n";
  };
  TellRealFiles(result.warnings);
  const std::string misuse = sim::DescribeMisuse(result.misuse);
  tell(misuse, misuse);
  for (const sim::Race& race : result.races) tell(race.key, sim::DescribeRace(race));
}

void TellFailedRun(const LabTest& test, const ConfirmedRun& run) {
  ADD_FAILURE_AT(std::string(test.file).c_str(), test.line)
      << run.report << sim::FormatWarnings(run.result.warnings);
}

void TellFailedSeeds(std::span<const uint64_t> failed, uint64_t all) {
  constexpr size_t kMostListed = 20;
  const std::span<const uint64_t> listed = failed.first(std::min(failed.size(), kMostListed));
  std::cout << failed.size() << " of " << all << " seeds fail" << (failed.empty() ? "" : ": ")
            << absl::StrJoin(listed.begin(), listed.end(), ", ")
            << (failed.size() > kMostListed ? ", ...\n" : "\n");
}

void RunUnderGoogleTest(const LabTest& test, const SeedFlags& flags) {
  bool passed = false;
  std::string skipped;
  std::vector<uint64_t> failed;
  SeedRuns runs(test, flags);
  for (uint64_t place = 0; place < flags.range().size(); ++place) {
    sim::RunOptions options;
    const sim::RunResult first = runs.Take(place, &options);
    const sim::Rule* const finding = FailingFinding(first);
    if (!failed.empty()) {  // one report is enough
      const bool has_failed =
          first.verdict != sim::Verdict::kPass && first.verdict != sim::Verdict::kSkip;
      if (has_failed || finding != nullptr) failed.push_back(options.seed);
      continue;
    }
    const ConfirmedRun run = finding != nullptr ? ReportFinding(*finding, first, test, options)
                                                : Confirm(test, options, first);
    if (run.result.verdict == sim::Verdict::kSkip) skipped = run.result.WholeMessage();
    passed = passed || run.result.verdict == sim::Verdict::kPass;
    if (run.report.empty()) {
      TellFindings(test, options, run.result);
      continue;
    }
    failed.push_back(options.seed);
    TellFailedRun(test, run);
    if (!flags.counts_failures) break;
  }
  runs.DiscardRest();
  if (flags.counts_failures) TellFailedSeeds(failed, flags.range().size());
  if (!passed && failed.empty()) GTEST_SKIP() << skipped;
}

void AddToGoogleTest(const LabTest& test, const SeedFlags& flags) {
  struct Adapter : testing::Test {
    Adapter(const LabTest& test, const SeedFlags& flags) : test(test), flags(flags) {}
    void TestBody() override { RunUnderGoogleTest(test, flags); }
    const LabTest& test;
    const SeedFlags flags;
  };
  const std::pair<std::string, std::string> name = absl::StrSplit(test.about.name, '.');
  testing::RegisterTest(name.first.c_str(), name.second.c_str(), nullptr, nullptr,
                        std::string(test.file).c_str(), test.line,
                        [&test, flags] { return new Adapter(test, flags); });
}

// A test program keeps no results, so it has no limit on their number.
absl::Status ReadSeedRange(const std::string& text, const std::string& option, SeedRange* range) {
  const absl::StatusOr<SeedRange> parsed = ParseSeedRange(text, option, UINT64_MAX);
  if (parsed.ok()) *range = *parsed;
  return parsed.status();
}

absl::Status ReadSeedsFlag(const std::string& value, SeedFlags* flags) {
  if (value.empty()) return absl::OkStatus();  // as for ./lab, these are the default seeds
  return ReadSeedRange(value, "--seeds", &flags->seeds.emplace());
}

absl::Status ReadSeedFlag(const std::string& flag, const std::string& value, SeedFlags* flags) {
  if (flag == "--seeds") return ReadSeedsFlag(value, flags);
  if (flag == "--default-seeds") return ReadSeedRange(value, flag, &flags->default_seeds);
  if (flag == "--jobs") {
    const absl::StatusOr<int> jobs = ParseJobs(value);
    if (jobs.ok()) flags->jobs = static_cast<size_t>(*jobs);
    return jobs.status();
  }
  // As in a replay, a seed may have any 64 bits.
  if (uint64_t seed = 0; flag == "--seed" && absl::SimpleAtoi(value, &seed)) {
    flags->seeds = SeedRange{seed, seed};
    return absl::OkStatus();
  }
  if (const auto strategy = sim::StrategyFromName(value); flag == "--strategy" && strategy) {
    flags->strategy = *strategy;
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      absl::StrCat("cannot use \"", flag, " ", value, "\"; --help lists the flags"));
}

absl::Status ReadSeedFlags(std::span<char* const> words, SeedFlags* flags) {
  for (size_t i = 0; i < words.size(); i += 2) {
    if (i + 1 == words.size()) {
      return absl::InvalidArgumentError(
          absl::StrCat("cannot use \"", words[i], "\" alone; --help lists the flags"));
    }
    if (absl::Status status = ReadSeedFlag(words[i], words[i + 1], flags); !status.ok())
      return status;
  }
  const char* const variable = std::getenv("RAFTLAB_SEEDS");
  const bool is_set = variable != nullptr && *variable != '\0';
  if (!is_set || flags->seeds.has_value()) return absl::OkStatus();
  return ReadSeedRange(variable, "RAFTLAB_SEEDS", &flags->seeds.emplace());
}

}  // namespace

int RunGoogleTest(std::vector<std::string> words) {
  SeedFlags flags{.counts_failures = std::erase(words, "--count") > 0};
  std::vector<char*> argv = {program_invocation_name};  // a threadsafe death test starts it again
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  int argc = static_cast<int>(argv.size()) - 1;
  testing::InitGoogleTest(&argc, argv.data());
  if (std::ranges::count(words, "--gtest_help") > 0) return 0;
  const absl::Status status = ReadSeedFlags({argv.data() + 1, argv.data() + argc}, &flags);
  if (!status.ok()) {
    std::cerr << status.message() << "\n";
    return 2;
  }
  for (const LabTest& test : AllTests()) AddToGoogleTest(test, flags);
  return RUN_ALL_TESTS();
}

}  // namespace tests
