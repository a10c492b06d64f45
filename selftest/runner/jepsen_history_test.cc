// Part of Raftlab, under the MIT License (see LICENSE).

#include <random>
#include <string>
#include <string_view>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "runner/linearize/linearize.h"

namespace runner {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// The report, or the error.
std::string Said(const std::string& history, const JepsenOptions& options = {},
                 const std::string& format = "", const std::string& model = "") {
  const auto result = Linearize("h", history, format, model, {.wants_order = true}, options);
  return result.ok() ? result->text : std::string(result.status().message());
}

std::string Event(int process, const std::string& type, const std::string& function,
                  const std::string& value) {
  return absl::StrCat("{:process ", process, ", :type :", type, ", :f :", function, ", :value ",
                      value, "}\n");
}
// An operation that overlaps no other one.
std::string Done(const std::string& function, const std::string& value,
                 const std::string& end = "ok") {
  return Event(0, "invoke", function, value) + Event(0, end, function, value);
}
std::string Reads(const std::string& value, const std::string& asked = "nil") {
  return Event(1, "invoke", "read", asked) + Event(1, "ok", "read", value);
}
std::string Repeated(const std::string& text, int times) {
  std::string all;
  while (times-- > 0) all += text;
  return all;
}

const auto kIsLegal = StartsWith("legal: ");
const auto kIsIllegal = StartsWith("illegal: ");

TEST(JepsenHistory, AStaleReadIsExplained) {
  EXPECT_THAT(
      Said(Done("write", ":a") + Done("cas", "[:a :b]") + Done("write", "3", "fail") + Reads(":a")),
      testing::EndsWith(
          "The witness:\n"
          "  line 3, event 3 to event 4: CompareAndSwap(:a, :b) by client 0 succeeded\n"
          "  line 7, event 7 to event 8: Read() by client 1 returned :a\n\n"
          "The longest prefix that is linearizable ends at event 8, right before this returned:\n"
          "  line 7, event 7 to event 8: Read() by client 1 returned :a\n\n"
          "Left out: 1 operation with :fail.\n"
          "The register begins as nil; --initial gives another value.\n"));
}

TEST(JepsenHistory, AHistoryWithoutClientsIsLegal) {
  for (const char* text : {"[]", "[{:process :nemesis, :type :info, :f :kill}]"})
    EXPECT_THAT(Said(text), StartsWith("legal: h (0 operations"));
}

TEST(JepsenHistory, EveryWayToWriteTheSameEventsHasTheSameVerdict) {
  for (const char* seen : {"1", "2"}) {
    const std::string lines = Done("write", "1") + Reads(seen);
    for (
        const std::string& text :
        {lines, "[" + lines + "]", "; a comment {\n(" + lines + "; another\n)\n",
         "\xEF\xBB\xBF" + lines, absl::StrReplaceAll(lines, {{"\n", "\r\n"}}),
         absl::StrReplaceAll("[" + lines + "]", {{"\n", ""}, {",", ""}}),
         absl::StrReplaceAll(lines, {{"{", "#jepsen.history.Op{:index 0,\n"}}),
         "#_{:type :ok} " + lines,
         absl::StrReplaceAll(
             lines,
             {{"}",
               R"( :time -1 :error [#{1.5e3 ##NaN} \} "}\"\n;" #inst "2020" #object[a.B 0x1f "c"] #"\d"]})"}}),
         "{:process :nemesis, :type :info, :f :start, :value {\"n1\" #{\"n2\"}}}" + lines}) {
      EXPECT_THAT(Said(text),
                  StartsWith(*seen == '1' ? "legal: h (2 operations" : "illegal: h (2 operations"))
          << text;
    }
  }
}

TEST(JepsenHistory, FailHasNotHappenedAndInfoMayHappenAtAnyTime) {
  EXPECT_THAT(Said(Done("write", "1", "fail") + Reads("1")), kIsIllegal);
  EXPECT_THAT(Said(Done("write", "1") + Done("cas", "[1 2]", "fail") + Reads("1")), kIsLegal);
  for (const std::string& open :
       {Done("write", "1", "info"), Event(0, "invoke", "write", "1"),
        Event(0, "invoke", "write", "1") + Event(0, "info", "write", ":timed-out")}) {
    EXPECT_THAT(Said(open + Reads("nil") + Reads("1")), kIsLegal);
    EXPECT_THAT(Said(open + Reads("1") + Reads("nil")), kIsIllegal);
  }
}

TEST(JepsenHistory, NilIsAValueOfItsOwn) {
  EXPECT_THAT(Said(Reads("nil") + Done("cas", "[nil 0]") + Reads("0")), kIsLegal);
  EXPECT_THAT(Said(Reads("0")), kIsIllegal);
  EXPECT_THAT(Said(Reads("0"), {.initial = "0"}), kIsLegal);
  EXPECT_THAT(Said(Done("write", "0") + Reads("nil")),
              testing::AllOf(kIsIllegal, HasSubstr("--ignore-nil-reads")));
  EXPECT_THAT(Said(Done("write", "0") + Reads("nil"), {.ignores_nil_reads = true}), kIsLegal);
}

TEST(JepsenHistory, ValuesAreComparedAsInClojure) {
  EXPECT_THAT(
      Said(Done("write", R"({:a (1N 2) :b #{3 "\u00e4"}})") + Reads(R"({:b #{"ä" 3}, :a [1 2]})")),
      kIsLegal);
  EXPECT_THAT(Said(Done("write", "1") + Reads("\"1\"")), kIsIllegal);
  EXPECT_THAT(Said(Done("write", "[1 2]") + Done("write", "[3 4]") + Reads("[1 2]")), kIsIllegal);
}

TEST(JepsenHistory, IndependentKeysAreSeparateRegisters) {
  const std::string writes =
      Done("write", "[1 2]") + Done("write", "[3 4]") + Done("cas", "[3 [4 5]]");
  EXPECT_THAT(Said(writes + Reads("[1 2]", "[1 nil]") + Reads("[7 nil]", "[7 nil]")), kIsLegal);
  EXPECT_THAT(Said(writes + Reads("[3 4]", "[3 nil]")),
              testing::AllOf(kIsIllegal, HasSubstr("Read() of key 3")));
}

TEST(JepsenHistory, KeysAndValuesOfPorcupine) {
  const std::string writes = Done("put", R"("a" :key "0")") + Done("append", R"("b" :key "0")");
  EXPECT_THAT(Said(writes + Done("get", R"("ab" :key "0")") + Done("get", R"(nil :key "1")")),
              kIsLegal);
  EXPECT_THAT(Said(writes + Done("get", R"("a" :key "0")")), kIsIllegal);
}

TEST(JepsenHistory, AMutex) {
  const std::string other = Event(1, "invoke", "acquire", "nil") + Event(1, "ok", "acquire", "nil");
  EXPECT_THAT(Said(Done("acquire", "nil") + Done("release", "nil", "info") + other), kIsLegal);
  EXPECT_THAT(Said(Done("acquire", "nil") + Done("release", "nil", "fail") + other), kIsIllegal);
}

constexpr char kLog[] =
    "@4\t:invoke\t:write\t7\n@:nemesis\t:info\t:start\t#<no EDN (\n@4\t:ok\t:write\t7\n"
    "@2   :invoke :cas    [7 "
    "8]\n@2\t:info\t:cas\t:timed-out\n@3\t:invoke\t:read\tnil\n@3\t:fail\t:read\tnil\ttimeout (\n"
    "@3\t:invoke\t:read\tnil\n@3\t:ok\t:read\tSEEN\r\n";

TEST(JepsenHistory, LogsOfAllAges) {
  for (const char* head :
       {"", "INFO  jepsen.util - ", "INFO [2020-01-01 10:00:00,001] jepsen worker 1 - jepsen.util ",
        "2020-01-01 10:00:00,001{GMT}\tINFO\t[jepsen worker 1] jepsen.util: "}) {
    EXPECT_THAT(Said(absl::StrReplaceAll(kLog, {{"@", head}, {"SEEN", "8"}})),
                StartsWith("legal: h (3 operations"))
        << head;
    EXPECT_THAT(Said("INFO  jepsen.core - Running\n" +
                     absl::StrReplaceAll(kLog, {{"@", head}, {"SEEN", "nil"}})),
                testing::AllOf(kIsIllegal, HasSubstr("Left out: 1 line without an event.")));
  }
}

TEST(JepsenHistory, OnlyPorcupineLearnsFromAFailedCas) {
  const std::string log = absl::StrReplaceAll(
      "@0 :invoke :write 1\n@0 :ok :write 1\n@0 :invoke :cas [1 2]\n@0 :fail :cas [1 2]",
      {{"@", "INFO  jepsen.util - "}});
  EXPECT_THAT(Said(log), kIsIllegal);
  EXPECT_THAT(Said(log + "\t:no-leader"), kIsLegal);
  EXPECT_THAT(Said(log, {}, "jepsen-log"), kIsLegal);
}

TEST(JepsenHistory, AFileThatCannotBeCheckedGetsOneSentence) {
  const std::string call = Event(0, "invoke", "write", "1");
  const std::pair<std::string, const char*> cases[] = {
      {Done("txn", "[[:r 1 nil]]"), "line 1: has the operation :txn, but only"},
      {Reads("1") + Done("add", "1", "fail"), "line 3: has the operation :add"},
      {Reads("1") + Done("acquire", "nil"), "line 3: has :acquire, but no object has both"},
      {call + call, "line 2: process 0 has not completed its :write of line 1"},
      {call + Event(0, "ok", "read", "1"), "line 2: process 0 has not completed"},
      {call + Event(0, "ok", "write", "2"), "line 2: has a different value from its invocation"},
      {Event(0, "ok", "read", "1"), "completes an operation that it has not invoked"},
      {Done("cas", "1"), "is not [old new]"},
      {Reads("[1 2]", "[1 nil]") + Done("write", "1"),
       "line 3: begins an operation whose values are not [key value]"},
      {Reads("[[:r 1 2]]", "[[:r 1 nil]]"), "has a :read with arguments"},
      {Done("put", "\"a\""), "without a :key"},
      {Done("append", "1 :key 1"), "is not a string"},
      {Done("write", "1 :value 2"), "has :value twice"},
      {Done("write", "1", "maybe"), "line 2: has a :type that"},
      {"{:type :invoke :f :read}", "has no :process"},
      {"{:type :invoke :f :read :process :a}", "neither a whole number nor :nemesis"},
      {"[" + call, "ends before the history's closing bracket"},
      {"[" + call + "] " + call, "line 2: continues after"},
      {call + "{:type\n:ok", "line 2: has a { that is never closed"},
      {call + "7", "has 7 where an event map is expected"},
      {Done("write", "\"a"), "line 1: has"},
      {Done("write", Repeated("[", 100'000)), "is nested more than"},
      {Done("write", Repeated("#_", 100'000)), "is nested more than"},
      {Done("write", Repeated("#a ", 100'000)), "is nested more than"},
      {Done("write", "[" + Repeated("1 ", 1'000'001) + "]"), "elements in one operation"},
      {"0 :invoke :cas [1", "line 1: has a [ that is never closed"},
      {std::string("\xFF\xFE{\0", 4), "UTF-16"}};
  for (const auto& [text, sentence] : cases) EXPECT_THAT(Said(text), HasSubstr(sentence));
  EXPECT_THAT(Said(call, {}, "", "kv"), HasSubstr("has the operations of the model register"));
  EXPECT_THAT(Said(call, {.initial = "["}), HasSubstr("--initial takes"));
  EXPECT_THAT(Said("model kv", {.initial = "0"}), HasSubstr("only for"));
}

TEST(JepsenHistory, ACommentOfThePlainFormatIsNoTag) {
  EXPECT_THAT(Said("#a comment\n# INFO jepsen.util - 0 :ok :read 1\nmodel kv\n1 2 3 put x :ok\n"),
              kIsLegal);
}

TEST(JepsenHistory, DamagedFilesGetAVerdictOrASentence) {
  std::mt19937 chance(1);
  constexpr std::string_view kBytes = "{}[]()#_\\\";:^ \n1u";
  const std::string whole[] = {
      "[" + Done("cas", "[1 [nil \"\\u00e4\"]]") + Reads("[1 {:a #{2}}]", "[1 nil]") + "]",
      absl::StrReplaceAll(kLog, {{"@", ""}})};
  for (int round = 0; round < 2000; ++round) {
    std::string text = whole[round % 2];
    for (int changes = 0; changes < 2; ++changes) {
      const char byte = kBytes[chance() % kBytes.size()];
      text[chance() % text.size()] = byte;
    }
    if (round % 5 == 0) text.resize(chance() % text.size());
    EXPECT_THAT(Said(text), testing::AnyOf(kIsLegal, kIsIllegal, StartsWith("h: line "),
                                           StartsWith("h names no model")))
        << text;
  }
}

}  // namespace
}  // namespace runner
