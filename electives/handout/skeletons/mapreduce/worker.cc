// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/worker.h"

#include "labgob/labgob.h"
#include "mapreduce/job.h"
#include "sim/sim.h"

namespace mapreduce {

Worker::Worker(int me, labrpc::ClientEnd coordinator, Files* files, Functions* functions)
    : me_(me), coordinator_(coordinator), files_(files), functions_(functions) {
  // If the coordinator calls your workers, serve their handlers here.
}

void Worker::Run() {
  // Your code here (MA).
  // LAB_GUIDE begin
  // In a loop: ask for a task, run it, and say that it is finished. A call looks like this:
  //   std::optional<GreetReply> answer = coordinator_.Call<GreetReply>("Coordinator.Greet", args);
  // LAB_GUIDE end
}

}  // namespace mapreduce
