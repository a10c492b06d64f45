// Part of Raftlab, under the MIT License (see LICENSE).
//
// One leadership. It ends with its term at the latest, so no state is left for the next one.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_LEADER_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_LEADER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "feed.h"
#include "node.h"
#include "reads.h"

namespace raft {

class Leader : public Task {
 public:
  explicit Leader(Node& node);
  void Act() override;
  absl::Time NextDue() const override;

  bool is_handing_over() const { return sim::Now() < transfer_ends_; }
  bool HandOver(int successor);
  void Read(Reads::Answer answer);

  // These three return the index of the new entry, or 0.
  int64_t Append(std::string command);
  int64_t ChangeMembers(Change change, int server);
  int64_t ReplaceVoters(const std::set<int>& voters);

 private:
  bool Feeds(int peer) const;
  // True if a majority is among the leader itself and the followers with such a feed.
  bool HasMajority(const std::function<bool(const Feed&)>& counts, bool counts_itself = true) const;
  bool HasLostQuorum();
  bool IsReady(int learner) const;
  void PlanNoop();
  void AppendNoopIfFirst();
  int64_t Propose(std::optional<Members> members);
  void Commit();
  void Leave();
  void ContinueTransfer();
  void SendTimeoutNow(int peer);

  Node& node_;
  const Design& design_;
  Durable& state_;
  std::map<int, Feed> feeds_;  // of all other machines
  Reads reads_;
  const bool checks_quorum_ = design_.checks_quorum.Make();
  const absl::Duration quorum_timeout_ = design_.quorum_timeout.Make();
  const bool feeds_all_machines_ = design_.feeds_all_machines.Make();
  absl::Time next_quorum_check_ = sim::Now() + quorum_timeout_;
  absl::Time noop_due_ = absl::InfiniteFuture();
  int successor_ = -1;
  absl::Time transfer_ends_ = absl::InfinitePast();
  absl::Time timeout_now_due_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_LEADER_H_
