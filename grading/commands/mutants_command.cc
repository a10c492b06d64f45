// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab mutants`: do the tests kill every mutant, and no control?

#include <algorithm>
#include <filesystem>
#include <functional>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "grading/commands.h"
#include "grading/judge_version.h"
#include "grading/known_bugs/generated_zoo.h"
#include "grading/known_bugs/header.h"
#include "grading/known_bugs/kill_matrix_report.h"
#include "grading/known_bugs/kill_rates.h"
#include "grading/known_bugs/mutant_build.h"
#include "grading/known_bugs/mutant_run.h"
#include "grading/submissions/crypto.h"
#include "runner/campaign.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/seeds.h"
#include "runner/system/files.h"
#include "runner/system/generated_files.h"
#include "runner/system/output_file.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr size_t kMostDraws = 10'000;

// Selects the mutants and controls that the options name.
absl::StatusOr<std::vector<Mutant>> SelectZoo(const MutantsOptions& options, const Site& site,
                                              const std::vector<Lab>& labs) {
  std::vector<std::string> stages;
  for (const Stage& stage : StagesOf(labs)) stages.push_back(stage.name);
  if (!options.stage.empty() && std::ranges::find(stages, options.stage) == stages.end()) {
    return absl::InvalidArgumentError(
        absl::StrCat("no stage is called ", options.stage, NearestHint(options.stage, stages)));
  }
  ASSIGN_OR_RETURN(auto all, LoadZoo(options.zoo, site.root, labs));
  if (options.no_variants || options.rates)
    std::erase_if(all, [](const Mutant& mutant) { return mutant.control; });
  return SelectMutants(all, options.names, options.stage);
}

// A known bug needs a test of its stage. For other solutions, any test of their lab will do.
bool HasTests(const Mutant& mutant, const std::vector<Test>& tests) {
  if (!mutant.wrong.empty()) return true;  // the run reports the error
  return std::ranges::any_of(PlanFor({.tests = tests}, mutant).tests, [&](const Test& test) {
    return mutant.control || mutant.generated() || test.stage == mutant.stage;
  });
}

// The results of other kinds of runs must not replace those of a long run.
std::string OutFolder(const MutantsOptions& options, const Site& site) {
  if (!options.out.empty()) return options.out;
  if (options.generate > 0) return site.build + "/generated-bugs";
  if (options.rates) return site.build + "/mutant-rates";
  if (!options.draws.empty()) return site.build + "/mutant-report-draws";
  return site.build + (options.tests.empty() ? "/mutant-report" : "/mutant-report-some-tests");
}

// Turns the options into a run.
absl::Status MakeRun(const MutantsOptions& options, const Site& site, ZooRun* run,
                     std::vector<Mutant>* zoo, std::string* how) {
  ASSIGN_OR_RETURN(const auto catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(auto selected, SelectZoo(options, site, catalog.labs));
  ASSIGN_OR_RETURN(const auto tests, SelectAll(catalog.tests, options.tests));
  std::erase_if(selected, [&](const Mutant& mutant) { return !HasTests(mutant, tests); });
  if (selected.empty()) {
    return absl::InvalidArgumentError(
        "none of these tests applies to the selected known bugs and variants.");
  }
  if (!options.draws.empty()) {
    const auto draws = ParseSeeds(options.draws);
    if (!draws.ok() || draws->front() == 0 || draws->size() > kMostDraws) {
      return absl::InvalidArgumentError(absl::StrCat("--draws ", options.draws,
                                                     ": give a number up to ", kMostDraws,
                                                     ", or a range such as 17..20."));
    }
    selected = DrawsOf(selected, *draws);
    if (selected.empty())
      return absl::InvalidArgumentError(
          "--draws needs a seeded solution: a variant with a file design_choices.h.");
  }
  if (!options.draws.empty() || std::ranges::all_of(selected, &Mutant::generated))
    run->plan.seeds = kUsualSeeds;
  if (!options.seeds.empty()) {
    ASSIGN_OR_RETURN(const auto seeds, ParseSeeds(options.seeds));
    if (seeds.front() != 1 || seeds.back() > *std::ranges::rbegin(kRounds)) {
      return absl::InvalidArgumentError(
          absl::StrCat("--seeds ", options.seeds,
                       ": expected the number of seeds (starting at seed 1), at most 10000."));
    }
    run->plan.seeds = seeds.back();
  }
  ASSIGN_OR_RETURN(const auto jobs, ParseJobs(options.jobs));
  for (const Mutant& mutant : selected) {
    std::string* const digest = &run->tests_digests[mutant.folder];
    if (!mutant.wrong.empty() || !digest->empty()) continue;
    ASSIGN_OR_RETURN(const auto program, ReadTextFile(LoadedTestsPath(site, mutant.folder)));
    *digest = Sha256Hex(program) + (options.rates ? " rates" : "");
  }
  *how =
      absl::StrCat("at most ", Plural(static_cast<int64_t>(run->plan.seeds), "seed"), " per test");
  run->plan.quick = options.quick || options.write_witnesses;
  if (!options.sample.empty() && !run->plan.quick) {
    return absl::InvalidArgumentError(
        "--sample selects the known bugs for --quick, so it requires --quick.");
  }
  if (options.sample == "all" || (options.write_witnesses && options.sample.empty())) {
    absl::StrAppend(how, ", until the first kill");
  } else if (run->plan.quick) {
    const std::string word = options.sample.empty() ? CommitOfFramework() : options.sample;
    selected = SampleOf(selected, word);
    *how = absl::StrCat("quick, with the sample ", word, "; again: ./lab mutants --quick --sample ",
                        word);
  }
  run->plan.rates = options.rates;
  if (options.rates) *how = "for their kill rates";
  for (const Test& test : tests) {
    if (run->tests_digests.contains(runner::FolderOf(test.program)))
      run->plan.tests.push_back(test);
  }
  run->labs = catalog.labs;
  run->site = site;
  run->out = OutFolder(options, site);
  run->jobs = jobs;
  *zoo = std::move(selected);
  return MakeFolder("--out", run->out + "/results");
}

// Builds the mutants without running them, and prints the path of each shared object.
absl::StatusOr<int> BuildOnly(const MutantsOptions& options, const Site& site) {
  ASSIGN_OR_RETURN(const auto labs, LoadLabs(site.root));
  ASSIGN_OR_RETURN(const auto zoo, SelectZoo(options, site, labs));
  for (const Mutant& mutant : zoo) {
    ASSIGN_OR_RETURN(const auto build,
                     BuildMutant(mutant, LabOf(labs, mutant.folder + "_tests"), site));
    if (!build.problem.empty()) {
      return absl::InvalidArgumentError(
          absl::StrCat(mutant.shown(), " ", build.problem, ":\n", build.output));
    }
    Print(build.library + "\n");
  }
  return kPassed;
}

absl::Status PrintBugReport(const ZooEntry& entry, const ZooRun& run) {
  const Mutant& bug = entry.mutant;
  if (!entry.result.problem.empty()) return absl::OkStatus();
  // The run has built the bug already, so this only finds the path.
  ASSIGN_OR_RETURN(const auto build,
                   BuildMutant(bug, LabOf(run.labs, bug.folder + "_tests"), run.site));
  Print(BugReport(entry, build.changed_lines,
                  {.tests = LoadedTestsPath(run.site, bug.folder), .library = build.library}));
  return absl::OkStatus();
}

// A list of ids that a header has already stays, so that only a person can allow another id.
absl::Status WriteHeaders(const std::vector<ZooEntry>& zoo) {
  int witnesses = 0;
  int rules = 0;
  for (const auto& [mutant, result] : zoo) {
    const std::optional<Witness> witness = NewWitness(mutant, result);
    const std::optional<std::string> rule = NewRule(mutant, result);
    if (!witness.has_value() && !rule.has_value()) continue;
    ASSIGN_OR_RETURN(std::string text, ReadTextFile(mutant.path));
    if (witness.has_value()) text = WithWitness(text, *witness);
    if (rule.has_value()) {
      text = WithField(WithoutField(text, "Message"), "Reported as", *rule);
      Print(absl::StrCat("  ", mutant.shown(), " is reported as ", *rule, ": ",
                         PlainText(mutant.title), "\n"));
    }
    ASSIGN_OR_RETURN(auto file, OutputFile::Open("--write-witnesses", mutant.path));
    RETURN_IF_ERROR(file.Write(text));
    witnesses += witness.has_value();
    rules += rule.has_value();
  }
  Print(absl::StrCat("Recorded a new witness in ", Plural(witnesses, "file"), ", and a rule in ",
                     Plural(rules, "file"), ".\n"));
  return absl::OkStatus();
}

int ExitCodeOf(const std::vector<ZooEntry>& zoo) {
  int code = kPassed;
  for (const ZooEntry& entry : zoo) {
    const Fate fate = FateOf(entry.mutant, entry.result);
    if (fate == Fate::kFault) return kFault;
    if (IsBad(fate)) code = kFailed;
  }
  return code;
}

bool HasRun(const ZooEntry& entry) {
  return entry.result.problem.empty() && entry.result.fault.empty();
}

absl::StatusOr<int> RecordRates(std::vector<ZooEntry> zoo) {
  const bool lacks_some = std::erase_if(zoo, std::not_fn(HasRun)) > 0;
  RETURN_IF_ERROR(WriteKillRates(zoo));
  Print(absl::StrCat("Recorded the rates of ", Plural(std::ssize(zoo), "known bug"),
                     ". `./lab generate` turns them into the seed plan.\n"));
  return lacks_some ? kFailed : kPassed;
}

absl::StatusOr<int> RunMutants(const MutantsOptions& options, const Site& site) {
  ZooRun run;
  std::vector<Mutant> zoo;
  std::string how;
  RETURN_IF_ERROR(MakeRun(options, site, &run, &zoo, &how));
  size_t width = 0;
  for (const Mutant& mutant : zoo) width = std::max(width, mutant.shown().size());
  Print(absl::StrCat(Plural(static_cast<int64_t>(zoo.size()), "solution"), ", ", how, "\n"));

  CatchInterrupts();
  std::vector<ZooEntry> entries;
  int bad = 0;
  ProgressBar bar(static_cast<int>(zoo.size()), "solution");
  absl::Status status = RunZoo(
      run, zoo,
      [&](const ZooEntry& entry) {
        const bool has_rates = options.rates && HasRun(entry);
        bad += !has_rates && IsBad(FateOf(entry.mutant, entry.result));
        bar.Clear();
        Print(has_rates ? RatesLine(entry, width) : MutantLine(entry, width));
        entries.push_back(entry);
      },
      [&](const std::vector<std::string>& names) {
        bar.Update(static_cast<int>(entries.size()), bad, names.empty() ? "" : names.front());
      });
  bar.Clear();
  Sort(entries, {},
       [&](const ZooEntry& entry) { return std::ranges::find(zoo, entry.mutant) - zoo.begin(); });
  if (status.ok() && options.rates) return RecordRates(entries);
  if (status.ok() && zoo.size() == 1) status = PrintBugReport(entries.front(), run);
  if (!options.rates) Print(ZooSummary(run.plan, entries));
  if (options.write_witnesses) status.Update(WriteHeaders(entries));
  if (absl::IsCancelled(status)) {
    Print("Interrupted. Run the same command again to resume.\n");
    return kInterrupted + InterruptSignal();
  }
  RETURN_IF_ERROR(status);
  RETURN_IF_ERROR(
      WriteGenerated(run.out + "/mutants.json", KillMatrixJson(run.plan.tests, entries)));
  RETURN_IF_ERROR(
      WriteGenerated(run.out + "/mutants.html", KillMatrixHtml(run.plan, entries, how)));
  Print(absl::StrCat("See ", run.out, "/mutants.html\n"));
  return ExitCodeOf(entries);
}

// Writes the drawn edits as a zoo beside their results, and runs that zoo.
absl::StatusOr<int> RunGenerated(const MutantsOptions& options, const Site& site) {
  const std::string out = std::filesystem::absolute(OutFolder(options, site));
  RETURN_IF_ERROR(MakeFolder("--out", out));
  const std::string sample = options.sample.empty() ? CommitOfFramework() : options.sample;
  ASSIGN_OR_RETURN(const auto drawn, GenerateZoo({.count = options.generate,
                                                  .sample = sample,
                                                  .names = options.names,
                                                  .folder = out + "/zoo"},
                                                 site));
  Print(absl::StrCat("The sample is ", PlainText(sample), ". ", drawn.summary));
  if (drawn.is_empty) return kPassed;
  const MutantsOptions of_zoo = {.tests = options.tests,
                                 .seeds = options.seeds,
                                 .jobs = options.jobs,
                                 .out = out,
                                 .zoo = out + "/zoo"};
  ASSIGN_OR_RETURN(const int code, RunMutants(of_zoo, site));
  if (code == kFailed) {
    Print(absl::StrCat(
        "A surviving edit either reveals a gap in the tests or is harmless. Its file is in ", out,
        "/zoo/.\nList a harmless edit in tests/LAB/known_bugs/harmless.txt, as `NAME: reason`.\n"));
  }
  return code;
}

}  // namespace

absl::StatusOr<int> MutantsCommand(const MutantsOptions& options, const Site& site) {
  if (options.build_only) return BuildOnly(options, site);
  return options.generate > 0 ? RunGenerated(options, site) : RunMutants(options, site);
}

}  // namespace grading
