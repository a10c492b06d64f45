// Part of Raftlab, under the MIT License (see LICENSE).
//
// One round of pre-votes, or one election.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CAMPAIGN_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CAMPAIGN_H_

#include <cstdint>
#include <map>

#include "node.h"

namespace raft {

class Campaign : public Task {
 public:
  enum class Kind : uint8_t { kPreVote, kElection, kElectionNow };

  // Begins a campaign, if the server may be needed as a leader.
  static void Begin(Node& node, Kind kind);

  Campaign(Node& node, Kind kind) : node_(node), kind_(kind) {}
  void Act() override;
  absl::Time NextDue() const override { return next_requests_; }

 private:
  bool HasMajorityFor(bool answer) const;
  void AskAll();
  void Ask(int peer);
  void AskForPreVote(int peer);

  Node& node_;
  const Kind kind_;
  const bool repeats_requests_ = node_.design.repeats_vote_requests.Make();
  bool has_asked_ = false;
  absl::Time next_requests_ = absl::InfiniteFuture();
  std::map<int, bool> answers_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CAMPAIGN_H_
