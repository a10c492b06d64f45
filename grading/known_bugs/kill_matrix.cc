// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/kill_matrix.h"

#include <algorithm>
#include <iterator>
#include <numeric>

#include "absl/strings/str_cat.h"
#include "runner/catalog.h"
#include "runner/results/points.h"
#include "sim/rule.h"

namespace grading {
namespace {

// With `quick`, a control runs only with seeds 1 to 3. They show early enough that a control fails.
constexpr uint64_t kQuickControlSeeds = 3;

bool IsKill(const Mutant& mutant, Verdict verdict) {
  return IsFailure(verdict) &&
         (mutant.control || mutant.needs_repeats() || verdict != Verdict::kNondeterministic);
}

bool AnyKill(const MutantResult& result) { return FirstKill(result, "").has_value(); }

bool IsSure(const MutantResult& result) {
  return std::ranges::all_of(result.tests, &std::vector<std::string>::empty,
                             &MutantTest::uncertain);
}

Fate FateOfControl(const MutantResult& result) {
  if (AnyKill(result)) return Fate::kFailed;
  if (!IsSure(result)) return Fate::kFault;
  return SkippedTests(result).empty() ? Fate::kKilled : Fate::kSkips;
}

bool IsKilledByItsStage(const Mutant& mutant, const MutantResult& result) {
  return !mutant.control && FirstKill(result, mutant.stage).has_value();
}

bool IsWantedQuickly(const Mutant& mutant, const MutantResult& result, const MutantTest& test,
                     uint64_t seed) {
  if (mutant.control) return seed <= kQuickControlSeeds;
  return test.stage == mutant.stage && seed <= uint64_t(SeedsToKill(mutant)) && !AnyKill(result);
}

bool IsWitness(const MutantPlan& plan, const Mutant& mutant, const Test& test) {
  return plan.quick && test.name == mutant.witness.test && test.stage == mutant.stage &&
         mutant.witness.seed <= std::min(plan.seeds, uint64_t(SeedsToKill(mutant)));
}

}  // namespace

MutantPlan PlanFor(const MutantPlan& plan, const Mutant& mutant) {
  MutantPlan own = plan;
  std::erase_if(own.tests, [&](const Test& test) {
    const bool is_later = !mutant.last_stage.empty() && test.stage > mutant.last_stage;
    return is_later || FolderOf(test.program) != mutant.folder;
  });
  if (mutant.generated()) {
    std::stable_partition(own.tests.begin(), own.tests.end(),
                          [&](const Test& test) { return test.stage == mutant.stage; });
  }
  return own;
}

MutantResult NothingYet(const MutantPlan& plan, const Mutant& mutant) {
  MutantResult result{.mutant = mutant.id()};
  for (const Test& test : plan.tests) {
    result.tests.push_back({.test = test.name, .stage = test.stage});
    if (!IsWitness(plan, mutant, test)) continue;
    result.witness = result.tests.back();
    result.witness_seed = mutant.witness.seed;
  }
  return result;
}

std::vector<MutantRun> AllRuns(const MutantPlan& plan) {
  std::vector<MutantRun> runs;
  uint64_t done = 0;
  for (const uint64_t round : kRounds) {
    for (size_t test = 0; test < plan.tests.size(); ++test) {
      for (uint64_t seed = done + 1; seed <= std::min(round, plan.seeds); ++seed) {
        runs.push_back({.test = test, .seed = seed});
      }
    }
    done = round;
  }
  return runs;
}

bool IsWanted(const MutantPlan& plan, const Mutant& mutant, const MutantResult& result,
              const MutantRun& run) {
  const MutantTest& test = result.tests[run.test];
  if (test.killed() || run.seed <= test.seeds() || run.seed > plan.seeds) return false;
  if (mutant.generated()) return !AnyKill(result);
  // A draw runs each test once. After a skip, more seeds show whether the points stay open.
  if (mutant.draw > 0) return run.seed == 1 || (test.skips > 0 && run.seed <= kUsualSeeds);
  if (plan.quick) return IsWantedQuickly(mutant, result, test, run.seed);
  if (CpuSeconds(result) > kEnoughCpuSeconds && IsKilledByItsStage(mutant, result)) return false;
  if (run.seed <= kEveryTest || !AnyKill(result)) return true;
  // Tests of other stages have killed the mutant, but the tests of its own stage have not.
  return test.stage == mutant.stage && run.seed <= uint64_t(SeedsToKill(mutant)) &&
         !IsKilledByItsStage(mutant, result);
}

void Record(const Mutant& mutant, const Run& run, MutantTest* test) {
  test->cpu_ms.push_back(run.cpu_ms);
  if (IsKill(mutant, run.verdict)) {
    ++test->kills;
    test->verdict = run.verdict;
    test->message = run.message;
    test->rule = run.rule.id;
    test->report = run.report;
  } else if (run.verdict == Verdict::kSkip) {
    if (++test->skips == 1) test->first_skip = absl::StrCat("seed ", run.seed, ": ", run.message);
  } else if (run.verdict != Verdict::kPass) {
    test->uncertain.push_back(absl::StrCat(
        "seed ", run.seed, ": ", std::string(VerdictName(run.verdict)), ": ", run.message));
  }
}

void DropOtherReports(const Mutant& mutant, MutantResult* result) {
  const std::optional<Kill> shown = ShownKill(mutant, *result);
  for (MutantTest& test : result->tests) {
    if (shown.has_value() && &test != shown->test) test.report.clear();
  }
}

double CpuSeconds(const MutantResult& result) {
  double cpu_ms = result.witness.cpu_ms.empty() ? 0 : result.witness.cpu_ms.front();
  for (const MutantTest& test : result.tests) {
    cpu_ms = std::accumulate(test.cpu_ms.begin(), test.cpu_ms.end(), cpu_ms);
  }
  return cpu_ms / 1000;
}

std::vector<std::string> SkippedTests(const MutantResult& result) {
  std::vector<std::string> names;
  for (const MutantTest& test : result.tests) {
    const Tally tally{.passed = static_cast<int>(test.seeds()) - test.skips,
                      .left_out = test.skips};
    if (test.skips > 0 && !HasEnoughRuns(tally)) names.push_back(test.test);
  }
  return names;
}

std::optional<Kill> FirstKill(const MutantResult& result, const std::string& stage) {
  const MutantTest& witness = result.witness;
  if (witness.killed() && (stage.empty() || witness.stage == stage)) {
    return Kill{.test = &witness,
                .seed = result.witness_seed,
                .cpu_seconds = witness.cpu_ms.front() / 1000};
  }
  Kill kill;
  uint64_t done = 0;
  for (const uint64_t round : kRounds) {
    for (const MutantTest& test : result.tests) {
      if (!stage.empty() && test.stage != stage) continue;
      for (uint64_t seed = done + 1; seed <= std::min(round, test.seeds()); ++seed) {
        kill.cpu_seconds += test.cpu_ms[seed - 1] / 1000;
      }
      if (test.killed() && test.seeds() > done && test.seeds() <= round) {
        kill.test = &test;
        kill.seed = test.seeds();
        return kill;
      }
    }
    done = round;
  }
  return std::nullopt;
}

std::optional<Kill> ShownKill(const Mutant& mutant, const MutantResult& result) {
  std::optional<Kill> kill = FirstKill(result, mutant.stage);
  if (!kill.has_value()) kill = FirstKill(result, "");
  if (kill.has_value()) kill->seed = mutant.SeedOfRun(kill->seed);
  return kill;
}

Fate FateOf(const Mutant& mutant, const MutantResult& result) {
  if (!result.problem.empty()) return mutant.generated() ? Fate::kDropped : Fate::kBroken;
  if (!result.fault.empty()) return Fate::kFault;
  if (mutant.control) return FateOfControl(result);
  if (mutant.generated()) return AnyKill(result) ? Fate::kKilled : Fate::kSurvived;
  const Fate killed = NamesTheRule(mutant, result) == false ? Fate::kMisnamed : Fate::kKilled;
  if (result.witness.killed()) return killed;
  const uint64_t needed = uint64_t(SeedsToKill(mutant));
  uint64_t ran = needed;  // fewest seeds of a test of its stage that has no kill
  for (const MutantTest& test : result.tests) {
    if (test.stage != mutant.stage) continue;
    if (test.killed() && test.seeds() <= needed) return killed;
    if (!test.killed()) ran = std::min(ran, test.seeds());
  }
  if (ran < needed) return Fate::kOpen;
  if (FirstKill(result, mutant.stage).has_value()) return Fate::kLate;
  return AnyKill(result) ? Fate::kElsewhere : Fate::kSurvived;
}

std::string FateName(const Mutant& mutant, Fate fate) {
  // In the order of the enumeration.
  constexpr const char* kNames[] = {"killed",   "open",     "late",   "elsewhere",
                                    "misnamed", "survived", "broken", "dropped",
                                    "failed",   "skipping", "fault"};
  static_assert(std::size(kNames) == static_cast<size_t>(Fate::kFault) + 1);
  return mutant.control && fate == Fate::kKilled ? "passed" : kNames[static_cast<size_t>(fate)];
}

bool IsBad(Fate fate) { return fate != Fate::kKilled && fate != Fate::kDropped; }

std::optional<Witness> NewWitness(const Mutant& mutant, const MutantResult& result) {
  if (mutant.control || FateOf(mutant, result) != Fate::kKilled) return std::nullopt;
  const std::optional<Kill> kill = FirstKill(result, mutant.stage);
  if (!kill.has_value()) return std::nullopt;
  const Witness found{.test = kill->test->test, .seed = kill->seed};
  if (found == mutant.witness) return std::nullopt;
  return found;
}

std::optional<std::string> NewRule(const Mutant& mutant, const MutantResult& result) {
  if (mutant.control || !mutant.reported_as.empty()) return std::nullopt;
  const std::optional<Kill> kill = FirstKill(result, mutant.stage);
  if (!kill.has_value() || kill->test->rule.empty()) return std::nullopt;
  return kill->test->rule;
}

std::optional<bool> NamesTheRule(const Mutant& mutant, const MutantResult& result) {
  if (mutant.reported_as.empty() || !FirstKill(result, mutant.stage)) return std::nullopt;
  const auto is_listed = [&](const MutantTest& test) {
    return test.stage == mutant.stage &&
           std::ranges::any_of(mutant.reported_as, [&test](const std::string& id) {
             return id == test.rule || id == sim::WithoutCase(test.rule);
           });
  };
  if (result.witness.killed()) return is_listed(result.witness);
  return std::ranges::any_of(result.tests, is_listed);
}

std::vector<TestWorth> WorthOfTests(const std::vector<Test>& tests,
                                    const std::vector<ZooEntry>& zoo) {
  std::vector<TestWorth> worths;
  for (const Test& test : tests) {
    TestWorth worth{.test = test.name, .stage = test.stage};
    for (const ZooEntry& entry : zoo) {
      bool others = false;  // another test killed it, or did not run
      bool kills = false;
      for (const MutantTest& ran : entry.result.tests) {
        if (ran.test != test.name) {
          others |= ran.killed() || ran.seeds() == 0;
          continue;
        }
        kills = ran.killed();
        for (const double cpu_ms : ran.cpu_ms) worth.cpu_seconds += cpu_ms / 1000;
      }
      if (entry.mutant.control) continue;
      worth.kills += kills;
      if (kills && !others) worth.alone.push_back(entry.mutant.name);
    }
    worths.push_back(std::move(worth));
  }
  return worths;
}

}  // namespace grading
