// Part of Raftlab, under the MIT License (see LICENSE).
//
// Asks the coordinator for tasks, and runs one at a time. Each map task writes one intermediate file
// for each partition, and a reduce task reads its partition's file of each map task.
// [MB] Two attempts at a task write the same bytes, and each file appears at one moment. So a
// reader cannot tell which attempt has made a file, and a late attempt does no harm.

#ifndef RAFTLAB_MAPREDUCE_WORKER_H_
#define RAFTLAB_MAPREDUCE_WORKER_H_

#include <string>

#include "labrpc/labrpc.h"
#include "mapreduce/files.h"
#include "mapreduce/functions.h"
#include "mapreduce/messages.h"

namespace mapreduce {

class Worker {
 public:
  Worker(int me, labrpc::ClientEnd coordinator, Files* files, Functions* functions);
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // Returns when the coordinator says that the job is over.
  void Run();

 private:
  void Execute(const Assignment& task);
  void RunMap(const Assignment& task);
  void RunReduce(const Assignment& task);
  // REQUIRES: the file exists.
  std::string Load(const std::string& name);
  void Store(const std::string& name, const std::string& contents);

  // Calls the coordinator.
  // [MB] Repeats the call until it has a reply: silence does not mean that the job is over.
  template <class Reply, class Args>
  Reply Call(const std::string& method, const Args& args);

  const labrpc::ClientEnd coordinator_;
  Files* const files_;
  Functions* const functions_;
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_WORKER_H_
