// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4B] The new owner drives the move of a shard. It pulls the data from the old owner, puts it
// into its own log, and only then lets the old owner drop it. So one group always has the data.

#include "shardkv/shard_server.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace shardkv {

namespace {

// A leader looks this often for the next configuration, and for shards to move.
constexpr absl::Duration kConfigInterval = absl::Milliseconds(80);
constexpr absl::Duration kMoveInterval = absl::Milliseconds(40);

}  // namespace

ShardServer::ShardServer(raft::Raft* raft, raft::Persister* persister,
                         raft::ApplyChannel* apply_channel, int64_t max_raft_state, Gid gid,
                         size_t shards, std::vector<labrpc::ClientEnd> controllers)
    : raft_(raft),
      controller_(std::move(controllers)),
      state_(gid, shards),
      replica_(raft, persister, apply_channel, max_raft_state, &state_),
      moving_(shards) {
  labrpc::Service service("ShardServer");
  service.Handle("Do", this, &ShardServer::Do);
  service.Handle("Pull", this, &ShardServer::Pull);
  service.Handle("Drop", this, &ShardServer::Drop);
  labrpc::Serve(service);
  sim::Go("configurations", [this] { FollowConfigs(); });
  sim::Go("moves", [this] { MoveShards(); });
  transactions_ = std::make_unique<TransactionServer>(raft, &replica_, &state_);  // [4C]
}

KeyReply ShardServer::Do(const KeyArgs& args) {
  // The state machine checks whether this group serves the shard, because the group may lose the
  // shard before the command is executed.
  const std::optional<std::string> result =
      replica_.Execute(labgob::Encode(ShardCommand{.kind = ShardCommand::Kind::kKey, .key = args}));
  if (!result.has_value()) return {.error = ShardError::kWrongLeader};
  absl::StatusOr<KeyReply> reply = labgob::Decode<KeyReply>(*result);
  SIM_REQUIRE(reply.ok(), "an operation returned no reply");
  return *std::move(reply);
}

bool ShardServer::Propose(const ShardCommand& command) {
  return replica_.Execute(labgob::Encode(command)).has_value();
}

// ---- The next configuration. ----

void ShardServer::FollowConfigs() {
  for (;; sim::SleepFor(kConfigInterval)) {
    if (!raft_->GetState().is_leader) continue;
    // A new leader commits earlier entries together with the first entry of its own term (section
    // 8). If no client sends a command, the leader must propose one itself.
    if (!replica_.LeadsUpToDate()) {
      Propose({.kind = ShardCommand::Kind::kNothing});
      continue;
    }
    int64_t next = 0;
    {
      sim::MutexLock lock(&replica_.mu);
      if (!state_.IsSettled()) continue;
      next = state_.number() + 1;
    }
    const Config config = controller_.Query(next);
    if (config.number != next) continue;
    Propose({.kind = ShardCommand::Kind::kAdopt, .config = config});
  }
}

// ---- The new owner of a shard. ----

void ShardServer::MoveShards() {
  for (;; sim::SleepFor(kMoveInterval)) {
    if (!raft_->GetState().is_leader) continue;
    std::vector<int64_t> under_way;
    {
      sim::MutexLock lock(&replica_.mu);
      for (int64_t shard = 0; shard < std::ssize(moving_); ++shard) {
        const Phase phase = state_.shard(shard).phase;
        if (phase == Phase::kAwaited || phase == Phase::kUnconfirmed) under_way.push_back(shard);
      }
    }
    // Each shard has its own fiber, because the old owner of one shard may be down for long.
    for (const int64_t shard : under_way) {
      if (moving_[static_cast<size_t>(shard)]) continue;
      moving_[static_cast<size_t>(shard)] = true;
      sim::Go("move", [this, shard] {
        MoveOne(shard);
        moving_[static_cast<size_t>(shard)] = false;
      });
    }
  }
}

void ShardServer::MoveOne(int64_t shard) {
  MoveArgs move{.number = 0, .shard = shard};
  Phase phase = Phase::kAbsent;
  std::vector<int> source;
  {
    sim::MutexLock lock(&replica_.mu);
    move.number = state_.number();
    phase = state_.shard(shard).phase;
    source = state_.shard(shard).source;
  }
  if (phase == Phase::kAwaited) Fetch(move, source);
  if (phase == Phase::kUnconfirmed) HaveDeleted(move, source);
}

void ShardServer::Fetch(const MoveArgs& move, const std::vector<int>& source) {
  for (const int server : source) {
    auto reply = labrpc::ClientEnd(server).Call<PullReply>("ShardServer.Pull", move);
    if (!reply.has_value() || !reply->ready) continue;
    Propose({.kind = ShardCommand::Kind::kInstall, .move = move, .data = std::move(reply->data)});
    return;
  }
}

void ShardServer::HaveDeleted(const MoveArgs& move, const std::vector<int>& source) {
  for (const int server : source) {
    const auto reply = labrpc::ClientEnd(server).Call<DropReply>("ShardServer.Drop", move);
    if (!reply.has_value() || !reply->done) continue;
    Propose({.kind = ShardCommand::Kind::kConfirm, .move = move});
    return;
  }
}

// ---- The old owner of a shard. ----

// A leaving shard never changes, so followers that have adopted the configuration may reply too.
PullReply ShardServer::Pull(const MoveArgs& args) {
  sim::MutexLock lock(&replica_.mu);
  const bool ready =
      state_.number() == args.number && state_.shard(args.shard).phase == Phase::kLeaving;
  if (!ready) return {};
  return {.ready = true, .data = state_.shard(args.shard).data};
}

DropReply ShardServer::Drop(const MoveArgs& args) {
  {
    sim::MutexLock lock(&replica_.mu);
    const int64_t number = state_.number();
    if (number < args.number) return {};  // this server has not seen the move yet
    // A later configuration is adopted only after all moves of this one.
    const bool is_gone = number > args.number || state_.shard(args.shard).phase != Phase::kLeaving;
    if (is_gone) return {.done = true};
  }
  return {.done = Propose({.kind = ShardCommand::Kind::kDrop, .move = args})};
}

}  // namespace shardkv
