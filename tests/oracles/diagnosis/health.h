// Part of Raftlab, under the MIT License (see LICENSE).
//
// The state of a Raft cluster, as its messages show it. The reports of a service begin with it: a
// service makes no progress while its Raft makes none.

#ifndef RAFTLAB_TESTS_ORACLES_DIAGNOSIS_HEALTH_H_
#define RAFTLAB_TESTS_ORACLES_DIAGNOSIS_HEALTH_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/border.h"
#include "sim/failure.h"

namespace tests {

struct RaftHealth {
  bool has_majority = false;               // a majority of the voters runs, and is linked
  std::optional<sim::NodeId> leader = {};  // it reaches a majority, and has led a moment ago
  int64_t term = 0;                        // the leader's, or else the newest one
  int64_t committed = 0;                   // at least this index is committed
  std::vector<int64_t> applied = {};       // by server, from 0 on
  bool has_committed_in_term = false;      // an entry of the leader's own term is committed
  std::string summary = {};                // the fields above as a sentence
  // The first step that does not happen. It is set only if the messages show it.
  std::optional<sim::Diagnosis> blocked = {};
  bool needs_own_entry = false;  // the leader has uncommitted entries, and none of its own term
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_DIAGNOSIS_HEALTH_H_
