// Part of Raftlab, under the MIT License (see LICENSE).
//
// Compares the fast path with the definition on tiny histories, and with the general
// search on larger histories.

#include <numeric>
#include <string>

#include <gtest/gtest.h>

#include "linearizability/check.h"
#include "linearizability/kv/hashed_kv_model.h"
#include "linearizability/kv/kv_check.h"
#include "linearizability/kv/kv_fast.h"
#include "selftest/linearizability/brute_force.h"
#include "selftest/linearizability/kv_random_checks.h"
#include "selftest/linearizability/random_kv_history.h"

namespace linearizability {
namespace {

// Checks the verdict of the fast path, and its order or its witness.
KeyVerdict CompareFastPathWithDefinition(const KvHistory& history) {
  std::vector<size_t> all(history.size());
  std::iota(all.begin(), all.end(), 0);
  KeyVerdict verdict = CheckKeyFast(history, all, /*wants_order=*/true);
  const bool expected = IsLinearizable(KvModel(), history);
  EXPECT_EQ(verdict.verdict, expected ? Verdict::kLegal : Verdict::kIllegal)
      << AsText(history) << verdict.finding.Text();
  EXPECT_TRUE(expected ? IsLegalOrder(KvModel(), history, verdict.order)
                       : IsWitness(KvModel(), history, verdict.witness))
      << AsText(history) << verdict.finding.Text();
  return verdict;
}

TEST(KvRandom, TheFastPathAgreesWithTheDefinition) {
  Random random(11);
  int illegal = 0;
  constexpr int kRuns = 30'000;
  for (int run = 0; run < kRuns; ++run) {
    KvShape kv{.append_percent = 20 + static_cast<int>(Draw(random, 40)),
               .put_percent = static_cast<int>(Draw(random, 30)),
               .fault = kFaults[Draw(random, std::size(kFaults))],
               .fault_percent = 40};
    kv.shape = {.clients = 1 + static_cast<int>(Draw(random, 5)),
                .operations = 7,
                .open_percent = static_cast<int>(Draw(random, 30))};
    const KvHistory history = RandomKvHistory(kv, random);
    const KeyVerdict verdict = CompareFastPathWithDefinition(history);
    if (HasFailure()) return;
    if (verdict.verdict == Verdict::kLegal) continue;
    ++illegal;
    ASSERT_LE(verdict.witness.size(), 6u) << AsText(history) << verdict.finding.Text();
  }
  EXPECT_GT(illegal, kRuns / 10);
  EXPECT_LT(illegal, kRuns * 9 / 10);
}

// Gets return any mix of written texts, sometimes cut short. A wrong server returns fewer kinds.
TEST(KvRandom, TheFastPathAgreesWithTheDefinitionOnAnyValues) {
  Random random(12);
  int legal = 0;
  for (int run = 0; run < 20'000; ++run) {
    KvShape kv{.append_percent = 45, .put_percent = 15};
    kv.shape = {.clients = 4, .operations = 6, .longest_ns = 8, .open_percent = 15};
    KvHistory history = RandomKvHistory(kv, random);
    for (KvOperation& op : history) {
      if (op.input.kind != KvInput::Kind::kGet || Draw(random, 2) == 0) continue;
      op.output.value.clear();
      for (size_t i = Draw(random, 4); i > 0; --i) {
        op.output.value += history[Draw(random, history.size())].input.value;
      }
      if (Draw(random, 20) == 0 && !op.output.value.empty()) op.output.value.pop_back();
    }
    if (CompareFastPathWithDefinition(history).verdict == Verdict::kLegal) ++legal;
    if (HasFailure()) return;
  }
  EXPECT_GT(legal, 1000);
}

TEST(KvRandom, TheFastPathAgreesWithTheSearchOnLargerHistories) {
  Random random(13);
  int finished = 0;
  int illegal = 0;
  constexpr int kRuns = 400;
  for (int run = 0; run < kRuns; ++run) {
    const int clients = 1 + static_cast<int>(Draw(random, run % 4 == 0 ? 50 : 8));
    KvShape kv{.keys = 1 + static_cast<int>(Draw(random, 8)),
               .append_percent = 30 + static_cast<int>(Draw(random, 60)),
               .put_percent = static_cast<int>(Draw(random, 10)),
               .fault = kFaults[Draw(random, std::size(kFaults))],
               .fault_percent = 2};
    kv.shape = {.clients = clients,
                .operations = 300,
                .longest_ns = 40,
                .longest_pause_ns = 40,
                .open_percent = static_cast<int>(Draw(random, 3))};
    const KvHistory history = RandomKvHistory(kv, random);
    const Report fast = CheckKv(history);
    ASSERT_NE(fast.verdict, Verdict::kUnknown) << fast.finding.Text();
    EXPECT_EQ(fast.steps, 0u);
    if (kv.fault == Fault::kNone) {
      ASSERT_EQ(fast.verdict, Verdict::kLegal) << AsText(history) << fast.finding.Text();
    }
    History<HashedKvModel> hashed;
    for (const KvOperation& op : history) hashed.push_back(Hashed(op));
    const Report searched =
        Check(HashedKvModel(), hashed, {.max_steps = 50'000, .max_explain_steps = 5'000});
    if (searched.verdict == Verdict::kUnknown) continue;
    ++finished;
    if (fast.verdict == Verdict::kIllegal) ++illegal;
    ASSERT_EQ(fast.verdict, searched.verdict)
        << AsText(history) << fast.finding.Text() << searched.explanation;
  }
  EXPECT_GT(finished, kRuns / 2);
  EXPECT_GT(illegal, kRuns / 10);
}

}  // namespace
}  // namespace linearizability
