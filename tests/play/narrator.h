// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tells the course of a scenario in the log, the report and the recording, and ends the run.
//
// It adds these rows to the recording (report/viewer/recording.h). Steps count from 1.
//
//   syntax     [kind, usage, help] for each step, goal and condition of the lab
//   plan       title, [line in the file, text, phase] for each step, and the seed as a string
//   machines   number of servers, number of clients
//   step       number: the step begins
//   waiting    number of the step that has ended (0 before the first), and [id, is a reply, is held,
//              name] for each message that waits
//   warning    step, sentence
//   ending     kind, step, line in the file, reason. A run that breaks a rule has no such row.

#ifndef RAFTLAB_TESTS_PLAY_NARRATOR_H_
#define RAFTLAB_TESTS_PLAY_NARRATOR_H_

#include <string>
#include <vector>

#include "report/run.h"
#include "report/run_observers.h"
#include "sim/world/world.h"
#include "tests/play/driver.h"
#include "tests/play/grammar.h"
#include "tests/play/script.h"

namespace tests::play {

class Narrator {
 public:
  // `file` is the scenario's name in reports.
  Narrator(sim::World& world, const Script& script, std::string file);
  Narrator(const Narrator&) = delete;
  Narrator& operator=(const Narrator&) = delete;

  void TellSyntax(const Vocabulary& vocabulary);
  void TellPlan();
  void TellMachines(const Roster& roster);
  void BeginNextStep();
  // About the current step.
  void Warn(const std::string& sentence);
  void TellWaiting(const Driver& driver);

  // These end the run at once, without the last checks of a cluster. Those are about budgets and
  // progress, which are in the scenario's hands.
  [[noreturn]] void EndAsPassed();
  [[noreturn]] void EndAsImpossible(const std::string& reason);
  [[noreturn]] void EndAsUnexpected(const std::string& fact);
  [[noreturn]] void EndAsMisfit(const absl::Status& why);
  [[noreturn]] void EndAsUnreadable(int line, const absl::Status& why);

 private:
  template <class... Values>
  void AddRow(const char* kind, const Values&... values) {
    if (viewer::Recording* recording = sim::WholeRecording()) recording->Add(kind, values...);
  }
  void Log(const std::string& text);
  int step() const { return static_cast<int>(beginnings_.size()); }
  // The line of the current step, or else that of the takeover.
  int Line() const;
  // "step 13 (figure8.play:20: crash n0)"
  std::string Place() const;
  // 0 before the first step. The time may be rounded.
  int StepAt(sim::Nanos time) const;
  std::string WithStepsForTimes(const std::string& sentence) const;
  void Complete(sim::RunResult* result) const;

  sim::World& world_;
  const Script& script_;
  const std::string file_;
  std::vector<sim::Nanos> beginnings_;  // of the steps so far
};

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_NARRATOR_H_
