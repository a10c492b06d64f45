// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/linearize.h"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "selftest/damage.h"

namespace runner {
namespace {

namespace lin = linearizability;
using testing::HasSubstr;

constexpr char kIllegal[] =
    "model kv\n"
    "1 100 250 append x \"1 7;\"\n"
    "2 120 260 append y \"2 1;\"\n"
    "3 300 420 get x \"\"\n"
    "3 430 500 get x \"1 7;\"\n"
    "1 440 - put x \"<script>document.title='owned'</script>\"\n"
    "band 240 310 \"<b>partition</b> of n1\"\n";

Linearization Of(const std::string& history, const lin::Limits& limits = {.wants_order = true}) {
  const auto result = Linearize("some.txt", history, "", "", limits);
  EXPECT_TRUE(result.ok()) << result.status();
  return result.ok() ? *result : Linearization{};
}

TEST(Linearize, AnIllegalHistoryIsExplained) {
  const Linearization result = Of(kIllegal);
  EXPECT_EQ(result.verdict, lin::Verdict::kIllegal);
  EXPECT_EQ(result.text,
            "illegal: some.txt (5 operations by 3 clients, model kv) is not linearizable\n"
            "\n"
            "Get(\"x\") by client 3 returned \"\", but Append(\"x\", \"1 7;\") by client 1 had "
            "returned before it began. That write is missing, although another Get shows it: "
            "Get(\"x\") by client 3 returned \"1 7;\".\n"
            "\n"
            "The witness:\n"
            "  line 2, 100 ns to 250 ns: Append(\"x\", \"1 7;\") by client 1 returned\n"
            "  line 4, 300 ns to 420 ns: Get(\"x\") by client 3 returned \"\"\n"
            "  line 5, 430 ns to 500 ns: Get(\"x\") by client 3 returned \"1 7;\"\n"
            "\n"
            "The longest prefix of the operations on \"x\" that is linearizable ends at 420 ns, "
            "right before this returned:\n"
            "  line 4, 300 ns to 420 ns: Get(\"x\") by client 3 returned \"\"\n");
}

TEST(Linearize, ALegalHistoryHasAnOrder) {
  std::string legal = kIllegal;
  legal.replace(legal.find("get x \"\""), 8, "get x \"1 7;\"");
  const Linearization result = Of(legal);
  EXPECT_EQ(result.verdict, lin::Verdict::kLegal);
  EXPECT_EQ(result.text, "legal: some.txt (5 operations by 3 clients, model kv) is linearizable\n");
}

TEST(Linearize, AModelThatIsSearched) {
  const Linearization result =
      Of("{\"schema\":\"raftlab-history-1\",\"model\":\"register\"}\n"
         "{\"client\":1,\"call\":1,\"return\":2,\"op\":\"write\",\"value\":3}\n"
         "{\"client\":1,\"call\":3,\"return\":4,\"op\":\"read\",\"output\":4}\n");
  EXPECT_EQ(result.verdict, lin::Verdict::kIllegal);
  EXPECT_THAT(result.text, HasSubstr("The longest prefix that is linearizable ends at 4 ns, right "
                                     "before this returned:\n  line 3, "));
}

TEST(Linearize, UnknownIsNeverOk) {
  std::string hard = "model queue\n";
  for (int i = 0; i < 8; ++i) absl::StrAppend(&hard, i, " 0 100 enqueue ", i, "\n");
  for (int i = 0; i < 8; ++i) absl::StrAppend(&hard, 100 + i, " 200 300 dequeue ", i + 1, "\n");
  const Linearization result = Of(hard, {.max_steps = 100});
  EXPECT_EQ(result.verdict, lin::Verdict::kUnknown);
  EXPECT_EQ(result.text,
            "unknown: some.txt (16 operations by 16 clients, model queue)\n"
            "Whether it is linearizable is not known, so do not assume that it is: the "
            "budget of 100 steps ran out with 1 of 1 parts of the history undecided. A larger "
            "--max-steps may decide it.\n");
}

std::string WhyNot(const std::string& history, const std::string& format,
                   const std::string& model) {
  return std::string(Linearize("some.txt", history, format, model, {}).status().message());
}

TEST(Linearize, WhatIsWrongIsSaid) {
  EXPECT_EQ(WhyNot("model kv\n1 2 3 get x 1 1", "", ""),
            "some.txt: line 2: \"1\" is an extra argument; ./lab linearize --help shows the plain "
            "format.");
  EXPECT_EQ(WhyNot("{}", "", "kv"),
            "some.txt: line 1: \"client\" is missing; ./lab linearize --help shows the json "
            "format.");
  EXPECT_EQ(
      WhyNot("1 2 3 get x 1", "json", "kv"),
      "some.txt: line 1: is not a JSON object; ./lab linearize --help shows the json format.");
  EXPECT_EQ(
      WhyNot("1 2 3 get x 1", "", ""),
      "some.txt names no model in its first line; specify one with --model. The models are kv, "
      "versioned-kv, register, counter, queue, lock and transactions.");
  EXPECT_EQ(WhyNot("", "", "tree"),
            "there is no model tree. The models are kv, versioned-kv, register, counter, queue, "
            "lock and transactions.");
  EXPECT_EQ(
      WhyNot("", "yaml", "kv"),
      "there is no format yaml; the formats are json, plain, edn, jepsen-log and porcupine-log.");
}

TEST(Linearize, AWrongWordIsQuotedOnOneShortLine) {
  EXPECT_THAT(WhyNot("model " + std::string(999, 'k'), "", ""),
              HasSubstr("no model " + std::string(60, 'k') + "..."));
  EXPECT_THAT(WhyNot(R"(1 2 3 put x 1 "a\nb\0")", "", "kv"),
              HasSubstr("\"a b\uFFFD\" is an extra"));
}

// A verdict with its page, or one short line that says where the file is wrong.
bool GetsAVerdict(const std::string& text) {
  const lin::Limits limits = {.max_steps = 1000, .max_explain_steps = 1000, .wants_order = true};
  const auto result = Linearize("h", text, "", "", limits);
  if (result.ok()) {
    EXPECT_THAT(result->text, testing::StartsWith(std::string(lin::VerdictName(result->verdict))));
    EXPECT_THAT(result->html, HasSubstr("</html>"));
    return true;
  }
  const std::string sentence(result.status().message());
  EXPECT_TRUE(absl::IsInvalidArgument(result.status()));
  EXPECT_LT(sentence.size(), 500u);
  EXPECT_THAT(sentence.substr(0, 500),
              testing::MatchesRegex("(h: line [0-9]+: |h names no model|h is in UTF-16|"
                                    "there is no model )[^\n]*\\."));
  return false;
}

TEST(Linearize, DamagedPlainFilesGetAVerdictOrASentence) {
  selftest::CheckDamaged(
      {kIllegal,
       "model versioned-kv\n1 5 6 put x v 0 ok\n1 7 8 get x ok v 1\n2 9 - put x \"\\xff\" 1\n",
       "model register\n1 1 2 write 8\n2 3 6 cas 8 9 true\n1 5 7 read 9\nband 2 - cut\n",
       "model counter\n1 1 2 add 2 -\n2 3 4 add 5 7\n1 5 6 read 7\n",
       "model queue\n1 1 2 enqueue 2\n1 3 4 dequeue 2\n2 5 6 dequeue -\n",
       "model lock\n1 1 2 acquire 1\n2 3 4 try_acquire 2 false\n1 5 6 release 1 true\n"},
      900, GetsAVerdict);
}

TEST(Linearize, DamagedJsonFilesGetAVerdictOrASentence) {
  selftest::CheckDamaged({R"({"schema":"raftlab-history-1","model":"kv"}
{"client":1,"call":1,"return":2,"op":"append","key":"x","value":{"base64":"/w=="}}
{"client":3,"call":3,"return":4,"op":"get","key":"x","output":"\u00e4"}
{"band":"cut","begin":2,"end":3}
)",
                          R"({"schema":"raftlab-history-1","model":"transactions"}
{"client":1,"call":5,"return":6,"steps":[["check","x","1"],["get","y"]],"refused_by":0,"seen":[""]}
{"client":2,"call":7,"return":9,"steps":[["put","x","1"],["get","x"]],"refused_by":null,"seen":["1"]}
)"},
                         600, GetsAVerdict);
}

TEST(Linearize, DamagedJepsenFilesGetAVerdictOrASentence) {
  selftest::CheckDamaged({R"([{:process 0, :type :invoke, :f :cas, :value [1 [nil "\u00e4"]]} ; why
#jepsen.history.Op{:process 0, :type :ok, :f :cas, :value [1 [nil "\u00e4"]], :time 12}
{:process :nemesis, :type :info, :f :start, :value #{\a #_2 (3.5)}}
{:process 1, :type :invoke, :f :read, :value [1 nil]}
{:process 1, :type :ok, :f :read, :value [1 {:a 2}]}])",
                          R"({:process 0, :type :invoke, :f :append, :key "4", :value "x 1"}
{:process 0, :type :ok, :f :append, :key "4", :value "x 1"}
{:process 1, :type :invoke, :f :get, :key "4", :value nil}
{:process 1, :type :ok, :f :get, :key "4", :value "x 1"}
)",
                          R"(INFO  jepsen.util - 4 :invoke :cas [7 8]
INFO  jepsen.util - 4 :info :cas :timed-out
INFO  jepsen.util - 3 :invoke :read nil
INFO  jepsen.util - 3 :ok :read 8
)"},
                         600, GetsAVerdict);
}

}  // namespace
}  // namespace runner
