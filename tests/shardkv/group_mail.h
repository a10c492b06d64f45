// Part of Raftlab, under the MIT License (see LICENSE).
//
// Holds, releases and copies the messages between the groups of lab 4. Each solution defines its
// own messages, so tests choose them by sender, receiver and time, and never read them.
//
//   GroupMail mail(cluster);
//   mail.Hold([](const labrpc::Call& call) { return true; });
//   cluster.Move(...);
//   mail.StopHolding();
//   ...
//   mail.Deliver();

#ifndef RAFTLAB_TESTS_SHARDKV_GROUP_MAIL_H_
#define RAFTLAB_TESTS_SHARDKV_GROUP_MAIL_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "labrpc/network.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {

class GroupMail {
 public:
  // A clerk may coordinate a transaction. Then its calls to further groups take the place of the
  // messages between groups (ShardCluster::IsCallToFurtherGroup). kAll has every call to a group, also
  // from the group itself, except the calls of its Raft.
  enum class Senders : uint8_t { kGroups, kGroupsAndClerks, kAll };

  // Create only one for each cluster.
  explicit GroupMail(ShardCluster& cluster, Senders senders = Senders::kGroups);
  GroupMail(const GroupMail&) = delete;
  GroupMail& operator=(const GroupMail&) = delete;
  ~GroupMail() { cluster_.network().Hold({}); }

  // Holds every request and reply that leaves from now on and matches.
  void Hold(labrpc::Network::Filter filter) { filter_ = std::move(filter); }
  // The same for all messages after the next `passing` ones.
  void HoldAfter(uint64_t passing);
  // Stops that. Held messages stay held.
  void StopHolding() { filter_ = {}; }
  // The held messages in order of sending.
  std::vector<labrpc::Call> held() const { return cluster_.network().Held(); }
  // Delivers about `percent` of the held messages now, in random order.
  void Deliver(uint64_t percent = 100);
  // Loses all held messages.
  void Lose();
  // Delivers copies of about `percent` of the latest requests, held or not. May be repeated.
  void DeliverCopies(uint64_t percent = 100);
  // The requests and replies so far.
  uint64_t messages() const { return messages_; }

 private:
  bool IsMail(const labrpc::Call& call, Senders senders) const;
  void Remember(const labrpc::Call& call);
  // Returns about `percent` of the calls, in random order.
  std::vector<labrpc::Call> Some(std::vector<labrpc::Call> calls, uint64_t percent);

  ShardCluster& cluster_;
  labrpc::Network::Filter filter_;
  uint64_t messages_ = 0;
  std::vector<labrpc::Call> requests_;  // without duplicates to the same server
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_GROUP_MAIL_H_
