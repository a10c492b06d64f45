// Part of Raftlab, under the MIT License (see LICENSE).

#include <cstdlib>
#include <dlfcn.h>
#include <fstream>
#include <set>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "report/report.h"
#include "report/run.h"
#include "selftest/standard/programs.h"
#include "sim/isolation/host_process.h"
#include "sim/isolation/remote_host.h"
#include "sim/world/call_sites.h"

namespace standard {
namespace {

constexpr uint64_t kSeeds = 6;

template <class Function>
Function* Loaded(const char* name) {
  return reinterpret_cast<Function*>(dlsym(dlopen(PROGRAMS, RTLD_NOW), name));
}

const Programs& All() { return *Loaded<Programs*()>("standard_programs")(); }

// The judge echoes its calls. All other calls go to the caller's own machine.
void HandBack(sim::World& world, sim::NodeId node, const sim::Output& output) {
  const bool is_request = output.kind == sim::Output::Kind::kSend && output.to != sim::kJudge;
  world.Deliver(node, {is_request ? sim::Input::Kind::kRequest : sim::Input::Kind::kReply,
                       output.id, output.method, output.bytes});
}

// Two machines run the program. One of them crashes in the middle, and begins again.
sim::RunResult RunProgram(const std::string& name, bool is_isolated,
                          const sim::RunOptions& options) {
  return sim::RunInChild(options, [&](sim::World& world) {
    if (is_isolated) {
      world.AddNodes(std::make_unique<sim::RemoteHost>(world.host_options()), 2);
    } else {
      world.AddNodes(
          std::make_unique<sim::LocalHost>(world.host_options(),
                                           Loaded<void(const sim::BootImage&)>("raftlab_program")),
          2);
    }
    world.SetOutputHandler([&](sim::NodeId node, const sim::Output& output) {
      if (output.kind != sim::Output::Kind::kEvent) return HandBack(world, node, output);
      world.stats()["end of n" + std::to_string(node)] = output.at;
    });
    world.Run([&] {
      for (const sim::NodeId node : {0, 1}) world.Boot(node, 2, name);
      sim::SleepFor(absl::Milliseconds(3));
      world.Crash(0);
      world.Boot(0, 2, name);
      sim::SleepFor(absl::Seconds(3));
    });
  });
}

std::string ReportOf(const sim::RunResult& result) {
  return absl::StrJoin(absl::StrSplit(sim::FormatReport(result, "", {}, ""), absl::ByAnyChar(" \n"),
                                      absl::SkipEmpty()),
                       " ");
}

// The beginning of each message about a program.
std::string TitleOf(const std::string& name, const Program& program) {
  if (program.assumption.empty()) return name;
  return absl::StrCat("Raftlab assumes that ", program.assumption,
                      ", and this no longer holds. sim/threads/README.md explains ", name);
}

class Standard : public testing::Test {
 protected:
  void SetUp() override {
    setenv("TZ", "UTC", 1);  // as in tests/harness/local_host.cc
    ASSERT_TRUE(sim::StartNodeHost({NODE_HOST, PROGRAMS}).ok());
  }
  void TearDown() override { sim::StopNodeHost(); }
};

TEST_F(Standard, RightProgramsPassInTheSameWayInBothModes) {
  for (const auto& [name, program] : All()) {
    for (uint64_t seed = 1; seed <= kSeeds && program.report.empty(); ++seed) {
      std::set<std::map<std::string, int64_t>> ends;
      for (int way = 0; way < 4; ++way) {
        const bool looks = way % 2 == 1;
        const sim::RunResult result = RunProgram(name, way >= 2,
                                                 {.seed = seed,
                                                  .strategy = sim::StrategyKind::kMix,
                                                  .verbose = looks,
                                                  .finds_races = looks});
        const bool is_clean = result.verdict == sim::Verdict::kPass && result.races.empty() &&
                              result.warnings.empty();
        EXPECT_TRUE(is_clean && result.stats.size() == 2)
            << TitleOf(name, program) << ", seed " << seed << ", way " << way << ": "
            << ReportOf(result);
        ends.insert(result.stats);
      }
      // Machines in one process share a static variable.
      EXPECT_EQ(ends.size(), name == "FirstUses" ? 2U : 1U)
          << TitleOf(name, program) << ", seed " << seed;
    }
  }
}

TEST_F(Standard, WrongProgramsAreNamedInBothModes) {
  for (const auto& [name, program] : All()) {
    if (program.report.empty()) continue;
    for (const bool is_isolated : {false, true}) {
      const std::string report =
          ReportOf(RunProgram(name, is_isolated, {.verbose = true, .finds_races = true}));
      EXPECT_THAT(report, testing::ContainsRegex(program.report))
          << TitleOf(name, program) << (is_isolated ? ", isolated" : "");
      EXPECT_THAT(report, testing::Not(testing::ContainsRegex("code:|_M_run"))) << name;
    }
  }
}

TEST_F(Standard, AMisuseInAPassingRunIsAWarning) {
  const sim::RunResult result = RunProgram("LocalOfAnEndedFiber", true, {.finds_races = true});
  EXPECT_EQ(result.verdict, sim::Verdict::kPass);
  EXPECT_THAT(TextsOfWarnings(result.warnings),
              testing::ElementsAre(testing::StartsWith("C++ error: ")));
}

TEST(Assumptions, ThePageExplainsEach) {
  std::stringstream page;
  page << std::ifstream(ASSUMPTIONS_PAGE).rdbuf();
  for (const auto& [name, program] : All()) {
    const bool is_listed = page.str().find("| `" + name + "` |") != std::string::npos;
    EXPECT_EQ(is_listed, !program.assumption.empty()) << name;
  }
}

TEST(Marks, OtherTextStays) {
  for (const std::string text : {"code:", "exit code: 1", "code:xyz:1", "code:12"})
    EXPECT_EQ(sim::WithResolvedCallSites(text), text);
}

}  // namespace
}  // namespace standard
