// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft/program_server.h"

#include <utility>

#include "labgob/labgob.h"
#include "labrpc/ends.h"
#include "sim/check.h"
#include "sim/machine.h"

namespace raft::program_internal {

ServerConfig ServerConfigOf(const sim::BootImage& image) {
  const absl::StatusOr<ServerConfig> config = labgob::Decode<ServerConfig>(image.config);
  SIM_CHECK(config.ok(), "the boot image has no configuration");
  return *config;
}

void ServeGetState(std::function<GetStateReply(const GetStateArgs&)> handler) {
  labrpc::Service judge("Judge");
  judge.Handle<GetStateArgs>("GetState", std::move(handler));
  labrpc::Serve(judge);
}

ServerBase::ServerBase(const sim::BootImage& image, const ServerConfig& config)
    : config_(config),
      persister_(image.state, image.snapshot, absl::Microseconds(config.slowest_save_micros)) {}

ServerBase::~ServerBase() = default;

void ServerBase::ServeJudge() {
  labrpc::Service judge("Judge");
  judge.Handle<StartArgs>("Start", [this](const StartArgs& args) { return Start(args); });
  judge.Handle<GetStateArgs>("GetState", [this](const GetStateArgs&) { return GetState(); });
  judge.Handle<TransferArgs>("TransferLeadership",
                             [this](const TransferArgs& args) { return Transfer(args); });
  judge.Handle<ChangeArgs>("ChangeMembers",
                           [this](const ChangeArgs& args) { return Change(args); });
  judge.Handle<ReplaceArgs>("ReplaceVoters",
                            [this](const ReplaceArgs& args) { return Replace(args); });
  judge.Handle<std::string>("StartRead", [this](const std::string& id) { return Read(id); });
  judge.Handle<bool>("LargeBytes", [](bool) { return sim::Machine::Current()->LargeBytes(); });
  judge.Handle<SnapshotArgs>("Snapshot", [this](const SnapshotArgs& args) {
    const sim::races::Uninstrumented unwatched;
    snapshot_ = args;
    snapshot_came_.WakeAll();
    return SnapshotReply{};
  });
  judge.Handle<SnapshotArgs>("SnapshotNow", [this](const SnapshotArgs& args) {
    Snapshot(args);
    return SnapshotReply{};
  });
  labrpc::Serve(judge);
}

SnapshotArgs ServerBase::AwaitSnapshot() {
  const sim::races::Uninstrumented unwatched;
  while (!snapshot_.has_value()) snapshot_came_.Wait(sim::WaitKind::kJudge, {__FILE__, __LINE__});
  return *std::exchange(snapshot_, std::nullopt);
}

Options ServerBase::options() const {
  return {.steady = config_.steady, .founders = config_.founders};
}

std::vector<labrpc::ClientEnd> ServerBase::PeersOf(const sim::BootImage& image) {
  return labrpc::FirstEnds(image.servers);
}

}  // namespace raft::program_internal
