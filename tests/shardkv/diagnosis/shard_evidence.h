// Part of Raftlab, under the MIT License (see LICENSE).
//
// Joins the judge's knowledge of moves (moves.h) with the state of the shards in the student's fields.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_SHARD_EVIDENCE_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_SHARD_EVIDENCE_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/shardkv/diagnosis/moves.h"
#include "tests/shardkv/diagnosis/shard_fields.h"

namespace tests::service {

class ShardEvidence {
 public:
  ShardEvidence(const FieldHistory& history, const GroupHistory& past);

  // The state of a shard on a server that has answered or refused a request for it.
  Finding OfShard(NodeId server, size_t shard, Nanos at) const;

  // The same now, followed by the unfinished move that holds the server's group up, if there is one.
  Finding OfRefusal(NodeId server, size_t shard) const;

  // `move` comes from FindMoveWithout().
  Finding OfWrongResult(const WrongResult& wrong, const std::optional<ShardMove>& move) const;

  // Finds the groups that hold the texts of these writes, although their shards are elsewhere.
  Finding OfLeftovers(const std::vector<ClientWork>& writes) const;

 private:
  // Its leader usually applies an entry first.
  NodeId ForemostServerOf(Party group) const;
  std::vector<const Change*> LeavesOf(NodeId server, size_t shard, Nanos at) const;
  void AddState(NodeId server, size_t shard, Nanos at, Finding* finding) const;

  // Empty if the group may have been right to serve the shard at that time.
  std::string WhyNotServed(Party group, size_t shard, Nanos at) const;
  // The largest value of each shard that belongs to another group.
  std::map<size_t, const Change*> LeftoversOn(NodeId server,
                                              const std::vector<ClientWork>& writes) const;

  const Step* AdoptingStepOf(Party group, int64_t number) const;
  // The group's first step in the move after adopting its configuration, or null.
  const Change* FirstStepOf(Party group, const ShardMove& move) const;
  // False if the design's fields show no arrival of any shard, so a missing one means nothing.
  bool ShowsArrivals() const;
  // True if the group's shard has looked settled again at some point after the move began.
  bool HasSettled(Party group, const ShardMove& move) const;
  // False if a finished move may leave a lasting mark on this side, such as its number.
  bool SettlesAgain(bool is_new_owner) const;
  // A move of the group whose shard is in a state that no settled shard has.
  std::optional<ShardMove> UnfinishedMoveOf(Party group, size_t preferred_shard) const;
  void AddStalledMove(Party group, const ShardMove& move, Finding* finding) const;
  // False if the new owner has adopted the next configuration first.
  bool ArrivesInTime(const ShardMove& move) const;
  // Returns false unless the group has adopted the next configuration in the middle of the move.
  bool AddEarlyAdoption(Party group, const ShardMove& move, Finding* finding) const;
  void AddArrival(const WrongResult& wrong, const ShardMove& move, Finding* finding) const;

  const FieldHistory& history_;
  const GroupHistory& past_;
  const ShardFields fields_;
  std::set<std::string> settled_;  // the signatures of shards that are not moving
};

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_SHARD_EVIDENCE_H_
