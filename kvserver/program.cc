// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/program.h"

#include <map>  // [1C]

#include "kvserver/clerk.h"
#include "kvserver/lock.h"  // [1C]
#include "kvserver/server.h"
#include "labrpc/labrpc.h"
#include "sim/show_variables.h"

namespace kvserver {
namespace {

constexpr sim::NodeId kServer = 0;

class Client {
 public:
  Client() : clerk_(labrpc::ClientEnd(kServer)) {
    sim::ShowVariables(&clerk_, "clerk");
    sim::ShowVariables(&locks_, "locks");  // [1C]
    labrpc::Service judge("Judge");
    judge.Handle("Operate", this, &Client::Operate);
    labrpc::Serve(judge);
  }

  OperateReply Operate(const OperateArgs& args) {
    switch (args.kind) {
      case OperationKind::kGet: {
        const GetReply found = clerk_.Get(args.key);
        return {.error = found.error, .value = found.value, .version = found.version};
      }
      case OperationKind::kPut:
        return {.error = clerk_.Put(args.key, args.value, args.version)};
      case OperationKind::kAcquire:
        LockOf(args.key).Acquire();  // [1C]
        return {};
      case OperationKind::kRelease:
        LockOf(args.key).Release();  // [1C]
        return {};
    }
    return {};
  }

 private:
  Lock& LockOf(const std::string& name) {  // [1C]
    return locks_.try_emplace(name, &clerk_, name).first->second;
  }

  Clerk clerk_;
  std::map<std::string, Lock> locks_;  // [1C]
};

}  // namespace

void RunProgram(const sim::BootImage& image) {
  // Both run until their machine loses power, so they are never deleted.
  if (image.node == kServer) {
    sim::ShowVariables(new Server());
  } else {
    new Client();
  }
}

}  // namespace kvserver

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  kvserver::RunProgram(image);
}
