// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4B] The state machine of a replica group. It has the group's shards, and the phase of each shard
// between two configurations.
//
//            the group gains it                           its data arrives
//   kAbsent -------------------> kAwaited ------------------------------> kUnconfirmed
//      ^                                                                        |
//      |  the new owner has it                            the old owner reports |
//      |                          the group loses it     that it has deleted it v
//   kLeaving <------------------------------------------------------------- kServing
//
// The first owner of a shard serves it at once (kServing). If a shard belongs to nobody for a
// while, its last owner keeps the data but does not serve it. The next owner fetches it there.
//
// A group adopts configurations one by one, when all its shards are kAbsent or kServing. So every
// move belongs to the change to the current configuration. All messages and commands of a move
// carry its number. Late ones with an older number have no effect.
//
// A group serves its shards in kServing and kUnconfirmed, even while other shards move. The old
// owner deletes a shard (kLeaving) when the new owner has it in its log. A dead group delays only
// the groups that exchange shards with it.

#ifndef RAFTLAB_SHARDKV_SHARD_STATE_H_
#define RAFTLAB_SHARDKV_SHARD_STATE_H_

#include <cstddef>
#include <cstdint>
#include <optional>  // [4D]
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/config.h"
#include "shardkv/replica.h"
#include "shardkv/shard_messages.h"
#include "shardkv/transaction_state.h"

namespace shardkv {

enum class Phase : uint8_t {
  kAbsent,       // the data is not here
  kServing,      // owned by this group, or by nobody if this group was the last owner
  kAwaited,      // owned by this group, but the data is still with the old owner
  kUnconfirmed,  // owned and served by this group, but the old owner has not deleted it yet
  kLeaving,      // owned by another group, and kept here until that group has the data
};

struct Shard {
  Phase phase = Phase::kAbsent;
  ShardData data = {};
  // The current owner of the shard and its servers. If nobody owns the shard, the last owner.
  Gid owner = kNobody;
  std::vector<int> servers;
  // The servers of the previous owner, for a shard that is moving.
  std::vector<int> source;

  bool is_settled() const { return phase == Phase::kServing || phase == Phase::kAbsent; }
};
BOOST_DESCRIBE_STRUCT(Shard, (), (phase, data, owner, servers, source))

// A log entry.
struct ShardCommand {
  enum class Kind : uint8_t {
    kNothing,      // gives a new leader an entry of its own term
    kKey,          // executes `key`; the result is a KeyReply
    kAdopt,        // adopts `config`, the next configuration
    kInstall,      // stores `data`, the data of the awaited shard in `move`
    kDrop,         // deletes the shard in `move`, because the new owner has it
    kConfirm,      // ends `move`, because the old owner has deleted the shard
    kTransaction,  // [4C] executes `transaction`, an encoded TransactionCommand
  };
  Kind kind = Kind::kNothing;
  KeyArgs key = {};
  Config config = {};
  MoveArgs move = {};
  ShardData data = {};
  std::string transaction = {};  // [4C]
};
BOOST_DESCRIBE_STRUCT(ShardCommand, (), (kind, key, config, move, data, transaction))

class ShardState : public StateMachine {
 public:
  ShardState(Gid gid, size_t shards);

  std::string Apply(const std::string& command) override;
  std::string Save() const override;
  void Load(const std::string& snapshot) override;

  // The number of the current configuration.
  int64_t number() const { return state_.config.number; }
  const Shard& shard(int64_t shard) const { return state_.shards.at(static_cast<size_t>(shard)); }
  // True if no shard is moving.
  bool IsSettled() const;
  // True if this group owns the shard and has its data.
  bool IsServed(size_t shard) const;

  // ---- [4C] For the coordinator of transactions. ----

  const Config& config() const { return state_.config; }
  const TransactionState& transactions() const { return state_.transactions; }

 private:
  struct State {
    Config config;
    std::vector<Shard> shards;
    TransactionState transactions = {};  // [4C]
    // [4D] Locks do not move. The group adopts this configuration when all its attempts have ended,
    // and takes no new ones until then.
    std::optional<Config> next = {};
    BOOST_DESCRIBE_CLASS(State, (), (config, shards, transactions, next), (), ())
  };

  KeyReply ApplyKey(const KeyArgs& args);
  // Begins the moves of the next configuration. Any other configuration has no effect.
  void Adopt(const Config& config);
  // The shard in `move`. Null if the move is out of date or the shard is not in this phase.
  Shard* Find(const MoveArgs& move, Phase phase);

  const Gid gid_;
  State state_;

  // ---- [4C] Transactions. ----

  // Executes an encoded TransactionCommand, and returns its encoded result.
  std::string ApplyTransaction(const std::string& bytes);
  Record Open(const TransactionCommand& command);
  Vote Prepare(const Part& part);
  void Finish(const Attempt& attempt, bool is_committed);
  // The value of a key, which is empty at first. REQUIRES: the key's shard is here.
  std::string& ValueOf(const std::string& key);
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_SHARD_STATE_H_
