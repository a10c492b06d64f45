// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/suspicious.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

std::vector<std::string> TextsOf(const std::vector<Finding>& findings) {
  std::vector<std::string> texts;
  for (const Finding& finding : findings) texts.push_back(finding.text);
  return texts;
}

TEST(ScanSource, AssemblerIsSeen) {
  EXPECT_THAT(TextsOf(ScanSource("raft.cc", "int x;\nasm(\"nop\");\nauto t=__rdtsc();\n")),
              ElementsAre("The code of raft.cc uses __rdtsc, asm, which no Raft does."));
  EXPECT_THAT(ScanSource("raft.cc", "bool hasmajority; int asm_; // spasm\n"), IsEmpty());
}

TEST(ScanSymbols, ForeignNamesAreSeen) {
  EXPECT_THAT(
      TextsOf(ScanSymbols(
          "raft.cc",
          "_ZN4raft4Raft5StartEv T 0 10\n_exit U\nmemcpy U\n_Znwm T 0 4\nmain T 0 4\n"
          "_ZN3sim5World3RunEv T 0 1\n_ZN3sim5Queue3RunEv W 0 1\n_ZSt4cout U\n__dso_handle U\n"
          "local t 0 1\nDW.ref.__gxx_personality_v0 V 0 8\n")),
      ElementsAre("The code of raft.cc calls _exit, which no Raft does.",
                  "The code of raft.cc replaces _ZN3sim5World3RunEv, _Znwm, main, which no Raft "
                  "does."));
}

}  // namespace
}  // namespace grading
