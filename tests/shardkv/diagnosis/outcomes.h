// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the messages of one operation or transaction, by usual names of fields. Students design
// their messages, so every function may find nothing.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_OUTCOMES_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_OUTCOMES_H_

#include <optional>
#include <string>
#include <vector>

#include "sim/failure.h"
#include "tests/shardkv/shard_scene.h"

namespace tests {

// A message that tells a group to commit or to abort.
struct Decision {
  const ShardJournal::Exchange* exchange = nullptr;
  std::string attempt;
  bool is_commit = false;
  bool is_answer = false;  // to a question of the group

  Party group() const { return is_answer ? exchange->from : exchange->to; }
  std::string Describe() const;
};

// The calls between groups that name one transaction.
struct Protocol {
  ShardJournal::Exchanges votes;  // their requests have the steps
  std::vector<Decision> decisions;
};
Protocol ProtocolOf(const ShardScene& scene, const ClientWork& work);

// The clerk's request has the identity of other work, or names the wrong operation.
std::optional<sim::Diagnosis> FindWrongRequest(const ShardScene& scene, const ClientWork& work);
// A committed attempt of the transaction is also aborted, or lacks the yes of a group.
std::optional<sim::Diagnosis> FindWrongDecision(const ShardScene& scene, const ClientWork& work);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_OUTCOMES_H_
