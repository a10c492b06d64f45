// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "linearizability/transactions/transaction_check.h"
#include "selftest/linearizability/brute_force.h"
#include "selftest/linearizability/random_history.h"

namespace linearizability {
namespace transactions_test {

using Kind = TransactionStep::Kind;
using testing::ElementsAre;
using testing::HasSubstr;

TransactionStep Get(const std::string& key) { return {Kind::kGet, key, ""}; }
TransactionStep Put(const std::string& key, const std::string& value) {
  return {Kind::kPut, key, value};
}
TransactionStep Append(const std::string& key, const std::string& value) {
  return {Kind::kAppend, key, value};
}
TransactionStep Check(const std::string& key, const std::string& value) {
  return {Kind::kCheck, key, value};
}

// Each transaction lasts from `call_ns` to `call_ns` + 10.
TransactionOperation Done(int64_t call_ns, std::vector<TransactionStep> steps,
                          std::vector<std::string> seen = {}) {
  return {.client = call_ns,
          .input = {std::move(steps)},
          .output = {.seen = std::move(seen)},
          .call_ns = call_ns,
          .return_ns = call_ns + 10};
}

TEST(Transactions, WriteSkewIsNoOrder) {
  const TransactionHistory history = {Done(1, {Get("x"), Append("y", "1;")}, {""}),
                                      Done(2, {Get("y"), Append("x", "2;")}, {""}),
                                      Done(50, {Get("x"), Get("y")}, {"2;", "1;"})};
  const Report report = CheckTransactions(history);
  EXPECT_EQ(report.verdict, Verdict::kIllegal);
  EXPECT_THAT(report.witness, ElementsAre(0, 1));
  EXPECT_THAT(report.explanation, HasSubstr("T1 did not see what T2 wrote to \"x\"."));
  EXPECT_THAT(report.explanation, HasSubstr("T2 did not see what T1 wrote to \"y\"."));
}

TEST(Transactions, RealTimeCounts) {
  const TransactionHistory history = {Done(1, {Append("x", "1;")}), Done(20, {Get("x")}, {""})};
  const Report report = CheckTransactions(history);
  EXPECT_EQ(report.verdict, Verdict::kIllegal);
  EXPECT_THAT(report.explanation, HasSubstr("T1 had returned before T2 began."));
}

TEST(Transactions, ALostWriteIsCalledMissing) {
  const TransactionHistory history = {Done(1, {Append("x", "1;")}), Done(20, {Append("x", "2;")}),
                                      Done(25, {Get("x")}, {"2;"})};
  EXPECT_THAT(CheckTransactions(history).explanation, HasSubstr("but the value of T1 is missing"));
}

// The reads contradict each other, and the second text has the place of the first one.
TEST(Transactions, AWriteThatWasSeenAndVanishesIsCalledLost) {
  const Report report =
      CheckTransactions({Done(1, {Append("x", "1;")}), Done(20, {Get("x")}, {"1;"}),
                         Done(40, {Append("x", "22;")}), Done(60, {Get("x")}, {"22;"})});
  EXPECT_THAT(report.explanation, HasSubstr("A write to \"x\" is lost"));
  EXPECT_THAT(report.witness, ElementsAre(0, 3));
}

TEST(Transactions, AWriteThatComesLateIsNotCalledLost) {
  const Report report = CheckTransactions(
      {Done(1, {Append("x", "1;")}), Done(20, {Get("x")}, {""}), Done(40, {Get("x")}, {"1;"})});
  EXPECT_THAT(report.explanation, HasSubstr("T2 did not see what T1 wrote"));
}

TEST(Transactions, ARepeatedWriteIsCalledThat) {
  const TransactionHistory history = {Done(1, {Append("x", "1;")}), Done(20, {Get("x")}, {"1;1;"})};
  EXPECT_THAT(CheckTransactions(history).explanation,
              HasSubstr("found the value \"1;\" more than once"));
}

TEST(Transactions, TheWriteOfARefusedTransactionIsNamedAmongOtherTexts) {
  const auto refused = [](const TransactionStep& write) {
    TransactionOperation operation = Done(20, {write, Check("y", "other")}, {""});
    operation.output.refused_by = 1;
    return operation;
  };
  for (const TransactionHistory& history : std::vector<TransactionHistory>{
           {refused(Put("x", "1;")), Done(40, {Append("x", "2;")}), Done(60, {Get("x")}, {"1;2;"})},
           {Done(1, {Check("x", ""), Put("x", "1;")}), refused(Append("x", "2;")),
            Done(60, {Get("x")}, {"1;2;"})}}) {
    EXPECT_THAT(CheckTransactions(history).explanation,
                HasSubstr("a value from a rejected transaction"));
  }
}

TEST(Transactions, TheWriteOfARefusedTransactionIsNamed) {
  for (const TransactionStep& write : {Append("x", "1;"), Put("x", "1;")}) {
    TransactionOperation refused = Done(1, {write, Check("y", "other")}, {""});
    refused.output.refused_by = 1;
    const Report report = CheckTransactions({refused, Done(20, {Get("x")}, {"1;"})});
    EXPECT_THAT(report.explanation, HasSubstr("a value from a rejected transaction"));
    EXPECT_THAT(report.witness, ElementsAre(0, 1));
  }
}

TEST(Transactions, LostUpdate) {
  const TransactionHistory history = {Done(1, {Check("x", ""), Put("x", "1")}),
                                      Done(2, {Check("x", ""), Put("x", "2")})};
  EXPECT_THAT(CheckTransactions(history).explanation, HasSubstr("both overwrote the same value"));
}

// Transactions on two or three keys, with answers of a right execution, of which some are replaced.
class RandomTransactions {
 public:
  RandomTransactions(const Shape& shape, Random& random) : random_(random) {
    const bool has_puts = Draw(random, 3) == 0;
    std::map<std::string, std::vector<std::string>> texts;  // that a key has ever had
    TransactionModel::State state;
    const TransactionModel model;
    for (auto& [moment, op] : RandomIntervals<TransactionOperation>(shape, random)) {
      FillIn(has_puts, state, texts, &op);
      if (op.is_open()) {
        if (Draw(random, 2) == 0) state = *model.Step(state, op.input, nullptr);
      } else {
        Execute(&state, &op);
        const bool is_wrong = static_cast<int>(Draw(random, 100)) < shape.wrong_percent;
        if (is_wrong && !op.output.seen.empty()) {
          const std::vector<std::string>& others = texts[absl::StrCat("k", Draw(random, 2))];
          op.output.seen[Draw(random, op.output.seen.size())] =
              others.empty() ? "" : others[Draw(random, others.size())];
        }
      }
      for (const auto& [key, text] : state) texts[key].push_back(text);
      history_.push_back(std::move(op));
    }
    std::shuffle(history_.begin(), history_.end(), random);
  }
  const TransactionHistory& history() const { return history_; }

 private:
  std::string TextOf(const TransactionModel::State& state, const std::string& key) {
    const auto found = state.find(key);
    return found == state.end() ? "" : found->second;
  }
  void FillIn(bool has_puts, const TransactionModel::State& state,
              std::map<std::string, std::vector<std::string>>& texts, TransactionOperation* op) {
    const size_t count = 1 + Draw(random_, 3);
    for (size_t i = 0; i < count; ++i) {
      const std::string key = absl::StrCat("k", Draw(random_, 2));
      const std::string text = absl::StrCat(++last_text_, ";");
      const uint64_t kind = Draw(random_, 8);
      if (kind < 3) {
        op->input.steps.push_back(Get(key));
      } else if (kind == 3) {
        const std::vector<std::string>& old = texts[key];
        op->input.steps.push_back(Check(key, old.empty() || Draw(random_, 4) > 0
                                                 ? TextOf(state, key)
                                                 : old[Draw(random_, old.size())]));
      } else if (has_puts) {
        op->input.steps.push_back(Draw(random_, 2) == 0 ? Get(key)
                                                        : Check(key, TextOf(state, key)));
        op->input.steps.push_back(Put(key, text));
      } else {
        op->input.steps.push_back(Append(key, text));
      }
    }
  }
  // Does what the transaction asks for, and fills in its answer.
  void Execute(TransactionModel::State* state, TransactionOperation* op) {
    TransactionModel::State after = *state;
    op->output = {};
    for (size_t i = 0; i < op->input.steps.size(); ++i) {
      const TransactionStep& step = op->input.steps[i];
      const std::string value = TextOf(after, step.key);
      if (step.kind == Kind::kGet) op->output.seen.push_back(value);
      if (step.kind == Kind::kPut) after[step.key] = step.value;
      if (step.kind == Kind::kAppend) after[step.key] += step.value;
      if (step.kind == Kind::kCheck && value != step.value) {
        op->output = {.refused_by = i, .seen = {value}};
        return;
      }
    }
    *state = after;
  }

  Random& random_;
  TransactionHistory history_;
  int last_text_ = 0;
};

TEST(Transactions, AgreesWithAllOrders) {
  constexpr int kHistories = 100'000;
  Random random(1);
  int illegal = 0;
  int searched = 0;
  for (int i = 0; i < kHistories; ++i) {
    const Shape shape = {.clients = 2 + static_cast<int>(Draw(random, 3)),
                         .operations = 2 + static_cast<int>(Draw(random, 4)),
                         .longest_ns = 6,
                         .open_percent = 15,
                         .wrong_percent = 15};
    const TransactionHistory history = RandomTransactions(shape, random).history();
    const bool is_legal = IsLinearizable(TransactionModel(), history);
    Report report = CheckTransactions(history, {.max_steps = 0, .wants_order = true});
    if (report.verdict == Verdict::kUnknown) {  // there is no other way than a search
      ++searched;
      report = CheckTransactions(history, {.wants_order = true});
    }
    illegal += is_legal ? 0 : 1;
    const std::string text =
        absl::StrCat("history ", i, ":\n", AsText(TransactionModel(), history));
    ASSERT_EQ(report.verdict, is_legal ? Verdict::kLegal : Verdict::kIllegal)
        << text << report.explanation;
    if (is_legal) {
      ASSERT_TRUE(IsLegalOrder(TransactionModel(), history, report.order)) << text;
      continue;
    }
    ASSERT_FALSE(report.witness.empty()) << text;
    if (!report.culprit) continue;
    const auto before =
        BeforeReturnsAt<TransactionModel>(history, *history[*report.culprit].return_ns);
    ASSERT_TRUE(IsLinearizable(TransactionModel(), before)) << text;
  }
  EXPECT_GT(illegal, kHistories / 20);
  EXPECT_LT(illegal, kHistories / 2);
  EXPECT_LT(searched, kHistories / 20);
}

}  // namespace transactions_test
}  // namespace linearizability
