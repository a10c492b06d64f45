// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/program.h"

#include "labgob/labgob.h"
#include "labrpc/ends.h"
#include "labrpc/labrpc.h"
#include "paxos/decisions.h"
#include "paxos/paxos.h"
#include "paxos/paxos_log.h"  // [PC]
#include "raft/persister.h"
#include "raft/program.h"
#include "raft/server.h"
#include "sim/check.h"
#include "sim/show_variables.h"
#include "sim/sim.h"

namespace paxos {
namespace {

// A server runs until its machine loses power, so it is never deleted.
class Server {
 public:
  Server(const sim::BootImage& image, const ServerConfig& config)
      : persister_(image.state, image.snapshot, absl::Microseconds(config.slowest_save_micros)),
        paxos_(labrpc::FirstEnds(image.servers), image.node, &persister_, &decisions_) {
    sim::ShowVariables(&paxos_);
    labrpc::Service judge("Judge");
    judge.Handle<StartArgs>("Start", [this](const StartArgs& args) {
      paxos_.Start(args.slot, args.value);
      return StartReply{};
    });
    judge.Handle<DoneArgs>("Done", [this](const DoneArgs& args) {
      paxos_.Done(args.slot);
      return DoneReply{};
    });
    judge.Handle<MinArgs>("Min", [this](const MinArgs&) { return MinReply{.slot = paxos_.Min()}; });
    labrpc::Serve(judge);
  }

  // Each receive reports a decision to the judge.
  void ReceiveDecisions() {
    while (decisions_.Receive().has_value()) {
    }
  }

 private:
  raft::Persister persister_;
  DecisionChannel decisions_;
  Paxos paxos_;
};

}  // namespace

void RunServer(const sim::BootImage& image) {
  // [PC] The log has the tests of lab 2, which boot servers with the configuration of that lab.
  if (const auto fields = labgob::CompareFields<raft::ServerConfig>(image.config);
      fields.ok() && fields->missing.empty()) {
    return raft::RunServerOn<PaxosLog>(image);
  }
  absl::StatusOr<ServerConfig> config = labgob::Decode<ServerConfig>(image.config);
  SIM_CHECK(config.ok(), "the boot image has no configuration");
  auto* server = new Server(image, *config);
  sim::Go("service", [server] { server->ReceiveDecisions(); });
}

}  // namespace paxos

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  paxos::RunServer(image);
}
