// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <optional>
#include <set>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/assertion_check.h"
#include "runner/commands.h"
#include "runner/coverage/comparison.h"
#include "runner/coverage/coverage.h"
#include "runner/grader_check.h"
#include "runner/guide.h"
#include "runner/hopeless.h"
#include "runner/isolation.h"
#include "runner/last_runs.h"
#include "runner/report_additions.h"
#include "runner/results/causes.h"
#include "runner/results/points_text.h"
#include "runner/results/report_text.h"
#include "runner/results/screen.h"
#include "runner/results/terminal.h"
#include "runner/solution/home_build.h"
#include "runner/steps.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

// Names the manually graded parts and the documents of the assignments that were tested.
std::string MarkingsText(const Course& course, const ScoreSheet& sheet) {
  std::string text;
  for (const Marking& marking : course.markings) {
    const bool is_tested = std::ranges::any_of(sheet.stages, [&](const StageScore& it) {
      return std::ranges::count(marking.stages, it.stage.name) > 0;
    });
    if (!is_tested) continue;
    std::vector<std::string> items = marking.documents;
    for (const MarkedPart& part : marking.parts) {
      items.push_back(absl::StrCat(part.name, " (", part.points, " of its 100 points)"));
    }
    absl::StrAppend(&text, "Not tested here, but part of ", marking.assignment, ": ",
                    absl::StrJoin(items, ", "), "\n");
  }
  return PlainText(text);
}

constexpr char kDefaultSeeds[] = "10";
constexpr char kFloodText[] =
    "Stopped early: your code floods the network, so the other runs would be slow.\n"
    "Only the finished runs count below. For all points, add --seeds 1 or more.\n";

bool MayHaveMemoryError(const Run& run) {
  return run.verdict == Verdict::kNondeterministic || run.may_be_memory_error;
}

// Writes the first such run into a file. ./lab repeats it with AddressSanitizer.
void NameSuspect(const Results& results, const Site& site) {
  if (!FirstMisuse(results).empty()) return;  // the cause is known
  for (const TestResult& test : results.tests) {
    for (const Run& first : test.runs) {
      const Run& run =
          first.behind.empty() || MayHaveMemoryError(first) ? first : first.behind.back();
      if (!MayHaveMemoryError(run)) continue;
      std::ofstream(site.build + "/suspect")
          << test.test.program << " --replay " << run.test << " --seed " << run.seed
          << " --strategy " << results.strategy << (run.stop_at.empty() ? "" : " --stop-at ")
          << run.stop_at << "\n";
      return;
    }
  }
}

absl::Status PrintCoverage(const Site& site, const Catalog& catalog, const Campaign& campaign,
                           const Results& results) {
  absl::StatusOr<std::string> text = CoverageText(site, catalog, campaign);
  if (!text.ok()) return text.status();
  Print(*text);
  text = ComparisonText(site, catalog, campaign, results);
  if (text.ok()) Print(*text);
  return text.status();
}

bool WasCutShort(const Campaign& campaign, const Results& results) {
  if (results.interrupted_by != 0 || !results.fault.empty()) return true;
  if (campaign.go_on && !campaign.go_on()) return true;
  return campaign.stops_at_failure && results.failed_tests() > 0;
}

// The stages of which all tests have run to their end.
std::vector<Stage> WholeStages(const Catalog& catalog, const Campaign& campaign,
                               const Results& results) {
  const bool was_cut_short = WasCutShort(campaign, results);
  std::vector<Stage> whole;
  std::ranges::copy_if(catalog.stages, std::back_inserter(whole), [&](const Stage& stage) {
    return !was_cut_short && std::ranges::count(catalog.tests, stage.name, &Test::stage) ==
                                 std::ranges::count(campaign.tests, stage.name, &Test::stage);
  });
  return whole;
}

std::string NextCommandText(const Site& site, const std::vector<Stage>& whole,
                            const Results& results) {
  if (whole.empty() || ExitCodeOf(results) != kPassed || !site.IsStudents()) return "";
  // The launcher compares the folder's tests with its course (tools/install/folder/course_view.py).
  if (const char* const lacking = std::getenv("RAFTLAB_LACKING_TESTS")) {
    return absl::StrCat("\n", lacking, "\n");
  }
  // The launcher knows the stages that a student's folder has not received yet.
  const char* const electives = std::getenv("RAFTLAB_ELECTIVES");
  return absl::StrCat("\nAll tests pass. Next: `./lab submit ", whole.back().name,
                      "` packs your work",
                      site.IsFolder() ? ", and `./lab next` adds the next stage" : "", ".\n",
                      electives == nullptr ? "" : absl::StrCat(electives, "\n"));
}

// `digests` has DigestOfCode() from before the runs, by program.
void Remember(const Site& site, const Campaign& campaign, const Results& results, const Run* shown,
              const ScoreSheet& sheet, const std::vector<Stage>& whole,
              const std::map<std::string, std::string>& digests) {
  LastRuns last = ReadLastRuns(site);
  last.Add(results, shown);
  // `--failed` would take the default seeds for a wish, and run them all.
  if (shown != nullptr && campaign.stops_hopeless_tests) last.seeds.clear();
  for (const StageScore& score : sheet.stages) {
    if (std::ranges::count(whole, score.stage.name, &Stage::name) == 0) continue;
    std::erase_if(last.stages,
                  [&](const TestedStage& old) { return old.name == score.stage.name; });
    last.stages.push_back({score.stage.name, ShownPoints(score), score.possible,
                           std::ssize(results.seeds), digests.at(score.stage.program)});
  }
  WriteLastRuns(site, last);
}

enum class CheckTime { kNever, kBeforeResults, kAfterResults };

// `./lab watch` sets the variable, because its results must not wait for the checks.
CheckTime TimeOfChecks(const CampaignOptions& options) {
  const char* const variable = std::getenv("RAFTLAB_GRADER_CHECK");
  const std::string_view wish = variable != nullptr ? variable : "";
  if (options.coverage || wish == "never") return CheckTime::kNever;
  return wish == "after" ? CheckTime::kAfterResults : CheckTime::kBeforeResults;
}

// The run that the student should look at first, or null if no test has failed. `early` is the failure
// that a terminal has got during the runs, or null.
const Run* ReportedRun(const Results& results, const ScoreSheet& sheet,
                       const std::optional<MissingStep>& missing, const Run* early) {
  if (results.failed_tests() == 0) return nullptr;
  if (early == nullptr)
    return missing.has_value() ? missing->failure : &FindCauses(results).front().first();
  if (results.interrupted_by != 0) return early;
  const Run* const chosen =
      missing.has_value() ? missing->failure : &RunToMendFirst(results, sheet);
  return IsReportedEarly(*chosen, early) ? early : chosen;
}

// Such as a file that would not reach the grader. Labs on one Raft have the same remarks about it.
void PrintRemarksOfBuild(const Campaign& campaign, const Site& site) {
  constexpr size_t kMostRemarks = 6;
  std::vector<std::string> remarks;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    for (std::string& remark : RemarksAtHome({.build = site.build, .lab = FolderOf(program)})) {
      if (std::ranges::count(remarks, remark) == 0) remarks.push_back(std::move(remark));
    }
  }
  for (size_t i = 0; i < std::min(remarks.size(), kMostRemarks); ++i) {
    Print(sim::Wrapped("warning: " + remarks[i], ""));
  }
  if (remarks.size() > kMostRemarks) {
    Print(absl::StrCat("`./lab submit` shows ", remarks.size() - kMostRemarks,
                       " more about your files.\n"));
  }
}

// The results may come from a backup of the student's source, so this warning must not scroll away.
void PrintTies(const Campaign& campaign, const Site& site) {
  std::set<std::string> printed;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    for (const std::string& tie : TiesAtHome({.build = site.build, .lab = FolderOf(program)})) {
      if (printed.insert(tie).second) Print(sim::Wrapped("warning: " + tie, ""));
    }
  }
}

// Returns the exit code, or nothing if the grader gets other results.
std::optional<int> RunAndReport(const CampaignOptions& options, const Site& site, bool is_repeat) {
  absl::StatusOr<Campaign> campaign = MakeCampaign("test", options, kDefaultSeeds);
  if (!campaign.ok()) return Complain(campaign.status());
  const absl::StatusOr<Catalog> catalog = LoadCatalog(site);
  if (!catalog.ok()) return Complain(catalog.status());
  const auto tests = SelectAll(catalog->RunnableTests(), options.names);
  if (!tests.ok()) return Complain(tests.status());
  campaign->tests = *tests;
  campaign->Follow(catalog->course);
  if (!is_repeat) PrintRemarksOfBuild(*campaign, site);
  std::map<std::string, Isolation> isolations;
  if (options.isolated) {
    auto made = IsolateOwnServers(site, ProgramsOf(campaign->tests));
    if (!made.ok()) return Complain(made.status());
    isolations = *std::move(made);
  }
  for (const auto& [program, isolation] : isolations) {
    campaign->launches[program] = JudgeOf(site, program, isolation);
  }
  if (options.coverage) {
    const absl::Status prepared = PrepareCoverage(site, &*campaign);
    if (!prepared.ok()) return Complain(prepared);
  }
  absl::StatusOr<ReportFiles> files = ReportFiles::Open(options);
  if (!files.ok()) return Complain(files.status());
  const auto costs = LoadCosts(site);
  if (!costs.ok()) return Complain(costs.status());
  absl::StatusOr<Guide> guide = Guide::Make(site, *catalog, &*campaign);
  if (!guide.ok()) return Complain(guide.status());
  std::map<std::string, std::string> digests;
  for (const Stage& stage : catalog->stages)
    digests[stage.program] = DigestOfCode(LabOf(catalog->labs, stage.program));

  const bool is_short = !options.rows && isatty(STDOUT_FILENO) == 1;
  campaign->prints_table = campaign->prints_reports = !is_short;
  campaign->stops_at_failure = options.fail_fast;
  // Somebody who names the seeds, or asks for coverage, wants to compare many runs.
  const bool has_default_seeds = options.seeds.empty() && options.seed.empty();
  const bool writes_reports = !options.json.empty() || !options.junit.empty();
  campaign->stops_hopeless_tests = has_default_seeds && !options.coverage;
  campaign->needs_all_reports = writes_reports || options.coverage;
  std::unique_ptr<Run> early;
  if (is_short) {
    campaign->print_first_failure = [&](const Run& run) {
      early = std::make_unique<Run>(run);
      AddToReport(*campaign, site, early.get());
      Print(EarlyReportText(*early, UseColour()));
    };
  }
  std::optional<MissingStep> missing;
  std::map<std::string, double> hidden;
  for (const CourseStage& stage : catalog->course.stages) hidden[stage.name] = stage.hidden_points;
  const auto sheet_of = [&](const Results& results) {
    return OwnScoreSheet(catalog->stages, catalog->tests, results, hidden, campaign->countings);
  };
  campaign->annotate = [&](Results* results) {
    guide->Note(*results);
    missing = guide->Find(WholeStages(*catalog, *campaign, *results), *results);
    if (results->failed_tests() == 0 || results->interrupted_by != 0) return;
    // Without a terminal, the reports come in the order of their causes, whichever step is missing.
    const Run* const first = is_short
                                 ? ReportedRun(*results, sheet_of(*results), missing, early.get())
                                 : &FindCauses(*results).front().first();
    if (first != early.get())
      AddToReport(*campaign, site, const_cast<Run*>(first));  // it is in `results`
  };
  GraderCheck check(site, *campaign);
  const CheckTime check_time = TimeOfChecks(options);
  const bool checks_grader = check_time != CheckTime::kNever && !options.isolated;
  bool has_dropped_assertions = false;
  const auto check_results = [&](const Results& results, const Run* reported) {
    if (checks_grader) check.Check(reported);
    if (!check.differs()) has_dropped_assertions = DropCostlyAssertions(*campaign, results, site);
  };
  const auto must_repeat = [&] { return check.differs() || has_dropped_assertions; };
  FloodWatch flood(*costs);
  // A script that reads the files expects a result for each test.
  if (campaign->stops_hopeless_tests && !writes_reports)
    campaign->go_on = [&flood] { return !flood.has_flood(); };
  campaign->on_answer = [&](const Job& job, const tests::Answer& answer) {
    if (campaign->go_on) flood.Note(answer.run);
    if (checks_grader) check.Note(job, answer);
  };
  if (check_time == CheckTime::kBeforeResults) {
    campaign->may_print = [&](const Results* results) {
      if (results != nullptr) {
        check_results(*results, ReportedRun(*results, sheet_of(*results), missing, early.get()));
      } else if (checks_grader) {
        check.CheckEarly();
      }
      return !must_repeat();
    };
  }
  const Results results = RunCampaign(*campaign, site);
  if (must_repeat()) return std::nullopt;

  const ScoreSheet sheet = sheet_of(results);
  const Run* const shown = ReportedRun(results, sheet, missing, early.get());
  const bool is_unfinished = missing.has_value();
  if (flood.has_flood()) Print(kFloodText);
  if (!WasCutShort(*campaign, results)) Print(StoppedTestsText(results));
  if (is_short && shown != nullptr && results.interrupted_by == 0 && results.fault.empty()) {
    Print(is_unfinished ? UnfinishedScreenText(results, sheet, *shown, UseColour(), early.get())
                        : ScreenText(results, sheet, UseColour(), early.get()));
  } else {
    // After Ctrl-C, further reports would push the early one off the screen.
    if (early != nullptr && results.interrupted_by != 0) {
      Print(SummaryText(results));
    } else if (is_short) {
      PrintReports(results);
    }
    if (!options.coverage && !options.isolated && CanBeCompared(results)) {
      Print("the lines of your code that come with the failures: add --coverage to this command\n");
    }
    Print(CostsText(results, *costs));
    Print(PointsText(catalog->stages, catalog->tests, results, hidden, campaign->countings));
  }
  Print(MarkingsText(catalog->course, sheet));
  const std::vector<Stage> whole = WholeStages(*catalog, *campaign, results);
  Print(is_unfinished ? StepText(*missing) : NextCommandText(site, whole, results));
  Remember(site, *campaign, results, shown, sheet, whole, digests);
  if (check_time == CheckTime::kAfterResults) check_results(results, shown);
  if (must_repeat()) return std::nullopt;
  NameSuspect(results, site);
  const absl::Status written = files->Write(results, catalog->stages, nullptr);
  if (!written.ok()) return Complain(written);
  if (options.coverage) {
    const absl::Status printed = PrintCoverage(site, *catalog, *campaign, results);
    if (InterruptSignal() != 0) return kInterrupted + InterruptSignal();
    if (!printed.ok()) return Complain(printed);
  }
  PrintTies(*campaign, site);
  return ExitCodeOf(results);
}

}  // namespace

int TestCommand(const CampaignOptions& options, const Site& site) {
  // The grader's way may differ, and then the assertions may still cost points.
  constexpr int kMostRepeats = 2;
  std::optional<int> code = RunAndReport(options, site, /*is_repeat=*/false);
  CampaignOptions as_grader = options;
  as_grader.isolated = true;
  for (int repeat = 0; !code.has_value() && repeat < kMostRepeats; ++repeat) {
    code = RunAndReport(as_grader, site, /*is_repeat=*/true);
  }
  return code.value_or(kFault);
}

}  // namespace grading
