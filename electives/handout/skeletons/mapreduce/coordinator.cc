// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/coordinator.h"

#include <utility>

#include "sim/sim.h"

namespace mapreduce {

Coordinator::Coordinator(Job job, std::vector<labrpc::ClientEnd> workers, Files* files)
    : job_(std::move(job)), workers_(std::move(workers)), files_(files) {
  // Use job_ and workers_ here: the parameters `job` and `workers` are empty after the move.
  // Your code here (MA). Serve your handlers here, before the first request can arrive.
  // LAB_GUIDE begin
  //   labrpc::Service service("Coordinator");
  //   service.Handle("Greet", this, &Coordinator::Greet);
  //   labrpc::Serve(service);
  // LAB_GUIDE end
}

void Coordinator::Run() {
  // Your code here (MA).
  // LAB_GUIDE begin
  // Wait until all reduce tasks are finished, for example with a sim::CondVar.
  // LAB_GUIDE end
}

}  // namespace mapreduce
