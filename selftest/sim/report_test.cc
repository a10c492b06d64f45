// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report of a failed run.

#include "report/report.h"

#include <algorithm>
#include <cstdio>
#include <future>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "labgob/labgob.h"
#include "report/diagnoser.h"
#include "report/fiber_lists.h"
#include "report/guess.h"
#include "report/story/value_words.h"
#include "selftest/sim/scenario.h"
#include "sim/check.h"
#include "sim/mutex.h"
#include "sim/sim.h"

namespace sim {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(Report, SaysWhatHappenedWhereAndHowToSeeItAgain) {
  const Scenario scenario = {
      .options = {.seed = 17, .strategy = StrategyKind::kFifo, .verbose = true},
      .program =
          [](const BootImage&) {
            Log(Topic::kRole, "follower -> candidate term=1");
            std::puts("hello from the program");
            sim::SleepFor(absl::Milliseconds(250));
            volatile int* volatile pointer = nullptr;
            *pointer = 1;
          },
  };
  const std::string report =
      FormatReport(RunScenario(scenario), "Raft2A.InitialElection", scenario.options,
                   "./lab replay Raft2A.InitialElection --seed 17");
  EXPECT_THAT(report, HasSubstr("crash: Raft2A.InitialElection, seed 17, at 0.250 s of "
                                "virtual time\n  \"main\" on n0 used a null pointer.\n"));
  EXPECT_THAT(report, HasSubstr("  rule run.no-crash (Raftlab):\n    Servers and clients"));
  EXPECT_THAT(report, HasSubstr("where it happened:\n    selftest/sim/report_test.cc:"));
  EXPECT_THAT(report, HasSubstr("n0  ROLE  follower -> candidate term=1"));
  EXPECT_THAT(report, HasSubstr("hello from the program"));
  EXPECT_THAT(report, HasSubstr("\n  replay: ./lab replay Raft2A.InitialElection --seed 17\n"));
  EXPECT_THAT(report, Not(HasSubstr("warnings")));
}

TEST(Report, ARuleHasItsLimitsInItsSentence) {
  constexpr Rule kRule{
      "a.b",    Verdict::kBudget,    "2A",
      "a book", "{2}, {1} and {0}.", {absl::Seconds(5), absl::Microseconds(33'333), 1'234'567}};
  EXPECT_EQ(kRule.Broken(), (BrokenRule{"a.b", "1,234,567, 33.333 ms and 5 s.", "a book", "2A"}));
}

// Two machines write these lines, one each millisecond. Then the run fails.
std::string ReportAfter(const std::vector<std::pair<Topic, std::string>>& lines,
                        const Failure& failure) {
  const Scenario scenario{.options = {.verbose = true},
                          .nodes = 2,
                          .program =
                              [&lines](const BootImage&) {
                                for (const auto& [topic, text] : lines) {
                                  sim::SleepFor(absl::Milliseconds(1));
                                  Log(topic, "%s", text);
                                }
                              },
                          .test =
                              [&failure](World& world) {
                                BootAll(world);
                                sim::SleepFor(absl::Seconds(2));
                                Fail(failure);
                              }};
  return FormatReport(RunScenario(scenario), "Raft2A.X", {}, "again");
}

TEST(Report, TheRuleDecidesWhetherSavesAreShown) {
  Rule rule{.id = "a.b"};
  const auto report = [&rule] {
    return ReportAfter({{Topic::kDisk, "12 bytes"}}, FailureOf(rule, "wrong"));
  };
  EXPECT_THAT(report(), Not(HasSubstr("DISK")));
  rule.subject = Rule::kAboutSaves;
  EXPECT_THAT(report(), HasSubstr("DISK"));
}

TEST(Report, TheDiagnosisChoosesTheServersOfTheEvents) {
  const std::string report =
      ReportAfter({{Topic::kRole, "leader"}},
                  {.verdict = Verdict::kSafety,
                   .diagnosis = {.seen = {"It was late."}, .step = "The timer.", .servers = {1}}});
  EXPECT_THAT(
      report,
      HasSubstr(
          "what the judge saw:\n    It was late.\n  where to look:\n    Our guess: The timer.\n"));
  EXPECT_THAT(report, HasSubstr("n1  ROLE  leader"));
  EXPECT_THAT(report, Not(HasSubstr("n0  ROLE")));
}

TEST(Report, ADiagnoserKnowsTheNodeThatHasFailed) {
  const Diagnoser diagnoser([](const Failure&, std::optional<NodeId> in_step) {
    return Diagnosis{.step = "The boot.", .servers = {in_step.value_or(-1)}};
  });
  const RunResult result = RunScenario({.program = [](const BootImage&) {
    sim::SleepFor(absl::Milliseconds(1));
    Fail(Verdict::kSafety, "wrong");
  }});
  EXPECT_EQ(result.diagnosis.step, "The boot.");
  EXPECT_THAT(result.diagnosis.servers, testing::ElementsAre(0));
}

TEST(Report, NoProgressShowsTheLongWaitsOfTheAccusedServer) {
  const Scenario scenario{
      .nodes = 2,
      .program =
          [](const BootImage&) {
            Go("timer", [] {
              std::promise<void> reply;
              reply.get_future().get();
            });
            Go("applier", [] {
              Mutex mutex;
              const MutexLock lock(&mutex);
              CondVar().Wait(&mutex);
            });
            Go("ticker", [] {
              while (true) sim::SleepFor(absl::Milliseconds(100));
            });
          },
      .test =
          [](World& world) {
            BootAll(world);
            sim::SleepFor(absl::Seconds(5));
            Fail({.verdict = Verdict::kLiveness, .diagnosis = {.servers = {1}}});
          }};
  const std::string report = FormatReport(RunScenario(scenario), "Raft2A.X", {}, "again");
  EXPECT_THAT(report, HasSubstr("n1: \"timer\" waits for a future"));
  EXPECT_THAT(report, HasSubstr("n1: \"applier\" waits for a condition variable"));
  EXPECT_THAT(report, Not(HasSubstr("ticker")));
  EXPECT_THAT(report, Not(HasSubstr("n0:")));
}

TEST(Report, AWarningAppearsOnce) {
  RunResult result;
  result.warnings = {{.text = "n0 polls at a.cc:7"},
                     {.text = "n1 polls at a.cc:7"},
                     {.text = "n1 polls at a.cc:9"}};
  result.last_lines = {"0.100s n0 WARN n0 polls at a.cc:7"};
  EXPECT_THAT(FormatReport(result, "Raft2A.X", {}, "again"),
              testing::EndsWith("time\n  warnings:\n    n0 polls at a.cc:7\n    n1 polls at "
                                "a.cc:9\n  replay: again\n"));
}

TEST(Report, AStoredMessageHasAllPartsOfTheFailure) {
  EXPECT_EQ(Explanation().After("n0 is wrong. Or n1"), "n0 is wrong. Or n1");
  EXPECT_EQ((Explanation{"Look here.", "It is so (section 5)."}.After("n0 is wrong")),
            "n0 is wrong. Look here. It is so (section 5).");
  EXPECT_EQ((Explanation{.advice = "Look here.", .listing = {"a", "b"}}.After("these differ")),
            "these differ:\na\nb\nLook here.");
}

TEST(Report, RepeatedEventsDoNotHideTheNews) {
  std::vector<std::pair<Topic, std::string>> lines(500, {Topic::kTimr, "heartbeat"});
  lines.front() = {Topic::kRole, "candidate term=2"};
  const std::string report = ReportAfter(lines, {.verdict = Verdict::kLiveness});
  EXPECT_THAT(report, HasSubstr("candidate term=2"));
  EXPECT_LT(std::ranges::count(report, '\n'), 20) << report;
}

TEST(Report, HasAtMostSixtyLinesAndKeepsTheReplay) {
  Failure failure{.verdict = Verdict::kSafety, .message = "wrong"};
  for (int i = 0; i < 1000; ++i) {
    failure.detail.push_back("detail " + std::to_string(i / 400));
    failure.diagnosis.seen.push_back("Fact " + std::to_string(i) + ".");
  }
  const std::string report = ReportAfter({}, failure);
  EXPECT_LE(std::ranges::count(report, '\n'), 60) << report;
  EXPECT_THAT(report, HasSubstr("detail 0 (and 999 like it)"));
  EXPECT_THAT(report, testing::EndsWith("  replay: again\n"));
}

TEST(Report, AGuessComesFromTheRuleOrFromATable) {
  static constexpr Rule kPlain{"lab.plain", Verdict::kSafety, "", "here", "It holds."};
  static constexpr Rule kOwn{"lab.own", Verdict::kSafety, "", "here", "It holds.", {},
                             {},        "Its own hint."};
  static constexpr RuleGuess kTable[] = {{kPlain, {{"the timer", "the handler"}, "Both reset it."}},
                                         {kOwn, {{"the timer"}}}};
  const auto guess_for = [](const Rule& rule, bool has_table) {
    const auto body = [&](World&) {
      if (has_table) AddGuesses(kTable);
      Fail(rule, "broken");
    };
    return RunInChild({}, body).diagnosis.step;
  };
  EXPECT_EQ(guess_for(kPlain, false), "");
  EXPECT_EQ(guess_for(kPlain, true), "the timer, or the handler. Both reset it.");
  EXPECT_EQ(guess_for(kOwn, true), "Its own hint.");
}

TEST(Report, ADeadlockShowsEachWaitOnce) {
  const FiberWait sender = {.self = {"a", WaitKind::kSend, "x.cc:2"}};
  const FiberWait named = {
      .self = {"b", WaitKind::kMutex, "x.cc:9"}, .holder = sender.self, .held_at = "x.cc:1"};
  FiberWait other = named;
  other.self = {"c", WaitKind::kMutex, "x.cc:90"};
  const RunResult result = RunInChild({}, [&](World&) {
    Fail({.verdict = Verdict::kDeadlock,
          .message = "deadlock: " + named.Describe(),
          .places = named.Places(),
          .waits = {sender, other, other}});
  });
  EXPECT_THAT(result.detail,
              testing::ElementsAre("n0: \"a\" waits for room in a channel, at x.cc:2, for 0.000 s",
                                   "n0: \"c\" waits for a mutex, at x.cc:90, for 0.000 s"));
}

struct LongMessage {
  int term = 2;
  std::vector<std::string> entries = std::vector<std::string>(7, "a, b}");
  std::string data = "0123456789012345678";
  int commit = 7;
};
BOOST_DESCRIBE_STRUCT(LongMessage, (), (term, entries, data, commit))

TEST(Report, TheFieldsOfALongMessageKeepTheirNumbers) {
  const std::string message = labgob::Encode(LongMessage());
  EXPECT_THAT(
      variables::FieldRows("", message, 64),
      testing::ElementsAre(R"(term=2 entries=[7 items] data="0123456789012345678" commit=7)"));
  EXPECT_THAT(variables::FieldRows("sends", message, 36),
              testing::ElementsAre("sends: term=2 entries=[7 items]",
                                   R"(data="0123456789012345678" commit=7)"));
}

[[gnu::noinline]] void Refuse(const std::vector<std::string>& words) {
  SIM_REQUIRE(!words.empty(), "no words");
}

TEST(Report, ABacktraceHasNamesAsTheyAreWritten) {
  const RunResult result = RunStudent([] { Refuse({}); });
  EXPECT_THAT(BacktraceOf(result),
              testing::AllOf(HasSubstr(" sim::Refuse()"), testing::Not(HasSubstr("std::"))));
}

}  // namespace
}  // namespace sim
