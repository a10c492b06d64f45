// Part of Raftlab, under the MIT License (see LICENSE).
//
// The judge's end of mapreduce/host.h: it keeps the shared files, and runs Map and Reduce. Requests
// come from a student's program, so they may be anything.

#ifndef RAFTLAB_TESTS_MAPREDUCE_JOB_HOST_H_
#define RAFTLAB_TESTS_MAPREDUCE_JOB_HOST_H_

#include <functional>
#include <string>

#include "labrpc/network.h"
#include "mapreduce/host.h"
#include "sim/world/world.h"
#include "tests/mapreduce/job_state.h"

namespace tests {

class JobHost {
 public:
  // The observer may crash the step's machine. Then the request gets no answer.
  using Observer = std::function<void(const JobStep&)>;

  JobHost(sim::World& world, labrpc::Network& network, Observer observer);

  // REQUIRES: the job lives until all its machines have lost power.
  void Take(JobState* job, sim::NodeId node, mapreduce::Request request);

 private:
  // A request, until it is answered.
  struct Open {
    JobState* job = nullptr;
    sim::NodeId node = 0;
    int life = 0;
    mapreduce::Request request;

    JobMachine& machine() const { return job->machines[node]; }
  };

  void Read(const Open& open);
  void Change(const Open& open);
  // Waits for the worker's processor.
  void QueueCall(const Open& open);
  void BeginCall(const Open& open, Task task, sim::Nanos end);
  void EndCall(const Open& open, Attempt* attempt);
  void Return(const Open& open);

  Attempt* NewAttempt(const Open& open, Task task);
  // Runs the action, unless the request's machine has crashed by then.
  void At(sim::Nanos when, const Open& open, std::function<void()> action);
  void AnswerSoon(const Open& open, mapreduce::Answer answer);
  void Log(const Open& open, sim::Topic topic, const std::function<std::string()>& text);

  sim::World& world_;
  labrpc::Network& network_;
  sim::Choices& chance_;
  const Observer observer_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_JOB_HOST_H_
