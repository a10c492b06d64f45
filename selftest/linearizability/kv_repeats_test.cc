// Part of Raftlab, under the MIT License (see LICENSE).
//
// Repeated and empty texts, in histories made by hand and in random histories. The random ones are
// compared with the definition.

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "linearizability/kv/kv_check.h"
#include "selftest/linearizability/kv_random_checks.h"
#include "selftest/linearizability/random_kv_history.h"

namespace linearizability {
namespace kv_repeats_test {

using Kind = KvInput::Kind;

constexpr int64_t kOpen = -1;

KvOperation Op(Kind kind, std::string text, int64_t call, int64_t end) {
  KvOperation op{.input = {.kind = kind, .key = "x"}, .call_ns = call};
  if (end != kOpen) op.return_ns = end;
  (kind == Kind::kGet ? op.output.value : op.input.value) = std::move(text);
  return op;
}
KvOperation Get(std::string text, int64_t call, int64_t end) {
  return Op(Kind::kGet, std::move(text), call, end);
}
KvOperation Put(std::string text, int64_t call, int64_t end) {
  return Op(Kind::kPut, std::move(text), call, end);
}
KvOperation Append(std::string text, int64_t call, int64_t end) {
  return Op(Kind::kAppend, std::move(text), call, end);
}

Verdict VerdictOf(const KvHistory& history) { return CheckKv(history).verdict; }

TEST(KvRepeats, TheSameTextAgainAfterAPut) {
  EXPECT_EQ(VerdictOf({Put("a", 0, 1), Append("b", 2, 3), Get("ab", 4, 5), Put("a", 6, 7),
                       Get("a", 8, 9), Append("b", 10, 11), Get("ab", 12, 13)}),
            Verdict::kLegal);
  // The second Put removed the first b.
  EXPECT_EQ(VerdictOf({Put("a", 0, 1), Append("b", 2, 3), Put("a", 6, 7), Get("ab", 8, 9),
                       Append("b", 10, 11)}),
            Verdict::kIllegal);
  EXPECT_EQ(VerdictOf({Append("b", 0, 1), Append("b", 2, 3), Get("bb", 4, 5)}), Verdict::kLegal);
  EXPECT_EQ(VerdictOf({Append("b", 0, 1), Append("b", 2, 3), Get("b", 4, 5)}), Verdict::kIllegal);
  EXPECT_EQ(VerdictOf({Append("b", 0, 1), Append("b", 2, kOpen), Get("b", 4, 5)}), Verdict::kLegal);
  EXPECT_EQ(VerdictOf({Append("b", 0, 1), Append("b", 2, 3), Get("bbb", 4, 5)}), Verdict::kIllegal);
}

TEST(KvRepeats, OneTextIsPutAndAppended) {
  EXPECT_EQ(VerdictOf({Put("a", 0, 1), Append("a", 2, 3), Get("aa", 4, 5)}), Verdict::kLegal);
  EXPECT_EQ(VerdictOf({Append("a", 0, 1), Put("a", 2, 3), Get("a", 4, 5)}), Verdict::kLegal);
  EXPECT_EQ(VerdictOf({Append("a", 0, 1), Put("a", 2, 3), Get("aa", 4, 5)}), Verdict::kIllegal);
}

TEST(KvRepeats, EmptyTexts) {
  EXPECT_EQ(VerdictOf({Put("", 0, 1), Get("", 2, 3), Append("a", 4, 5), Get("a", 6, 7),
                       Put("", 8, 9), Get("", 10, 11)}),
            Verdict::kLegal);
  EXPECT_EQ(VerdictOf({Append("a", 0, 1), Get("", 2, 3)}), Verdict::kIllegal);
  EXPECT_EQ(VerdictOf({Append("a", 0, 1), Put("", 0, kOpen), Get("", 2, 3)}), Verdict::kLegal);
  EXPECT_EQ(VerdictOf({Append("a", 0, 1), Put("", 2, 3), Get("a", 4, 5)}), Verdict::kIllegal);
  EXPECT_EQ(VerdictOf({Append("", 0, 1), Append("", 2, 3), Put("a", 4, 5), Append("", 6, 7),
                       Get("a", 8, 9)}),
            Verdict::kLegal);
}

struct Counts {
  int legal = 0;
  int illegal = 0;
};

// Compares tiny histories with the definition: verdict, witness, order and longest prefix.
Counts CheckAgainstTheDefinition(int runs, int seed, const std::vector<std::string>& texts) {
  Random random(seed);
  Counts counts;
  for (int run = 0; run < runs; ++run) {
    KvShape kv{.append_percent = 20 + static_cast<int>(Draw(random, 40)),
               .put_percent = 5 + static_cast<int>(Draw(random, 40)),
               .fault = kFaults[Draw(random, std::size(kFaults))],
               .fault_percent = 30};
    kv.shape = {.clients = 1 + static_cast<int>(Draw(random, 5)),
                .operations = 7,
                .longest_ns = 1 + static_cast<int>(Draw(random, 8)),
                .open_percent = static_cast<int>(Draw(random, 30))};
    const KvHistory history = WithTexts(RandomKvHistory(kv, random), texts);
    const bool expected = IsLinearizable(KvModel(), history);
    ++(expected ? counts.legal : counts.illegal);
    const Report report = CheckKv(history, {.wants_order = true});
    EXPECT_EQ(report.verdict, expected ? Verdict::kLegal : Verdict::kIllegal)
        << AsText(history) << report.explanation;
    if (expected) {
      EXPECT_TRUE(IsLegalOrder(KvModel(), history, report.order)) << AsText(history);
    } else {
      EXPECT_TRUE(IsWitness(KvModel(), history, report.witness))
          << AsText(history) << report.explanation;
      EXPECT_TRUE(report.culprit.has_value());
      const int64_t end_ns = *history[*report.culprit].return_ns;
      EXPECT_FALSE(IsLinearizable(KvModel(), BeforeReturnsAt<KvModel>(history, end_ns + 1)));
    }
    if (testing::Test::HasFailure()) return counts;
  }
  return counts;
}

TEST(KvRepeats, AgreesWithTheDefinition) {
  for (const auto& texts : std::vector<std::vector<std::string>>{
           {"a;", "b;"}, {"a;", "b;", "c;"}, {"", "a;"}, {"", "a;", "b;", "c;"}, {"a;"}}) {
    const Counts counts = CheckAgainstTheDefinition(6'000, 21, texts);
    ASSERT_GT(counts.legal, 200);
    ASSERT_GT(counts.illegal, 200);
  }
}

TEST(KvRepeats, OneTextBeginsAnother) {
  const Counts counts = CheckAgainstTheDefinition(5'000, 22, {"", "a", "b", "ab", "c"});
  EXPECT_GT(counts.legal, 500);
  EXPECT_GT(counts.illegal, 500);
}

}  // namespace kv_repeats_test
}  // namespace linearizability
