// Part of Raftlab, under the MIT License (see LICENSE).
//
// Scenarios for lab 2.

#include "tests/raft/play/raft_adapter.h"

namespace tests::play {

[[maybe_unused]] static const bool has_scenarios =
    RegisterScenarios({.folder = "raft",
                       .dialect = {.lab = "2",
                                   .stages = {"2A", "2B", "2C", "2D", "2E", "2F", "2G", "2H"},
                                   .options = {"snapshots", "steady", "symptoms"}},
                       .boot = BootLog,
                       .adapt = AdaptLog});

}  // namespace tests::play
