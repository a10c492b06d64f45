// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains a failure of lab 4. For work that does not return, a diagnosis names the first step of
// these chains that does not happen:
//
//   clerk:         learns the configuration -> asks the owner -> the owner commits and answers
//   configuration: the leader asks for it -> gets it -> proposes it -> the group adopts it
//   shard:         one group calls the other -> gets a yes -> records it -> takes the next step
//   transaction:   each group prepares -> the keys are free -> it is decided -> each group finishes
//
// For a wrong answer, it follows a written text through messages and logs.

#ifndef RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_H_
#define RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_H_

#include <string>
#include <vector>

#include "sim/failure.h"
#include "sim/rule.h"
#include "tests/shardkv/shard_scene.h"

namespace tests {

// Each Find function adds to the diagnosis, and returns true if it has found the blocked step.

// The group does not get the shard.
bool FindBlockedShard(const ShardScene& scene, Party group, size_t shard,
                      sim::Diagnosis& diagnosis);
// The group does not get to the newest configuration.
bool FindBlockedAdoption(const ShardScene& scene, Party group, sim::Diagnosis& diagnosis);
// The last move between two groups, for a test that finds its shard on the old owner's disks.
sim::Diagnosis DiagnoseKeptShards(const ShardScene& scene);

// An operation or a transaction has not returned.
sim::Diagnosis DiagnoseLateWork(const ShardScene& scene, const ClientWork& late);
// No order explains these elements of ShardScene::work.
sim::Diagnosis DiagnoseWrongAnswer(const ShardScene& scene, const std::vector<size_t>& witness);
// A write has returned without a committed entry.
sim::Diagnosis DiagnoseEarlyReturn(const ShardScene& scene, const ClientWork& write);

// An operation of this clerk has returned, though its shard has no owner.
sim::Diagnosis DiagnoseAnswerWithoutOwner(const ShardScene& scene, sim::NodeId clerk,
                                          sim::Nanos began);

// The only client's transaction has read a wrong text, in a run without faults.
sim::Diagnosis DiagnoseLonelyTransaction(const ShardScene& scene, const ClientWork& work);
// The outcome does not fit the transaction's steps.
sim::Diagnosis DiagnoseWrongOutcome(const ShardScene& scene, const ClientWork& work,
                                    bool is_refused);

// A call to the controller, from this machine, has not returned.
sim::Diagnosis DiagnoseLateControl(const ShardScene& scene, sim::NodeId clerk);
// A rule about the controller's results is broken. The diagnosis of any other rule is empty.
sim::Diagnosis DiagnoseWrongControl(const ShardScene& scene, const sim::Rule& rule);
// The Query has returned a configuration with a wrong number of shards.
sim::Diagnosis DiagnoseEmptyConfig(const ShardScene& scene, const ClientWork& query);

// The clerk has done its part of the transaction; `block` is the result of ClerkWatch.
void FollowTransaction(const ShardScene& scene, const ClientWork& late, const ClerkBlock& block,
                       sim::Diagnosis& diagnosis);
// A group answers again and again that a key is locked.
void BlameLock(const ShardScene& scene, const ClientWork& late, sim::Diagnosis& diagnosis);
// The step of a clerk that ClerkWatch has found. REQUIRES: block.is_of_clerk().
std::string StepOfClerk(const ClerkBlock& block, const std::string& clerk);
// A leader has a request, and answers it with no success, or not at all.
void BlameRequest(const ShardScene& scene, Party party, const ClerkBlock& block,
                  sim::Diagnosis& diagnosis);

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_DIAGNOSIS_H_
