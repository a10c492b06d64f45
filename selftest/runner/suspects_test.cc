// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/coverage/suspects.h"

#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runner/system/files.h"

namespace runner {
namespace {

TEST(Suspects, AreInEachFailedRunAndInFewPassedRuns) {
  Contrast<std::string> contrast{
      .failed = {{"only", "rare", "usual", "once"}, {"only", "rare", "usual"}},
      .passed = {{"rare", "usual"}, {"usual"}, {}, {}}};
  EXPECT_THAT(contrast.FindSuspects(),
              testing::ElementsAre(testing::Pair("only", 0), testing::Pair("rare", 1)));
  contrast.passed.pop_back();
  EXPECT_THAT(contrast.FindSuspects(), testing::IsEmpty()) << "three passed runs are too few";
}

TEST(Suspects, TooManyEquallyRareOnesAreAllLeftOut) {
  std::vector<tests::ListedSituation> situations;
  for (const char* id : {"a", "b", "c", "d"}) situations.push_back({.id = id, .sentence = id});
  Contrast<std::string> contrast{.failed = {{"a", "b", "c", "d"}}, .passed = {{}, {}, {}, {}}};
  EXPECT_EQ(SuspectSituationsText(contrast, situations), "");
  contrast.passed[0] = {"a", "b", "d"};
  EXPECT_EQ(SuspectSituationsText(contrast, situations),
            "These situations correlate with the failure:\n"
            "  in 1 of 1 failed runs, and in 0 of 4 passed runs:\n"
            "    c\n");
}

TEST(Suspects, TheRarestLineComesFirstEvenIfOnlyItsBranchIsRare) {
  const auto folder = ScratchFolder::Make();
  ASSERT_TRUE(folder.ok());
  std::ofstream(folder->path() + "/toy.cc") << "rare();\r\n  if (empty) return;\r\n});\r\n";
  const CodeWay rare{"toy.cc", 1}, check{"toy.cc", 2}, branch{"toy.cc", 2, 1}, end{"toy.cc", 3};
  const Contrast<CodeWay> contrast{.failed = {{rare, check, branch, end}},
                                   .passed = {{rare, check}, {check}, {check}, {check}}};
  EXPECT_THAT(SuspectLinesText(contrast, folder->path()),
              testing::EndsWith("  in 1 of 1 failed runs, and in 0 of 4 passed runs:\n"
                                "    toy.cc:2 (one branch): if (empty) return;\n"
                                "  in 1 of 1 failed runs, and in 1 of 4 passed runs:\n"
                                "    toy.cc:1: rare();\n"));
}

TEST(Suspects, OneStepOnSeveralServersCountsOnce) {
  const runner::Run first{.test = "Toy9A.X", .seed = 1}, second{.test = "Toy9A.X", .seed = 2};
  std::vector<DiagnosedRun> failed = {{&second, "The boot of n1."}, {&first, "The boot of n2."}};
  EXPECT_EQ(StepsText(failed, "mix"), "");
  failed.insert(failed.begin(), {{&first, ""}, {&first, "The vote."}});
  EXPECT_THAT(StepsText(failed, "mix"),
              testing::EndsWith("  in 2 of 4 failed runs, such as ./lab replay Toy9A.X --seed 2\n"
                                "    The boot of n1.\n"
                                "  in 1 of 4 failed runs, such as ./lab replay Toy9A.X --seed 1\n"
                                "    The vote.\n"));
}

TEST(Suspects, ASingleStepDiffersFromNoOther) {
  const runner::Run run{.test = "Toy9A.X", .seed = 1};
  EXPECT_THAT(StepsText({{&run, ""}, {&run, "The vote."}}, "mix"),
              testing::StartsWith("Only some reports have a \"where to look\".\n  in 1 of 2 "));
}

}  // namespace
}  // namespace runner
