// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/runner.h"

#include <algorithm>
#include <cstdio>
#include <iostream>
#include <map>
#include <sys/wait.h>
#include <tuple>
#include <unistd.h>
#include <utility>

#include <gtest/gtest.h>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/rules.h"
#include "sim/world/report.h"
#include "tests/harness/host.h"
#include "tests/harness/replay.h"
#include "tests/harness/worker.h"

namespace tests {
namespace {

// The seeds and the strategy for tests under GoogleTest, from the command line.
struct Seeds {
  uint64_t first = 1;
  uint64_t last = 1;
  sim::StrategyKind strategy = sim::StrategyKind::kMix;
};

// The main file of a stage is raft_2a_test.cc; others have more words, as in raft_2a_terms_test.cc.
std::tuple<std::string, bool, std::string_view> PlaceOf(const LabTest& test) {
  const std::string main = absl::StrCat("_", absl::AsciiStrToLower(test.about.stage), "_test.cc");
  return {test.about.stage, !test.file.ends_with(main), test.file};
}

}  // namespace

std::vector<LabTest>& AllTests() {
  static auto* tests = new std::vector<LabTest>;
  return *tests;
}

const LabTest* FindTest(std::string_view full_name) {
  for (const LabTest& test : AllTests()) {
    if (test.about.name == full_name) return &test;
  }
  return nullptr;
}

bool Register(const std::string& suite, const std::string& name, const Worth& worth,
              std::string_view file, int line, void (*body)(sim::World& world)) {
  LabTest test{.about = {.name = absl::StrCat(suite, ".", name),
                         .stage = suite.substr(std::max<size_t>(suite.size(), 2) - 2),
                         .title = worth.title,
                         .points = worth.points,
                         .hidden = file.ends_with("_hidden_test.cc")},
               .file = file,
               .line = line,
               .body = body};
  std::vector<LabTest>& tests = AllTests();
  tests.insert(std::ranges::upper_bound(tests, PlaceOf(test), {}, PlaceOf), std::move(test));
  return true;
}

sim::RunBody BodyOf(const LabTest& test) {
  return [body = test.body, stage = test.about.stage](sim::World& world) {
    sim::SetStageOfTest(stage);
    world.Run([&world, body] { body(world); });
  };
}

std::string& ReplayWords() {
  static auto* words = new std::string("./lab replay");
  return *words;
}

std::string ReplayCommand(const LabTest& test, const sim::RunOptions& options) {
  std::string command = absl::StrCat(ReplayWords(), " ", test.about.name, " --seed ", options.seed);
  if (options.strategy != sim::StrategyKind::kMix) {
    const std::string_view name = sim::StrategyName(options.strategy);
    absl::StrAppend(&command, " --strategy ", absl::string_view(name.data(), name.size()));
  }
  if (!options.variation.left_out.empty()) {
    absl::StrAppend(&command, " --without ", absl::StrJoin(options.variation.left_out, ","));
  }
  if (!options.variation.stop_at.empty()) {
    absl::StrAppend(&command, " --stop-at ", options.variation.stop_at);
  }
  return command + HostFlag();
}

namespace {

// Every tenth seed that passes runs twice, too. A Raft may depend on more than the seed. This
// should show before the first failure, because such a failure cannot be replayed.
constexpr uint64_t kSeedsToASecondLook = 10;

// Reports must be readable, and a folder may contain thousands of them.
constexpr size_t kMostReportBytes = size_t{64} << 10;

constexpr uint64_t kMostRecorded = 200'000;  // events

void CutMiddle(size_t most, std::string* text) {
  if (text->size() <= most) return;
  constexpr std::string_view kGap = "\n(...)\n";
  const size_t half = (most - kGap.size()) / 2;
  text->replace(half, text->size() - 2 * half, kGap);
}

// A timeout of the real clock or a fault of the framework may not happen again.
bool MayBeAccident(const sim::RunResult& result) {
  return result.by_real_clock || result.verdict == sim::Verdict::kHang ||
         result.verdict == sim::Verdict::kFrameworkFault;
}

// A plain replay stops at the first rule of conduct, and never at a rule of a later stage.
std::string StopOfReplay(const LabTest& test, const sim::RunOptions& options,
                         const sim::RunResult& result) {
  if (sim::IsLaterStage(result.rule.stage, test.about.stage)) return result.rule.id;
  return result.slips.empty() ? "" : options.variation.stop_at;
}

}  // namespace

ConfirmedRun Confirm(const LabTest& test, const sim::RunOptions& options,
                     const sim::RunResult& first) {
  const bool passed = first.verdict == sim::Verdict::kPass || first.verdict == sim::Verdict::kSkip;
  if (passed && options.seed % kSeedsToASecondLook != 0) return {first, ""};
  sim::RunOptions verbose = options;
  verbose.verbose = true;
  // The last events of a run say little about operations long before.
  verbose.record_run =
      (first.verdict == sim::Verdict::kLinearizability || first.is_about_operation) &&
      first.events < kMostRecorded;
  sim::RunResult second = sim::RunInChild(passed ? options : verbose, BodyOf(test));
  const bool same = second.verdict == first.verdict && second.hash == first.hash;
  if (passed && (same || MayBeAccident(second))) return {first, ""};
  if (MayBeAccident(first) && second.verdict == sim::Verdict::kPass) return {second, ""};
  if (MayBeAccident(second) && !MayBeAccident(first)) {
    second = first;
  } else if (!MayBeAccident(first) && !same) {
    second.message = absl::StrCat("the same seed ran differently twice. The first time: ",
                                  first.message.empty() ? "it passed" : first.message,
                                  ". Does the code depend on addresses (a hash map's order), on a "
                                  "static variable, or on uninitialized memory?");
    sim::SetBroken(sim::run_rules::kRepeatable, &second);
    if (auto difference = sim::FindDivergence(verbose, BodyOf(test))) {
      second.detail.push_back(*difference);
    }
  }
  second.cpu_micros = first.cpu_micros;
  second.real_micros = first.real_micros;
  // The caller shows each warning once, for all runs together.
  std::vector<std::string> warnings = std::exchange(second.warnings, {});
  sim::RunOptions replay = options;
  replay.variation.stop_at = StopOfReplay(test, options, second);
  std::string report =
      sim::FormatReport(second, test.about.name, options, ReplayCommand(test, replay));
  second.warnings = std::move(warnings);
  CutMiddle(kMostReportBytes, &report);
  return {second, report, replay.variation.stop_at};
}

namespace {

void RunUnderGoogleTest(const LabTest& test, const Seeds& seeds) {
  bool passed = false;
  std::string skipped;
  for (uint64_t seed = seeds.first; seed <= seeds.last; ++seed) {
    sim::RunOptions options;
    options.seed = seed;
    options.strategy = seeds.strategy;
    const ConfirmedRun run = Confirm(test, options, sim::RunInChild(options, BodyOf(test)));
    if (run.result.verdict == sim::Verdict::kSkip) skipped = run.result.message;
    passed = passed || run.result.verdict == sim::Verdict::kPass;
    if (!run.report.empty()) {
      ADD_FAILURE() << run.report << sim::FormatWarnings(run.result.warnings);
      return;
    }
  }
  if (!passed) GTEST_SKIP() << skipped;
}

void AddToGoogleTest(const LabTest& test, const Seeds& seeds) {
  struct Adapter : testing::Test {
    Adapter(const LabTest& test, const Seeds& seeds) : test(test), seeds(seeds) {}
    void TestBody() override { RunUnderGoogleTest(test, seeds); }
    const LabTest& test;
    const Seeds seeds;
  };
  const std::pair<std::string, std::string> name = absl::StrSplit(test.about.name, '.');
  testing::RegisterTest(name.first.c_str(), name.second.c_str(), nullptr, nullptr,
                        std::string(test.file).c_str(), test.line,
                        [&test, seeds] { return new Adapter(test, seeds); });
}

// Runs as a GoogleTest program, with GoogleTest's flags and the flags for seeds.
int RunGoogleTest(std::vector<std::string> words) {
  std::vector<char*> argv = {const_cast<char*>("tests")};
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  int argc = static_cast<int>(argv.size()) - 1;
  testing::InitGoogleTest(&argc, argv.data());
  Seeds seeds;
  for (int i = 1; i < argc; i += 2) {
    const std::string flag = argv[static_cast<size_t>(i)];
    const std::string value = i + 1 < argc ? argv[static_cast<size_t>(i) + 1] : "";
    bool good = true;
    if (flag == "--seeds") {
      good = absl::SimpleAtoi(value, &seeds.last) && seeds.last > 0;
    } else if (flag == "--seed") {
      good = absl::SimpleAtoi(value, &seeds.first);
      seeds.last = seeds.first;
    } else if (flag == "--strategy") {
      const auto strategy = sim::StrategyFromName(value);
      good = strategy.has_value();
      if (good) seeds.strategy = *strategy;
    } else {
      good = false;
    }
    if (good) continue;
    std::cerr << "cannot use \"" << flag << " " << value
              << "\"; the flags are --seeds N, --seed S, --strategy random|pct|fifo|mix, --list, "
                 "--worker, --replay Suite.Test, and GoogleTest's\n";
    return 2;
  }
  for (const LabTest& test : AllTests()) AddToGoogleTest(test, seeds);
  return RUN_ALL_TESTS();
}

}  // namespace

int Main(int argc, char** argv) {
  sim::MakeRepeatable(argv);
  std::vector<std::string> arguments(argv + 1, argv + argc);
  const auto has = [&](const char* flag) {
    return std::find(arguments.begin(), arguments.end(), flag) != arguments.end();
  };
  if (has("--list")) return ListTests();
  if (has("--list-situations")) return ListSituations();
  if (const std::string complaint = PrepareHosts(&arguments); !complaint.empty()) {
    std::cerr << complaint << "\n";
    return 3;
  }
  const int code = has("--worker")                       ? ServeJobs(arguments)
                   : has("--replay") || has("--explain") ? Replay(arguments)
                                                         : RunGoogleTest(arguments);
  ReleaseHosts();
  return code;
}

}  // namespace tests
