// Part of Raftlab, under the MIT License (see LICENSE).
//
// A machine with the student's code. It takes the same steps as in a simulated world, but at real
// times, and in another process. The student's server has a process of its own. Most clerks share one, so
// that the steps of many clerks cost one switch between processes.

#ifndef RAFTLAB_SERVE_NODE_NODE_H_
#define RAFTLAB_SERVE_NODE_NODE_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/border.h"

namespace serve {

// Nanoseconds of real time since this program began.
sim::Nanos RealNow();

class NodeProcess;

// Its end is a power cut for the machine.
class Node {
 public:
  Node(std::shared_ptr<NodeProcess> process, sim::BootImage image);
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  ~Node();

  // A step has two halves. Begin the steps of all nodes before you finish the first one.
  void BeginStep(sim::Nanos now, std::vector<sim::Input> inputs);
  bool is_in_step() const { return is_in_step_; }
  // Lets the process begin now. When this pipe is readable, FinishStep() does not wait.
  void SendOrders();
  int reports() const;
  // Waits for the outputs, which have passed an Outlet (outlet.h). An error is the sentence with
  // which the student's code has failed. All nodes of its process are dead then.
  absl::StatusOr<sim::StepResult> FinishStep();

 private:
  const std::shared_ptr<NodeProcess> process_;
  const size_t machine_;
  bool is_in_step_ = false;
};

// A failure ends all nodes of a process.
enum class Process { kOwn, kShared };

// Finds a process for each node.
class Nodes {
 public:
  // `library` is the shared object with the student's program.
  explicit Nodes(std::string library) : library_(std::move(library)) {}

  // The program starts with the node's first step.
  std::unique_ptr<Node> Boot(sim::BootImage image, Process process);

 private:
  const std::string library_;
  std::shared_ptr<NodeProcess> shared_;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_NODE_NODE_H_
