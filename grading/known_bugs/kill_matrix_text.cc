// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "grading/known_bugs/kill_matrix_report.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"

namespace grading {
namespace {

std::string Indented(const std::string& text) {
  const std::string lines(absl::StripSuffix(PlainText(text), "\n"));
  return absl::StrCat("    ", absl::StrReplaceAll(lines, {{"\n", "\n    "}}), "\n");
}

// The details of a mutant or control with a bad fate.
std::string Details(const ZooEntry& entry) {
  const Mutant& mutant = entry.mutant;
  const MutantResult& result = entry.result;
  std::string text = absl::StrFormat("\n==== %s: %s ====\n", mutant.shown(),
                                     FateName(mutant, FateOf(mutant, result)));
  if (!mutant.title.empty()) absl::StrAppend(&text, "  ", PlainText(mutant.title), "\n");
  if (mutant.generated()) {
    absl::StrAppend(&text, Indented(result.changed_lines));
  } else if (!mutant.control && mutant.wrong.empty()) {
    absl::StrAppend(&text, "  violates: ", PlainText(mutant.rule), "\n  hard ", mutant.hard,
                    ": the tests of ", mutant.stage, " have ", Plural(SeedsToKill(mutant), "seed"));
    if (!mutant.killed_by.empty()) {
      absl::StrAppend(&text, "; expected: ", PlainText(mutant.killed_by));
    }
    absl::StrAppend(&text, "\n");
  }
  if (!result.problem.empty()) {
    absl::StrAppend(&text, "  it ", result.problem, ":\n", Indented(result.output));
  }
  if (FateOf(mutant, result) == Fate::kSkips) {
    absl::StrAppend(&text, "  it skips most runs of ", absl::StrJoin(SkippedTests(result), ", "),
                    ", so the result would be inconclusive\n");
  }
  if (FateOf(mutant, result) == Fate::kOpen) {
    absl::StrAppend(&text, "  it has survived so far: run it with --seeds ", SeedsToKill(mutant),
                    "\n");
  }
  if (!result.fault.empty()) absl::StrAppend(&text, "  fault: ", PlainText(result.fault), "\n");
  if (const auto kill = ShownKill(mutant, entry.result)) {
    absl::StrAppend(&text, "  ", mutant.control ? "failed: " : "first kill: ", kill->test->test,
                    ", seed ", kill->seed, ": ", std::string(VerdictName(kill->test->verdict)),
                    ": ", PlainText(kill->test->message), "\n");
  }
  if (mutant.draw > 0) {
    absl::StrAppend(&text, "  for a full report: ./lab mutants ", mutant.name, " --draws ",
                    mutant.draw, "..", mutant.draw, "\n");
  }
  if (FateOf(mutant, result) == Fate::kMisnamed) {
    const std::string& rule = ShownKill(mutant, result)->test->rule;
    absl::StrAppend(&text, "  the failure names ", rule.empty() ? "no rule" : rule,
                    ", but its header has `Reported as: ",
                    PlainText(absl::StrJoin(mutant.reported_as, " ")), "`\n");
  }
  for (const MutantTest& test : result.tests) {
    for (const std::string& run : test.uncertain) {
      absl::StrAppend(&text, "  neither kill nor pass: ", test.test, ", ", PlainText(run), "\n");
    }
  }
  return text;
}

std::string WorthTable(const std::vector<Test>& tests, const std::vector<ZooEntry>& zoo) {
  size_t width = 0;
  for (const Test& test : tests) width = std::max(width, test.name.size());
  std::string text = absl::StrFormat("\n%-*s  kills  alone\n", width, "test");
  for (const TestWorth& worth : WorthOfTests(tests, zoo)) {
    absl::StrAppendFormat(
        &text, "%-*s  %5d  %5d  %s\n", width, worth.test, worth.kills, worth.alone.size(),
        worth.alone.empty() ? "kills nothing alone" : absl::StrJoin(worth.alone, ", "));
  }
  return text;
}

std::string UncertainLines(const std::vector<ZooEntry>& zoo) {
  std::string text;
  for (const ZooEntry& entry : zoo) {
    if (IsBad(FateOf(entry.mutant, entry.result))) continue;  // Details() has these runs
    for (const MutantTest& test : entry.result.tests) {
      for (const std::string& run : test.uncertain) {
        absl::StrAppend(&text, "  ", entry.mutant.shown(), ": ", test.test, ", ",
                        CutText(PlainText(run), 200), "\n");
      }
    }
  }
  return text.empty() ? "" : "\nRuns that are neither kill nor pass:\n" + text;
}

std::string SkipLines(const std::vector<ZooEntry>& zoo) {
  std::string text;
  for (const ZooEntry& entry : zoo) {
    for (const MutantTest& test : entry.result.tests) {
      if (!entry.mutant.control || entry.mutant.draw > 0 || test.skips == 0) continue;
      absl::StrAppendFormat(&text, "  %s: %s, %d of %d; %s\n", entry.mutant.shown(), test.test,
                            test.skips, test.seeds(), CutText(PlainText(test.first_skip), 200));
    }
  }
  return text.empty() ? "" : "\nSkipped runs of variants:\n" + text;
}

std::string StaleWitnesses(const MutantPlan& plan, const std::vector<ZooEntry>& zoo) {
  std::string text;
  for (const ZooEntry& entry : zoo) {
    const std::optional<Witness> found = NewWitness(entry.mutant, entry.result);
    if (!plan.quick || !found.has_value()) continue;
    const Witness& old = entry.mutant.witness;
    absl::StrAppend(
        &text, "  ", entry.mutant.shown(), ": ", found->test, " ", found->seed,
        old.test.empty() ? "" : absl::StrCat(", in place of ", PlainText(old.test), " ", old.seed),
        "\n");
  }
  return text.empty() ? "" : "\nNew witnesses (--write-witnesses records them):\n" + text;
}

}  // namespace

std::string MutantLine(const ZooEntry& entry, size_t width) {
  const Mutant& mutant = entry.mutant;
  std::string line =
      absl::StrFormat("%-*s  %-2s  %s  %-9s", width, mutant.shown(), mutant.stage,
                      mutant.control || mutant.hard == 0 ? "-" : absl::StrCat(mutant.hard),
                      FateName(mutant, FateOf(mutant, entry.result)));
  if (const auto kill = ShownKill(mutant, entry.result)) {
    absl::StrAppendFormat(&line, "  %s seed %d, %.3f s, %s", kill->test->test, kill->seed,
                          kill->cpu_seconds, std::string(VerdictName(kill->test->verdict)));
    if (!kill->test->rule.empty()) absl::StrAppend(&line, ", ", kill->test->rule);
  }
  return line + "\n";
}

std::string ZooCounts(const std::vector<ZooEntry>& zoo) {
  std::map<Fate, int> mutants;
  std::map<Fate, int> controls;
  int killed = 0;
  int named = 0;
  double cpu = 0;
  double hung = 0;  // the part of `cpu` in runs that hung
  std::vector<double> until_killed;
  for (const ZooEntry& entry : zoo) {
    ++(entry.mutant.control ? controls : mutants)[FateOf(entry.mutant, entry.result)];
    const auto names = NamesTheRule(entry.mutant, entry.result);
    killed += names.has_value();
    named += names.value_or(false);
    cpu += CpuSeconds(entry.result);
    if (entry.result.witness.verdict == Verdict::kHang)
      hung += entry.result.witness.cpu_ms.back() / 1000;
    for (const MutantTest& test : entry.result.tests) {
      if (test.verdict == Verdict::kHang) hung += test.cpu_ms.back() / 1000;
    }
    const auto kill = FirstKill(entry.result, entry.mutant.stage);
    if (kill && !entry.mutant.control) until_killed.push_back(kill->cpu_seconds);
  }
  const auto count = [](const std::map<Fate, int>& fates, const Mutant& like,
                        const std::string& noun) {
    int all = 0;
    std::vector<std::string> parts;
    for (const auto& [fate, number] : fates) {
      all += number;
      parts.push_back(absl::StrCat(number, " ", FateName(like, fate)));
    }
    return parts.empty() ? ""
                         : absl::StrCat(Plural(all, noun), ": ", absl::StrJoin(parts, ", "), ".\n");
  };
  std::string text =
      count(mutants, {}, "known bug") + count(controls, {.control = true}, "variant");
  if (killed > 0) {
    absl::StrAppendFormat(&text, "The failure names a listed rule for %d of %d (%d%%).\n", named,
                          killed, 100 * named / killed);
  }
  if (!until_killed.empty()) {
    Sort(until_killed);
    absl::StrAppendFormat(
        &text,
        "CPU time until the tests of its stage kill a known bug: median %.3f s, maximum %.3f s.\n",
        until_killed[until_killed.size() / 2], until_killed.back());
  }
  absl::StrAppendFormat(
      &text, "CPU time of all runs: %.0f s, including %.0f s in runs that hung.\n", cpu, hung);
  return text;
}

std::string ZooSummary(const MutantPlan& plan, const std::vector<ZooEntry>& zoo) {
  std::string text;
  for (const ZooEntry& entry : zoo) {
    if (IsBad(FateOf(entry.mutant, entry.result))) text += Details(entry);
  }
  // One bug says nothing about the value of a test.
  const auto bugs = std::ranges::count_if(zoo, [](const ZooEntry& entry) {
    return !entry.mutant.control && !entry.mutant.generated();
  });
  return absl::StrCat(text, UncertainLines(zoo), SkipLines(zoo), StaleWitnesses(plan, zoo),
                      plan.quick || bugs < 2 ? "" : WorthTable(plan.tests, zoo), "\n",
                      ZooCounts(zoo));
}

}  // namespace grading
