// Part of Raftlab, under the MIT License (see LICENSE).
//
// The judge's end of a student's side in other processes. The node host (node_host.cc) starts
// a new process for every life of every node. Each process is locked down before any of the
// student's code runs. So servers meet only through messages, and a crash leaves only the disk.
// The judge only reads the frames of a process.

#ifndef RAFTLAB_SIM_ISOLATION_REMOTE_HOST_H_
#define RAFTLAB_SIM_ISOLATION_REMOTE_HOST_H_

#include <cstdint>
#include <map>
#include <optional>
#include <poll.h>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/isolation/fair_clock.h"
#include "sim/isolation/frames.h"
#include "sim/world/host.h"

namespace sim {

class RemoteHost final : public Host {
 public:
  // REQUIRES: StartNodeHost (host_process.h).
  // Keeps this process on one processor, where an exchange with a node is cheapest.
  explicit RemoteHost(const HostOptions& options);
  ~RemoteHost() override;

  void Boot(const BootImage& image) override;
  void PowerOff(NodeId node) override;
  StepResult Step(NodeId node, Nanos now, std::vector<Input> inputs) override;
  std::vector<FiberWait> Waits(NodeId node) override;
  std::string TakePrinted() override;

 private:
  struct Process {
    int to = -1;  // frames; -1 while the node is off
    int from = -1;
    int life = -1;  // the life pipe (node_control.h); closing it ends the process
    int printed_file = -1;
    int64_t printed_read = 0;  // bytes of that file
  };

  Process& process(NodeId node) { return processes_[node]; }
  void KeepPrinted(Process* process);
  // Sends out_ and waits for a frame of `kind`. The frame's body is then in frame_. Any other
  // answer is a failure of the node, which is then off.
  std::optional<Failure> Exchange(NodeId node, FrameKind kind);
  std::optional<Failure> Send(NodeId node);
  std::optional<Failure> ReceiveBytes(NodeId node, size_t bytes);
  std::optional<Failure> Receive(NodeId node, FrameKind kind);
  Failure WhatNodeSays(NodeId node);
  // Called when a tick has interrupted the wait for `pipe`. Returns a failure on timeout.
  std::optional<Failure> Silence(NodeId node, pollfd pipe);
  // Returns the CPU time of all processes that the nodes of this run have had.
  absl::Duration CpuOfNodes() const;
  Failure End(NodeId node);
  Failure Killed(NodeId node) const;
  Failure Forgery(NodeId node, const std::string& why);
  [[noreturn]] void FailForForgery(NodeId node, const absl::Status& why);

  const HostOptions options_;
  int cpu_ = 0;
  FairClock clock_;                             // of the judge and the nodes together
  std::optional<absl::Duration> silent_since_;  // clock_ at the first tick of this exchange
  absl::Duration cpu_of_ended_;                 // of the processes that were powered off
  const int ended_for_memory_;                  // EndedForMemory before this run
  std::map<NodeId, Process> processes_;
  std::string printed_;  // the last text of all nodes
  std::string out_;
  std::string in_ = std::string(1 << 14, '\0');  // never shrinks, because growing clears memory
  size_t received_ = 0;                          // bytes of in_
  std::string_view frame_;                       // in in_
};

}  // namespace sim

#endif  // RAFTLAB_SIM_ISOLATION_REMOTE_HOST_H_
