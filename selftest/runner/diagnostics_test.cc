// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/diagnostics.h"

#include <gtest/gtest.h>

#include "runner/solution/tool_runs.h"
#include "selftest/damage.h"

namespace runner {
namespace {

TEST(Diagnostics, TheOutputEndsWithTheFirstErrorAndItsCode) {
  const std::string first =
      "a.cc: In function 'f':\na.cc:3:9: error: no match\n    3 | a ? b : c\n";
  EXPECT_EQ(UpToFirstError(first + "b.h:1:1: note: candidate\na.cc:4:1: error: more\n"), first);
}

TEST(Diagnostics, DamagedOutputKeepsItsFirstError) {
  const std::string output =
      "a.cc:2:7: warning: unused [-Wunused]\na.cc:3:9: error: no match\n    3 | a ? b : c\n"
      "./b.h:1:1: note: candidate\n";
  selftest::CheckDamaged({output}, 2000, [](const std::string& text) {
    EXPECT_EQ(FirstError(UpToFirstError(text)), FirstError(text));
    EXPECT_EQ(selftest::LinesIn(ForStudent(text, "unit.cc", "top")), selftest::LinesIn(text));
    const auto own_path = [](const std::string& path) { return path == "a.cc" ? path : ""; };
    for (const std::string& warning : WarningLines(text, own_path)) {
      EXPECT_TRUE(warning.starts_with("a.cc:")) << warning;
    }
    return FirstError(text).has_value();
  });
}

TEST(MachineTrouble, EachComplaintHasOneCause) {
  using enum MachineTrouble;
  const std::pair<MachineTrouble, const char*> outputs[] = {
      {kKilled, "collect2: fatal error: ld terminated with signal 9 [Killed]"},
      {kMemory, "\ncc1plus: out of memory allocating 65536 bytes"},
      {kDisk, "a.cc:9:1: fatal error: error writing to a.s: Disk quota exceeded"},
      {kSystem, "g++: fatal error: cannot execute 'as': vfork: Resource temporarily unavailable"}};
  for (const auto& [cause, output] : outputs) {
    for (const MachineTrouble trouble : {kKilled, kMemory, kDisk, kSystem})
      EXPECT_EQ(ReportsTrouble(output, {trouble}), trouble == cause) << output;
  }
}

TEST(MachineTrouble, QuotedCodeIsNoComplaint) {
  EXPECT_FALSE(ReportsTrouble("a.cc:3:9: error: expected ';'\n    3 | puts(\"out of memory\")\n",
                              {MachineTrouble::kMemory}));
}

TEST(MachineTrouble, ASignalDiffersFromAnExitCode) {
  EXPECT_TRUE(RunTool({"sh", "-c", "kill -KILL $$"})->was_killed);
  EXPECT_FALSE(RunTool({"sh", "-c", "exit 1"})->was_killed);
}

}  // namespace
}  // namespace runner
