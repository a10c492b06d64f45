// Part of Raftlab, under the MIT License (see LICENSE).

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runner/coverage/lines.h"
#include "runner/coverage/situations.h"
#include "runner/system/files.h"

namespace runner {
namespace {

TEST(Coverage, NamesTheUnreachedSituationsOfTheTestedStages) {
  const std::vector<tests::ListedSituation> situations = {
      {.id = "toy.met", .stage = "9A", .sentence = "It happens."},
      {.id = "toy.missed", .stage = "9A", .sentence = "It is rare.", .tests = {"Toy9A.Rare"}},
      {.id = "toy.later", .stage = "9B", .sentence = "It comes later."}};
  EXPECT_EQ(SituationsText(situations, {"9A", "9C"}, {"toy.met"}),
            "Situations of 9A: the runs reached 1 of 2. These were not observed:\n"
            "  toy.missed\n"
            "    It is rare. Toy9A.Rare aims at this.\n");
}

TEST(Coverage, ShowsTheBeginningOfEachBlockThatNeverRan) {
  const auto folder = ScratchFolder::Make();
  ASSERT_TRUE(folder.ok());
  const std::string path = std::filesystem::weakly_canonical(folder->path() + "/toy.cc");
  std::ofstream(path) << "ran();\r\n  alone();\r\n});\r\nran();\r\na();\r\nb();\r\n// "
                         "c\r\nd();\r\ne();\r\nf();\r\n";
  LinesOfFile lines = {{1, true}, {4, true}};
  for (const int number : {2, 3, 5, 6, 8, 9, 10}) lines[number] = false;
  EXPECT_EQ(
      LinesText({{path, lines}, {"/usr/include/vector", {{1, false}}}},
                {.root = folder->path(), .paths = {"toy.cc", "toy.h"}, .texts = folder->path()}),
      "Lines of your code: the runs executed 2 of 8. These never ran:\n"
      "  toy.cc:2: alone();\n"
      "  toy.cc:5: a();\n"
      "  toy.cc:6: b();\n"
      "  toy.cc:8: d();\n"
      "    ... and all lines up to 10\n");
}

}  // namespace
}  // namespace runner
