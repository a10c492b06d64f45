// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the state of a shard among a server's fields: the enums, flags and set members whose subscript is the
// shard's number. A design without any gets its numbers, such as the owner in a configuration.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_SHARD_FIELDS_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_SHARD_FIELDS_H_

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "tests/kvraft/diagnosis/field_history.h"

namespace tests::service {

class ShardFields {
 public:
  ShardFields(const FieldHistory& history, size_t shards);

  // The shard whose state the leaf describes, if any.
  std::optional<size_t> ShardOf(const Change& change) const;

  // The shard's leaves in this state, without absent ones and lowered flags unless there are no others.
  std::vector<const Change*> Of(const State& state, size_t shard) const;

  // Equal for shards in the same state.
  std::string SignatureOf(const State& state, size_t shard) const;

 private:
  std::unordered_map<const char*, size_t> shards_;  // by the address of the path
};

}  // namespace tests::service

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_SHARD_FIELDS_H_
