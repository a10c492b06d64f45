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
#include "raft/program_server.h"
#include "sim/check.h"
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
class Server final : public program_internal::ServerBase {
 public:
  Server(const sim::BootImage& image, const ServerConfig& config)
      : ServerBase(image, config),
        raft_(MakeRaft<AnyRaft>(options(), PeersOf(image), image.node, &persister_,
                                &apply_channel_)) {
    sim::ShowVariables(&raft_);
    ServeJudge();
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
      if (snapshot_due) Snapshot(AwaitSnapshot());
    }
  }

 private:
  StartReply Start(const StartArgs& args) override { return ReplyOf(raft_.Start(args.command)); }
  GetStateReply GetState() override {
    const auto state = raft_.GetState();
    return {.term = state.term, .is_leader = state.is_leader};
  }
  TransferReply Transfer(const TransferArgs& args) override {
    return {.has_begun = TransferLeadership(raft_, args.successor)};
  }
  StartReply Change(const ChangeArgs& args) override { return ChangeMembers(raft_, args); }
  StartReply Replace(const ReplaceArgs& args) override { return ReplaceVoters(raft_, args); }
  bool Read(const std::string& id) override { return StartRead(raft_, id); }
  void Snapshot(SnapshotArgs args) override {
    raft_.Snapshot(args.index, std::move(args.snapshot));
  }

  AnyRaft raft_;
};

template <class AnyRaft>
void RunServerOn(const sim::BootImage& image) {
  // A server runs until its machine loses power, so it is never deleted.
  auto* server = new Server<AnyRaft>(image, program_internal::ServerConfigOf(image));
  sim::Go("service", [server] { server->ReceiveApplied(); });
}

}  // namespace raft

#endif  // RAFTLAB_RAFT_SERVER_H_
