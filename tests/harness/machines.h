// Part of Raftlab, under the MIT License (see LICENSE).
//
// The machines of a run and the network between them. The output of a machine goes to the cluster
// that owns the machine. A machine without an owner runs a client.

#ifndef RAFTLAB_TESTS_HARNESS_MACHINES_H_
#define RAFTLAB_TESTS_HARNESS_MACHINES_H_

#include <functional>
#include <vector>

#include "labrpc/network.h"
#include "sim/world/world.h"

namespace tests {

class Machines {
 public:
  // All machines start switched off, and all links are up.
  Machines(sim::World& world, int count);
  Machines(const Machines&) = delete;
  Machines& operator=(const Machines&) = delete;
  // Adds the calls and bytes to the run's figures.
  ~Machines();

  sim::World& world() { return world_; }
  labrpc::Network& network() { return network_; }

  // A cluster that owns `count` machines, from `first` on, and handles their output.
  struct Owner {
    int first = 0;
    int count = 0;
    // Called for every output. If the output is a message, the network has already taken it.
    std::function<void(sim::NodeId, sim::Output&)> output = [](sim::NodeId, sim::Output&) {};
    // Called after the output of a message to any owned machine.
    std::function<void(sim::NodeId)> sent = [](sim::NodeId) {};
    // Called when a message between two of these machines leaves or arrives.
    labrpc::Network::Observer message = [](const labrpc::Call&) {};
  };
  void Add(Owner owner) { owners_.push_back(std::move(owner)); }
  // Sets an additional observer that sees every message.
  void SetWatch(labrpc::Network::Observer watch) { watch_ = std::move(watch); }

 private:
  void HandleOutput(sim::NodeId node, sim::Output& output);
  // Returns null if the machine has no owner.
  const Owner* OwnerOf(sim::NodeId node) const;

  sim::World& world_;
  labrpc::Network network_;
  std::vector<Owner> owners_;
  labrpc::Network::Observer watch_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_MACHINES_H_
