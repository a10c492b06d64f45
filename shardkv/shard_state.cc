// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4B] A command may be in the log twice, or late. So each command first checks that it still fits
// the state.

#include "shardkv/shard_state.h"

#include <algorithm>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"

namespace shardkv {

ShardState::ShardState(Gid gid, size_t shards) : gid_(gid) {
  state_.config.shards.assign(shards, kNobody);
  state_.shards.resize(shards);
}

std::string ShardState::Apply(const std::string& bytes) {
  absl::StatusOr<ShardCommand> command = labgob::Decode<ShardCommand>(bytes);
  SIM_REQUIRE(command.ok(), "an entry of the log is no command");
  const MoveArgs& move = command->move;
  switch (command->kind) {
    case ShardCommand::Kind::kNothing:
      break;
    case ShardCommand::Kind::kKey:
      return labgob::Encode(ApplyKey(command->key));
    case ShardCommand::Kind::kAdopt:
      Adopt(command->config);
      break;
    case ShardCommand::Kind::kInstall:
      if (Shard* shard = Find(move, Phase::kAwaited)) {
        shard->phase = Phase::kUnconfirmed;
        shard->data = std::move(command->data);
        state_.transactions.Learn(std::exchange(shard->data.transactions, {}));  // [4D]
      }
      break;
    case ShardCommand::Kind::kDrop:
      if (Shard* shard = Find(move, Phase::kLeaving)) {
        shard->phase = Phase::kAbsent;
        shard->data = {};
      }
      break;
    case ShardCommand::Kind::kConfirm:
      if (Shard* shard = Find(move, Phase::kUnconfirmed)) shard->phase = Phase::kServing;
      break;
    case ShardCommand::Kind::kTransaction:  // [4C]
      return ApplyTransaction(command->transaction);
  }
  return "";
}

KeyReply ShardState::ApplyKey(const KeyArgs& args) {
  const size_t shard = ShardOf(args.key, state_.shards.size());
  if (!IsServed(shard)) return {.error = ShardError::kWrongGroup};
  // [4C] A transaction may be committed already, although this group has not heard it yet.
  if (state_.transactions.IsLocked(args.key, args.operation != KeyOperation::kGet)) {
    return {.error = ShardError::kLocked};
  }
  ShardData& data = state_.shards[shard].data;
  if (args.operation == KeyOperation::kGet) {
    const auto it = data.values.find(args.key);
    return {.error = ShardError::kOk, .value = it != data.values.end() ? it->second : ""};
  }
  int64_t& last = data.last_sequence[args.client_id];
  if (args.sequence > last) {  // otherwise a duplicate: the clerk got no reply and has retried
    last = args.sequence;
    std::string& value = data.values[args.key];
    if (args.operation == KeyOperation::kPut) value.clear();
    value += args.value;
  }
  return {.error = ShardError::kOk};
}

void ShardState::Adopt(const Config& config) {
  if (config.number != state_.config.number + 1 || !IsSettled()) return;
  if (!state_.transactions.prepared.empty()) {  // [4D]
    state_.next = config;
    return;
  }
  state_.next.reset();  // [4D]
  state_.config = config;
  ReportAdopted(config);
  for (size_t i = 0; i < state_.shards.size(); ++i) {
    Shard& shard = state_.shards[i];
    const Gid before = shard.owner;
    const Gid now = config.shards[i];
    const auto group = config.groups.find(now);
    // A shard that belongs to nobody stays with its last owner.
    if (now == before || group == config.groups.end()) continue;
    if (now == gid_) shard.phase = before == kNobody ? Phase::kServing : Phase::kAwaited;
    if (before == gid_) shard.phase = Phase::kLeaving;
    // [4D] A client may ask the new owner for a transaction that this group has decided.
    if (before == gid_) shard.data.transactions = state_.transactions.decided;
    shard.owner = now;
    shard.source = std::exchange(shard.servers, group->second);
  }
}

Shard* ShardState::Find(const MoveArgs& move, Phase phase) {
  Shard& shard = state_.shards.at(static_cast<size_t>(move.shard));
  return move.number == state_.config.number && shard.phase == phase ? &shard : nullptr;
}

bool ShardState::IsSettled() const {
  return std::ranges::all_of(state_.shards, &Shard::is_settled);
}

bool ShardState::IsServed(size_t shard) const {
  const Phase phase = state_.shards[shard].phase;
  return state_.config.shards[shard] == gid_ &&
         (phase == Phase::kServing || phase == Phase::kUnconfirmed);
}

std::string ShardState::Save() const { return labgob::Encode(state_); }

void ShardState::Load(const std::string& snapshot) {
  absl::StatusOr<State> state = labgob::Decode<State>(snapshot);
  SIM_REQUIRE(state.ok(), "the snapshot is none of this service's");
  state_ = *std::move(state);
}

// ---- [4C] Transactions. ----

std::string ShardState::ApplyTransaction(const std::string& bytes) {
  const absl::StatusOr<TransactionCommand> command = labgob::Decode<TransactionCommand>(bytes);
  SIM_REQUIRE(command.ok(), "an entry of the log is no command");
  switch (command->kind) {
    case TransactionCommand::Kind::kOpen:
      return labgob::Encode(Open(*command));
    case TransactionCommand::Kind::kDecide:
      return labgob::Encode(state_.transactions.Decide(command->record));
    case TransactionCommand::Kind::kPrepare:
      return labgob::Encode(Prepare(command->part));
    case TransactionCommand::Kind::kFinish:
      Finish(command->attempt, command->commit);
      return labgob::Encode(true);
  }
  return "";
}

Record ShardState::Open(const TransactionCommand& command) {
  // [4D] Only the owner of the first key knows all earlier attempts.
  if (!IsServed(ShardOf(command.key, state_.shards.size()))) return {};
  return state_.transactions.Open(command.attempt);
}

Vote ShardState::Prepare(const Part& part) {
  // [4D] New locks could delay the next configuration for ever.
  if (state_.next.has_value()) return {.answer = Vote::Answer::kNotHere};
  const auto find = [this](const std::string& key) {
    return IsServed(ShardOf(key, state_.shards.size())) ? &ValueOf(key) : nullptr;
  };
  Vote vote = state_.transactions.Prepare(part, find);
  if (vote.answer == Vote::Answer::kLocked) state_.transactions.RememberElder(part);  // [4D]
  return vote;
}

void ShardState::Finish(const Attempt& attempt, bool is_committed) {
  for (const auto& [key, text] : state_.transactions.Finish(attempt, is_committed)) {
    ValueOf(key) = text;
  }
  // [4D] Perhaps these were the last locks. The argument is a copy, because Adopt() resets `next`.
  if (state_.next.has_value()) Adopt(Config(*state_.next));
}

std::string& ShardState::ValueOf(const std::string& key) {
  return state_.shards[ShardOf(key, state_.shards.size())].data.values[key];
}

}  // namespace shardkv
