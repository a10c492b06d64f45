// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decides whether the answers of lab 5's service are right. Each answer names its place among the
// changes, its zxid. So no search is needed: the operations are repeated in this order on a model, and
// the times of the calls must allow the order.

#ifndef RAFTLAB_TESTS_COORD_TREE_HISTORY_H_
#define RAFTLAB_TESTS_COORD_TREE_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "coord/operation.h"
#include "linearizability/report.h"
#include "sim/rule.h"

namespace tests {

// Operations that a client gave to its clerk at once.
struct TreeCall {
  int client = 0;
  std::vector<coord::Operation> operations;
  std::vector<coord::Answer> answers;  // one for each operation, if it has returned
  std::vector<coord::Event> events;    // what the client has heard since its last call returned
  int64_t call_ns = 0;
  std::optional<int64_t> return_ns;

  bool is_open() const { return !return_ns.has_value(); }
};

// The clients whose sessions may have ended. The value is the zxid of the change that removed their
// ephemeral nodes, if there was one.
using EndedSessions = std::map<int, std::optional<int64_t>>;

// One operation of a call.
struct TreePlace {
  size_t call = 0;
  size_t operation = 0;
};

struct TreeReport : linearizability::Report {
  const sim::Rule* rule = nullptr;  // the broken rule, if the calls are illegal
  bool has_unknown_change = false;  // an answer's zxid is too large
};

// The calls are in the order of their times. Open ones are left out, so none may have changed anything.
// In the report, an operation is the index of its call.
TreeReport CheckTree(const std::vector<TreeCall>& calls, const EndedSessions& ended);

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_TREE_HISTORY_H_
