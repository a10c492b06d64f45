// Part of Raftlab, under the MIT License (see LICENSE).
//
// All logs of a cluster, in a few numbers. By Log Matching, the last entry of a log determines the
// whole log. And the entries of a term follow the log with which its leader was elected.

#ifndef RAFTLAB_TESTS_ORACLES_SITUATIONS_LOG_TREE_H_
#define RAFTLAB_TESTS_ORACLES_SITUATIONS_LOG_TREE_H_

#include <cstdint>
#include <map>
#include <utility>

#include "raft/members.h"
#include "tests/oracles/log_oracle.h"

namespace tests {

class LogTree {
 public:
  void Elected(int64_t term, Position log_end);
  void AddMembers(Position entry, const raft::Members& members);

  // True if the log that ends with `end` has this entry, or if no message has shown otherwise.
  bool Holds(Position end, Position entry) const;

  struct MembersEntry {
    Position entry = {};
    const raft::Members* members = nullptr;  // null if the log has no members entry
  };
  MembersEntry LatestMembers(Position end) const;

 private:
  std::map<int64_t, Position> elected_with_;                      // by term
  std::map<std::pair<int64_t, int64_t>, raft::Members> members_;  // by index and term
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_SITUATIONS_LOG_TREE_H_
