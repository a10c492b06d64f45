// Part of Raftlab, under the MIT License (see LICENSE).
//
// A layer between the world and its machines that gives each machine a clock that can stand still.
// So a scenario decides whose timer fires first, and needs to know nothing about the code's timers.
//
// A machine whose clock stands still handles its inputs. No clock is ever faster than the world's, so
// rules of the form "not before this time" need no change. For the others, see sim::MachineTime.
// Until the first Stop(), the layer changes nothing in a run.

#ifndef RAFTLAB_TESTS_PLAY_CLOCKS_H_
#define RAFTLAB_TESTS_PLAY_CLOCKS_H_

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/world/host.h"
#include "sim/world/world.h"
#include "tests/play/names.h"

namespace tests::play {

class Clocks : public sim::Host {
 public:
  Clocks(sim::World& world, std::unique_ptr<sim::Host> inner)
      : world_(world), inner_(std::move(inner)) {}

  void Start(const Nodes& nodes);
  void Stop(const Nodes& nodes);
  // How far the machine's clock is behind the world's.
  sim::Nanos LagOf(NodeId node);
  // What the machine's clock showed at this time of the world, which may be long past.
  sim::Nanos TimeAt(NodeId node, sim::Nanos at) const;
  // How long the machine's clock must run until its next timer fires.
  absl::Duration UntilTimer(NodeId node);
  // How long some machine is still busy with its last step.
  absl::Duration UntilIdle() const { return absl::Nanoseconds(busy_until_ - world_.now()); }
  // Returns the machines that have run since the last call.
  Nodes TakeActive() { return std::exchange(active_, {}); }

  void Boot(const sim::BootImage& image) override;
  void PowerOff(NodeId node) override { inner_->PowerOff(node); }
  sim::StepResult Step(NodeId node, sim::Nanos now, std::vector<sim::Input> inputs) override;
  std::vector<sim::FiberWait> Waits(NodeId node) override { return inner_->Waits(node); }
  std::string TakePrinted() override { return inner_->TakePrinted(); }

 private:
  // From the world's time `at` on, the clock runs or stands.
  struct Setting {
    sim::Nanos at = 0;
    sim::Nanos shows = 0;
    bool runs = true;
  };
  struct Clock {
    sim::Nanos lag = 0;
    sim::Nanos stands_since = sim::kNever;  // world time; from then on, the lag grows
    sim::Nanos next_timer = sim::kNever;    // machine time
    std::vector<Setting> past;
  };

  // Also adds a row "clock" to the recording, with the machine and the three values (report/viewer/run.js).
  void Remember(NodeId node, sim::Nanos at, bool runs);

  sim::World& world_;
  const std::unique_ptr<sim::Host> inner_;
  std::map<NodeId, Clock> clocks_;
  sim::Nanos busy_until_ = 0;
  Nodes active_;
};

}  // namespace tests::play

#endif  // RAFTLAB_TESTS_PLAY_CLOCKS_H_
