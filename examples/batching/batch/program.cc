// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program of each server: your Raft, and your Batcher on top of it. The tests call
// "Batch.Submit", and learn of each executed command by the report "execute".

#include <string>

#include "batch/batcher.h"
#include "labrpc/ends.h"
#include "labrpc/labrpc.h"
#include "raft/replicated.h"
#include "sim/border.h"
#include "sim/report_to_test.h"
#include "sim/show_variables.h"

namespace batch {
namespace {

class Server {
 public:
  explicit Server(const sim::BootImage& image)
      : replicated_(image, labrpc::FirstEnds(image.servers), image.node, /*slowest_save_micros=*/0),
        batcher_(&replicated_.raft, &replicated_.apply_channel,
                 [](const std::string& command) { sim::Report("execute", command); }) {
    sim::ShowVariables(&batcher_, "batcher");
    labrpc::Service service("Batch");
    service.Handle<std::string>("Submit", [this](const std::string& command) {
      batcher_.Submit(command);
      return true;
    });
    labrpc::Serve(service);
  }

 private:
  raft::Replicated replicated_;
  Batcher batcher_;
};

}  // namespace
}  // namespace batch

// NOLINTNEXTLINE(readability-identifier-naming): each machine looks for this name when it boots
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  new batch::Server(image);  // it runs until its machine loses power
}
