// Part of Raftlab, under the MIT License (see LICENSE).
//
// Phase 1 of the log: collects the promises for the ballot that the replica has just promised.

#ifndef RAFTLAB_PAXOS_CAMPAIGN_H_
#define RAFTLAB_PAXOS_CAMPAIGN_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "paxos/reign.h"

namespace paxos {

class Campaign : public std::enable_shared_from_this<Campaign> {
 public:
  // Gets the proposal with the highest ballot that the promises name, for each slot.
  using OnVictory = std::function<void(const std::map<int64_t, Entry>&)>;

  Campaign(const Seat& seat, OnVictory on_victory)
      : seat_(seat), on_victory_(std::move(on_victory)) {}

  // Returns when there is nothing more to send.
  void Run();

 private:
  void AskOthers();
  void Ask(int peer);
  void TakePromise(int acceptor, const PrepareLogReply& promise);
  bool IsOpen() const;

  const Seat& seat_;
  const OnVictory on_victory_;
  const PrepareLogArgs args_{seat_.replica.promised(), seat_.replica.chosen() + 1};
  std::set<int> promisers_;
  std::map<int64_t, Entry> named_;
};

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_CAMPAIGN_H_
