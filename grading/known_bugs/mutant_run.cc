// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/mutant_run.h"

#include <algorithm>
#include <cstdlib>
#include <list>
#include <optional>
#include <sys/resource.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "grading/known_bugs/kill_matrix_report.h"
#include "grading/known_bugs/kill_rates.h"
#include "grading/known_bugs/mutant_build.h"
#include "grading/submissions/crypto.h"
#include "runner/pool.h"
#include "runner/results/terminal.h"
#include "runner/system/files.h"
#include "runner/system/generated_files.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "tests/harness/design_choice.h"

namespace grading {
namespace {

constexpr absl::Duration kLookEvery = absl::Milliseconds(100);
constexpr absl::Duration kKeepEvery = absl::Seconds(10);
// Limit of the address space: ten times the need of a correct run with its libraries.
constexpr rlim_t kMemory = rlim_t{4} << 30;

std::string ResultPath(const std::string& out, const Mutant& mutant) {
  return absl::StrCat(out, "/results/", mutant.id(), ".json");
}

std::optional<MutantResult> ReadResult(const std::string& out, const Mutant& mutant) {
  const auto text = ReadTextFile(ResultPath(out, mutant));
  if (!text.ok()) return std::nullopt;
  auto result = MutantFromJson(*text);
  if (!result.ok() || result->mutant != mutant.id()) return std::nullopt;
  return *std::move(result);
}

absl::Status WriteResult(const std::string& out, const Mutant& mutant, const MutantResult& result) {
  // The content shows that an earlier result is Raftlab's. So it does no harm that mutants run in
  // parallel, and overwrite each other's entries in the record.
  const auto write = ReadResult(out, mutant) ? WriteReport : WriteGenerated;
  return write(ResultPath(out, mutant), MutantJson(result));
}

// Runs the tests on one mutant, in a separate process.
class OneMutant {
 public:
  OneMutant(const ZooRun& run, const Mutant& mutant)
      : run_(run), mutant_(mutant), plan_(PlanFor(run.plan, mutant)) {}

  // Fails only after an interrupt, or if the result cannot be written.
  absl::Status Run() {
    CatchInterrupts();
    const auto build = BuildMutant(mutant_, LabOf(run_.labs, mutant_.folder + "_tests"), run_.site);
    if (absl::IsCancelled(build.status())) return build.status();
    Begin(build);
    absl::Status status = absl::OkStatus();
    if (build.ok() && build->problem.empty()) status = RunTests(*build);
    if (!status.ok() && !absl::IsCancelled(status)) result_.fault = std::string(status.message());
    absl::Status kept = WriteResult(run_.out, mutant_, result_);
    return absl::IsCancelled(status) ? status : kept;
  }

 private:
  // Continues from the saved result if it belongs to the same programs.
  void Begin(const absl::StatusOr<MutantBuild>& build) {
    result_ = NothingYet(plan_, mutant_);
    if (!build.ok()) {
      result_.fault = std::string(build.status().message());
      return;
    }
    result_.problem = build->problem;
    result_.output = build->output;
    if (mutant_.generated()) result_.changed_lines = build->changed_lines;
    if (!build->problem.empty()) return;
    result_.digest =
        Sha256Hex(absl::StrCat(build->digest, " ", run_.tests_digests.at(mutant_.folder)));
    auto old = ReadResult(run_.out, mutant_);
    if (!old.has_value() || old->digest != result_.digest) return;
    result_.real_seconds = old->real_seconds;
    if (old->witness.test == result_.witness.test && old->witness_seed == result_.witness_seed) {
      result_.witness = old->witness;
    }
    for (MutantTest& test : result_.tests) {
      const auto ran = std::ranges::find(old->tests, test.test, &MutantTest::test);
      if (ran != old->tests.end()) test = *std::move(ran);
    }
  }

  absl::Status RunTests(const MutantBuild& build) {
    const rlimit limit = {.rlim_cur = kMemory, .rlim_max = kMemory};
    if (!build.sanitized) setrlimit(RLIMIT_AS, &limit);
    if (mutant_.draw > 0) setenv(tests::kDrawVariable, std::to_string(mutant_.draw).c_str(), 1);
    const absl::Status status = RunWitness(build);
    return !status.ok() || result_.witness.killed() ? status : Search(build);
  }

  PoolOptions OptionsFor(const MutantBuild& build) const {
    std::vector<std::string> arguments = {"--server", build.library};
    if (plan_.rates && !mutant_.needs_repeats()) arguments.emplace_back("--no-reports");
    return {.program = LoadedTestsPath(run_.site, mutant_.folder),
            .arguments = std::move(arguments),
            .attempts = 1,
            // Enough for a run and its confirmation that both reach their time limits.
            .silence = absl::Minutes(10)};
  }

  Job JobFor(const std::string& test, uint64_t seed) const {
    return {.test = test,
            .seed = seed,
            .strategy = std::string(kDefaultStrategy),
            .finds_races = mutant_.is_watched(),
            .race_is_rule = mutant_.is_watched()};
  }

  absl::Status RunWitness(const MutantBuild& build) {
    MutantTest& witness = result_.witness;
    if (witness.test.empty() || witness.seeds() > 0) return absl::OkStatus();
    const Job job = JobFor(witness.test, result_.witness_seed);
    return Pool(
               OptionsFor(build), {job},
               [&](const grading::Run& run) { Record(mutant_, run, &witness); }, [] {})
        .Run();
  }

  absl::Status Search(const MutantBuild& build) {
    const std::vector<MutantRun> runs = plan_.rates ? RunsForRates(plan_, mutant_) : AllRuns(plan_);
    const uint64_t skipped_seeds = plan_.rates ? kSeedsBeforeRates : 0;
    std::vector<Job> jobs;
    for (const MutantRun& run : runs)
      jobs.push_back(
          JobFor(plan_.tests[run.test].name, mutant_.SeedOfRun(run.seed) + skipped_seeds));
    const absl::Time start = absl::Now();
    const double before = result_.real_seconds;
    absl::Time kept = start;
    PoolOptions options = OptionsFor(build);
    options.wanted = [&](size_t job) {
      return plan_.rates ? IsWantedForRates(mutant_, result_, runs[job])
                         : IsWanted(plan_, mutant_, result_, runs[job]);
    };
    Pool pool(
        options, jobs,
        [&](grading::Run run) {
          for (MutantTest& test : result_.tests) {
            if (test.test == run.test) Record(mutant_, run, &test);
          }
          if (IsFailure(run.verdict)) DropOtherReports(mutant_, &result_);
        },
        [&] {
          result_.real_seconds = before + absl::ToDoubleSeconds(absl::Now() - start);
          if (absl::Now() - kept < kKeepEvery) return;
          kept = absl::Now();
          (void)WriteResult(run_.out, mutant_, result_);
        });
    return pool.Run();
  }

  const ZooRun& run_;
  const Mutant& mutant_;
  const MutantPlan plan_;
  MutantResult result_;
};

struct UnderWay {
  const Mutant* mutant;
  Child process;
};

}  // namespace

absl::Status RunZoo(const ZooRun& run, const std::vector<Mutant>& zoo,
                    const std::function<void(const ZooEntry&)>& done,
                    const std::function<void(const std::vector<std::string>&)>& idle) {
  std::list<UnderWay> under_way;
  size_t next = 0;
  while (next < zoo.size() || !under_way.empty()) {
    if (InterruptSignal() != 0) {
      for (UnderWay& one : under_way) one.process.Terminate();
      return absl::CancelledError("interrupted");
    }
    while (next < zoo.size() && under_way.size() < static_cast<size_t>(run.jobs)) {
      const Mutant& mutant = zoo[next++];
      const auto run_one = [&] { return OneMutant(run, mutant).Run().ok() ? kPassed : kFault; };
      ASSIGN_OR_RETURN(Child child, Child::Start(run_one));
      under_way.push_back({&mutant, std::move(child)});
    }
    std::vector<std::string> names;
    for (auto one = under_way.begin(); one != under_way.end();) {
      std::string ignored;
      names.push_back(one->mutant->id());
      if (one->process.Wait(kLookEvery / static_cast<double>(under_way.size()), false, &ignored) !=
          Child::Event::kEnd) {
        ++one;
        continue;
      }
      const std::string end = one->process.Reap();
      if (InterruptSignal() != 0) break;
      auto result = ReadResult(run.out, *one->mutant);
      if (!end.empty() || !result.has_value()) {
        result = NothingYet(PlanFor(run.plan, *one->mutant), *one->mutant);
        result->fault = absl::StrCat("its process ", end.empty() ? "left no result" : end);
      }
      done({.mutant = *one->mutant, .result = *std::move(result)});
      one = under_way.erase(one);
    }
    idle(names);
  }
  return absl::OkStatus();
}

std::string LoadedTestsPath(const Site& site, const std::string& folder) {
  return absl::StrCat(site.build, "/grading/", folder, "_tests_loaded");
}

}  // namespace grading
