// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/program.h"

#include <utility>

#include "kvraft/clerk.h"
#include "kvraft/kv_server.h"
#include "kvraft/program_calls.h"
#include "labgob/labgob.h"
#include "labrpc/ends.h"
#include "labrpc/labrpc.h"
#include "raft/replicated.h"
#include "sim/check.h"
#include "sim/show_variables.h"

namespace kvraft {
namespace {

// A Server or a Client runs until its machine loses power, so it is never deleted.

struct Server {
  Server(const sim::BootImage& image, const ProgramConfig& config)
      : replicated(image, labrpc::FirstEnds(image.servers), image.node, config.slowest_save_micros),
        kv_server(&replicated.raft, &replicated.persister, &replicated.apply_channel,
                  config.max_raft_state) {
    sim::ShowVariables(&kv_server, "server");
  }
  raft::Replicated replicated;
  KvServer kv_server;
};

class Client {
 public:
  explicit Client(const ProgramConfig& config) : clerk_(labrpc::EndsOf(config.servers)) {
    sim::ShowVariables(&clerk_, "clerk");
    program_internal::ServeOperate([this](const OperateArgs& args) { return Operate(args); });
  }

 private:
  OperateReply Operate(const OperateArgs& args) {
    switch (args.kind) {
      case OperationKind::kGet:
        return {.value = clerk_.Get(args.key)};
      case OperationKind::kPut:
        clerk_.Put(args.key, args.value);
        return {};
      case OperationKind::kAppend:
        clerk_.Append(args.key, args.value);
        return {};
    }
    return {};
  }

  Clerk clerk_;
};

}  // namespace

void RunProgram(const sim::BootImage& image) {
  const ProgramConfig config = program_internal::ConfigOf(image);
  if (image.node < image.servers) {
    new Server(image, config);
  } else {
    new Client(config);
  }
}

}  // namespace kvraft

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  kvraft::RunProgram(image);
}
