// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_MAPREDUCE_COORDINATOR_H_
#define RAFTLAB_MAPREDUCE_COORDINATOR_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "mapreduce/design.h"
#include "mapreduce/files.h"
#include "mapreduce/job.h"
#include "mapreduce/messages.h"
#include "sim/mutex.h"

namespace mapreduce {

class Coordinator {
 public:
  Coordinator(Job job, std::vector<labrpc::ClientEnd> workers, Files* files);
  void Run();

 private:
  struct Lease {
    int task = 0;
    absl::Time end;
    bool is_open = true;
  };

  Order Hear(const Note& note);
  // The coordinator's fiber for one worker, if it pushes.
  void Drive(labrpc::ClientEnd worker);
  // Waits until there is a ticket or the job is over. The order is empty if the time runs out.
  Order NextOrder(absl::Duration longest_wait);
  void Accept(const Receipt& receipt);
  void Close(int64_t serial);
  void WatchLeases();
  void CloseLocked(Lease* lease) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool IsOver();

  const Design design_;
  const Job job_;
  const int maps_;
  const std::vector<labrpc::ClientEnd> workers_;
  Files* const files_;

  sim::Mutex mu_;
  sim::CondVar changed_;
  std::vector<int> queue_ ABSL_GUARDED_BY(mu_);
  std::map<int64_t, Lease> leases_ ABSL_GUARDED_BY(mu_);
  std::map<int, std::string> winners_ ABSL_GUARDED_BY(mu_);  // the stem of each finished task
  int unfinished_ ABSL_GUARDED_BY(mu_);
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_COORDINATOR_H_
