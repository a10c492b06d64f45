// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/history_json.h"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "selftest/damage.h"

namespace runner {
namespace {

namespace lin = linearizability;

constexpr char kLegal[] =
    "{\"schema\":\"raftlab-history-1\",\"model\":\"kv\"}\n"
    "{\"client\":1,\"call\":100,\"return\":250,\"op\":\"append\",\"key\":\"x\",\"value\":\"1 "
    "7;\"}\n"
    "{\"client\":3,\"call\":300,\"return\":420,\"op\":\"get\",\"key\":\"x\",\"output\":\"1 7;\"}\n"
    "{\"client\":1,\"call\":500,\"return\":null,\"op\":\"put\",\"key\":\"x\",\"value\":{\"base64\":"
    "\"/w==\"}}\n"
    "{\"client\":4,\"call\":500,\"return\":null,\"op\":\"get\",\"key\":\"x\"}\n";

TEST(HistoryJson, KeyValue) {
  const auto history = ParseHistory<lin::KvModel>(kLegal);
  ASSERT_TRUE(history.ok()) << history.status();
  ASSERT_EQ(history->history.size(), 4u);
  EXPECT_EQ(history->history[0].input.kind, lin::KvInput::Kind::kAppend);
  EXPECT_EQ(history->history[0].return_ns, 250);
  EXPECT_EQ(history->history[1].output.value, "1 7;");
  EXPECT_TRUE(history->history[2].is_open());
  EXPECT_EQ(history->history[2].input.value, "\xff");
  EXPECT_EQ(history->history[3],
            (lin::KvOperation{4, {lin::KvInput::Kind::kGet, "x"}, {}, 500, {}}));
  // The first line may be missing. Blank lines and other line ends are allowed.
  const std::string text = kLegal;
  const auto other = ParseHistory<lin::KvModel>("\r\n" + text.substr(text.find('\n') + 1));
  ASSERT_TRUE(other.ok());
  EXPECT_EQ(other->history, history->history);
  EXPECT_THAT(other->lines, testing::ElementsAre(2, 3, 4, 5));
}

template <typename M>
void ExpectRead(const std::string& text, const lin::History<M>& history) {
  const auto read = ParseHistory<M>(text);
  ASSERT_TRUE(read.ok()) << read.status() << text;
  EXPECT_EQ(read->history, history);
}

TEST(HistoryJson, AllModels) {
  using Versioned = lin::VersionedKvInput;
  using Outcome = lin::VersionedKvOutput::Outcome;
  ExpectRead<lin::VersionedKvModel>(
      R"({"client":1,"call":5,"return":6,"op":"put","key":"x","value":"v","version":3,"outcome":"maybe"}
{"client":1,"call":7,"return":8,"op":"get","key":"x","outcome":"ok","output":"v","version":4}
{"client":2,"call":7,"return":8,"op":"get","key":"x","outcome":"no_key"}
{"client":2,"call":9,"return":null,"op":"put","key":"x","value":"","version":0})",
      {{1, {Versioned::Kind::kPut, "x", "v", 3}, {Outcome::kMaybe}, 5, 6},
       {1, {Versioned::Kind::kGet, "x"}, {Outcome::kOk, "v", 4}, 7, 8},
       {2, {Versioned::Kind::kGet, "x"}, {Outcome::kNoKey}, 7, 8},
       {2, {Versioned::Kind::kPut, "x", "", 0}, {}, 9, {}}});
  using Register = lin::RegisterInput;
  ExpectRead<lin::RegisterModel>(R"({"client":1,"call":5,"return":6,"op":"read","output":-7}
{"client":1,"call":5,"return":6,"op":"write","value":8}
{"client":1,"call":5,"return":6,"op":"cas","expected":8,"value":9,"ok":false})",
                                 {{1, {Register::Kind::kRead}, {-7}, 5, 6},
                                  {1, {Register::Kind::kWrite, 8}, {}, 5, 6},
                                  {1, {Register::Kind::kCas, 9, 8}, {0, false}, 5, 6}});
  using Counter = lin::CounterInput;
  ExpectRead<lin::CounterModel>(R"({"client":1,"call":5,"return":6,"op":"read","output":7}
{"client":1,"call":5,"return":6,"op":"add","delta":2,"output":null}
{"client":1,"call":5,"return":6,"op":"add","delta":2,"output":3})",
                                {{1, {Counter::Kind::kRead}, {7}, 5, 6},
                                 {1, {Counter::Kind::kAdd, 2}, {}, 5, 6},
                                 {1, {Counter::Kind::kAdd, 2}, {3}, 5, 6}});
  using Queue = lin::QueueInput;
  ExpectRead<lin::QueueModel>(R"({"client":1,"call":5,"return":6,"op":"enqueue","value":4}
{"client":1,"call":5,"return":6,"op":"dequeue","output":4}
{"client":1,"call":5,"return":6,"op":"dequeue","output":null})",
                              {{1, {Queue::Kind::kEnqueue, 4}, {}, 5, 6},
                               {1, {Queue::Kind::kDequeue}, {4}, 5, 6},
                               {1, {Queue::Kind::kDequeue}, {}, 5, 6}});
  using Lock = lin::LockInput;
  ExpectRead<lin::LockModel>(R"({"client":1,"call":5,"return":6,"op":"acquire","owner":4}
{"client":1,"call":5,"return":6,"op":"try_acquire","owner":4,"ok":false}
{"client":1,"call":5,"return":null,"op":"release","owner":4})",
                             {{1, {Lock::Kind::kAcquire, 4}, {}, 5, 6},
                              {1, {Lock::Kind::kTryAcquire, 4}, {false}, 5, 6},
                              {1, {Lock::Kind::kRelease, 4}, {true}, 5, {}}});
  using Step = lin::TransactionStep;
  const std::vector<Step> steps = {
      {Step::Kind::kCheck, "x", "\xff"}, {Step::Kind::kGet, "y"}, {Step::Kind::kPut, "x", "1"}};
  const std::string head =
      R"({"client":1,"call":5,"steps":[["check","x",{"base64":"/w=="}],["get","y"],["put","x","1"]],)";
  ExpectRead<lin::TransactionModel>(
      head + R"("return":6,"refused_by":null,"seen":["7"]})" + "\n" + head +
          R"("return":6,"refused_by":0,"seen":[""]})" + "\n" + head + R"("return":null})",
      {{1, {steps}, {{}, {"7"}}, 5, 6}, {1, {steps}, {0, {""}}, 5, 6}, {1, {steps}, {}, 5, {}}});
}

std::string WhyNot(const std::string& text) {
  return std::string(ParseHistory<lin::KvModel>(text).status().message());
}

TEST(HistoryJson, WhatIsWrongIsNamed) {
  const std::string get = R"({"client":3,"call":3,"return":4,"op":"get","key":"x","output":"1"})";
  EXPECT_EQ(WhyNot(get), "");
  EXPECT_EQ(WhyNot(get + "\n\nnonsense"), "line 3: is not a JSON object");
  EXPECT_EQ(WhyNot("[1]"), "line 1: is not a JSON object");
  EXPECT_EQ(WhyNot(R"({"schema":"raftlab-history-1","model":"queue"})"),
            R"(line 1: is not {"schema": "raftlab-history-1", "model": "kv"})");
  EXPECT_EQ(WhyNot(R"({"client":3,"return":4,"op":"get","key":"x","output":"1"})"),
            "line 1: \"call\" is missing");
  EXPECT_EQ(WhyNot(R"({"client":3,"call":5,"return":4,"op":"get","key":"x","output":"1"})"),
            "line 1: \"return\" is before \"call\"");
  EXPECT_EQ(WhyNot(R"({"client":3,"call":1.5,"return":4,"op":"get","key":"x","output":"1"})"),
            "line 1: \"call\" is not an integer in the allowed range");
  EXPECT_EQ(WhyNot(R"({"client":3,"call":1,"return":4,"op":"cas","key":"x","output":"1"})"),
            "line 1: \"op\" is not valid for this model");
  EXPECT_EQ(WhyNot(R"({"client":3,"call":1,"return":4,"op":"get","key":"x","output":7})"),
            "line 1: \"output\" is not a string");
  // Otherwise this would count as an operation without an answer.
  EXPECT_EQ(WhyNot(R"({"client":3,"call":1,"retrun":4,"op":"put","key":"x","value":"a"})"),
            "line 1: \"retrun\" does not belong here");
}

TEST(HistoryJson, Bands) {
  const std::vector<Band> bands = {{"partition of n1", 240, 310}, {"crash", 5, {}}};
  const auto read = ParseHistory<lin::KvModel>(R"({"band":"partition of n1","begin":240,"end":310}
{"band":"crash","begin":5,"end":null})");
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->bands, bands);
  EXPECT_EQ(WhyNot(R"({"band":"crash","begin":3,"end":2})"), "line 1: \"end\" is before \"begin\"");
  EXPECT_EQ(WhyNot(R"({"band":"crash"})"), "line 1: \"begin\" is missing");
  EXPECT_EQ(WhyNot(R"({"band":"crash","begin":3,"op":"get"})"),
            "line 1: \"op\" does not belong here");
}

TEST(HistoryJson, TheFirstLineNamesTheModel) {
  EXPECT_EQ(ModelOfHistory(kLegal), "kv");
  EXPECT_EQ(ModelOfHistory(std::string("\n") + kLegal), "kv");
  EXPECT_EQ(ModelOfHistory(""), std::nullopt);
  EXPECT_EQ(ModelOfHistory("{\"schema\":\"other\",\"model\":\"kv\"}"), std::nullopt);
}

// Whatever is read can be written, and read again.
template <typename M>
bool IsReadSoundly(const std::string& text) {
  const auto file = ParseHistory<M>(text);
  if (!file.ok()) return false;
  EXPECT_EQ(file->lines.size(), file->history.size());
  for (const auto& op : file->history) EXPECT_LE(op.call_ns, op.return_ns.value_or(op.call_ns));
  const auto again = ParseHistory<M>(FormatHistory<M>(file->history, file->bands));
  EXPECT_TRUE(again.ok() && again->history == file->history && again->bands == file->bands);
  return true;
}

TEST(HistoryJson, ADamagedFileIsReadSoundlyOrNotAtAll) {
  selftest::CheckDamaged({kLegal + std::string(R"({"band":"cut","begin":240,"end":310})")}, 1000,
                         IsReadSoundly<lin::KvModel>);
  selftest::CheckDamaged(
      {R"({"client":1,"call":5,"return":6,"steps":[["check","x","1"],["get","y"]],"refused_by":0,"seen":["2"]}
{"client":2,"call":7,"return":9,"steps":[["put","x","1"],["get","y"]],"refused_by":null,"seen":[""]}
)"},
      1000, IsReadSoundly<lin::TransactionModel>);
}

}  // namespace
}  // namespace runner
