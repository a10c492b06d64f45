// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/player.h"

#include <cstdlib>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/machine.h"
#include "sim/scheduler.h"
#include "sim/world/excuses.h"
#include "sim/world/scripted_run.h"
#include "tests/cluster/live.h"
#include "tests/harness/host_layer.h"
#include "tests/harness/late_tests.h"
#include "tests/harness/runner.h"
#include "tests/play/accidents.h"
#include "tests/play/common_steps.h"
#include "tests/play/graded_scenario.h"
#include "tests/play/narrator.h"

namespace tests::play {
namespace {

// Clocks run one after the other, so a scenario needs more of the world's time than a test.
constexpr int64_t kMostSeconds = 600;

class Player {
 public:
  Player(sim::World& world, const Lab& lab, const Script& script, const std::string& file)
      : world_(world), lab_(lab), script_(script), narrator_(world, script, file) {}

  void Run() {
    RemakeWorld();
    host_layer = [this](std::unique_ptr<sim::Host> inner) {
      auto clocks = std::make_unique<Clocks>(world_, std::move(inner));
      clocks_ = clocks.get();
      judge_ = sim::Machine::Current();
      return clocks;
    };
    if (script_.takeover.has_value()) return RunTestAndTakeOver(*script_.takeover);
    sim::SetStageOfTest(script_.stage);
    world_.Run([this] {
      lab_.boot(world_, script_);
      Play();
    });
  }

 private:
  // A world's options are constant, and the harness has chosen them without knowing the header. Nothing
  // has run yet, so the only state is where the lines and the rows of the picture go.
  void RemakeWorld() {
    sim::World::Options options = world_.options();
    options.limit = absl::ToInt64Nanoseconds(kLongerThanAnyRun);
    if (script_.options.contains("symptoms")) options.variation.only_symptoms = true;
    if (script_.fixed_seed.has_value()) {
      options.seed = script_.fixed_seed->seed;
      options.strategy = script_.fixed_seed->strategy;
    }
    if (script_.takeover.has_value()) options.variation.deviations = script_.takeover->deviations;
    sim::Trace trace = std::move(world_.trace());
    viewer::Recording* const recording = world_.recording();
    std::destroy_at(&world_);
    std::construct_at(&world_, options);
    world_.trace() = std::move(trace);
    world_.SetRecording(recording);
  }

  const LabTest& TestOf(const Takeover& takeover) {
    Words names;
    for (const LabTest& test : AllTests()) {
      if (test.body == nullptr) continue;  // a scenario, or a plain TEST
      if (absl::EqualsIgnoreCase(test.about.name, takeover.test)) return test;
      names.push_back(test.about.name);
    }
    narrator_.EndAsUnreadable(takeover.line, UnknownWord("test", takeover.test, names));
  }

  void RunTestAndTakeOver(const Takeover& takeover) {
    if (!takeover.stop_at.empty()) OverlookAsTestDid(takeover);
    // An action leaves the run as it was. A sleeping fiber would shift the judge's clock by its turn.
    world_.At(absl::ToInt64Nanoseconds(takeover.at) + 1, [this] {
      if (judge_ == nullptr) RefuseTakeover("the test has no cluster at that time");
      judge_->Go("scenario", [this] {
        while (judge_->has_ready()) judge_->Yield();
        if (g_live<BasicCluster> == nullptr) RefuseTakeover("the test has no cluster at that time");
        sim::FreezeOtherFibers();
        Play();
      });
    });
    BodyOf(TestOf(takeover))(world_);
    RefuseTakeover("with this code, the test ends before that time");
  }

  // The test's run went on after these rules of conduct. They must not end the scenario either, whatever
  // options its own command has.
  void OverlookAsTestDid(const Takeover& takeover) {
    sim::g_scripted_run.overlooks = [this,
                                     &takeover](const sim::Rule& rule) -> std::optional<bool> {
      if (rule.id == takeover.stop_at) return false;
      const bool is_of_test = absl::Nanoseconds(world_.now()) <= takeover.at;
      if (is_of_test && rule.is_conduct && overlooked_.emplace(rule.id).second) {
        world_.Remark(
            absl::StrCat("the test's run breaks ", std::string(rule.id),
                         " before the takeover, so this scenario does not check that rule"));
      }
      return overlooked_.contains(std::string(rule.id)) ? std::optional(true) : std::nullopt;
    };
  }

  [[noreturn]] void RefuseTakeover(const std::string& why) {
    narrator_.TellPlan();
    narrator_.EndAsMisfit(Misfit(why));
  }

  [[noreturn]] void Play() {
    sim::g_scripted_run.clock_lag = [this](NodeId node) { return clocks_->LagOf(node); };
    sim::g_scripted_run.past_machine_time = std::bind_front(&Clocks::TimeAt, clocks_);
    Driver driver(*g_live<BasicCluster>, *clocks_);
    const std::unique_ptr<Adapter> adapter = lab_.adapt(driver);
    if (script_.takeover.has_value()) {
      adapter->StopTest();
      driver.StopTest();
    }
    Vocabulary vocabulary = CommonSteps(driver);
    adapter->AddWords(&vocabulary);
    narrator_.TellSyntax(vocabulary);
    const std::vector<Instruction> instructions = ParseSteps(vocabulary, driver.roster());
    narrator_.TellPlan();
    narrator_.TellMachines(driver.roster());

    const auto end_step = [&] {
      driver.Quiesce();
      adapter->AfterStep();
      clocks_
          ->TakeActive();  // or each of the adapter's queries would move a polling server's clock
      world_.stats()["rpcs"] = driver.network().rpcs();
      world_.stats()["bytes"] = driver.network().bytes();
      narrator_.TellWaiting(driver);
    };
    end_step();
    for (size_t i = 0; i < instructions.size(); ++i) {
      narrator_.BeginNextStep();
      CheckLength();
      for (const std::string& warning :
           WarningsAbout(script_.steps[i], instructions[i], driver.roster(), given_))
        narrator_.Warn(warning);
      Execute(instructions[i]);
      end_step();
    }
    narrator_.EndAsPassed();
  }

  // Reports the first mistake of the file, before any step is played.
  std::vector<Instruction> ParseSteps(const Vocabulary& vocabulary, const Roster& roster) {
    std::vector<Instruction> instructions;
    for (const Step& step : script_.steps) {
      absl::StatusOr<Instruction> instruction = ParseStep(step.words, vocabulary, roster);
      if (!instruction.ok())
        narrator_.EndAsUnreadable(step.line, WithHintOnComments(instruction.status(), step));
      instructions.push_back(*std::move(instruction));
    }
    if (!script_.mistake.ok()) narrator_.EndAsUnreadable(script_.line_of_mistake, script_.mistake);
    return instructions;
  }

  void CheckLength() {
    if (absl::Nanoseconds(world_.now()) <= absl::Seconds(kMostSeconds)) return;
    narrator_.EndAsMisfit(
        Misfit(absl::StrCat("a scenario has at most ", kMostSeconds, " s of virtual time")));
  }

  void Execute(const Instruction& step) {
    using Kind = Instruction::Kind;
    if (step.verb != nullptr) {
      const absl::Status status = step.verb->play(step.arguments);
      if (status.ok())
        return given_.insert(step.arguments.values.begin(), step.arguments.values.end());
      if (step.kind == Kind::kDo) narrator_.EndAsMisfit(status);
      sim::Log(sim::Topic::kTest, "the step is passed over: %s", status.message());
      return;
    }
    const Finding finding = step.condition->check(step.arguments);
    const bool holds = finding.holds != step.is_negated;
    if (step.kind == Kind::kExpect && !holds) narrator_.EndAsUnexpected(finding.fact);
    if (step.kind == Kind::kStopIf && holds) narrator_.EndAsImpossible(step.reason);
  }

  sim::World& world_;
  const Lab& lab_;
  const Script& script_;
  Narrator narrator_;
  std::set<std::string> given_;       // the values of the steps that have fitted
  std::set<std::string> overlooked_;  // the ids of rules
  // Both are null until the cluster makes its machines.
  Clocks* clocks_ = nullptr;
  sim::Machine* judge_ = nullptr;
};

// A program has the player of only one lab.
Lab& LabOfProgram() {
  static auto* lab = new Lab;
  return *lab;
}

}  // namespace

bool RegisterGradedScenario(const GradedScenario& scenario, const Worth& worth) {
  // The lab's initialiser may come after this one, so only the run reads the text.
  const auto play = [scenario](sim::World& world) {
    Script script = ParseScript(scenario.text, LabOfProgram().dialect);
    script.stage = scenario.suite.substr(scenario.suite.size() - 2);
    script.is_graded = true;
    Player(world, LabOfProgram(), script, scenario.file).Run();
  };
  // The body stays, and a graded test of the same name replaces the own test.
  RegisterLateTest(absl::StrCat(scenario.suite, ".", scenario.name), "", play);
  AllTests().pop_back();
  return Register(scenario.suite, scenario.name, worth, scenario.source, 1, nullptr);
}

bool RegisterScenarios(const Lab& lab) {
  LabOfProgram() = lab;
  const char* const lines = std::getenv(("RAFTLAB_SCENARIOS_" + lab.folder).c_str());
  if (lines == nullptr) return true;
  for (const absl::string_view line : absl::StrSplit(lines, '\n', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> test = absl::StrSplit(line, absl::MaxSplits('=', 1));
    const auto& [name, path] = test;
    const std::string file = path.substr(path.rfind('/') + 1);
    // Read once, so that the repeat of a failed run is the same even if an editor saves the file.
    const Script script = ReadScript(path, lab.dialect);
    RegisterLateTest(
        name, script.title.empty() ? "A scenario" : script.title,
        [lab, script, file](sim::World& world) { Player(world, lab, script, file).Run(); });
  }
  return true;
}

}  // namespace tests::play
