// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/report_text.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "report/text/warning_key.h"
#include "runner/results/causes.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"

namespace runner {
namespace {

constexpr int kVerdictWidth = 16;
constexpr size_t kMostRanges = 8;
constexpr size_t kMostWarnings = 10;

std::string Whole(double number) { return WithCommas(std::llround(number)); }

std::string CountOf(Verdict verdict, const std::vector<uint64_t>& seeds) {
  return absl::StrCat(std::string(VerdictName(verdict)), " ", seeds.size(),
                      seeds.size() == 1 ? " (seed " : " (seeds ", SeedRanges(seeds), ")");
}

struct CountedWarning {
  std::string key;
  std::string text;
  int runs = 0;
  const Run* first = nullptr;
  const Run* last = nullptr;
};

void Add(const std::string& key, const std::string& text, const Run& run,
         std::vector<CountedWarning>* warnings) {
  auto found = std::ranges::find(*warnings, key, &CountedWarning::key);
  if (found == warnings->end()) {
    warnings->push_back({.key = key, .text = text, .first = &run});
    found = warnings->end() - 1;
  }
  if (found->last != &run) ++found->runs;
  found->last = &run;
}

// Students may add fields and RPCs, and the oracles note both for the grader. An RPC that the oracles
// do not understand can explain a failure, though.
bool NeedsAttention(const sim::Warning& note, const Run& run) {
  if (note.kind == sim::Warning::Kind::kUnknownRpc) return IsFailure(run.verdict);
  return note.kind != sim::Warning::Kind::kExtraField;
}

// A line about the runs that the framework could not finish, or an empty string.
std::string FaultsText(const TestResult& result) {
  const auto by_failure = result.SeedsByFailure();
  const auto faults = by_failure.find(Verdict::kFrameworkFault);
  if (faults == by_failure.end()) return "";
  return absl::StrCat(CountOf(faults->first, faults->second),
                      ": not your code's fault. Please report it.\n");
}

std::string TitleOf(const Run& run, bool colour) {
  return Paint(run.verdict,
               absl::StrCat("==== ", run.test, ": ", std::string(VerdictName(run.verdict)),
                            ", seed ", run.seed, " ===="),
               colour);
}

std::string ShortReport(const Run& run) {
  const std::string rule = run.rule.id.empty() ? "" : absl::StrCat("rule: ", run.rule.id, "\n");
  return PlainText(run.message + "\n" + rule);
}

std::string ReplayRow(const std::string& label, const Run& run, const std::string& strategy) {
  return sim::FittedCommand(label + ReplayLine(run, strategy)) + "\n";
}

std::string CostLine(const char* owner, const UsualCost& cost) {
  return absl::StrFormat("  %-12s %7s virtual s %9s RPCs %13s bytes\n", owner,
                         Whole(cost.virtual_seconds), Whole(cost.rpcs), Whole(cost.bytes));
}

}  // namespace

std::string CausesText(const Results& results, const std::vector<Cause>& causes, bool colour) {
  constexpr size_t kMostTests = 8;
  std::string text;
  for (size_t i = 0; i < causes.size(); ++i) {
    const Run& run = causes[i].first();
    const bool has_report = i == 0 && !run.report.empty();
    const std::string shown = has_report ? PlainText(run.report) : ShortReport(run);
    std::vector<std::string> tests;
    for (const Cause::In& in : causes[i].tests) {
      if (tests.size() == kMostTests) {
        tests.push_back(Plural(causes[i].tests.size() - kMostTests, "more test"));
        break;
      }
      tests.push_back(
          absl::StrCat(in.test->test.name, " (", in.runs, " of ", in.test->runs.size(), ")"));
    }
    absl::StrAppend(&text, "\n", TitleOf(run, colour), "\n", absl::StripSuffix(shown, "\n"), "\n\n",
                    "tests with this failure: ", absl::StrJoin(tests, ", "), "\n",
                    ReplayRow("replay it: ", run, results.strategy));
  }
  for (const TestResult& test : results.tests) {
    if (test.FirstFailure() == nullptr) {
      text += FailureText(test, results.strategy, colour);
    } else if (const std::string faults = FaultsText(test); !faults.empty()) {
      absl::StrAppend(&text, "\n", test.test.name, ": ", faults);
    }
  }
  return text;
}

std::string FirstFailureText(const Run& run, const std::string& strategy, bool colour) {
  return absl::StrCat(TitleOf(run, colour), "\n", ShortReport(run),
                      ReplayRow("replay it: ", run, strategy), "\n");
}

TestTable::TestTable(const std::vector<Test>& tests, bool colour)
    : name_width_(4), colour_(colour) {
  for (const Test& test : tests) name_width_ = std::max(name_width_, test.name.size());
}

std::string TestTable::Header() const {
  return absl::StrFormat("%-*s %-*s %9s %9s %7s %7s %7s %11s %7s\n", name_width_, "test",
                         kVerdictWidth, "verdict", "passed", "virtual s", "real ms", "servers",
                         "RPCs", "bytes", "commits");
}

std::string TestTable::Row(const TestResult& result) const {
  const Run* const loss = result.FirstLoss();
  const Verdict verdict = loss != nullptr ? loss->verdict : result.Summary();
  const bool is_only_conduct = loss == nullptr && IsFailure(verdict);
  const Tally tally = TallyOf(result);
  // Pads before painting, because the padding would count the bytes of the colour.
  const std::string cell = absl::StrFormat(
      "%-*s", kVerdictWidth, is_only_conduct ? "conduct" : std::string(VerdictName(verdict)));
  // A failed run may end before it stores its counts, so 0 can mean "unknown".
  const auto count = [&](double median) -> std::string {
    return median == 0 && tally.failed > 0 ? "-" : Whole(median);
  };
  return absl::StrFormat(
      "%-*s %s %9s %9.2f %7.1f %7s %7s %11s %7s\n", name_width_, result.test.name,
      Paint(verdict, cell, colour_),
      absl::StrCat(tally.passed, "/",
                   tally.passed + tally.failed + result.Count(Verdict::kFrameworkFault)),
      result.Median(&Run::virtual_seconds), result.Median(&Run::real_ms),
      count(result.Median(&Run::servers)), count(result.Median(&Run::rpcs)),
      count(result.Median(&Run::bytes)), count(result.Median(&Run::commits)));
}

std::string FailureText(const TestResult& result, const std::string& strategy, bool colour) {
  const Run* shown = result.FirstFailure();
  if (shown == nullptr) {
    const auto fault = std::ranges::find(result.runs, Verdict::kFrameworkFault, &Run::verdict);
    if (fault == result.runs.end()) return "";
    shown = &*fault;
  }
  const std::string report = PlainText(shown->report.empty() ? shown->message : shown->report);
  return absl::StrCat("\n", TitleOf(*shown, colour), "\n", absl::StripSuffix(report, "\n"), "\n\n",
                      HowOften(result, static_cast<int64_t>(result.runs.size())),
                      ReplayRow("replay it: ", *shown, strategy));
}

std::string HowOften(const TestResult& result, int64_t runs) {
  std::map<Verdict, std::vector<uint64_t>> lost;
  for (const Run& run : result.runs) {
    if (IsFailure(run.LastVerdict())) lost[run.LastVerdict()].push_back(run.seed);
  }
  std::vector<std::string> failures;
  for (const auto& [verdict, seeds] : lost) failures.push_back(CountOf(verdict, seeds));
  const std::string faults = FaultsText(result);
  if (failures.empty()) return faults;
  return absl::StrCat(result.losses(), " of ", Plural(runs, "seed"),
                      " failed: ", absl::StrJoin(failures, ", "), "\n", faults);
}

std::string FirstMisuse(const Results& results) {
  for (const TestResult& test : results.tests) {
    for (const Run& run : test.runs) {
      for (const sim::Warning& warning : run.warning_records) {
        if (warning.kind == sim::Warning::Kind::kMisuse) return warning.text;
      }
    }
  }
  return "";
}

std::string WarningsText(const Results& results, bool all_notes) {
  std::vector<CountedWarning> warnings;
  for (const TestResult& test : results.tests) {
    for (const Run& run : test.runs) {
      for (const sim::Warning& warning : run.warning_records) {
        if (IsViolation(warning, run)) continue;
        Add(sim::IdentityOf(warning), "warning: " + warning.text, run, &warnings);
      }
      const auto add = [&](const std::string& text) { Add(text, text, run, &warnings); };
      for (const sim::Warning& note : run.note_records) {
        if (all_notes || NeedsAttention(note, run)) add("note: " + note.text);
      }
      if (run.verdict == Verdict::kSkip) {
        add(absl::StrCat("skipped: ", test.test.name, ": ", run.message));
      }
      if (run.verdict == Verdict::kFrameworkFault) continue;  // reported as a failure itself
      for (const std::string& text : run.faults) {
        add("repeated after a framework fault: " + text);
      }
    }
  }
  std::string text;
  for (size_t i = 0; i < std::min(warnings.size(), kMostWarnings); ++i) {
    const CountedWarning& warning = warnings[i];
    const std::string label = absl::StrCat("  in ", Plural(warning.runs, "run"), ", first: ");
    absl::StrAppend(&text, "\n", PlainText(warning.text), "\n",
                    ReplayRow(label, *warning.first, results.strategy));
  }
  if (warnings.size() > kMostWarnings) {
    absl::StrAppend(&text, "\nand ", Plural(warnings.size() - kMostWarnings, "more warning"),
                    "; --json FILE has all of them.\n");
  }
  return text;
}

std::string SummaryText(const Results& results, bool with_confidence) {
  const int tests = static_cast<int>(results.tests.size());
  const int runs = results.runs();
  int failed = 0;
  int64_t failed_runs = 0;
  int64_t skipped = 0;
  double virtual_seconds = 0;
  for (const TestResult& test : results.tests) {
    failed_runs += test.losses();
    failed += test.losses() > 0 ? 1 : 0;
    skipped += test.Count(Verdict::kSkip);
    for (const Run& run : test.runs) virtual_seconds += run.virtual_seconds;
  }
  const int passed = static_cast<int>(std::ranges::count(
      results.tests, Verdict::kPass, [](const TestResult& test) { return test.Summary(); }));
  std::vector<std::string> outcome = {absl::StrCat(passed, " passed")};
  if (failed_runs > 0) {
    outcome.push_back(absl::StrCat(failed, " failed in ", Plural(failed_runs, "run")));
  }
  if (results.failed_tests() > failed) {
    outcome.push_back(absl::StrCat(results.failed_tests() - failed, " violated a conduct rule"));
  }
  if (skipped > 0) outcome.push_back(absl::StrCat(Plural(skipped, "run"), " skipped"));
  if (results.faulty_tests() > 0) {
    outcome.push_back(absl::StrCat(results.faulty_tests(), " with framework faults"));
  }
  std::string text = absl::StrFormat(
      "\n%s, %s: %s in %.1f s; virtual %s s\n", Plural(tests, "test"), Plural(runs, "run"),
      absl::StrJoin(outcome, ", "), results.real_seconds, Whole(virtual_seconds));
  const bool complete = results.interrupted_by == 0 && results.fault.empty();
  if (!complete) {
    absl::StrAppend(&text, results.interrupted_by != 0 ? "Interrupted" : "Given up",
                    " before the last run.\n");
  }
  // The confidence needs every seed of every test, without a failure, a skip or a fault.
  const bool clean =
      complete && results.failed_tests() + skipped == 0 && results.faulty_tests() == 0;
  const bool has_all_seeds = runs == tests * std::ssize(results.seeds);
  const bool has_confidence = clean && has_all_seeds && results.seeds.size() > 1;
  if (with_confidence && has_confidence) {
    text += ConfidenceText(static_cast<int64_t>(results.seeds.size())) + "\n";
  }
  return text;
}

std::string CostsText(const Results& results, const std::vector<UsualCost>& usual) {
  constexpr double kFarMore = 3;
  UsualCost own, ours;  // sums
  std::string far_more;
  for (const TestResult& result : results.tests) {
    const auto cost = std::ranges::find(usual, result.test.name, &UsualCost::test);
    // Another seed may choose other faults, or a larger cluster.
    const auto run = std::ranges::find(result.runs, uint64_t{1}, &Run::seed);
    if (cost == usual.end() || run == result.runs.end() || run->verdict != Verdict::kPass) continue;
    std::vector<std::string> parts;
    const auto compare = [&](auto of_run, double UsualCost::*of_cost, const char* unit) {
      const auto needed = static_cast<double>((*run).*of_run);
      const double normal = (*cost).*of_cost;
      own.*of_cost += needed;
      ours.*of_cost += normal;
      if (normal < 1 || std::min(needed, result.Median(of_run)) <= kFarMore * normal) return;
      parts.push_back(absl::StrCat(Whole(needed), " ", unit, " (ours: ", Whole(normal), ")"));
    };
    compare(&Run::rpcs, &UsualCost::rpcs, "RPCs");
    compare(&Run::bytes, &UsualCost::bytes, "bytes");
    compare(&Run::virtual_seconds, &UsualCost::virtual_seconds, "virtual seconds");
    if (parts.empty()) continue;
    absl::StrAppend(&far_more, "  ", result.test.name, ": ", absl::StrJoin(parts, ", "), "\n");
  }
  if (ours.rpcs == 0) return "";
  return absl::StrCat("\nThe passed runs of seed 1 together:\n", CostLine("your code", own),
                      CostLine("our solution", ours),
                      far_more.empty() ? ""
                                       : "These tests pass, but need far more traffic or time than "
                                         "our solution. This costs no points:\n",
                      far_more);
}

std::string ConfidenceText(int64_t seeds) {
  // A bug with failure rate q escapes n seeds with probability (1-q)^n. This q makes it 5%,
  // and is close to 3/n (the rule of three).
  const double rate = 100 * (1 - std::pow(0.05, 1.0 / static_cast<double>(seeds)));
  const std::string percent = absl::StrFormat("%.*f", rate >= 10 ? 0 : rate >= 0.1 ? 1 : 3, rate);
  return absl::StrCat("0 failures in ", Plural(seeds, "seed"), ": a bug that appears in more than ",
                      percent,
                      "% of the seeds would have been seen with 95% confidence. "
                      "Data races and memory errors were sought with one seed.");
}

std::string SeedRanges(const std::vector<uint64_t>& seeds) {
  std::string text;
  size_t ranges = 0;
  for (size_t i = 0; i < seeds.size();) {
    if (ranges++ == kMostRanges) {
      return absl::StrCat(text, " and ", seeds.size() - i, " more");
    }
    size_t last = i;
    while (last + 1 < seeds.size() && seeds[last + 1] == seeds[last] + 1) ++last;
    absl::StrAppend(&text, i == 0 ? "" : ", ", seeds[i]);
    if (last > i) absl::StrAppend(&text, last == i + 1 ? ", " : "-", seeds[last]);
    i = last + 1;
  }
  return text;
}

std::string ScoreSheetText(const ScoreSheet& sheet) {
  size_t width = 4;
  for (const StageScore& stage : sheet.stages) {
    for (const TestScore& test : stage.tests) width = std::max(width, test.test.size());
  }
  std::string text =
      absl::StrFormat("\n%-*s  %9s  %15s  title\n", width, "test", "passed", "points");
  for (const StageScore& stage : sheet.stages) {
    for (const TestScore& test : stage.tests) {
      const std::string points = test.graded
                                     ? absl::StrFormat("%.1f of %.1f", test.points, test.weight)
                                     : absl::StrFormat("open: %.1f", test.weight);
      absl::StrAppend(&text, absl::StrFormat("%-*s  %9s  %15s  %s\n", width, test.test,
                                             absl::StrCat(test.tally.passed, "/",
                                                          test.tally.passed + test.tally.failed),
                                             points, test.title));
    }
    for (const Deduction& deduction : stage.deductions) {
      absl::StrAppendFormat(&text, "%-*s  %9s  %15.1f  %s\n", width, "deduction", "",
                            -deduction.points, deduction.why);
    }
    absl::StrAppend(&text,
                    absl::StrFormat("%-*s  %9s  %15s  %s, %g%% of lab %s\n\n", width,
                                    absl::StrCat("stage ", stage.stage.name), "",
                                    absl::StrFormat("%.1f of %.1f", stage.points, stage.possible),
                                    stage.stage.title, stage.stage.percent, stage.stage.lab));
  }
  for (const LabScore& lab : sheet.labs) {
    absl::StrAppend(&text, absl::StrFormat("lab %s: %.1f%%\n", lab.lab, lab.percent));
  }
  return text;
}

}  // namespace runner
