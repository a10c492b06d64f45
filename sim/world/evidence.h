// Part of Raftlab, under the MIT License (see LICENSE).
//
// All that a run collects for its report. Nothing here changes the run or its hash.

#ifndef RAFTLAB_SIM_WORLD_EVIDENCE_H_
#define RAFTLAB_SIM_WORLD_EVIDENCE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/border.h"
#include "sim/warning.h"
#include "sim/world/trace.h"
#include "sim/world/traced_outputs.h"

namespace sim {

class Evidence {
 public:
  // The functions of World with the same names explain these fields.
  TracedOutputs traced_outputs;
  std::vector<Race> races;
  std::vector<int64_t> lines_of_races;
  Output misuse;
  std::vector<std::string> notes;

  std::vector<Warning> warnings;
  std::vector<Warning> remarks;  // facts that break no rule, but that a grader should see
  // True for the lines of the log that say nothing about this failure, such as Raft's below a service.
  std::function<bool(const Failure&, Topic, std::string_view method)> is_background;

  // Each of these also writes a line of the trace. A repeated sentence or race is kept once.
  void AddWarning(Trace& trace, Nanos at, NodeId node, const std::string& sentence);
  void AddWarning(Trace& trace, Nanos at, NodeId node, const Warning& warning);
  void AddRemark(Trace& trace, Nanos at, const std::string& sentence);
  void AddRemark(Trace& trace, Nanos at, const Warning& remark);
  void AddRace(Trace& trace, NodeId node, Output& output);
  void AddMisuse(Trace& trace, NodeId node, Output& output);

  // The tables of servers, by their owners.
  void AddStates(const void* owner, std::function<std::vector<std::string>()> states);
  void RemoveStates(const void* owner);
  std::vector<std::string> DescribeStates() const;

  // A report calls a machine "n3", unless it has a name, such as "client 0".
  void SetName(NodeId node, std::string name) { names_[node] = std::move(name); }
  bool HasName(NodeId node) const { return names_.contains(node); }
  std::string NameOf(NodeId node) const;

  // Notes that a machine has restarted, or has saved a snapshot. `what` must be a literal.
  void AddTurn(Nanos at, NodeId node, const char* what) { turns_.push_back({at, node, what}); }
  // A sentence for the last turn of each kind between these outputs, on their machines.
  std::vector<std::string> DescribeTurnsBetween(const std::vector<TracedOutput>& shown) const;

 private:
  struct Turn {
    Nanos at;
    NodeId node;
    const char* what;
  };

  std::vector<std::pair<const void*, std::function<std::vector<std::string>()>>> states_;
  std::map<NodeId, std::string> names_;
  std::vector<Turn> turns_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_EVIDENCE_H_
