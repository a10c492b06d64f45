// Part of Raftlab, under the MIT License (see LICENSE).
//
// A broken rule counts, whatever happens in the search for its diagnosis.

#include "report/known_failure.h"

#include <cstdlib>
#include <functional>
#include <optional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "report/diagnoser.h"
#include "selftest/sim/scenario.h"

namespace sim {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;

constexpr Rule kRule{"a.b", Verdict::kSafety, "2A", "a book", "Be right."};

[[noreturn]] void Hang() {
  for (volatile bool is_endless = true; is_endless;) {
  }
  std::abort();
}

RunResult RunJudge(const std::function<void()>& test) {
  return RunScenario({.test = [&test](World&) { test(); }});
}

void ExpectTheFirstFailure(const RunResult& result, const std::string& stop) {
  EXPECT_EQ(result.verdict, Verdict::kSafety);
  EXPECT_EQ(result.rule.id, "a.b");
  EXPECT_EQ(result.message, "wrong");
  EXPECT_THAT(result.diagnosis.seen, Contains(HasSubstr(stop)));
}

TEST(KnownFailure, OutlastsASearchThatHangs) {
  const RunResult result = RunJudge([] {
    const KnownFailure known(FailureOf(kRule, "wrong"));
    Hang();
  });
  ExpectTheFirstFailure(result, "endless loop");
}

TEST(KnownFailure, OutlastsASearchThatCrashes) {
  const RunResult result = RunJudge([] {
    const KnownFailure known(FailureOf(kRule, "wrong"));
    std::abort();
  });
  ExpectTheFirstFailure(result, "abort()");
}

TEST(KnownFailure, GivesWayToAFailureWithItsDiagnosis) {
  const RunResult result = RunJudge([] {
    Failure failure = FailureOf(kRule, "wrong");
    const KnownFailure known(failure);
    failure.diagnosis.step = "The timer.";
    Fail(failure);
  });
  EXPECT_EQ(result.diagnosis.step, "The timer.");
  EXPECT_THAT(result.diagnosis.seen, testing::IsEmpty());
}

TEST(KnownFailure, HidesNoLaterFault) {
  const RunResult result = RunJudge([] {
    { const KnownFailure known(FailureOf(kRule, "wrong")); }
    std::abort();
  });
  EXPECT_EQ(result.verdict, Verdict::kFrameworkFault);
}

TEST(KnownFailure, ADiagnoserThatHangsChangesNoVerdict) {
  const Diagnoser diagnoser([](const Failure&, std::optional<NodeId>) -> Diagnosis { Hang(); });
  ExpectTheFirstFailure(RunJudge([] { Fail(kRule, "wrong"); }), "endless loop");
}

// On a server's fiber, the crash looks like the student's.
TEST(KnownFailure, ADiagnoserThatCrashesBlamesNoServer) {
  const Diagnoser diagnoser(
      [](const Failure&, std::optional<NodeId>) -> Diagnosis { std::abort(); });
  ExpectTheFirstFailure(RunStudent([] { Fail(kRule, "wrong"); }), "abort()");
}

}  // namespace
}  // namespace sim
