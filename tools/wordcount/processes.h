// Part of Raftlab, under the MIT License (see LICENSE).
//
// Starts a process for the coordinator and for each worker, and passes their calls on.

#ifndef RAFTLAB_WORDCOUNT_PROCESSES_H_
#define RAFTLAB_WORDCOUNT_PROCESSES_H_

#include <string>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "mapreduce/program.h"
#include "wordcount/folder.h"

namespace wordcount {

struct JobSetup {
  std::string library;  // the lab's program
  mapreduce::JobConfig job;
  int workers = 1;
  absl::Duration map_delay;
};

// From now on, the signals that end a command make RunJob return kCancelled instead.
void CatchInterruptions();

// Returns when the coordinator's Run() has returned, or when the job cannot end any more. Then all
// its processes have ended. A killed worker is no error while another one lives.
absl::Status RunJob(const JobSetup& setup, const Folder& folder);

}  // namespace wordcount

#endif  // RAFTLAB_WORDCOUNT_PROCESSES_H_
