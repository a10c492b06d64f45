// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/program.h"

#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "mapreduce/coordinator.h"
#include "mapreduce/files.h"
#include "mapreduce/functions.h"
#include "mapreduce/host.h"
#include "mapreduce/worker.h"
#include "sim/check.h"
#include "sim/show_variables.h"
#include "sim/sim.h"

namespace mapreduce {
namespace {

Job JobIn(const sim::BootImage& image) {
  const absl::StatusOr<JobConfig> config = labgob::Decode<JobConfig>(image.config);
  SIM_CHECK(config.ok(), "the coordinator's job cannot be read");
  Job job{.inputs = config->inputs, .reduces = config->reduces};
  job.timeout = absl::Milliseconds(config->timeout_millis);  // [MB]
  return job;
}

std::vector<labrpc::ClientEnd> WorkersIn(const sim::BootImage& image) {
  std::vector<labrpc::ClientEnd> ends;
  for (int node = kCoordinatorNode + 1; node < image.servers; ++node) ends.emplace_back(node);
  return ends;
}

template <class Role>
void Start(Role* role, Host* host) {
  sim::ShowVariables(role);
  sim::Go("Run", [role, host] {
    role->Run();
    host->Ask({.action = Action::kReturn});
  });
}

}  // namespace

void RunProgram(const sim::BootImage& image) {
  // All these objects are used until their machine loses power, so they are never deleted.
  Host* const host = new Host();
  Files* const files = new Files(host);
  if (image.node == kCoordinatorNode) {
    Start(new Coordinator(JobIn(image), WorkersIn(image), files), host);
  } else {
    const labrpc::ClientEnd coordinator(kCoordinatorNode);
    Start(new Worker(image.node - 1, coordinator, files, new Functions(host)), host);
  }
}

}  // namespace mapreduce

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  mapreduce::RunProgram(image);
}
