// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/runner.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <functional>
#include <iostream>
#include <map>
#include <span>
#include <sys/wait.h>
#include <tuple>
#include <unistd.h>
#include <utility>

#include <gtest/gtest.h>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "gtest/gtest-spi.h"
#include "report/findings.h"
#include "report/own_code.h"
#include "report/recorded_variables.h"
#include "report/report.h"
#include "report/result_records.h"
#include "report/text/layout.h"
#include "sim/failure.h"
#include "sim/rules.h"
#include "sim/warning.h"
#include "sim/world/signals.h"
#include "tests/harness/detector_rules.h"
#include "tests/harness/google_test.h"
#include "tests/harness/host.h"
#include "tests/harness/late_tests.h"
#include "tests/harness/prerequisite.h"
#include "tests/harness/real_files.h"
#include "tests/harness/replay.h"
#include "tests/harness/search.h"
#include "tests/harness/worker.h"

namespace tests {
namespace {

constexpr char kHelp[] = R"(Runs tests in a simulated world. The same seed gives the same run.

  --seeds N, --seeds A..B    each test with the seeds 1 to N, or A to B; a test
                             stops at its first failure
  --seed S               only this seed
  --default-seeds N      for ctest: the seeds if neither these flags nor the
                         environment variable RAFTLAB_SEEDS name any (default 1)
  --jobs J               J runs at a time (default 1), with the same results
  --count                go on after a failure, and count the seeds that fail
  --strategy NAME        fiber scheduling: random, pct, fifo, mix (default)
  --races rule|warning   does a data race or a memory error fail its run? The
                         default is rule in a lab, and warning in other projects
  --gtest_filter=TESTS   only these tests, as in 'Suite.*'; see --gtest_help

  --replay TEST --seed S     one run with its log; --node N, --log TOPIC,
                             --from T and --until T select lines
      --html FILE            a picture in place of the log
      --variables            with --html: add the fields of the servers
      --var NAMES            each change of these fields, with its line
      --state [T]            all fields at this time, or at the end of the run
      --check-determinism    the first event that depends on more than the seed
  --explain TEST --seed S    a shorter run with the same failure, and its story;
                             also with --html FILE
  --search TESTS             tries each injected fault (deviation) of the tests'
                             sweeps, then each pair; also with --seed S,
                             --seconds N, --deviations N, --jobs J, --html FILE
)";

// No graded test has such assertions, so the rule is on no page.
constexpr sim::Rule kAssertion{"test.assertion", sim::run_rules::kInterface.verdict, "", "the test",
                               "The assertions of the test hold."};

// In a run, a failed assertion of GoogleTest ends the run.
class AssertionsFailTheRun : public testing::ScopedFakeTestPartResultReporter {
 public:
  AssertionsFailTheRun() : ScopedFakeTestPartResultReporter(INTERCEPT_ALL_THREADS, nullptr) {}

  void ReportTestPartResult(const testing::TestPartResult& result) override {
    if (result.passed()) return;
    const std::string_view path = result.file_name() != nullptr ? result.file_name() : "";
    const std::string place =
        absl::StrCat(std::string(path.substr(path.rfind('/') + 1)), ":", result.line_number());
    if (result.skipped())
      sim::Fail(sim::Verdict::kSkip, absl::StrCat(place, ": ", result.summary()));
    sim::Failure failure =
        sim::FailureOf(kAssertion, "an assertion of the test failed at " + place);
    failure.detail = absl::StrSplit(result.summary(), '\n', absl::SkipEmpty());
    sim::Fail(std::move(failure));
  }
};

// The main file of a stage is raft_2a_test.cc; others have more words, as in raft_2a_terms_test.cc.
std::tuple<std::string, bool, std::string_view> PlaceOf(const LabTest& test) {
  const std::string main = absl::StrCat("_", absl::AsciiStrToLower(test.about.stage), "_test.cc");
  return {test.about.stage, !test.file.ends_with(main), test.file};
}

// A plain TEST runs like a student's own LAB_TEST, and has no body.
void AddPlainTests() {
  testing::InitGoogleTest();
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int i = 0; i < all.total_test_suite_count(); ++i) {
    const testing::TestSuite& suite = *all.GetTestSuite(i);
    for (int k = 0; k < suite.total_test_count(); ++k) {
      const testing::TestInfo& test = *suite.GetTestInfo(k);
      const std::string name = absl::StrCat(suite.name(), ".", test.name());
      if (absl::StrContains(name, "DISABLED_")) continue;
      AllTests().push_back({.about = {.name = name, .stage = "own", .title = "A plain TEST"},
                            .file = test.file(),
                            .line = test.line()});
    }
  }
}

void RunPlainTest(const std::string& name) {
  testing::TestEventListeners& listeners = testing::UnitTest::GetInstance()->listeners();
  delete listeners.Release(listeners.default_result_printer());
  testing::GTEST_FLAG(filter) = name;
  if (RUN_ALL_TESTS() != 0) sim::Fail(kAssertion, "GoogleTest says that the test has failed");
}

// By the name of the test.
std::map<std::string, sim::RunBody>& LateBodies() {
  static auto* bodies = new std::map<std::string, sim::RunBody>;
  return *bodies;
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
  // A course keeps a name that it had before Raftlab (handout/course/taken_names.py). Either of the
  // two tests may register first.
  const auto replaces = [](const LabTest& one, const LabTest& other) {
    return one.about.name == other.about.name && other.about.stage != "own" &&
           one.file.substr(one.file.rfind('/') + 1).starts_with("course-");
  };
  if (std::ranges::any_of(tests, [&](const LabTest& it) { return replaces(it, test); }))
    return true;
  std::erase_if(tests, [&](const LabTest& it) { return replaces(test, it); });
  tests.insert(std::ranges::upper_bound(tests, PlaceOf(test), {}, PlaceOf), std::move(test));
  return true;
}

void RegisterLateTest(const std::string& name, const std::string& title, sim::RunBody body) {
  AllTests().push_back({.about = {.name = name, .stage = "own", .title = title}});
  LateBodies()[name] = std::move(body);
}

sim::RunBody BodyOf(const LabTest& test) {
  if (LateBodies().contains(test.about.name)) return LateBodies().at(test.about.name);
  return [test, missing = FindMissingPrerequisite(test.about.name)](sim::World& world) {
    g_missing_prerequisite = missing;
    sim::SetStageOfTest(test.about.stage);
    const AssertionsFailTheRun assertions;
    world.Run([&world, &test] {
      test.body != nullptr ? test.body(world) : RunPlainTest(test.about.name);
      sim::CheckMemoryLimit();
    });
  };
}

std::string& HelpOfHost() {
  static auto* help = new std::string;
  return *help;
}

std::string& ReplayWords() {
  static auto* words = new std::string(LabCommand() + " replay");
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
  if (!options.variation.deviations.empty()) {
    absl::StrAppend(&command, " --deviate ", options.variation.deviations);
  }
  if (!options.variation.stop_at.empty()) {
    absl::StrAppend(&command, " --stop-at ", options.variation.stop_at);
  }
  return command + HostFlag();
}

std::string StopOfReplay(const LabTest& test, const sim::RunOptions& options,
                         const sim::RunResult& result) {
  if (sim::IsLaterStage(result.rule.stage, test.about.stage)) return result.rule.id;
  return result.slips.empty() ? "" : options.variation.stop_at;
}

namespace {

// Every tenth run that passes is repeated, too. A Raft may depend on more than the seed. This should show before the
// first failure, because such a failure cannot be replayed. The tests take turns, since most get fewer than ten seeds.
bool GetsSecondLook(const LabTest& test, uint64_t seed) {
  return (seed + test.about.name.size()) % 10 == 0;
}

// A timeout of the real clock or a fault of the framework may not happen again.
bool MayBeAccident(const sim::RunResult& result) {
  return result.by_real_clock || result.verdict == sim::Verdict::kHang ||
         result.verdict == sim::Verdict::kFrameworkFault;
}

// A log makes a run several times as slow. So only the first long waits in vain get one, for each rule.
constexpr uint64_t kLongRun = 10'000;  // events
constexpr int kMostLongReports = 2;

bool HasEnoughReports(const sim::RunResult& result) {
  static std::map<std::string, int> reports;
  const bool is_long_wait = result.verdict == sim::Verdict::kLiveness && result.events >= kLongRun;
  return is_long_wait && ++reports[result.rule.id] > kMostLongReports;
}

std::string ShortReport(const LabTest& test, const sim::RunOptions& options,
                        sim::RunResult result) {
  sim::RunOptions replay = options;
  replay.variation.stop_at = StopOfReplay(test, options, result);
  result.diagnosis = {};
  result.detail.emplace_back(
      "Earlier runs violated the same rule. Replay this run for its full report.");
  return sim::FormatReport(result, test.about.name, options, ReplayCommand(test, replay));
}

void FailAsUnrepeatable(const LabTest& test, sim::RunOptions options, const sim::RunResult& first,
                        sim::RunResult* second) {
  sim::SetBroken(sim::run_rules::kRepeatable, second);
  second->explanation = {
      absl::StrCat("The first time: ", first.message.empty() ? "it passed" : first.message, ".")};
  if (const std::string field = sim::FindUnstableField(options, BodyOf(test)); !field.empty()) {
    second->message = field;
    second->may_be_memory_error = false;
    second->suspects.clear();  // the report would call them harmless
    return;
  }
  second->message = "two runs with the same seed differed";
  second->explanation.Advise(
      "Does the code depend on addresses (a hash map's order), on a static variable, or on "
      "uninitialized memory?");
  // AddressSanitizer finds none of these causes, and takes minutes to build.
  second->may_be_memory_error = false;
  options.finds_races = true;
  if (auto difference = sim::FindDivergence(options, BodyOf(test)))
    second->detail.push_back(*difference);
}

}  // namespace

ConfirmedRun Confirm(const LabTest& test, const sim::RunOptions& options,
                     const sim::RunResult& first) {
  const bool passed = first.verdict == sim::Verdict::kPass || first.verdict == sim::Verdict::kSkip;
  if (passed && !GetsSecondLook(test, options.seed)) return {first, ""};
  if (!passed && HasEnoughReports(first))
    return {first, ShortReport(test, options, first), StopOfReplay(test, options, first)};
  sim::RunOptions verbose = options;
  verbose.verbose = true;
  verbose.finds_races = true;
  sim::RunResult second = sim::RunInChild(passed ? options : verbose, BodyOf(test));
  const bool same = second.verdict == first.verdict && second.hash == first.hash;
  if (passed && (same || MayBeAccident(second))) return {first, ""};
  if (MayBeAccident(first) && second.verdict == sim::Verdict::kPass) return {second, ""};
  if (passed) second.misuse = sim::RunInChild(verbose, BodyOf(test)).misuse;
  if (second.misuse.empty()) second.misuse = first.misuse;
  // After a mistake of C++, the repeat may well take another course. Its result would only confuse.
  const bool is_explained = !same && !passed && !second.misuse.empty();
  if (is_explained || (MayBeAccident(second) && !MayBeAccident(first))) {
    std::vector<sim::Origin> misuse = std::move(second.misuse);
    second = first;
    second.misuse = std::move(misuse);
  } else if (!MayBeAccident(first) && !same) {
    FailAsUnrepeatable(test, options, first, &second);
  }
  second.cpu_micros = first.cpu_micros;
  second.real_micros = first.real_micros;
  sim::PutMisuseFirst(&second);
  // The caller shows each warning once, for all runs together.
  const std::vector<sim::Warning> warnings = second.warnings;
  std::erase_if(second.warnings, std::not_fn(&sim::Warning::may_explain_failure));
  sim::RunOptions replay = options;
  replay.variation.stop_at = StopOfReplay(test, options, second);
  const std::vector<sim::ReportSection> sections =
      sim::BuildReport(second, test.about.name, options, ReplayCommand(test, replay));
  second.warnings = warnings;
  return {.result = second,
          .report = sim::ShortReportText(sections, sim::kRowsOfStoredReport),
          .stop_at = replay.variation.stop_at,
          .sections = sections};
}

namespace {

// "--seeds=2" becomes "--seeds" and "2". GoogleTest's own flags need their sign, and so does the
// command that follows --node-host.
std::vector<std::string> SplitAtEqualsSigns(std::span<char* const> words) {
  std::vector<std::string> arguments;
  bool is_in_command = false;
  for (const std::string_view word : words) {
    is_in_command = is_in_command || word == "--node-host";
    const bool is_ours = !is_in_command && word.starts_with("--") && !word.starts_with("--gtest");
    const size_t sign = is_ours ? word.find('=') : word.npos;
    arguments.emplace_back(word.substr(0, sign));
    if (sign != word.npos) arguments.emplace_back(word.substr(sign + 1));
  }
  return arguments;
}

// Removes the flag, and returns false if its value is bad.
bool TakeRacesFlag(std::vector<std::string>* arguments) {
  const auto flag = std::ranges::find(*arguments, "--races");
  if (flag == arguments->end()) return true;
  const std::string value = flag + 1 != arguments->end() ? flag[1] : "";
  if (value != "rule" && value != "warning") return false;
  RaceIsRule() = value == "rule";
  arguments->erase(flag, flag + 2);
  return true;
}

// Such a test checks one step of a lab page, and is not graded (tools/runner/guide/guided_steps.h).
bool IsStepCheck(const LabTest& test) {
  const bool has_step_suite = test.about.name.starts_with("Step" + test.about.stage + ".");
  return has_step_suite && test.about.points == 0 && test.file.ends_with("_steps_test.cc");
}

// Scripts take the list for the graded tests. So step checks appear only on request, as the stage "step".
int ListForCaller(bool with_step_checks) {
  if (!with_step_checks) std::erase_if(AllTests(), IsStepCheck);
  for (LabTest& test : AllTests()) {
    if (IsStepCheck(test)) test.about.stage = "step";
  }
  return ListTests();
}

}  // namespace

int Main(int argc, char** argv) {
  sim::MakeRepeatable(argv);
  std::vector<std::string> arguments = SplitAtEqualsSigns({argv + 1, argv + argc});
  const auto has = [&](const char* flag) {
    return std::find(arguments.begin(), arguments.end(), flag) != arguments.end();
  };
  if (has("--help") || has("-h")) {
    std::cout << kHelp << HelpOfHost();
    return 0;
  }
  if (has("--list") || has("--worker") || has("--replay") || has("--explain")) AddPlainTests();
  if (has("--list")) return ListForCaller(has("--step-checks"));
  if (has("--list-situations")) return ListSituations();
  WatchRealFiles("your lab's, such as raft::Persister");  // a host may name another disk
  if (const std::string complaint = PrepareHosts(&arguments); !complaint.empty()) {
    std::cerr << complaint << "\n";
    return 3;
  }
  if (!TakeRacesFlag(&arguments)) {
    std::cerr << "--races needs the value rule or warning\n";
    ReleaseHosts();
    return 2;
  }
  if (std::erase(arguments, "--variables") > 0) sim::variables::SetQuery({});
  const int code = has("--worker")                       ? ServeJobs(arguments)
                   : has("--replay") || has("--explain") ? Replay(arguments)
                   : has("--search")                     ? Search(arguments)
                                                         : RunGoogleTest(arguments);
  ReleaseHosts();
  return code;
}

}  // namespace tests
