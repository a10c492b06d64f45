// Part of Raftlab, under the MIT License (see LICENSE).
//
// The student's side as the judge sees it: machines that boot, run steps and lose power.

#ifndef RAFTLAB_SIM_WORLD_HOST_H_
#define RAFTLAB_SIM_WORLD_HOST_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "sim/border.h"
#include "sim/machine.h"
#include "sim/memory.h"

namespace sim {

// Options that all machines of a run share.
struct HostOptions {
  StrategyKind strategy = StrategyKind::kRandom;  // not kMix
  ChoiceSource source = {};
  bool logging = false;  // make log lines
  bool finds_races = false;
};

// Names a stream of choices that belongs to one life of one node.
inline std::string LifeStream(const BootImage& image, std::string_view kind) {
  return absl::StrCat("n", image.node, ".", image.life, "-",
                      absl::string_view(kind.data(), kind.size()));
}

class Host {
 public:
  virtual ~Host() = default;

  virtual void Boot(const BootImage& image) = 0;
  virtual void PowerOff(NodeId node) = 0;
  virtual StepResult Step(NodeId node, Nanos now, std::vector<Input> inputs) = 0;
  // For reports: as Machine::Waits().
  virtual std::vector<FiberWait> Waits(NodeId node) = 0;
  // Returns the nodes' printed text, unless it went to this process's own output.
  virtual std::string TakePrinted() { return ""; }
};

// While servers are isolated, this returns the time that they have computed or slept.
inline std::function<absl::Duration()> g_time_of_servers;

// Machines in this process, for students during development. A step is a function call.
class LocalHost final : public Host {
 public:
  LocalHost(const HostOptions& options, Machine::Program program)
      : options_(options), program_(std::move(program)) {
    GuardMemory();
  }

  // Makes a new machine for each life. Only the boot image carries data over from the last life.
  void Boot(const BootImage& image) override {
    std::unique_ptr<Machine>& machine = machines_[image.node];
    const auto choices = [&](std::string_view kind) {
      return Choices(options_.source, LifeStream(image, kind));
    };
    machine = std::make_unique<Machine>(
        image.node, Strategy(options_.strategy, choices("schedule")), choices("random"));
    machine->set_logging(options_.logging);
    machine->set_finds_races(options_.finds_races);
    machine->Boot(program_, image);
  }
  void PowerOff(NodeId node) override { machines_.at(node)->PowerOff(); }
  StepResult Step(NodeId node, Nanos now, std::vector<Input> inputs) override {
    return machines_.at(node)->Step(now, std::move(inputs));
  }
  std::vector<FiberWait> Waits(NodeId node) override { return machines_.at(node)->Waits(); }

 private:
  const HostOptions options_;
  const Machine::Program program_;
  std::map<NodeId, std::unique_ptr<Machine>> machines_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_HOST_H_
