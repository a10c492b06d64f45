// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program of lab 2 (program.h) on any class with the interface of Raft.

#ifndef RAFTLAB_RAFT_SERVER_H_
#define RAFTLAB_RAFT_SERVER_H_

#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "labgob/labgob.h"
#include "labrpc/ends.h"
#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/options.h"
#include "raft/persister.h"
#include "raft/program.h"
#include "sim/check.h"
#include "sim/machine.h"
#include "sim/mutex.h"
#include "sim/show_variables.h"
#include "sim/sim.h"

namespace raft {

template <class StartResult>
StartReply ReplyOf(const StartResult& result) {
  return {.is_leader = result.is_leader, .index = result.index, .term = result.term};
}

// A Raft from before stage 2E lacks the options and some methods. It runs without them.
template <class AnyRaft, class... Args>
AnyRaft MakeRaft(const Options& options, Args... args) {
  if constexpr (std::is_constructible_v<AnyRaft, Args..., const Options&>) {
    return AnyRaft(std::move(args)..., options);
  } else {
    return AnyRaft(std::move(args)...);
  }
}
template <class AnyRaft>
bool TransferLeadership(AnyRaft& raft, int successor) {
  if constexpr (requires { raft.TransferLeadership(successor); }) {
    return raft.TransferLeadership(successor);
  } else {
    return false;
  }
}
template <class AnyRaft>
StartReply ChangeMembers(AnyRaft& raft, const ChangeArgs& args) {
  if constexpr (requires { raft.ChangeMembers(args.change, args.server); }) {
    return ReplyOf(raft.ChangeMembers(args.change, args.server));
  } else {
    return {};
  }
}
template <class AnyRaft>
StartReply ReplaceVoters(AnyRaft& raft, const ReplaceArgs& args) {
  if constexpr (requires { raft.ReplaceVoters(args.voters); }) {
    return ReplyOf(raft.ReplaceVoters(args.voters));
  } else {
    return {};
  }
}
template <class AnyRaft>
bool StartRead(AnyRaft& raft, const std::string& id) {
  if constexpr (requires { raft.StartRead(id); }) {
    return raft.StartRead(id);
  } else {
    return false;
  }
}

template <class AnyRaft>
class Server {
 public:
  Server(const sim::BootImage& image, const ServerConfig& config)
      : config_(config),
        persister_(image.state, image.snapshot, absl::Microseconds(config.slowest_save_micros)),
        raft_(MakeRaft<AnyRaft>({.steady = config.steady, .founders = config.founders},
                                labrpc::FirstEnds(image.servers), image.node, &persister_,
                                &apply_channel_)) {
    sim::ShowVariables(&raft_);
    labrpc::Service judge("Judge");
    judge.Handle<StartArgs>(
        "Start", [this](const StartArgs& args) { return ReplyOf(raft_.Start(args.command)); });
    judge.Handle<GetStateArgs>("GetState", [this](const GetStateArgs&) {
      const auto state = raft_.GetState();
      return GetStateReply{.term = state.term, .is_leader = state.is_leader};
    });
    judge.Handle<TransferArgs>("TransferLeadership", [this](const TransferArgs& args) {
      return TransferReply{.has_begun = TransferLeadership(raft_, args.successor)};
    });
    judge.Handle<ChangeArgs>("ChangeMembers",
                             [this](const ChangeArgs& args) { return ChangeMembers(raft_, args); });
    judge.Handle<ReplaceArgs>(
        "ReplaceVoters", [this](const ReplaceArgs& args) { return ReplaceVoters(raft_, args); });
    judge.Handle<std::string>("StartRead",
                              [this](const std::string& id) { return StartRead(raft_, id); });
    judge.Handle<bool>("LargeBytes", [](bool) { return sim::Machine::Current()->LargeBytes(); });
    judge.Handle<SnapshotArgs>("Snapshot", [this](const SnapshotArgs& args) {
      const sim::races::Unwatched unwatched;
      snapshot_ = args;
      snapshot_came_.WakeAll();
      return SnapshotReply{};
    });
    labrpc::Serve(judge);
  }

  // Each receive reports a step to the judge. Snapshots are made in between, as in a real service.
  void ReceiveApplied() {
    while (std::optional<ApplyMsg> applied = apply_channel_.Receive()) {
      if (config_.asks) {
        if (applied->index % 10 == 0) sim::SleepFor(absl::Milliseconds(config_.pause_millis));
        raft_.GetState();
      }
      if (applied->kind == ApplyMsg::Kind::kRead) continue;
      const bool snapshot_due = config_.snapshot_interval > 0 &&
                                applied->kind != ApplyMsg::Kind::kSnapshot &&
                                (applied->index + 1) % config_.snapshot_interval == 0;
      if (!snapshot_due) continue;
      SnapshotArgs snapshot = AwaitSnapshot();
      raft_.Snapshot(snapshot.index, std::move(snapshot.snapshot));
    }
  }

 private:
  SnapshotArgs AwaitSnapshot() {
    const sim::races::Unwatched unwatched;
    while (!snapshot_.has_value()) snapshot_came_.Wait(sim::WaitKind::kJudge, {__FILE__, __LINE__});
    return *std::exchange(snapshot_, std::nullopt);
  }

  const ServerConfig config_;
  Persister persister_;
  ApplyChannel apply_channel_;
  std::optional<SnapshotArgs> snapshot_;
  sim::WaitQueue snapshot_came_;
  AnyRaft raft_;
};

template <class AnyRaft>
void RunServerOn(const sim::BootImage& image) {
  absl::StatusOr<ServerConfig> config = labgob::Decode<ServerConfig>(image.config);
  SIM_CHECK(config.ok(), "the boot image has no configuration");
  // A server runs until its machine loses power, so it is never deleted.
  auto* server = new Server<AnyRaft>(image, *config);
  sim::Go("service", [server] { server->ReceiveApplied(); });
}

}  // namespace raft

#endif  // RAFTLAB_RAFT_SERVER_H_
