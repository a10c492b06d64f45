// Part of Raftlab, under the MIT License (see LICENSE).
//
// Plays scenarios: text files with one step in each line (docs/scenarios.md). Each is an own test, so
// it runs, replays and reports like any other test, under all rules of its lab.
//
//   script.h        reads the file              clocks.h     stops the clocks of the machines
//   grammar.h       reads a step                driver.h     moves messages and time
//   common_steps.h  the steps of all labs       narrator.h   log, report and recording
//   accidents.h     warns of steps that pass too easily
//
// This folder knows no lab. A lab adds its cluster, goals and conditions in tests/LAB/play/.

#ifndef RAFTLAB_TESTS_PLAY_PLAYER_H_
#define RAFTLAB_TESTS_PLAY_PLAYER_H_

#include <memory>
#include <string>

#include "sim/world/world.h"
#include "tests/cluster/basic_cluster.h"
#include "tests/play/driver.h"
#include "tests/play/grammar.h"
#include "tests/play/script.h"

namespace tests::play {

// A lab's part of one run.
class Adapter {
 public:
  virtual ~Adapter() = default;

  virtual void AddWords(Vocabulary* vocabulary) = 0;
  // At a takeover: ends the faults and the clients of the test that the Driver does not know.
  virtual void StopTest() {}
  // Makes the checks that no oracle makes by itself.
  virtual void AfterStep() {}
};

struct Lab {
  std::string folder;
  Dialect dialect;
  // Makes a cluster that lives until the end of the process. A takeover uses the test's own.
  void (*boot)(sim::World& world, const Script& script);
  // Adapts the live cluster (tests/cluster/live.h), whoever has made it.
  std::unique_ptr<Adapter> (*adapt)(Driver& driver);
};

// Adds a test for each line "NAME=PATH" in the environment variable RAFTLAB_SCENARIOS_folder, which
// tools/launcher/scenarios.py sets. Returns true, for an initialiser.
bool RegisterScenarios(const Lab& lab);

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_PLAYER_H_
