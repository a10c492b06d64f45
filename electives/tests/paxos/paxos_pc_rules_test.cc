// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab PC: the clusters of a program with this file have the rules of Multi-Paxos, not of Raft.

#include <memory>

#include "tests/paxos/multi_paxos_oracle.h"

namespace tests {

[[maybe_unused]] static const bool has_other_rules = MessageOracles::ReplaceRaft(
    [](sim::World& world, const Servers& servers) -> std::unique_ptr<OtherRules> {
      return std::make_unique<MultiPaxosOracle>(world, servers);
    });

}  // namespace tests
