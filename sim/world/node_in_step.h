// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SIM_WORLD_NODE_IN_STEP_H_
#define RAFTLAB_SIM_WORLD_NODE_IN_STEP_H_

#include <optional>

#include "sim/border.h"

namespace sim {

// While this object lives, the node makes a step, or the judge looks at the step's outputs.
class NodeInStep {
 public:
  explicit NodeInStep(NodeId node) { node_ = node; }
  NodeInStep(const NodeInStep&) = delete;
  NodeInStep& operator=(const NodeInStep&) = delete;
  ~NodeInStep() { node_.reset(); }

  static std::optional<NodeId> node() { return node_; }

 private:
  static inline std::optional<NodeId> node_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_NODE_IN_STEP_H_
