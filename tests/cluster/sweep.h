// Part of Raftlab, under the MIT License (see LICENSE).
//
// A sweep plays a short scenario again and again, each time with one deviation (deviations.h).
//
//   Sweep(cluster).Run({{.about = "a write", .play = [&] { ... }, .after = [&] { ... }}});
//
// In a test, the seed chooses the deviations. `./lab search` runs the same test once for each set of
// deviations, and the sweep then plays only that set (tests/harness/search.h).

#ifndef RAFTLAB_TESTS_CLUSTER_SWEEP_H_
#define RAFTLAB_TESTS_CLUSTER_SWEEP_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tests/cluster/basic_cluster.h"
#include "tests/cluster/deviations.h"

namespace tests {

// For Scenario::allows.
inline bool OnlyStops(const Deviation& one) { return one.kind == Deviation::Kind::kStop; }
inline bool NoCrashes(const Deviation& one) { return one.kind != Deviation::Kind::kCrash; }
inline bool AllKinds(const Deviation& /*one*/) { return true; }

struct Scenario {
  std::string about;  // "a new leader is elected"
  // Makes the situation, without deviations.
  std::function<void()> before = [] {};
  // The part with deviations. It must return whatever happens, so it demands no progress.
  std::function<void()> play = [] {};
  // Gives an input to a server whose fiber has stopped. Without it, the next message is that input.
  Deviator::Supply supply = {};
  // Ends all faults, and checks that the servers go on.
  std::function<void()> after = [] {};
  // If set, a test stops only the fibers of this server. It is asked after `before`.
  std::function<int()> focus = {};
  std::function<bool(const Deviation&)> allows = NoCrashes;
};

class Sweep {
 public:
  explicit Sweep(BasicCluster& cluster)
      : Sweep(cluster.world(), {&cluster.network(), cluster.NodeOf(0), cluster.size(), &cluster}) {}
  Sweep(sim::World& world, const Ground& ground) : world_(world), ground_(ground) {}

  // Plays each scenario without a deviation, and then up to `plays` times with one.
  void Run(const std::vector<Scenario>& scenarios, int plays = 16);

  // --- For a sweep that chooses its deviations itself. ---

  // Plays the scenario that a search or a replay asks for. Returns false if there is no such request.
  bool PlayRequest(const std::vector<Scenario>& scenarios);
  // False if one more play might not fit into the run.
  bool HasTime() const;
  // Returns true if the deviation has happened.
  bool PlayWith(const Scenario& scenario, const Deviation& deviation);

 private:
  struct Played {
    std::vector<Deviation> unused;
    std::vector<Deviation> possible;
  };
  // REQUIRES: `before` has run.
  Played Play(const Scenario& scenario, const std::vector<Deviation>& deviations,
              bool sees_windows);
  void Begin(const Scenario& scenario);
  // The stop, for each server that matters now.
  std::vector<Deviation> Spread(const Scenario& scenario, Deviation deviation) const;

  sim::World& world_;
  const Ground ground_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_SWEEP_H_
